"""The commands of `tandem`: which playbook each one runs, with which variables."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.copy import copy
from tandem_cli.commands.grow import grow
from tandem_cli.commands.new import new
from tandem_cli.commands.preview import preview
from tandem_cli.commands.redis import redis
from tandem_cli.commands.restore import restore
from tandem_cli.commands.secrets import secrets
from tandem_cli.runner import collection
from tandem_cli.runner.running import as_text, change, playbook_options, run, yes_option
from tandem_cli.runner.terminal import connect_terminal

A_YEAR = 365 * 24 * 3600
ACTIONS = {
    "start": "Start the instances of SERVICE.",
    "stop": "Stop the instances of SERVICE. The next deployment starts them again.",
    "restart": "Restart the instances of SERVICE one after another, without failed requests.",
    "reload": "Reload the code and the settings of SERVICE, a web application, without a stop.",
    "down": "Stop SERVICE and remove its units, settings, secrets and releases. Its data stays.",
}


def show_versions(context: click.Context, _: click.Parameter, wanted: bool) -> None:
    """Print the version, and exit."""
    if wanted and not context.resilient_parsing:
        click.echo(f"tandem {collection.version()} ({collection.FOLDER})")
        context.exit()


@click.group(context_settings={"help_option_names": ["-h", "--help"]})
@click.option(
    "--version",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=show_versions,
    help="Show the versions of the command and of the collection, and exit.",
)
def main() -> None:
    """Deploy and operate the platform. Each command runs a playbook of the collection tandem.platform."""


main.add_command(copy)
main.add_command(new)
main.add_command(grow)
main.add_command(preview)
main.add_command(redis)
main.add_command(restore)
main.add_command(secrets)


@main.command()
@click.argument("service", nargs=-1)
@click.option("-t", "--tags", metavar="TAGS", help="Deploy only these components, such as prometheus.")
@click.option(
    "--full",
    is_flag=True,
    help="Run all tasks, also those that are known to change nothing.",
)
@yes_option
@playbook_options
def deploy(service: Sequence[str], full: bool, **options: Any) -> None:
    """Deploy the whole platform, or only new releases of each SERVICE."""
    if service:
        change("deploy", "deploy", options, service=",".join(service))
    change("deploy", "site", options, full_run=full or None)


@main.command()
@click.argument("service", nargs=-1)
@playbook_options
def pull(service: Sequence[str], **options: Any) -> None:
    """Lock the present digests of all images with a tag, or of that of each SERVICE. It deploys nothing."""
    run("pull", options, plays=False, service=",".join(service))


@main.command()
@click.argument("service", nargs=-1)
@playbook_options
def ps(service: Sequence[str], **options: Any) -> None:
    """List the instances of all services, or of each SERVICE."""
    run("service", options, plays=False, verb="ps", service=",".join(service))


@main.command()
@click.argument("service", nargs=-1)
@playbook_options
def releases(service: Sequence[str], **options: Any) -> None:
    """List what was deployed when, by whom and from which commit, of all services or of each SERVICE."""
    run("service", options, plays=False, verb="releases", service=",".join(service))


@main.command()
@click.argument("service")
@click.argument("release", required=False)
@playbook_options
def rollback(service: str, release: str | None, **options: Any) -> None:
    """Return to an earlier RELEASE of SERVICE, without a build; default: the one that ran before.

    Migrations stay. The next deployments keep the earlier release until the code of SERVICE changes.
    """
    change("rollback", "rollback", options, service=service, release=release)


@main.command()
@click.argument("service")
@click.option("-f", "--follow", is_flag=True, help="Print new lines until Ctrl-C.")
@click.option("-n", "--lines", default=50, show_default=True, help="Number of last lines of each host.")
@playbook_options
def logs(service: str, follow: bool, lines: int, **options: Any) -> None:
    """Print the logs of SERVICE."""
    seconds = A_YEAR if follow else 0
    run("service", options, plays=False, verb="logs", service=service, lines=lines, follow=seconds)


@main.command("run", context_settings={"allow_interspersed_args": False})
@click.argument("service")
@click.argument("command", nargs=-1, required=True)
@click.option("-t", "--terminal", is_flag=True, help="Connect this terminal, for an interactive command.")
@playbook_options
def run_command(service: str, command: Sequence[str], terminal: bool, **options: Any) -> None:
    """Run a COMMAND of SERVICE once, with its environment, secrets and sandbox."""
    words = [as_text(word) for word in command]
    variables: dict[str, Any] = {"service": service, "command": words}
    if not terminal:
        run("run", options, plays=False, **variables)
    connect_terminal("run", options, **variables)


def add_action(verb: str, text: str) -> None:
    """Add the command for an action on a service."""

    @main.command(verb, help=text)
    @click.argument("service")
    @playbook_options
    def act(service: str, **options: Any) -> None:
        run("service", options, verb=verb, service=service)


for _verb, _text in ACTIONS.items():
    add_action(_verb, _text)


@main.command()
@click.argument("view", required=False)
@click.option("--host", metavar="HOST", help="Print only what concerns this host.")
@playbook_options
def config(view: str | None, host: str | None, **options: Any) -> None:
    """Print the merged catalog and what is derived from it, or one VIEW of it."""
    run("config", options, plays=False, view=view, host=host)


@main.command()
@playbook_options
def doctor(**options: Any) -> None:
    """Examine the servers, and name all problems with their fixes. It changes nothing."""
    run("doctor", options, plays=False)


@main.command()
@playbook_options
def status(**options: Any) -> None:
    """Show the state of the platform. The exit code is not 0 if something is wrong."""
    run("status", options, plays=False)


@main.command()
@click.option("--to", metavar="NODE", help="The new primary; default: the standby.")
@playbook_options
def switchover(to: str | None, **options: Any) -> None:
    """Make the standby of the database the primary."""
    run("postgres_switchover", options, to=to)


@main.command()
@click.option("--reboot", is_flag=True, help="Reboot every host, also those that do not need it.")
@playbook_options
def updates(reboot: bool, **options: Any) -> None:
    """Install Debian's updates, one host at a time, and reboot the hosts that need it. Run it again if it fails."""
    run("updates", options, reboot=reboot or None)


@main.command("backups")
@click.option("--fetch", metavar="HOST", help="Replace the backups on HOST by their copy in the S3 store.")
@click.option("--at", metavar="TIME", help="With --fetch: as the store was at this time, in UTC.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@playbook_options
def list_backups(fetch: str | None, at: str | None, yes: bool, **options: Any) -> None:
    """List all backups, and the results of their last verification."""
    if not fetch:
        if at:
            raise click.UsageError("--at is for --fetch.")
        run("backups", options, plays=False)
    if not yes:
        click.confirm(f"Replace the backups on {fetch}? They are kept there.", abort=True)
    run("restore_backups", options, confirm=fetch, at=at)
