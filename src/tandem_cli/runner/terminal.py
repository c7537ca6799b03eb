"""Connect this terminal, or a file, to a program on a host. A playbook finds the command that does it."""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NoReturn

import click

from tandem_cli.runner import sudo
from tandem_cli.runner.running import execute
from tandem_cli.runner.secret_files import private_file


def connect_terminal(playbook: str, options: dict[str, Any], **variables: Any) -> NoReturn:
    """Let a playbook write the command into the file `terminal`, run that, and exit with its exit code."""
    with private_file() as file:
        code = execute(playbook, options, plays=False, terminal=str(file), **variables)
        connect = json.loads(file.read_text(encoding="utf-8") or "[]")
    if code or options["check"]:
        sys.exit(code)
    sys.exit(subprocess.run(connect, check=False).returncode)


def remote_commands(playbook: str, options: dict[str, Any], **variables: Any) -> dict[str, list[str]]:
    """Return the commands that a playbook writes with `remote_command`, by host; none with --check. Exits on errors."""
    with private_file() as file:
        if code := execute(playbook, options, plays=False, file=str(file), **variables):
            sys.exit(code)
        lines = [] if options["check"] else file.read_text(encoding="utf-8").splitlines()
    return dict(sorted(map(json.loads, lines)))


def run_remote(commands: Mapping[str, list[str]]) -> int:
    """Run commands one after another, also after one has failed, and return the highest exit code."""
    codes = [0]
    for host, words in commands.items():
        if len(commands) > 1:
            click.secho(f"{host}:", bold=True, err=True)
        codes.append(abs(subprocess.run(words, check=False).returncode))
    return max(codes)


def save_output(words: list[str], file: Path) -> None:
    """Write what a command prints into a new private file, which exists only if the command succeeds; `-` prints it.

    Raises `ClickException`.
    """
    password = f"{sudo.ask()}\n".encode() if sudo.is_known() else b""
    try:
        if str(file) == "-":
            subprocess.run(words, input=password, check=True)
            return
        with tempfile.TemporaryDirectory(prefix=".tandem-", dir=file.parent) as folder:
            part = Path(folder, file.name)
            part.touch(mode=0o600)
            with part.open("wb") as output:
                subprocess.run(words, input=password, stdout=output, check=True)
            part.rename(file)
    except subprocess.CalledProcessError as error:
        raise click.ClickException(
            f"It failed with exit code {error.returncode}. No file was written."
        ) from None
    except OSError as error:
        raise click.ClickException(f"{file}: {error.strerror}") from None
    click.echo(f"Wrote {file} ({file.stat().st_size / 1e6:.1f} MB).", err=True)
