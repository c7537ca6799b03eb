"""What commands share: their help, their options and their questions."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import click

from tandem_cli.commands import arguments

Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]
EXAMPLES = "\b\nExamples:\n"  # \b: click does not wrap the paragraph


class Group(click.Group):
    """Lists its commands in their order, with their whole summaries. Checks their arguments."""

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return a command and its arguments. Raises `UsageError`."""
        name, command, words = super().resolve_command(ctx, args)
        if command and not ctx.resilient_parsing and any("=" in word or not word for word in words):
            arguments.check(command.make_context(name, list(words), ctx, resilient_parsing=True))
        return name, command, words

    def list_commands(self, ctx: click.Context) -> list[str]:
        """Return the names in the order of their definitions."""
        return list(self.commands)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the commands."""
        with formatter.section("Commands"):
            formatter.write_dl([(name, summary(command)) for name, command in self.commands.items()])


def summary(command: click.Command) -> str:
    """Return the first line of a command's help."""
    return (command.help or "").partition("\n")[0]


def examples(*commands: str) -> str:
    """Return the end of a command's help. `commands` are without their first word."""
    return EXAMPLES + "\n".join(f"  tandem {command}" for command in commands)


def _ansible_options(function: Callable[..., Any], reads: bool) -> Callable[..., Any]:
    flag = partial(click.option, is_flag=True)
    options = (
        click.option(
            "-i", "--inventory", multiple=True, metavar="PATH", help="Inventory; default: as Ansible."
        ),
        click.option("-l", "--limit", metavar="HOSTS", help="Act only on these hosts."),
        click.option("-e", "--extra-vars", multiple=True, metavar="VARS", help="Further variables."),
        flag("-C", "--check", hidden=reads, help="Predict the changes, and make none."),
        flag("-D", "--diff", hidden=reads, help="Show the differences in files."),
        flag("-K", "--ask-become-pass", help="Ask for the password of sudo at once."),
        click.option("-v", "--verbose", count=True, help="Show the output of Ansible; -vvv for more."),
    )
    for option in reversed(options):
        function = option(function)
    return function


playbook_options: Decorator = partial(_ansible_options, reads=False)
"""The options that a command passes to ansible-playbook."""
reading_options: Decorator = partial(_ansible_options, reads=True)
"""The same for a command that changes nothing: its help lacks --check and --diff."""
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON instead of text.")
yes_option = click.option(
    "-y", "--yes", "assume_yes", is_flag=True, help="Do not ask before something is removed or reverted."
)
no_question_option = click.option("-y", "--yes", is_flag=True, help="Do not ask.")


def has_terminal() -> bool:
    """Return whether a person can answer questions."""
    return sys.stdin.isatty()


def confirm(question: str, options: Mapping[str, Any]) -> None:
    """Exit unless the user agrees, or has given --yes or --check."""
    if options["yes"] or options["check"]:
        return
    if not has_terminal():
        raise click.ClickException(f"{question} There is no terminal to answer this. Next: add --yes")
    click.confirm(question, abort=True)


def confirm_on_terminal(question: str, options: Mapping[str, Any]) -> None:
    """Ask only a person: for commands that scripts have always run without a question."""
    if has_terminal():
        confirm(question, options)


def service_names(context: click.Context, _: click.Parameter, start: str) -> list[str]:
    """Return the names in the catalog that begin with a text, for the shell's completion."""
    import yaml  # only here: it takes a third of the time of the help

    from tandem_cli.runner.syntax import Loader

    folders = context.params.get("inventory") or [os.environ.get("ANSIBLE_INVENTORY") or "inventory"]
    names: list[str] = []
    for file in (file for folder in folders for file in Path(folder).glob("group_vars/**/*.y*ml")):
        with suppress(OSError, ValueError, KeyError, TypeError, AttributeError, yaml.YAMLError):
            names += map(
                str, Loader(file.read_text(encoding="utf-8-sig")).get_single_data()["services"].keys()
            )
    return sorted(name for name in names if name.startswith(start) and not name.startswith("x-"))


one_service = click.argument("service", shell_complete=service_names)
any_services = click.argument("service", nargs=-1, shell_complete=service_names)
