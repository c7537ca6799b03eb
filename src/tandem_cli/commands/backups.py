"""`tandem backups`: list the backups, and get lost ones from the S3 store."""

from __future__ import annotations

from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    examples,
    json_option,
    no_question_option,
    playbook_options,
    reading_options,
)
from tandem_cli.runner.running import run

AT = 'As the store was at this time: "2026-12-31 23:59:59", in UTC.'


@click.group(cls=Group, invoke_without_command=True, epilog=examples("backups", "backups fetch node3"))
# The former form of `backups fetch`.
@click.option("--fetch", "host", hidden=True)
@click.option("--at", hidden=True)
@click.option("-y", "--yes", is_flag=True, hidden=True)
@json_option
@reading_options
@click.pass_context
def backups(context: click.Context, /, host: str | None, at: str | None, **options: Any) -> None:
    """List the backups and the results of their checks."""
    if context.invoked_subcommand:
        if host or at or any(options.values()):
            raise click.UsageError(f"Write the options after {context.invoked_subcommand}.")
    elif host:
        _fetch(host, at, options)
    elif at:
        raise click.UsageError("--at is for `tandem backups fetch`.")
    else:
        run("backups", options, plays=False)


@backups.command(epilog=examples("backups fetch node3", "backups fetch node3 --at '2026-12-31 23:59:59'"))
@click.argument("host")
@click.option("--at", metavar="TIME", help=AT)
@no_question_option
@playbook_options
def fetch(host: str, at: str | None, **options: Any) -> None:
    """Replace the backups on a host by their copy in the S3 store."""
    _fetch(host, at, options)


def _fetch(host: str, at: str | None, options: dict[str, Any]) -> None:
    if not options["yes"]:
        click.confirm(f"Replace the backups on {host}? They are kept there.", abort=True)
    run("restore_backups", options, confirm=host, at=at)
