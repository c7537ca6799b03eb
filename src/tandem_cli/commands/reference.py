"""The manual, and the schema of the catalog."""

from __future__ import annotations

import difflib
import json
import re
import textwrap
from pathlib import Path
from typing import Any

import click
from ansible_collections.tandem.platform.plugins.plugin_utils.model import reference
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.json_schema import catalog_schema

from tandem_cli.commands.common import examples
from tandem_cli.runner import collection

DOCS = collection.FOLDER / "docs"
WRAP: dict[str, Any] = {"initial_indent": "  ", "subsequent_indent": "  ", "break_on_hyphens": False}
# Files and messages on the hosts have these names.
FORMER_PAGES = {
    "apps": "calls",
    "first-app": "your-app",
    "one-host": "single-process",
    "performance": "guarantees",
    "scheduler": "timers",
    "updates": "system-updates",
}
LINK = re.compile(r"\[([^\]]+)\]\((?:\.\./)*(?!\w+:)([^)#]*)(?:#[^)]*)?\)")


def pages() -> dict[str, Path]:
    """Return the pages of the manual by name, as in `how-to/backups`; runbooks by the name of their alert."""
    names = {str(path.relative_to(DOCS).with_suffix("")): path for path in sorted(DOCS.rglob("*.md"))}
    return {name.removeprefix("runbooks/"): path for name, path in names.items()}


def pages_named(name: str) -> list[Path]:
    """Return the pages whose path ends with a name, or that had this name."""
    return [
        path for known, path in pages().items() if f"/{known}".endswith(f"/{FORMER_PAGES.get(name, name)}")
    ]


def topics(_context: click.Context | None, _parameter: click.Parameter | None, start: str) -> list[str]:
    """Return the keys and pages that begin with a text."""
    return [name for name in (*reference.all_keys(), *pages()) if name.startswith(start)]


def key_text(name: str, key: reference.Described) -> str:
    """Return the description of a key for a terminal, with the pages to which it links."""
    text = click.wrap_text(LINK.sub(r"\1", key.description), 100, "  ", "  ")
    linked = dict.fromkeys(page.removesuffix(".md") for _, page in LINK.findall(key.description) if page)
    default = [f"  Default: {key.default}"] if key.default else []
    return "\n".join([name, text, *default, *(f"  More: tandem docs {page}" for page in linked)])


@click.command(epilog=examples("docs volumes", "docs platform_backups.s3", "docs PostgresNoPrimary"))
@click.argument("key", required=False, shell_complete=topics)
def docs(key: str | None) -> None:
    """Describe a key, or print a runbook or a page of the manual.

    KEY is a key of the catalog or the inventory, an alert, or a page. Without KEY, it lists them.
    """
    keys, known = reference.all_keys(), pages()
    if key is None:
        first = [name for name in keys if "." not in name]
        groups = {
            "Catalog": [name for name in first if not name.startswith(reference.PREFIX)],
            "Inventory": [name for name in first if name.startswith(reference.PREFIX)],
            "Pages": [name for name, path in known.items() if path.parent.name != "runbooks"],
            "Runbooks": [name for name, path in known.items() if path.parent.name == "runbooks"],
        }
        for title, names in groups.items():
            click.echo("\n".join([f"{title}:", *textwrap.wrap("  ".join(names), 100, **WRAP), ""]))
        return
    # As messages write them.
    wanted = re.sub(r"^services(_override)?\.[^.]+\.|\[\d*\]|^docs/(runbooks/)?|\.md(#.*)?$", "", key)
    below = {name: one for name, one in keys.items() if f"{name.replace('[]', '')}.".startswith(f"{wanted}.")}
    named = pages_named(wanted)
    if below and not (named and ".md" in key):  # `redis` is a key, `redis.md` a page
        click.echo("\n\n".join(key_text(name, one) for name, one in below.items()))
    elif named:
        click.echo_via_pager("\n".join(path.read_text(encoding="utf-8") for path in named))
    else:
        close = difflib.get_close_matches(wanted, topics(None, None, ""))
        fix = f"Did you mean {' or '.join(close)}?" if close else "`tandem docs` lists all."
        raise click.UsageError(f"There is no key, alert or page {key}. {fix}")


@click.command(epilog=examples("schema > services.schema.json"))
def schema() -> None:
    """Print the JSON Schema of the catalog, for editors.

    Name the file in the first line of the catalog: # yaml-language-server: $schema=PATH
    """
    click.echo(json.dumps(catalog_schema(), indent=2))
