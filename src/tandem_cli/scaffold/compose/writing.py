"""Write the entries of a Compose project, store its secrets, and tell the user what is left to do."""

from __future__ import annotations

import os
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
from tandem_cli.scaffold.compose.syntax import ComposeError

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
            raise click.ClickException(f"{error}\nNothing was changed.") from None
        except OSError as error:
            raise click.ClickException(f"{error.filename}: {error.strerror}. Nothing was changed.") from None

    def entries(self, known: catalog.Services) -> Iterator[str]:
        """Return the YAML of each service that a catalog with these entries lacks."""
        self.read(known)
        for service in self.services:
            if service.name not in known:
                yield catalog.entries_text(catalog.as_written(service.entries), service.open)

    def store_secrets(self, options: dict[str, Any], store: Path) -> int:
        """Store the values that the secret store in this folder lacks; return an exit code."""
        for service in self.services:
            for name, value in service.secrets.values.items():
                if value is None or (store / "services" / service.name / name).exists():
                    continue
                with private_file() as file:
                    file.write_text(value, encoding="utf-8", newline="")
                    given = {"step": "set", "service": service.name, "secret": name, "file": str(file)}
                    if code := execute("secrets", options, plays=False, **given):
                        return code
                click.echo(f"Stored the secret {name} of {service.name}.")
        return 0

    def report(self) -> str:
        """Return what is left out, what the user has to decide, and the commands that move the data."""
        lines = ["", "Left out or changed:"]
        for about, notes in {**self.project.notes, "all services": [READ_ONLY]}.items():
            lines += [f"  {about}:", *(f"    - {note}" for note in notes)]
        undecided = [f"  {service.name}: {text}" for service in self.services for text in service.open]
        undecided += [
            f"  {service.name}: the value of a secret was not found. Run: tandem secrets set {service.name} {name}"
            for service in self.services
            for name, value in service.secrets.values.items()
            if value is None
        ]
        lines += ["", "Before you deploy:", *undecided] if undecided else []
        if commands := moving.commands(self.services, self.project.files, self.profiles, self.folder):
            start = f"To move the data, run these commands in {self.folder} instead of the first deployment:"
            lines += ["", start, *(f"  {line}" for line in commands)]
        return "\n".join([*lines, ""])
