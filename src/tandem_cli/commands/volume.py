"""`tandem volume`: fill the volume of a service."""

from __future__ import annotations

from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    examples,
    playbook_options,
)
from tandem_cli.runner.running import run


@click.group(cls=Group, epilog=examples("volume import web:/uploads uploads.tar"))
def volume() -> None:
    """Copy files into the volume of a service."""


@volume.command("import", epilog=examples("volume import web:/uploads uploads.tar"))
@click.argument("name", metavar="SERVICE:PATH")
@click.argument("archive", type=click.Path(exists=True, dir_okay=False, resolve_path=True))
@playbook_options
def import_files(name: str, archive: str, **options: Any) -> None:
    """Unpack a tar archive into an empty volume, on each of its hosts.

    PATH is the volume's folder on the hosts, or in the service. It also works before the first deployment. After
    an error, the volume is as it was: run it again.
    """
    run("import_volume", options, volume=name, file=archive)
