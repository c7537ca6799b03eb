"""RabbitMQ, and the messages that services could not process."""

from __future__ import annotations

from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    confirm,
    examples,
    json_option,
    no_question_option,
    one_service,
    playbook_options,
    reading_options,
)
from tandem_cli.runner.running import run


@click.group(cls=Group, epilog=examples("dead-letters list orders", "dead-letters requeue orders all"))
def dead_letters() -> None:
    """Work with messages that a service could not process."""


@dead_letters.command("list", epilog=examples("dead-letters list orders"))
@one_service
@json_option
@reading_options
def list_letters(service: str, **options: Any) -> None:
    """List the dead letters of a service, with their reasons."""
    run("dead_letters", options, plays=False, service=service, verb="list")


@dead_letters.command(epilog=examples("dead-letters show orders ID"))
@one_service
@click.argument("letter", metavar="ID")
@json_option
@reading_options
def show(service: str, letter: str, **options: Any) -> None:
    """Print a dead letter with its body."""
    run("dead_letters", options, plays=False, service=service, verb="show", id=letter)


@dead_letters.command(epilog=examples("dead-letters requeue orders ID", "dead-letters requeue orders all"))
@one_service
@click.argument("letter", metavar="ID|all")
@playbook_options
def requeue(service: str, letter: str, **options: Any) -> None:
    """Process dead letters again, with all retries."""
    run("dead_letters", options, plays=False, service=service, verb="requeue", id=letter)


@dead_letters.command(epilog=examples("dead-letters drop orders ID --reason 'asked the buyer'"))
@one_service
@click.argument("letter", metavar="ID")
@click.option("--reason", required=True, help="Why it is not needed; the service's log keeps it.")
@no_question_option
@playbook_options
def drop(service: str, letter: str, reason: str, **options: Any) -> None:
    """Delete a dead letter."""
    confirm(f"Delete the dead letter {letter} of {service}?", options)
    run(
        "dead_letters",
        options,
        plays=False,
        service=service,
        verb="drop",
        id=letter,
        confirm=letter,
        reason=reason,
    )


@click.group(cls=Group, epilog=examples("rabbitmq restart"))
def rabbitmq() -> None:
    """Restart RabbitMQ."""


@rabbitmq.command(epilog=examples("rabbitmq restart"))
@playbook_options
def restart(**options: Any) -> None:
    """Restart the nodes one at a time, each when no queue depends on it."""
    run("rabbitmq_restart", options)
