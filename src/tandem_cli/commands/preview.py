"""The command `tandem preview`: deploy branches as previews, list and remove them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from tandem_cli.commands.common import (
    confirm_on_terminal,
    examples,
    json_option,
    no_question_option,
    playbook_options,
)
from tandem_cli.runner.running import run

# The components that a new service concerns. Metrics and logs need no change.
TAGS = "certificates,firewall,postgres,rabbitmq,valkey,redis,haproxy,services,nginx,dns"


@click.command(epilog=examples("preview feature/cart", "preview", "preview feature/cart --remove"))
@click.argument("branch", required=False)
@click.option("--remove", is_flag=True, help="Remove the preview of BRANCH, with its database.")
@click.option("--service", metavar="NAME", help="The service of the catalog, if several have routes.")
@click.option(
    "--app",
    metavar="FOLDER",
    type=click.Path(exists=True, path_type=Path),
    help="Deploy this folder in the place of that of BRANCH.",
)
@click.option(
    "--expires",
    metavar="DAYS",
    type=click.FloatRange(min=0, max=365, min_open=True),
    help="Keep it for so many days after this command.  [default: 7]",
)
@click.option(
    "--trusted",
    is_flag=True,
    help="The code is your own: build it like a service of the catalog, with your files and logins.",
)
@json_option
@no_question_option
@playbook_options
def preview(
    branch: str | None,
    remove: bool,
    service: str | None,
    app: Path | None,
    expires: float | None,
    trusted: bool,
    **options: Any,
) -> None:
    """Deploy a branch as a preview, or list the previews.

    A preview has a host name and a database of its own, and the settings of the service in the catalog. The code is
    that of BRANCH, also if another one is checked out. Run it again after a change.
    """
    given = remove or service or app or expires or trusted
    if branch is None and given:
        raise click.UsageError("Missing argument: BRANCH.")
    if not branch:
        if branch is not None:
            raise click.UsageError("BRANCH is empty.")
        run("previews", options, plays=False)
    try:
        branch.encode()
    except UnicodeEncodeError:
        raise click.UsageError("The name of BRANCH is not UTF-8. Next: rename it.") from None
    if remove and (app or expires):
        raise click.UsageError("--app and --expires are not for --remove.")
    if options["as_json"]:
        raise click.UsageError("--json is for the list, without BRANCH.")
    if remove:
        confirm_on_terminal(f"Remove the preview of {branch}, with its database?", options)
    run(
        "preview",
        {**options, "tags": TAGS},
        branch=branch,
        remove=remove or None,
        service=service,
        app=app and str(app.absolute()),
        trust_branch=trusted or None,
        days=expires,
    )
