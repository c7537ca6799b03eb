"""The command `tandem restore`: databases, tables of one beside the present ones, or a volume of a service."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.common import (
    confirm,
    examples,
    no_question_option,
    playbook_options,
)
from tandem_cli.runner.running import execute, run


@click.command(
    epilog=examples(
        "restore --database web --to '2026-12-31 23:59:59'",
        "restore --to '2026-12-31 23:59:59'",
        "restore --volume web:/uploads",
        "restore --latest --host node1",
    )
)
@click.option(
    "--to",
    metavar="TIME",
    help='Such as "2026-12-31 23:59:59", in UTC. With --database or --volume, the default is now.',
)
@click.option("--database", metavar="NAME", help="Copy this database beside the present one instead.")
@click.option(
    "--table", multiple=True, metavar="TABLE", help="Copy only this table of the database. Repeatable."
)
@click.option("--volume", metavar="SERVICE:PATH", help="Restore this folder of a service instead.")
@click.option(
    "--latest", is_flag=True, help="All database nodes are lost: restore the newest state, and deploy."
)
@click.option("--backups-at", metavar="TIME", help="With --latest: use the S3 store as it was then, in UTC.")
@click.option(
    "--host",
    metavar="HOST",
    help="Whose folder, if several hosts have the volume. With --latest: the first host of the group data.",
)
@no_question_option
@playbook_options
def restore(latest: bool, backups_at: str | None, **given: Any) -> None:
    """Restore databases, tables or a volume from the backups.

    With --to alone, all databases return to that moment. With --database, nothing is replaced: its tables of that
    moment are copied into a new schema, and all services continue.
    A volume is restored from its newest backup with files.

    Shows a plan and asks first. If it fails, run it again.
    """
    names = ("to", "database", "table", "volume", "host")
    to, database, tables, volume, host = (given.pop(name) for name in names)
    if latest:
        if to or database or tables or volume or not host:
            raise click.UsageError("--latest needs --host HOST, and takes no --to, --database or --volume.")
        confirm(f"Restore the newest state of all databases on {host}, and deploy the platform?", given)
        run("restore_latest", given, confirm=host, backups_at=backups_at)
    if backups_at:
        raise click.UsageError("--backups-at is for --latest.")
    _check(to, database, tables, volume, host)
    variables = {"to": to, "database": database, "volume": volume, "host": host}
    variables["tables"] = list(tables) or None
    playbook = "restore_database" if database else "restore_volume" if volume else "restore"
    plan = "restore_plan" if playbook == "restore" else playbook
    if code := execute(plan, given, plays=False, **variables):
        sys.exit(code)
    if not (given["yes"] or given["check"]):
        click.confirm("Restore?", abort=True)
    run(playbook, given, **variables, confirm=database or volume or to)


def _check(
    to: str | None, database: str | None, tables: Sequence[str], volume: str | None, host: str | None
) -> None:
    """Refuse options that contradict each other. Raises click.UsageError."""
    if database is not None and "" in (database, to, *tables):
        raise click.UsageError("An option is empty. Leave it out, or give it a value.")
    if tables and not database:
        raise click.UsageError("--table needs --database NAME, the database that has the table.")
    if database and volume:
        raise click.UsageError("--database and --volume are restored separately: use one of them.")
    if not (to or database or volume):
        raise click.UsageError("Missing option: --to, --database or --volume.")
    if host and not volume:
        raise click.UsageError("--host is for --volume: the databases are the same on all hosts.")
