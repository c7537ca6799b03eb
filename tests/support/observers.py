"""Prometheus of the lab's observing hosts, queried without Grafana."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from lab import Lab
from tests.support.panels import Asker, QueryError, Series

TLS = "/etc/tandem/tls"
CURL = (
    *("curl", "-sS", "--max-time", "30", "--cacert", f"{TLS}/ca.pem"),
    *("--cert", f"{TLS}/metrics/certificate.pem", "--key", f"{TLS}/metrics/key.pem"),
)


@dataclass(frozen=True)
class Observer:
    """Prometheus of an observing host of the lab, queried on that host with its certificate."""

    lab: Lab
    host: str

    def __call__(self, expr: str) -> list[Series]:
        """Send a query. Raises QueryError."""
        done = self.lab.run(self.host, [*CURL, "--get", "--data-urlencode", f"query={expr}", self._url])
        if done.returncode:
            raise QueryError(str(done.stderr).strip())
        return parse(str(done.stdout))

    def at_once(self, exprs: Collection[str]) -> Asker:
        """Send many queries over one connection, and return a function that has their answers. Raises QueryError."""
        urls = "".join(f'url = "{self._url}?query={quote(expr)}"\n' for expr in exprs)
        command = [*CURL, "--fail-early", "--write-out", "\\n", "--config", "-"]
        done = self.lab.run(self.host, command, input=urls, timeout=120)
        if done.returncode:
            raise QueryError(str(done.stderr).strip())
        answers = dict(zip(exprs, filter(None, str(done.stdout).split("\n")), strict=True))
        return lambda expr: parse(answers[expr])

    @property
    def _url(self) -> str:
        return f"https://{self.host}:9090/api/v1/query"


def parse(text: str) -> list[Series]:
    """Series of an answer of Prometheus; raises QueryError with what it said when it refused."""
    try:
        answer = json.loads(text)
    except json.JSONDecodeError:
        raise QueryError(text.strip() or "no answer") from None
    if answer.get("status") != "success":
        raise QueryError(str(answer.get("error") or answer))
    data = answer["data"]
    if data["resultType"] in ("scalar", "string"):
        return [Series({}, float(data["result"][1]))]
    return [_series(item) for item in data["result"]]


def _series(item: dict[str, Any]) -> Series:
    if "value" in item:
        return Series(item["metric"], float(item["value"][1]))
    return Series(item["metric"], float(item["values"][-1][1]))


def observers(lab: Lab) -> list[Observer]:
    """The lab's observing hosts that run."""
    hosts = [host.name for listed in lab.inventories() for host in listed.hosts if "obs" in host.classes]
    return [Observer(lab, host) for host in hosts if lab.running(host)]
