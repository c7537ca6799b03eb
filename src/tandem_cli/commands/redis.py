"""The command `tandem redis`: a shell, and the commands that replace or delete the data."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from tandem_cli.commands.common import (
    examples,
    no_question_option,
    one_service,
    playbook_options,
)
from tandem_cli.runner.running import execute, run
from tandem_cli.runner.terminal import connect_terminal


@click.command(
    context_settings={"ignore_unknown_options": True},
    epilog=examples("redis web", "redis web LLEN jobs", "redis web --import dump.rdb"),
)
@one_service
@click.argument("command", nargs=-1)
@click.option(
    "--import",
    "file",
    type=click.Path(dir_okay=False, resolve_path=True, path_type=Path),
    help="Replace all keys by those of this dump.rdb.",
)
@click.option("--restore", is_flag=True, help="Replace all keys by those of the newest backup.")
@click.option(
    "--to", metavar="TIME", help='With --restore: the newest one before "2026-12-31 23:59:59", in UTC.'
)
@click.option("--promote", is_flag=True, help="Make the copy of --host the primary, even if it is outdated.")
@click.option("--delete", is_flag=True, help="Delete the data of a Redis that is no longer in the catalog.")
@click.option("--host", metavar="HOST", help="Whose copy or backups; default: the host with the primary.")
@no_question_option
@playbook_options
def redis(service: str, command: Sequence[str], yes: bool, **options: Any) -> None:
    """Open a shell for the Redis of a service, or replace its data.

    With COMMAND, it runs only that. The options that change its data show a plan and ask first.
    """
    file, to, host = (options.pop(name) for name in ("file", "to", "host"))
    verbs = [verb for verb in ("restore", "promote", "delete") if options.pop(verb)] + ["import"] * bool(file)
    if command and command[0].startswith("-"):
        raise click.NoSuchOption(command[0])
    if len(verbs) + bool(command) > 1:
        raise click.UsageError("Use only one of COMMAND, --import, --restore, --promote and --delete.")
    if file and not file.is_file():
        raise click.UsageError(f"{file} does not exist.")
    if to is not None and verbs != ["restore"]:
        raise click.UsageError("--to is for --restore.")
    if command:
        run("redis", options, plays=False, service=service, host=host, command=command)
    if not verbs:
        connect_terminal("redis", options, service=service, host=host)
    variables = {
        "service": service,
        "verb": verbs[0],
        "host": host,
        "to": to,
        "file": file and str(file),
    }
    code = execute("redis", options, plays=False, **variables)
    if code or options["check"]:
        sys.exit(code)
    if not yes:
        click.confirm("Continue?", abort=True)
    run("redis", options, plays=False, **variables, confirm=service)
