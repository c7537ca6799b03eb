"""Maintenance mode, the cache and the API clients of the edges."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.common import (
    Group,
    any_services,
    examples,
    json_option,
    playbook_options,
    reading_options,
)
from tandem_cli.runner.running import run


@click.group(cls=Group, epilog=examples("maintenance on web", "maintenance off"))
def maintenance() -> None:
    """Show users a maintenance page, or stop showing it."""


@maintenance.command(epilog=examples("maintenance on", "maintenance on web"))
@any_services
@playbook_options
def on(service: Sequence[str], **options: Any) -> None:
    """Show the maintenance page for some services, or for all."""
    run("maintenance", options, state="on", service=",".join(service))


@maintenance.command(epilog=examples("maintenance off", "maintenance off web"))
@any_services
@playbook_options
def off(service: Sequence[str], **options: Any) -> None:
    """End the maintenance of some services, or of all."""
    run("maintenance", options, state="off", service=",".join(service))


@click.group(cls=Group, epilog=examples("cache purge /products/"))
def cache() -> None:
    """Purge cached responses on the edges and in the CDN."""


@cache.command(epilog=examples("cache purge /products/", "cache purge web"))
@click.argument("what", metavar="PATH|SERVICE")
@playbook_options
def purge(what: str, **options: Any) -> None:
    """Purge a path and all below it, or all paths of a service."""
    if what.startswith("/"):
        run("cache_purge", options, plays=False, path=what)
    run("cache_purge", options, plays=False, service=what)


@click.command(epilog=examples("api-clients"))
@json_option
@reading_options
def api_clients(**options: Any) -> None:
    """List the API clients and their quotas."""
    run("api_clients", options, plays=False)
