# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Queries to the Prometheus or the log store of this host. Knows nothing of Ansible."""

from __future__ import annotations

import base64
import http.client
import ssl
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

TLS = Path("/etc/tandem/tls")
PASSWORD = Path("/etc/tandem/victoria-logs/password")
# The paths that only read, and the certificate that each store accepts.
PATHS = {
    "prometheus": ("/api/v1/query", "/api/v1/label/"),
    "victorialogs": ("/select/logsql/",),
    "loki": ("/loki/api/v1/query", "/loki/api/v1/label/"),
}
CERTIFICATES = {"prometheus": "metrics", "loki": "grafana"}
AT_ONCE = 4
CONNECT_SECONDS = 3
QUERY_SECONDS = 20
LARGEST_MIB = 8

Answer = dict[str, Any]  # status, body


class StoreError(Exception):
    """The store does not answer; the message contains the reason."""


def ask(store: str, url: str, queries: Sequence[Mapping[str, Any]]) -> list[Answer]:
    """Return the answer to each query, which has `path` and `parameters`. Raises `StoreError`.

    The status is 0 for a query that took too long, or has too large an answer.
    """
    if wrong := [
        one["path"] for one in queries if not one["path"].startswith(PATHS[store]) or ".." in one["path"]
    ]:
        raise StoreError(f"{wrong[0]} is not a path for queries")
    deadline = time.monotonic() + QUERY_SECONDS
    try:
        context, headers = _credentials(store)

        def in_turn(first: int) -> list[Answer]:
            connection = http.client.HTTPSConnection(
                urlsplit(url).netloc, timeout=CONNECT_SECONDS, context=context
            )
            return [_ask(connection, one, headers, deadline) for one in queries[first::AT_ONCE]]

        with ThreadPoolExecutor(AT_ONCE) as pool:
            parts = list(pool.map(in_turn, range(AT_ONCE)))
    except (OSError, http.client.HTTPException) as error:
        raise StoreError(str(error)) from error
    answers = [parts[number % AT_ONCE][number // AT_ONCE] for number in range(len(queries))]
    if answers and all(answer["status"] in (502, 503) for answer in answers):
        raise StoreError("it is not ready")
    return answers


def _credentials(store: str) -> tuple[ssl.SSLContext, dict[str, str]]:
    context = ssl.create_default_context(cafile=str(TLS / "ca.pem"))
    if name := CERTIFICATES.get(store):
        context.load_cert_chain(TLS / name / "certificate.pem", TLS / name / "key.pem")
        return context, {}
    login = base64.b64encode(b"operator:" + PASSWORD.read_bytes().strip()).decode()
    return context, {"Authorization": f"Basic {login}"}


def _ask(
    connection: http.client.HTTPSConnection,
    query: Mapping[str, Any],
    headers: Mapping[str, str],
    deadline: float,
) -> Answer:
    if connection.sock is None:
        connection.connect()
    try:
        connection.sock.settimeout(max(deadline - time.monotonic(), 0.001))
        connection.request("GET", f"{query['path']}?{urlencode(query['parameters'])}", headers=dict(headers))
        response = connection.getresponse()
        body = response.read(LARGEST_MIB * 1024**2)
        if not response.read(1):
            return {"status": response.status, "body": body.decode(errors="replace")}
        problem = f"the answer has more than {LARGEST_MIB} MiB"
    except TimeoutError:
        problem = f"the queries take more than {QUERY_SECONDS} s"
    connection.close()
    return {"status": 0, "body": f"{problem}. Next: select less, or a shorter time"}
