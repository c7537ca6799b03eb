"""The pages of the manual in this installation, for the links to runbooks."""

from __future__ import annotations

from functools import cache
from pathlib import Path

from markdown_it import MarkdownIt

from tandem_cli.runner import collection


@cache
def pages() -> dict[str, Path]:
    """Return the files by their paths, as in `docs/runbooks/HostDown.md`."""
    return {str(path.relative_to(collection.FOLDER)): path for path in collection.FOLDER.glob("docs/**/*.md")}


def runbook(alert: str) -> str | None:
    """Return the page about an alert; those of users have none."""
    path = f"docs/runbooks/{alert}.md"
    return path if path in pages() else None


def html(path: str) -> str:
    """Return one of the `pages`. HTML in it is shown as text, and images are left out."""
    lines = pages()[path].read_text(encoding="utf-8").splitlines()
    text = "\n".join(line for line in lines if not line.startswith(("<!--", "![")))
    return str(MarkdownIt("js-default").render(text))
