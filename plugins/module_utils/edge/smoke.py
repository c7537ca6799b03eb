# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Request URLs through given addresses, like a user's browser. Knows nothing of Ansible."""

from __future__ import annotations

import http.client
import socket
import ssl
import time
from collections.abc import Mapping
from typing import Any

ARGUMENTS = {
    "requests": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {key: {"type": "str", "required": True} for key in ("host", "address", "name", "path")},
    },
    "ca": {"type": "str", "default": ""},
    "verify": {"type": "bool", "default": True},
    "port": {"type": "int", "default": 443},
    "timeout": {"type": "int", "default": 30},
}
REQUEST_TIMEOUT = 5.0  # seconds for one request; slower counts as a failure
# Answers, by the header X-Tandem-Maintenance of an edge's 503.
MAINTENANCE = {"service": "503 (service in maintenance)", "all": "503 (edge in maintenance mode)"}


class EdgeConnection(http.client.HTTPSConnection):
    """An HTTPS connection to one address that presents and verifies another name."""

    def __init__(self, name: str, address: str, port: int, context: ssl.SSLContext) -> None:
        super().__init__(name, port, timeout=REQUEST_TIMEOUT, context=context)
        self._address = address
        self._tls = context

    def connect(self) -> None:
        """Connect to the address; the certificate must be valid for the name."""
        raw = socket.create_connection((self._address, self.port), timeout=REQUEST_TIMEOUT)
        self.sock = self._tls.wrap_socket(raw, server_hostname=self.host)


def ask(name: str, address: str, port: int, path: str, context: ssl.SSLContext) -> str:
    """Return the status as text, or what went wrong. One request, no redirect followed."""
    connection = EdgeConnection(name, address, port, context)
    try:
        connection.request("GET", path, headers={"User-Agent": "tandem-smoke"})
        response = connection.getresponse()
        mode = response.getheader("X-Tandem-Maintenance", "") if response.status == 503 else ""
        return MAINTENANCE.get(mode, str(response.status))
    except (OSError, http.client.HTTPException) as error:
        return f"{type(error).__name__}: {error}"
    finally:
        connection.close()


def tls(ca: str, verify: bool) -> ssl.SSLContext:
    """Return how to connect; `ca` is PEM text of a further CA."""
    context = ssl.create_default_context()
    if ca:
        context.load_verify_locations(cadata=ca)
    if not verify:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def failed(answer: str) -> bool:
    """Return whether an answer is none, or a server's error other than the maintenance of a service."""
    return answer != MAINTENANCE["service"] and (not answer.isdigit() or int(answer) >= 500)


def answered(answers: dict[str, dict[str, str]], answer: str) -> list[str]:
    """Return the URLs that had an answer through any edge."""
    return sorted({address for found in answers.values() for address in found if found[address] == answer})


def url(request: dict[str, str]) -> str:
    """Return a request's URL, as a person would type it."""
    return f"https://{request['name']}{request['path']}"


def check(params: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Send the requests of `ARGUMENTS` until all succeed or the time is over; return the result and warnings."""
    context = tls(params["ca"], params["verify"])
    answers: dict[str, dict[str, str]] = {request["host"]: {} for request in params["requests"]}
    waiting = params["requests"]
    deadline = time.monotonic() + params["timeout"]
    while True:
        for request in waiting:
            answers[request["host"]][url(request)] = ask(
                request["name"], request["address"], params["port"], request["path"], context
            )
        waiting = [request for request in waiting if failed(answers[request["host"]][url(request)])]
        if not waiting or time.monotonic() > deadline:
            break
        time.sleep(1)
    result: dict[str, Any] = {"changed": False, "answers": answers}
    if waiting:
        lines = [
            f"{url(request)} through {request['host']} ({request['address']}): {answers[request['host']][url(request)]}"
            for request in waiting
        ]
        result["failed"] = True
        result["msg"] = (
            "These do not answer as they should:\n  "
            + "\n  ".join(lines)
            + "\nNext: status 500 comes from the service, and `tandem logs SERVICE` has its exception. For others: "
            "`tandem ps`, and on that edge `journalctl -u nginx -u haproxy -n 50`."
        )
    return result, warnings(answers)


def warnings(answers: dict[str, dict[str, str]]) -> list[str]:
    """Return what to say about answers that prove nothing."""
    found = []
    if untested := answered(answers, MAINTENANCE["service"]):
        found.append(
            f"In maintenance, so not tested: {', '.join(untested)}. To end it: `tandem maintenance off SERVICE`"
        )
    return found + [
        f"{address} answers 400. Next: if users get that too, the service may not accept this host name (Django: "
        "ALLOWED_HOSTS); `tandem logs SERVICE` tells"
        for address in answered(answers, "400")
    ]
