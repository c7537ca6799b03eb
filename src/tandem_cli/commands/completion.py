"""The shell's completion. Some shells run this command at each start, so it imports little."""

from __future__ import annotations

import click
from click.shell_completion import get_completion_class

from tandem_cli.commands.common import examples


@click.command(
    epilog=examples("completion bash >> ~/.bashrc", "completion fish > ~/.config/fish/conf.d/tandem.fish")
)
@click.argument("shell", type=click.Choice(["bash", "fish", "zsh"]))
@click.pass_context
def completion(context: click.Context, shell: str) -> None:
    """Print the script that completes commands and services."""
    if kind := get_completion_class(shell):
        click.echo(kind(context.find_root().command, {}, "tandem", "_TANDEM_COMPLETE").source())
