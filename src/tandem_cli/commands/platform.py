"""The platform as a whole: its state, its configuration and its lock."""

from __future__ import annotations

import sys
from typing import Any

import click

from tandem_cli.commands.common import (
    confirm,
    examples,
    json_option,
    no_question_option,
    playbook_options,
    reading_options,
)
from tandem_cli.commands.deleting import delete
from tandem_cli.runner.running import execute, run
from tandem_cli.runner.secret_files import private_file


@click.command(epilog=examples("status", "status --json"))
@json_option
@reading_options
def status(**options: Any) -> None:
    """Show the state of the platform and its problems.

    The exit code is not 0 if something is wrong.
    """
    run("status", options, plays=False)


@click.command(epilog=examples("validate"))
@reading_options
def validate(**options: Any) -> None:
    """Check the inventory and the catalog, without a connection."""
    if code := execute("validate", options, plays=False):
        sys.exit(code)
    click.echo("The inventory is valid.")


class WithViews(click.Command):
    """Lists the views in its help. Their names come from the collection, which a run need not import."""

    def format_epilog(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the views, then the examples."""
        from ansible_collections.tandem.platform.plugins.plugin_utils.component import load_components
        from ansible_collections.tandem.platform.plugins.plugin_utils.output.config_view import PLATFORM_VIEWS

        names = {
            *PLATFORM_VIEWS,
            *(key for one in load_components() for key in (*one.views, *one.host_views)),
        }
        with formatter.section("Views"):
            formatter.write_text(", ".join(sorted(names)))
        super().format_epilog(ctx, formatter)


@click.command(cls=WithViews, epilog=examples("config", "config firewall --host node1"))
@click.argument("view", required=False)
@click.option("--host", metavar="HOST", help="Print only what concerns this host.")
@json_option
@reading_options
def config(view: str | None, host: str | None, **options: Any) -> None:
    """Print the catalog and what is derived from it."""
    run("config", options, plays=False, view=view, host=host)


@click.command(epilog=examples("unlock"))
@no_question_option
@playbook_options
def unlock(**options: Any) -> None:
    """Remove the lock of a deployment that hangs.

    It shows who holds the lock, and asks. The lock of a run that has ended expires by itself.
    """
    with private_file() as file:
        code = execute("unlock", options, plays=False, file=str(file))
        holder = file.read_text(encoding="utf-8")
    if code or not holder:
        sys.exit(code)
    confirm("Remove the lock? If that run continues, it can collide with the next one.", options)
    run("unlock", options, plays=False, confirm=holder)


@click.command(epilog=examples("remove-component rabbitmq"))
@click.argument("component", type=click.Choice(["rabbitmq", "redis", "valkey"]))
@no_question_option
@playbook_options
def remove_component(component: str, **options: Any) -> None:
    """Remove a component that no service uses, with its data."""
    question = f"Stop {component}, and delete all its data?"
    delete("remove_component", question, options, component=component, confirm=component)
