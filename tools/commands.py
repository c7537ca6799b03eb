"""Write the reference of commands from their help. Usage: `python -m tools.commands`"""

from __future__ import annotations

import textwrap
from collections.abc import Iterator
from pathlib import Path

import click

from tandem_cli.commands import SECTIONS, main
from tandem_cli.commands.common import EXAMPLES, playbook_options

DOCUMENT = Path(__file__).resolve().parents[1] / "docs/reference/commands.md"
START = "<!-- The rest is written by `python -m tools.commands`. -->\n"
COMMON = click.command()(playbook_options(lambda: None)).params


def options(parameters: list[click.Parameter], context: click.Context) -> Iterator[str]:
    """Yield a table of the options that the help shows."""
    found = [one.get_help_record(context) for one in parameters if isinstance(one, click.Option)]
    if rows := [f"| `{row[0].replace('|', ', ')}` | {row[1]} |" for row in found if row]:
        yield "\n".join(["| option | meaning |", "|---|---|", *rows])


def paragraphs(name: str, command: click.Command) -> Iterator[str]:
    """Yield the description of a command, and those of the commands below it."""
    context = click.Context(command)
    if not isinstance(command, click.Group) or command.invoke_without_command:
        arguments = (piece for one in command.params for piece in one.get_usage_pieces(context))
        yield f"### tandem {name}"
        text = " ".join((command.help or "").split()).replace(". ", ".\n")
        yield f"{text}\nUsage: `{' '.join([name, *arguments])}`"
        common = {one.name for one in COMMON}
        yield from options([one for one in command.params if one.name not in common], context)
        yield "\n".join(["```sh", textwrap.dedent((command.epilog or "").removeprefix(EXAMPLES)), "```"])
    for below, one in getattr(command, "commands", {}).items():
        yield from paragraphs(f"{name} {below}", one)


def render() -> str:
    """Return the page: its written beginning, and all commands."""
    context = click.Context(main)
    parts = [DOCUMENT.read_text(encoding="utf-8").partition(START)[0] + START, "## Common options"]
    parts += options(COMMON, context)
    for title, names in SECTIONS.items():
        parts.append(f"## {title}")
        for name in names:
            if command := main.get_command(context, name):
                parts += paragraphs(name, command)
    return "\n\n".join(part.rstrip() for part in parts) + "\n"


if __name__ == "__main__":
    DOCUMENT.write_text(render(), encoding="utf-8")
