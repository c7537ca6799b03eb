"""The hosts: examine, update, add and remove them, and log in."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    examples,
    has_terminal,
    json_option,
    no_question_option,
    playbook_options,
    reading_options,
    yes_option,
)
from tandem_cli.commands.deleting import delete
from tandem_cli.runner.running import run
from tandem_cli.runner.terminal import remote_commands, run_remote


@click.command(epilog=examples("doctor"))
@json_option
@reading_options
def doctor(**options: Any) -> None:
    """Examine the servers, and name each problem with its fix."""
    run("doctor", options, plays=False)


@click.command(epilog=examples("updates", "updates --reboot --limit node2"))
@click.option("--reboot", is_flag=True, help="Reboot every host, also those that do not need it.")
@playbook_options
def updates(reboot: bool, **options: Any) -> None:
    """Install Debian's updates, one host at a time.

    It reboots the hosts that need it. If it fails, run it again.
    """
    run("updates", options, reboot=reboot or None)


@click.command(
    context_settings={"allow_interspersed_args": False},
    epilog=examples("ssh node1", "ssh node1 journalctl -u haproxy -n 20", "ssh platform df -h /"),
)
@click.argument("hosts")
@click.argument("command", nargs=-1)
@reading_options
def ssh(hosts: str, command: Sequence[str], **options: Any) -> None:
    """Open a shell on a host, or run a command there, as root.

    HOSTS is a host or a group of the inventory; `platform` is all of them. COMMAND runs on one after another, with its
    words as they are: for pipes, use sh -c. It also works while the catalog is invalid.
    """
    words = list(command[command[:1] == ("--",) :])
    terminal = has_terminal() and sys.stdout.isatty()
    found = remote_commands("plays.ssh", options, pattern=hosts, command=words, terminal=terminal)
    if not found and not options["check"]:
        raise click.UsageError(f"The inventory has no host or group {hosts}.")
    if len(found) > 1 and not words:
        raise click.UsageError(f"{hosts} is several hosts. Name a COMMAND, or one of {', '.join(found)}.")
    sys.exit(run_remote(found))


@click.group(cls=Group, epilog=examples("hosts add 192.0.2.20 192.0.2.30", "hosts remove node4"))
def hosts() -> None:
    """Add or remove hosts."""


@hosts.command(epilog=examples("hosts add 192.0.2.20 192.0.2.30", "hosts add 192.0.2.20 --datacenters 1"))
@click.argument("address", nargs=-1)
@click.option(
    "--datacenters", type=click.IntRange(1, 2), default=2, show_default=True, help="As for `tandem grow`."
)
@yes_option
@playbook_options
@click.pass_context
def add(context: click.Context, /, address: Sequence[str], **options: Any) -> None:
    """Add hosts without an interruption, as `tandem grow` does.

    Without ADDRESS, it deploys the hosts that you have added to the inventory.
    """
    from tandem_cli.commands.grow import grow, new_hosts  # only here: it imports the collection

    context.invoke(grow, hosts=new_hosts(" ".join(address)), **options)


@hosts.command(epilog=examples("hosts remove node4"))
@click.argument("host")
@no_question_option
@playbook_options
def remove(host: str, **options: Any) -> None:
    """Drain a host and power it off.

    It refuses if the platform needs HOST. Afterwards, remove HOST from the inventory, and deploy.
    """
    delete("remove_host", f"Drain {host}, and power it off?", options, host=host, confirm=host)
