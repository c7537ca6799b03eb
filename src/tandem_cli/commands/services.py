"""Look at running services, and start and stop them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.arguments import HIDDEN, is_assignment
from tandem_cli.commands.common import (
    any_services,
    confirm_on_terminal,
    examples,
    json_option,
    no_question_option,
    one_service,
    playbook_options,
    reading_options,
)
from tandem_cli.runner import running
from tandem_cli.runner.terminal import connect_terminal

A_YEAR = 365 * 24 * 3600


@click.command(epilog=examples("ps", "ps web --json"))
@any_services
@json_option
@reading_options
def ps(service: Sequence[str], **options: Any) -> None:
    """List the instances of services."""
    running.run("service", options, plays=False, verb="ps", service=",".join(service))


@click.command(epilog=examples("logs web -f", "logs web worker --since 1h --grep 'order 42'"))
@any_services
@click.option("-f", "--follow", is_flag=True, help="Print new lines until Ctrl-C.")
@click.option(
    "-n", "--lines", default=50, help="Number of last lines of each host; default: 50, more with --since."
)
@click.option("--since", metavar="TIME", help='Such as 30m, 1h, 2d, or "2026-12-31 23:59:59" in UTC.')
@click.option("--grep", metavar="TEXT", help="Only lines that contain this text.")
@json_option
@reading_options
def logs(
    service: Sequence[str], follow: bool, lines: int, since: str | None, grep: str | None, **options: Any
) -> None:
    """Print the logs of services."""
    is_default = (
        click.get_current_context().get_parameter_source("lines") is click.core.ParameterSource.DEFAULT
    )
    running.run(
        "service",
        options,
        plays=False,
        verb="logs",
        service=",".join(service),
        lines=None if is_default else lines,
        follow=A_YEAR if follow else 0,
        since=since,
        grep=grep,
    )


@click.command(
    context_settings={"allow_interspersed_args": False},
    epilog=examples("run web manage.py clearsessions", "run -t web manage.py shell"),
)
@one_service
@click.argument("command", nargs=-1, required=True)
@click.option("-t", "--terminal", is_flag=True, help="Connect this terminal, for an interactive command.")
@playbook_options
def run(service: str, command: Sequence[str], terminal: bool, **options: Any) -> None:
    """Run a command of a service once.

    It has the environment, the secrets and the sandbox of SERVICE.
    """
    if is_assignment(command[0]):
        raise click.UsageError(f"COMMAND starts with {HIDDEN}. Next: write /usr/bin/env before it")
    variables: dict[str, Any] = {"service": service, "command": command}
    if not terminal:
        running.run("run", options, plays=False, **variables)
    connect_terminal("run", options, **variables)


def action(verb: str, text: str) -> click.Command:
    """Return the command for an action on a service."""

    @click.command(verb, help=text, epilog=examples(f"{verb} web", f"{verb} web --limit node1"))
    @one_service
    @playbook_options
    def act(service: str, **options: Any) -> None:
        running.run("service", options, verb=verb, service=service)

    return act


start = action("start", "Start the instances of a service.")
stop = action("stop", "Stop the instances of a service.\n\nThe next deployment starts them again.")
restart = action("restart", "Restart a service without failed requests.")
reload = action("reload", "Reload the code and the settings of a web application.")


@click.command(epilog=examples("down web"))
@one_service
@no_question_option
@playbook_options
def down(service: str, **options: Any) -> None:
    """Stop a service and remove it from the hosts; its data stays.

    It removes the units, settings, secrets and releases of SERVICE. The next deployment installs it again, unless you
    remove it from the catalog.
    """
    confirm_on_terminal(f"Stop {service}, and remove its releases from the hosts?", options)
    running.run("service", options, verb="down", service=service)
