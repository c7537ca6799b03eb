# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keys of ``platform_grafana``, which adds the package repository of Grafana, Loki and Promtail."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Annotated, Any, TypedDict
from urllib.parse import urlsplit

from pydantic import AfterValidator, BeforeValidator, Field

from ...problems import Report
from ..schema import Strict, wrong
from .apt_repositories import AptRepository, SourceView, Uri

NAME = "grafana"
URL = "https://apt.grafana.com"
# Published there; the key is in use since August 2023.
FINGERPRINT = "B53AE77BADB630A683046005963FA27710458545"
# The defaults of the roles.
VERSIONS = {"grafana": "12.4.*", "loki": "3.6.*", "promtail": "3.6.*"}


def _fingerprint(value: str) -> str:
    digits = "".join(value.split()).upper()
    if not re.fullmatch(r"[0-9A-F]{40}", digits):
        raise wrong(f"{value!r} is not the fingerprint of a key", "write all of its 40 hexadecimal digits")
    return digits


class Grafana(Strict):
    """What is installed from Grafana's repository, and where that is."""

    loki: Annotated[
        bool,
        Field(
            description="`true`: also [Loki and Promtail](../how-to/logs.md#loki-instead-of-victorialogs), instead of "
            "VictoriaLogs."
        ),
    ] = False
    url: Annotated[Uri, Field(description="The repository, or a mirror with the key as `gpg.key`.")] = URL
    fingerprint: Annotated[
        str,
        AfterValidator(_fingerprint),
        Field(
            description="Only the key with this fingerprint is trusted.",
            json_schema_extra={"x-default": "Grafana's"},
        ),
    ] = FINGERPRINT


def _switch(value: Any) -> Any:
    if isinstance(value, bool):
        return {} if value else None
    if not isinstance(value, Mapping | None):
        raise wrong(f"{value!r} is not known", "write true, false, or {loki: true}")
    return value


GrafanaOrNot = Annotated[Grafana | None, BeforeValidator(_switch)]


def with_log_store(data: Mapping[str, Any]) -> dict[str, Any]:
    """Return the platform's variables with the default of `logs.store` that `grafana.loki` implies."""
    grafana, logs = data.get("grafana"), data.get("logs", {})
    if isinstance(grafana, Mapping) and grafana.get("loki") is True and isinstance(logs, Mapping):
        return {**data, "logs": {"store": "loki", **logs}}
    return dict(data)


def check_grafana(
    grafana: Grafana | None, store: str, repositories: Sequence[AptRepository], report: Report
) -> None:
    """Refuse two log stores, and a second entry for the same repository."""
    if grafana is None:
        return
    if grafana.loki and store != "loki":
        report.refuse(
            "platform_logs.store", f"is {store}, but platform_grafana.loki is true", "remove one of them"
        )
    for number, other in enumerate(repositories):
        if other.name == NAME or grafana.url.rstrip("/") in [uri.rstrip("/") for uri in other.uris]:
            what = "has the name or the address of the repository that platform_grafana adds"
            report.refuse(f"platform_apt_repositories[{number}]", what, "remove this entry")


class RepositoryView(TypedDict):
    """Grafana's repository: the source without its key, where the key is, and the versions by package."""

    source: SourceView
    key_url: str
    fingerprint: str
    versions: dict[str, str]


def repository_view(grafana: Grafana, store: str) -> RepositoryView:
    """Return `source`, which role base gets with the key, `key_url` and `fingerprint` of that, and `versions`."""
    source: SourceView = {
        "name": NAME,
        "uris": [grafana.url],
        "suites": ["stable"],
        "components": ["main"],
        "packages": ["grafana", *(["loki", "promtail"] if store == "loki" else [])],
        "pin": AptRepository.model_fields["pin"].default,
        "origin": None,
        "hosts": [str(urlsplit(grafana.url).hostname)],
    }
    url = grafana.url.rstrip("/")
    return {
        "source": source,
        # Grafana's manual names the file with all its keys.
        "key_url": f"{url}/gpg-full.key" if url == URL else f"{url}/gpg.key",
        "fingerprint": grafana.fingerprint,
        "versions": VERSIONS,
    }
