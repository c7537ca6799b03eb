"""`tandem db`: a shell and dumps, and the nodes of Postgres."""

from __future__ import annotations

import sys
import time
from pathlib import Path
from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    confirm,
    confirm_on_terminal,
    examples,
    has_terminal,
    no_question_option,
    playbook_options,
    reading_options,
    service_names,
)
from tandem_cli.runner.running import execute, run
from tandem_cli.runner.terminal import remote_commands, run_remote, save_output


@click.group(cls=Group, epilog=examples("db shell web", "db dump web", "db switchover"))
def db() -> None:
    """Open a shell, make a dump, or repair the nodes of Postgres."""


@db.command(
    epilog=examples("db shell web", "db shell web -c 'select count(*) from notes'", "db shell postgres")
)
@click.argument("name", required=False, shell_complete=service_names)
@click.option("-c", "--command", metavar="SQL", help="Run this, and exit.")
@reading_options
def shell(name: str | None, command: str | None, **options: Any) -> None:
    """Open psql on the primary, as the owner of a database.

    NAME is a service or a database; you can leave it out if there is only one. With `postgres`, you are the superuser.
    Without a terminal, it reads SQL from the standard input, and stops at the first error.
    """
    terminal = has_terminal() and sys.stdout.isatty() and command is None
    variables = {"database": name, "verb": "shell", "sql": command, "terminal": terminal}
    sys.exit(run_remote(remote_commands("database", options, **variables)))


@db.command(epilog=examples("db dump web", "db dump web -o - | pg_restore --no-owner --dbname local"))
@click.argument("name", required=False, shell_complete=service_names)
@click.option(
    "-o",
    "--output",
    metavar="FILE",
    type=click.Path(dir_okay=False, allow_dash=True, path_type=Path),
    help="A new file, or - for the standard output; default: NAME-TIME.dump.",
)
@reading_options
def dump(name: str | None, output: Path | None, **options: Any) -> None:
    """Copy a database into a file on this machine.

    NAME is a service or a database. The file has the custom format of pg_dump, which pg_restore and `database.init`
    load. Only you can read it.
    """
    file = output or Path(f"{name or 'database'}-{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}.dump")
    if file.exists():
        raise click.UsageError(f"{file} exists. Next: remove it, or choose another name with --output")
    if not file.parent.is_dir():
        raise click.UsageError(f"There is no folder {file.parent}.")
    for words in remote_commands("database", options, database=name, verb="dump").values():
        save_output(words, file)


@db.command(epilog=examples("db switchover", "db switchover --to node2"))
@click.option("--to", metavar="NODE", help="The new primary; default: the standby.")
@no_question_option
@playbook_options
def switchover(to: str | None, **options: Any) -> None:
    """Make the standby the primary, if that is safe now."""
    confirm_on_terminal("Move the primary? Writes pause for some seconds.", options)
    run("postgres_switchover", options, to=to)


@db.command(epilog=examples("db promote", "db promote node2"))
@click.argument("standby", required=False)
@no_question_option
@playbook_options
def promote(standby: str | None, **options: Any) -> None:
    """Promote a standby that lacks writes, after a disaster.

    Without STANDBY, it only shows what would be lost. Power off the host of the old primary first.
    """
    code = execute("postgres_promote", options, plays=False)
    if code or not standby:
        sys.exit(code)
    confirm(f"Promote {standby}, and lose these writes?", options)
    run("postgres_promote", options, confirm=standby)


@db.command(epilog=examples("db rebuild-standby node2"))
@click.argument("node")
@no_question_option
@playbook_options
def rebuild_standby(node: str, **options: Any) -> None:
    """Delete the data of the standby, and copy it again.

    It refuses unless the other node is a healthy primary. If it fails, run it again.
    """
    confirm(f"Delete the database files of {node}, and copy them again from the primary?", options)
    run("rebuild_standby", options, confirm=node)


@db.command(epilog=examples("db replace-monitor node3"))
@click.argument("host")
@no_question_option
@playbook_options
def replace_monitor(host: str, **options: Any) -> None:
    """Create the failover monitor again after its data was lost.

    It also deploys everything else to HOST. Postgres continues to run. If it fails, run it again.
    """
    confirm(f"Create a new failover monitor on {host}?", options)
    run("replace_monitor", options, confirm=host)
