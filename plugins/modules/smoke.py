#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Request URLs through given addresses, like a user's browser, and report every one that fails."""

from __future__ import annotations

import http.client
import socket
import ssl
import time

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = r"""
module: smoke
short_description: Request URLs through given addresses and report those that fail
description:
  - Sends GET requests over HTTPS to the given addresses, with the host name as SNI and Host.
  - Warns of status 400, with which applications refuse host names that they do not know.
  - Warns of services in maintenance, which can't be tested. Maintenance mode of a whole edge is a failure.
  - Repeats until every request succeeds or the timeout is over. Changes nothing.
options:
  requests:
    description: Requests that must return a status below 500.
    type: list
    elements: dict
    required: true
    suboptions:
      host:
        description: Inventory name of the edge.
        type: str
        required: true
      address:
        description: Address of the edge.
        type: str
        required: true
      name:
        description: Host name to ask for.
        type: str
        required: true
      path:
        description: Path of the URL.
        type: str
        required: true
  ca:
    description: PEM text of a CA that may have signed the certificate, besides the system's CAs.
    type: str
    default: ""
  verify:
    description: Whether the certificate must be valid. Edges have none for a new name until a public CA has issued it.
    type: bool
    default: true
  port:
    description: Port of the edges.
    type: int
    default: 443
  timeout:
    description: Timeout in seconds.
    type: int
    default: 30
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Check a service through both edges
  tandem.platform.smoke:
    requests:
      - {host: msk1, address: 192.0.2.10, name: shop.example.org, path: /products/}
      - {host: spb1, address: 198.51.100.10, name: shop.example.org, path: /products/}
"""

RETURN = r"""
answers:
  description: Status by edge and URL.
  type: dict
  returned: always
"""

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


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "requests": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    key: {"type": "str", "required": True} for key in ("host", "address", "name", "path")
                },
            },
            "ca": {"type": "str", "default": ""},
            "verify": {"type": "bool", "default": True},
            "port": {"type": "int", "default": 443},
            "timeout": {"type": "int", "default": 30},
        },
        supports_check_mode=True,
    )
    params = module.params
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
    if untested := answered(answers, MAINTENANCE["service"]):
        module.warn(
            f"In maintenance, so not tested: {', '.join(untested)}. To end it: `tandem maintenance off SERVICE`"
        )
    for address in answered(answers, "400"):
        module.warn(
            f"{address} answers 400. Next: if users get that too, the service may not accept this host name (Django: "
            "ALLOWED_HOSTS); `tandem logs SERVICE` tells"
        )
    if waiting:
        lines = [
            f"{url(request)} through {request['host']} ({request['address']}): {answers[request['host']][url(request)]}"
            for request in waiting
        ]
        module.fail_json(
            msg="These do not answer as they should:\n  "
            + "\n  ".join(lines)
            + "\nNext: status 500 comes from the service, and `tandem logs SERVICE` has its exception. For others: "
            "`tandem ps`, and on that edge `journalctl -u nginx -u haproxy -n 50`.",
            answers=answers,
        )
    module.exit_json(changed=False, answers=answers)


if __name__ == "__main__":
    main()
