"""Inventories and catalogs as plain data, and what is derived from them without the files that they name."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import (
    Derivation,
    Inputs,
    derive,
)

Platform = Mapping[str, Any]
KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nmDMEZ\n-----END PGP PUBLIC KEY BLOCK-----\n"
TEXTS = {
    r"\.asc$": KEY,
    r"\.lock$": "gunicorn==23.0\npika==1.4\n",
    r"dashboards/.*\.json$": '{"title": "Sales"}',
    r"\.html$": "<h1>Sorry</h1>",
    r"Dockerfile$": "FROM scratch\n",
}


class AnyFiles:
    """Every file that a catalog names is there, and valid."""

    def exists(self, path: str) -> bool:
        return True

    def text(self, path: str) -> str:
        return next((text for pattern, text in TEXTS.items() if re.search(pattern, path)), "")

    def start(self, path: str, size: int) -> bytes:
        return b""

    def names(self, folder: str) -> list[str]:
        # These are no folders.
        program = re.search(r"\.gz$|\.env$|\.sql$|\.py$|Dockerfile$|downloads/|checksum$", folder)
        if program:
            return []
        return (
            ["index.html"]
            if folder.endswith("/site")
            else ["Dockerfile", "pyproject.toml", "requirements.lock"]
        )


def whole(example: Platform, platforms: Mapping[str, Platform]) -> dict[str, Any]:
    """Return the fields of `Inputs` of an inventory, or of an example within one."""
    base = platforms.get(example.get("inventory", ""), {})
    fields = {
        key: value for key, value in {**base, **example}.items() if key not in ("inventory", "received")
    }
    return fields | {"platform": {**base.get("platform", {}), **example["platform"]}}


def derived(platform: Platform) -> Derivation:
    """Derive from the fields of `Inputs`."""
    return derive(Inputs(**platform), AnyFiles())


def received(platform: Platform) -> dict[str, list[str]]:
    """Return the variables and credentials that each service of a valid platform receives on any host."""
    found: dict[str, set[str]] = {}
    for views in (derived(platform).platform or {})["views"].values():
        for view in views["services"]:
            names = [
                *view["environment"],
                *view["default_environment"],
                *(item["name"] for item in view["secrets"]),
            ]
            found.setdefault(view["name"], set()).update(names)
    return {name: sorted(names) for name, names in sorted(found.items())}
