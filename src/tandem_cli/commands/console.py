"""`tandem console`: the platform in a browser."""

from __future__ import annotations

import json
import shlex
import signal
import socket
import sys
from importlib.util import find_spec
from typing import Any

import click

from tandem_cli.commands.common import examples, reading_options
from tandem_cli.runner.running import execute
from tandem_cli.runner.secret_files import private_file

LIBRARIES = ("flask", "markdown_it", "plotly")
MISSING = (
    "The console needs the extra `console`. Next: install Tandem again with it, as in\n"
    "  pipx install --force 'tandem-platform[console] @ git+URL'"
)


def listen(port: int) -> socket.socket:
    """Return a socket on the loopback address. Raises `ClickException`."""
    try:
        return socket.create_server(("127.0.0.1", port))
    except OSError as error:
        raise click.ClickException(
            f"Port {port}: {error.strerror}. Next: choose another one, or leave out --port"
        ) from None


def describe_hosts(options: dict[str, Any]) -> list[dict[str, Any]]:
    """Return what the playbook `console` writes about each host. Exits if the inventory is invalid."""
    # Ansible sets its own.
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    with private_file() as file:
        if code := execute("console", options, plays=False, file=str(file)):
            sys.exit(code)
        hosts = [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]
    for number, handler in handlers.items():
        signal.signal(number, handler)
    if not hosts:
        raise click.ClickException("The inventory has no hosts in the group `platform`.")
    return hosts


@click.command(epilog=examples("console", "console --no-browser --port 8000"))
@click.option("--port", type=click.IntRange(0, 65535), default=0, metavar="PORT", help="Default: a free one.")
@click.option("--browser/--no-browser", default=True, help="Open the page, or only print its address.")
@reading_options
def console(port: int, browser: bool, **options: Any) -> None:
    """Show hosts, services, dashboards, logs and backups in a browser.

    It serves a page on this machine's loopback address until you press Ctrl-C, and only reads the hosts, over SSH.
    """
    if not all(map(find_spec, LIBRARIES)):
        raise click.ClickException(MISSING)
    with listen(port) as listener:
        hosts = describe_hosts(options)
        from tandem_cli.console.server import serve  # only now: Ansible has to import the collection first

        inventory = shlex.join(word for path in options["inventory"] for word in ("-i", path))
        serve(listener, hosts, inventory, browser)
