# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a deployed Grafana and its Lokis must show. Tandem's tests have only substitutes of them."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

from . import store_queries

DIRECTORY = Path("/etc/tandem/grafana")
REQUEST_SECONDS = 15
PAUSE_SECONDS = 3
# What a request that fails or an answer of another form raises.
ERRORS = (
    OSError,
    http.client.HTTPException,
    store_queries.StoreError,
    ValueError,
    LookupError,
    TypeError,
    AttributeError,
)

# Returns the JSON that Grafana has at a path.
Get = Callable[[str], Any]


class LoginRefused(Exception):
    """Grafana does not accept the administrator's password. It locks the account after five attempts."""


def client(url: str) -> Get:
    """Return a function that asks Grafana as its administrator. That raises `LoginRefused` and `ERRORS`."""

    def get(path: str) -> Any:
        context = ssl.create_default_context(cafile=str(store_queries.TLS / "ca.pem"))
        login = base64.b64encode(b"admin:" + (DIRECTORY / "admin_password").read_bytes().strip()).decode()
        connection = http.client.HTTPSConnection(
            urlsplit(url).netloc, timeout=REQUEST_SECONDS, context=context
        )
        try:
            connection.request("GET", path, headers={"Authorization": f"Basic {login}"})
            response = connection.getresponse()
            if response.status == http.HTTPStatus.UNAUTHORIZED:
                raise LoginRefused
            return json.load(response)
        finally:
            connection.close()

    return get


def missing_dashboards(get: Get, folder: Path) -> list[str]:
    """Return a problem if Grafana lacks the dashboard of a file in a folder."""
    loaded = {found["title"] for found in get("/api/search?type=dash-db&limit=5000")}
    wanted = {json.loads(file.read_text(encoding="utf-8"))["title"] for file in folder.glob("*.json")}
    return [f"Grafana lacks the dashboards {', '.join(sorted(wanted - loaded))}"] if wanted - loaded else []


def silent_sources(get: Get) -> list[str]:
    """Return a problem for each data source of the platform that fails Grafana's own test."""
    sources = [source for source in get("/api/datasources") if source["readOnly"]]
    health = {
        source["name"]: get(f"/api/datasources/uid/{quote(source['uid'])}/health") for source in sources
    }
    return [
        f"the data source {name} does not answer ({found.get('message', 'no message')})"
        for name, found in health.items()
        if found.get("status") != "OK"
    ] + ([] if sources else ["Grafana has none of its data sources"])


def silent_hosts(url: str, hosts: Sequence[str]) -> list[str]:
    """Return a problem if a Loki has no line of the last hour from one of these hosts."""
    query = {"path": "/loki/api/v1/label/host/values", "parameters": {"since": "1h"}}
    (answer,) = store_queries.ask("loki", url, [query])
    if answer["status"] != http.HTTPStatus.OK:
        return [f"the Loki at {url} refuses a query ({answer['body'][:200].strip()})"]
    silent = sorted(set(hosts) - set(json.loads(answer["body"]).get("data") or ()))
    return [f"no log line of {', '.join(silent)} has reached the Loki at {url}"] if silent else []


def problems(url: str, lokis: Sequence[str], hosts: Sequence[str], seconds: float) -> list[str]:
    """Return what is still wrong after `seconds`; nothing as soon as all is right. `url` is Grafana's, or empty."""
    get = client(url)
    checks: dict[str, Callable[[], list[str]]] = {}
    if url:
        checks["Grafana"] = lambda: missing_dashboards(get, DIRECTORY / "dashboards") + silent_sources(get)
    for loki in lokis:
        checks[f"the Loki at {loki}"] = partial(silent_hosts, loki, hosts)
    end = time.monotonic() + seconds
    return [problem for name, check in checks.items() for problem in _lasting(name, check, end)]


def _lasting(name: str, check: Callable[[], list[str]], end: float) -> list[str]:
    while True:
        try:
            found = check()
        except LoginRefused:
            return ["Grafana is not checked: it refuses the password of admin that the secret store has"]
        except ERRORS as error:
            found = [f"{name} does not answer as expected ({type(error).__name__}: {error})"]
        if not found or time.monotonic() >= end:
            return found
        time.sleep(PAUSE_SECONDS)
