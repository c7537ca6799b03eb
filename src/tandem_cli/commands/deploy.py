"""Deploy, and return to an earlier release."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import click

from tandem_cli.commands.common import (
    any_services,
    examples,
    json_option,
    one_service,
    playbook_options,
    reading_options,
    yes_option,
)
from tandem_cli.runner.running import change, run


@click.command(epilog=examples("deploy", "deploy web worker", "deploy --check --diff"))
@any_services
@click.option("-t", "--tags", metavar="TAGS", help="Deploy only these components, such as prometheus.")
@click.option("--full", is_flag=True, help="Run all tasks, also those that are known to change nothing.")
@yes_option
@playbook_options
def deploy(service: Sequence[str], full: bool, **options: Any) -> None:
    """Deploy the platform, or new releases of some services."""
    if service:
        change("deploy", "deploy", options, service=",".join(service))
    change("deploy", "site", options, full_run=full or None)


@click.command(epilog=examples("rollback web", "rollback web 3f2a"))
@one_service
@click.argument("release", required=False)
@playbook_options
def rollback(service: str, release: str | None, **options: Any) -> None:
    """Return to an earlier release of a service.

    The default is the RELEASE that ran before. Nothing is built, and migrations stay. The next deployments keep the
    earlier release until the code of SERVICE changes.
    """
    change("rollback", "rollback", options, service=service, release=release)


@click.command(epilog=examples("releases", "releases web --json"))
@any_services
@json_option
@reading_options
def releases(service: Sequence[str], **options: Any) -> None:
    """List who deployed what, when, and from which commit."""
    run("service", options, plays=False, verb="releases", service=",".join(service))


@click.command(epilog=examples("pull", "pull wiki"))
@any_services
@playbook_options
def pull(service: Sequence[str], **options: Any) -> None:
    """Lock the present digests of images with a tag.

    It deploys nothing: the next deployment releases them.
    """
    run("pull", options, plays=False, service=",".join(service))
