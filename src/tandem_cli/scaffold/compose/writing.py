"""Write the entries of a Compose project, store its secrets, and tell the user what is left to do."""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import click

from tandem_cli.runner.running import execute
from tandem_cli.runner.secret_files import private_file
from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.compose import moving, reading
from tandem_cli.scaffold.compose.entries import Service, translate
from tandem_cli.scaffold.compose.syntax import ComposeError, printable

READ_ONLY = (
    "images are read-only here. If a program can't write to a folder, add that to `writable` or `volumes`"
)


@dataclass
class Import:
    """A Compose project for the platform in `folder`."""

    named: Sequence[Path]
    profiles: Sequence[str]
    folder: Path
    hostname: str
    project: reading.Project = field(init=False)
    services: list[Service] = field(init=False)

    def read(self, known: catalog.Services) -> None:
        """Read and translate the files, for a catalog with these entries. Changes nothing."""
        try:
            self.project = reading.read(self.named, self.profiles, os.environ)
            self.services = translate(self.project, known, self.folder, self.hostname)
        except ComposeError as error:
            raise click.ClickException(f"{printable(str(error))}\nNothing was changed.") from None
        except OSError as error:
            said = printable(f"{error.filename}: {error.strerror}")
            raise click.ClickException(f"{said}. Nothing was changed.") from None

    def entries(self, known: catalog.Services) -> Iterator[str]:
        """Return the YAML of each service that a catalog with these entries lacks."""
        self.read(known)
        for service in self.services:
            if service.name not in known:
                yield catalog.entries_text(catalog.as_written(service.entries), map(printable, service.open))

    def store_secrets(self, options: dict[str, Any]) -> int:
        """Store the values that the secret store of this computer lacks; return an exit code."""
        values = {
            Path(service.name, name): value
            for service in self.services
            for name, value in service.secrets.values.items()
            if value is not None
        }
        if not values:
            return 0
        with private_file() as file:
            folder = file.with_name("services")
            for path, value in values.items():
                (folder / path).parent.mkdir(parents=True, exist_ok=True)
                (folder / path).write_text(value, encoding="utf-8", newline="")
            return execute("add_secrets", options, plays=False, folder=str(folder))

    @property
    def script_file(self) -> Path:
        """Where the script is that moves the data."""
        return self.folder / f"move-{self.services[0].name}.sh"

    @property
    def move_command(self) -> str:
        """The command that moves the data and deploys; empty without data."""
        return f"sh {shlex.quote(str(self.script_file))}" if self.script_file.exists() else ""

    def write_script(self) -> None:
        """Write the script that moves the data, if there is any. One that exists stays as it is."""
        file = self.script_file
        text = moving.script(self.services, self.project.files, self.profiles, file)
        if text and not file.exists():
            file.write_text(text, encoding="utf-8")
            file.chmod(0o755)
        elif text and file.read_bytes() != text.encode():
            click.echo(f"Kept {file}, which differs. To write it again, remove it first.")

    def report(self) -> str:
        """Return what is left out, what the user has to decide, and how to move the data."""
        lines = ["", "Left out or changed:"]
        for about, notes in {**self.project.notes, "all services": [READ_ONLY]}.items():
            lines += [f"  {about}:", *(f"    - {note}" for note in notes)]
        undecided = [
            f"  {service.name}: {text}"
            for service in self.services
            for text in (*service.open, *moving.not_moved(service))
        ]
        undecided += [
            f"  {service.name}: the value of a secret was not found. Run: tandem secrets set {service.name} {name}"
            for service in self.services
            for name, value in service.secrets.values.items()
            if value is None
        ]
        lines += ["", "Before you deploy:", *undecided] if undecided else []
        if self.move_command:
            lines += [
                "",
                f"To move the data, run this instead of tandem deploy:  {self.move_command}",
                "It stops the old application. Set DOCKER_HOST=ssh://SERVER if that runs elsewhere, and",
                "COMPOSE_PROJECT_NAME if its folder has another name there.",
            ]
        return "\n".join([*map(printable, lines), ""])
