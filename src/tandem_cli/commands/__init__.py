"""The commands of `tandem`, in the sections of its help. Each is the function of its name in one of these modules."""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

import click

from tandem_cli.commands.arguments import hidden_in_errors
from tandem_cli.commands.common import Group, examples
from tandem_cli.runner import collection

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

# The module of each command, and the first line of its help: the list of all commands imports none of them.
SECTIONS = {
    "Deploy": {
        "new": ("new", "Create a platform's inventory, or add an application to it."),
        "deploy": ("deploy", "Deploy the platform, or new releases of some services."),
        "rollback": ("deploy", "Return to an earlier release of a service."),
        "releases": ("deploy", "List who deployed what, when, and from which commit."),
        "pull": ("deploy", "Lock the present digests of images with a tag."),
        "preview": ("preview", "Deploy a branch as a preview, or list the previews."),
        "copy": ("copy", "Add a copy of a service to the catalog, for staging."),
    },
    "Services": {
        "ps": ("services", "List the instances of services."),
        "logs": ("services", "Print the logs of services."),
        "run": ("services", "Run a command of a service once."),
        "start": ("services", "Start the instances of a service."),
        "stop": ("services", "Stop the instances of a service."),
        "restart": ("services", "Restart a service without failed requests."),
        "reload": ("services", "Reload the code and the settings of a web application."),
        "down": ("services", "Stop a service and remove it from the hosts; its data stays."),
        "secrets": ("secrets", "Set, show and rotate passwords and keys."),
        "maintenance": ("edge", "Show users a maintenance page, or stop showing it."),
        "cache": ("edge", "Purge cached responses on the edges and in the CDN."),
        "api-clients": ("edge", "List the API clients and their quotas."),
    },
    "Data": {
        "db": ("db", "Open a shell, make a dump, or repair the nodes of Postgres."),
        "redis": ("redis", "Open a shell for the Redis of a service, or replace its data."),
        "volume": ("volume", "Copy files into the volume of a service."),
        "dead-letters": ("broker", "Work with messages that a service could not process."),
        "rabbitmq": ("broker", "Restart RabbitMQ."),
        "backups": ("backups", "List the backups and the results of their checks."),
        "restore": ("restore", "Restore databases, tables or a volume from the backups."),
    },
    "Platform": {
        "console": ("console", "Show hosts, services, dashboards, logs and backups in a browser."),
        "status": ("platform", "Show the state of the platform and its problems."),
        "validate": ("platform", "Check the inventory and the catalog, without a connection."),
        "config": ("platform", "Print the catalog and what is derived from it."),
        "unlock": ("platform", "Remove the lock of a deployment that hangs."),
        "remove-component": ("platform", "Remove a component that no service uses, with its data."),
        "doctor": ("hosts", "Examine the servers, and name each problem with its fix."),
        "updates": ("hosts", "Install Debian's updates, one host at a time."),
        "ssh": ("hosts", "Open a shell on a host, or run a command there, as root."),
        "hosts": ("hosts", "Add or remove hosts."),
        "grow": ("grow", "Grow a smaller platform without an interruption."),
    },
    "Help": {
        "docs": ("reference", "Describe a key, or print a runbook or a page of the manual."),
        "schema": ("reference", "Print the JSON Schema of the catalog, for editors."),
        "completion": ("completion", "Print the script that completes commands and services."),
    },
}
FORMER_NAMES = {"switchover": "db"}
LISTED = {name: entry for section in SECTIONS.values() for name, entry in section.items()}
MODULES = {name: module for name, (module, _) in LISTED.items()} | FORMER_NAMES


class Main(Group):
    """Imports only the command that runs: those that read projects import the collection, which takes a second."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Remember the words as they were given."""
        ctx.meta["words"] = list(args)
        return super().parse_args(ctx, args)

    def invoke(self, ctx: click.Context) -> Any:
        """Run a command. Its errors repeat no word that may be a secret."""
        with hidden_in_errors(ctx.meta["words"]):
            return super().invoke(ctx)

    def list_commands(self, ctx: click.Context) -> list[str]:
        """Return the names in the order of the help."""
        return list(LISTED)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return a command, also by a former name."""
        if cmd_name not in MODULES:
            return None
        found: click.Command = getattr(
            import_module(f"{__name__}.{MODULES[cmd_name]}"), cmd_name.replace("-", "_")
        )
        return found

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Suggest names for a misspelled one."""
        try:
            return super().resolve_command(ctx, args)
        except click.NoSuchCommand:
            raise click.NoSuchCommand(args[0], possibilities=self.list_commands(ctx), ctx=ctx) from None

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the commands by section."""
        width = max(map(len, MODULES))
        for title, section in SECTIONS.items():
            with formatter.section(title):
                formatter.write_dl([(name.ljust(width), text) for name, (_, text) in section.items()])

    def shell_complete(self, ctx: click.Context, incomplete: str) -> list[CompletionItem]:
        """Return the commands and options that begin with a text."""
        from click.shell_completion import CompletionItem  # only here: the help does not need it

        return [
            CompletionItem(name, help=click.Command(name, help=text).get_short_help_str())
            for name, (_, text) in LISTED.items()
            if name.startswith(incomplete)
        ] + click.Command.shell_complete(self, ctx, incomplete)


def show_version(context: click.Context, _: click.Parameter, wanted: bool) -> None:
    """Print the version and where the collection is, and exit."""
    if wanted and not context.resilient_parsing:
        click.echo(
            f"tandem {collection.version()}\n{collection.NAME} {collection.version()} ({collection.FOLDER})"
        )
        if notice := collection.notice():
            click.echo(notice, err=True)
        context.exit()


@click.group(
    cls=Main,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
    epilog=examples("new shop --example flask", "deploy", "logs --help"),
)
@click.option(
    "--version",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=show_version,
    help="Show the version.",
)
def main() -> None:
    """Deploy and operate web services on your own Debian hosts."""
