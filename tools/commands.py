"""Write the reference of commands from their help. Usage: `python -m tools.commands`"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import click

from tandem_cli.commands import SECTIONS, main
from tandem_cli.commands.common import playbook_options

DOCUMENT = Path(__file__).resolve().parents[1] / "docs/reference/commands.md"
START = "<!-- The rest is written by `python -m tools.commands`. -->\n"
COMMON = click.command()(playbook_options(lambda: None)).params


def common_options(context: click.Context) -> str:
    """Return the table of the options that commands pass to Ansible."""
    found = filter(None, (one.get_help_record(context) for one in COMMON))
    return "\n".join(
        ["| option | meaning |", "|---|---|", *(f"| `{name}` | {text} |" for name, text in found)]
    )


def rows(name: str, command: click.Command) -> Iterator[str]:
    """Yield the row of a command, and those of the commands below it."""
    context = click.Context(command)
    if not isinstance(command, click.Group) or command.invoke_without_command:
        arguments = (piece for one in command.params for piece in one.get_usage_pieces(context))
        usage = " ".join([name, *arguments]).replace("|", " or ")
        common = {one.name for one in COMMON}
        options = [
            f"`{max(one.opts, key=len)}`"
            for one in command.params
            if isinstance(one, click.Option) and not one.hidden and one.name not in common
        ]
        summary = (command.help or "").partition("\n")[0]
        yield f"| `{usage}` | {summary} | {', '.join(options)} |"
    for below, one in getattr(command, "commands", {}).items():
        yield from rows(f"{name} {below}", one)


def render() -> str:
    """Return the page: its written beginning, and all commands."""
    context = click.Context(main)
    parts = [DOCUMENT.read_text(encoding="utf-8").partition(START)[0] + START]
    parts += ["## Common options", common_options(context)]
    for title, names in SECTIONS.items():
        commands = {name: main.get_command(context, name) for name in names}
        table = (row for name, command in commands.items() if command for row in rows(name, command))
        parts += [f"## {title}", "\n".join(["| command | what it does | options |", "|---|---|---|", *table])]
    return "\n\n".join(part.rstrip() for part in parts) + "\n"


if __name__ == "__main__":
    DOCUMENT.write_text(render(), encoding="utf-8")
