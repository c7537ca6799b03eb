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
from tandem_cli.scaffold.compose import leftovers, moving, reading
from tandem_cli.scaffold.compose.entries import translate
from tandem_cli.scaffold.compose.services import Service
from tandem_cli.scaffold.compose.syntax import ComposeError
from tandem_cli.scaffold.inventory import create_files
from tandem_cli.scaffold.signs import Remark, printable

# What Compose did not limit.
LIMITS = (
    "images are read-only. If a program can't write to a folder, add that to `writable` or `volumes`",
    "a response must begin within 30 s, an instance gets 16 requests at a time, and a request has at most "
    "max_size or 1 MiB: see `requests`",
    "users do not reach health, internal and metrics directly below a route",
    "a process that ends is started again, unless its entry has `restart`",
)
TEMPLATE = "A template for Coolify gets new passwords. To move data, name a folder with its file .env."
MOVE = """To move the data, run this instead of tandem deploy:  {}
It stops the old application. Set DOCKER_HOST=ssh://SERVER if that runs elsewhere, and
COMPOSE_PROJECT_NAME if its folder has another name there."""
ANY_NAME = "public.invalid"  # stands for the public name while that is not known


@dataclass
class Import:
    """A Compose project for the platform in `folder`."""

    named: Sequence[Path]
    profiles: Sequence[str]
    folder: Path
    hostname: str
    project: reading.Project = field(init=False)
    services: Sequence[Service] = field(init=False)
    remarks: list[Remark] = field(init=False)

    def read(self, known: catalog.Services, public: str = ANY_NAME) -> None:
        """Read and translate the files, for a catalog with these entries and this public name. Changes nothing."""
        try:
            self.project = reading.read(self.named, self.profiles, os.environ)
            made = translate(self.project, catalog.Platform(self.folder, public, known), self.hostname)
            self.services, self.remarks = made.services, leftovers.remarks(self.project, made.found)
        except ComposeError as error:
            raise click.ClickException(f"{printable(str(error))}\nNothing was changed.") from None
        except OSError as error:
            said = printable(f"{error.filename}: {error.strerror}")
            raise click.ClickException(f"{said}. Nothing was changed.") from None

    def todos(self, service: Service) -> list[str]:
        """Return the TODOs of a service. The first one also has those about what has no entry."""
        owners = {one.name: other for other in self.services for one in other.members}
        found: dict[str, str] = {}
        for one in self.remarks:
            if one.is_todo and owners.get("".join(one.place), self.services[0]) is service:
                about = () if one.place == (service.main.name,) else one.place
                found.setdefault(one.text, printable(": ".join((*about, one.text))))
        return list(found.values())

    def entries(self, public: str, known: catalog.Services) -> Iterator[str]:
        """Return the YAML of each service that a catalog with these entries lacks, and write its files."""
        self.read(known, ANY_NAME if public == catalog.ANY_NAME else public)
        for service in (one for one in self.services if one.name not in known):
            create_files(self.folder, service.storage.texts)
            unknown = [f"write the public name for {ANY_NAME}"] if ANY_NAME in str(service.entries) else []
            yield catalog.entries_text(service.entries, [*self.todos(service), *unknown])

    def store_secrets(self, options: dict[str, Any]) -> int:
        """Store the values that the secret store of this computer lacks; return an exit code."""
        given = {Path(it.name, key): text for it in self.services for key, text in it.secrets.values.items()}
        values = {path: value for path, value in given.items() if value is not None}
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
        if self.project.template:
            click.echo(TEMPLATE)
        elif text and not create_files(self.folder, {file.name: text}) and file.read_bytes() != text.encode():
            click.echo(f"Kept {file}, which differs. To write it again, remove it first.")

    def report(self) -> str:
        """Return what is left out or changed, and how to move the data."""
        places, notes = dict[str, list[str]](), dict[str, list[str]]()
        for remark in (one for one in self.remarks if not one.is_todo):
            places.setdefault(remark.text, []).extend(remark.place or [self.project.files[0].name])
        for text, names in places.items():
            notes.setdefault(", ".join(names), []).append(text)
        lines = ["", "Left out or changed:"]
        for about, texts in (*notes.items(), ("all services", LIMITS)):
            lines += [f"  {about}:", *(f"    - {text}" for text in texts)]
        lines += ["", *MOVE.format(self.move_command).splitlines()] if self.move_command else []
        return "\n".join([*map(printable, lines), ""])
