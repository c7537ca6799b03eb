"""The components of the product, and the suites that a change of each one makes due."""

from __future__ import annotations

PRODUCT = ("roles/", "plugins/", "playbooks/", "src/", "meta/", "site.yml")


def suites_of(path: str) -> tuple[str, ...]:
    """Return the names of the suites that a change of a file of the product makes due."""
    return (f"role-{path.split('/')[1]}",) if path.startswith("roles/") else ()
