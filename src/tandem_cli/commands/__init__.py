"""The commands of `tandem`, in the sections of its help. Each is the function of its name in one of these modules."""

from __future__ import annotations

from importlib import import_module
from typing import Any

import click

from tandem_cli.commands.arguments import hidden_in_errors
from tandem_cli.commands.common import Group, examples, summaries
from tandem_cli.runner import collection

SECTIONS = {
    "Deploy": {
        "new": "new",
        "deploy": "deploy",
        "rollback": "deploy",
        "releases": "deploy",
        "pull": "deploy",
        "preview": "preview",
        "copy": "copy",
    },
    "Services": {
        **dict.fromkeys(("ps", "logs", "run", "start", "stop", "restart", "reload", "down"), "services"),
        "secrets": "secrets",
        **dict.fromkeys(("maintenance", "cache", "api-clients"), "edge"),
    },
    "Data": {
        "db": "db",
        "redis": "redis",
        "volume": "volume",
        **dict.fromkeys(("dead-letters", "rabbitmq"), "broker"),
        "backups": "backups",
        "restore": "restore",
    },
    "Platform": {
        "console": "console",
        **dict.fromkeys(("status", "validate", "config", "unlock", "remove-component"), "platform"),
        **dict.fromkeys(("doctor", "updates", "ssh", "hosts"), "hosts"),
        "grow": "grow",
    },
    "Help": dict.fromkeys(("docs", "schema", "completion"), "reference"),
}
FORMER_NAMES = {"switchover": "db"}
MODULES = {name: module for section in (*SECTIONS.values(), FORMER_NAMES) for name, module in section.items()}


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
        return [name for section in SECTIONS.values() for name in section]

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
        for title, names in SECTIONS.items():
            with formatter.section(title):
                formatter.write_dl([(name.ljust(width), text) for name, text in summaries(self, ctx, names)])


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
