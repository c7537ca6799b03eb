"""Firing alerts of the lab and their notifications: the Alertmanagers' lists, received mails and webhooks."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from urllib.parse import urlsplit

from lab import Lab
from lab.outside import HOOKS_PORT, MAILS_PORT
from tests.support.orderstate import outside

TLS = "/etc/tandem/tls"
PORT = 9093
ALWAYS = "Watchdog"
"""Fires as long as all is well."""
BUDGETS = "BudgetBurns"
"""In the names of the objectives' alerts, which don't count: a lab that was just broken or booted has no budget."""
SUBJECT = re.compile(r"(?P<status>FIRING|RESOLVED) (?P<severity>page|ticket): (?P<group>.+) \(\d+\)")


@dataclass(frozen=True)
class Alert:
    """A firing alert; held: it is inhibited by another one; since: when it began to fire (s since 1970)."""

    name: str
    labels: Mapping[str, str]
    held: bool
    since: float

    @property
    def where(self) -> str:
        """Its host, or its site, or what else it is about."""
        return next(
            (self.labels[label] for label in ("host", "site", "service", "queue") if label in self.labels), ""
        )

    def __str__(self) -> str:
        return f"{self.name} {self.where}".strip()


@dataclass(frozen=True)
class Mail:
    """A mail about alerts: FIRING or RESOLVED, what it groups (name and site), and when it came (s since 1970)."""

    status: str
    group: str
    received_at: float


def firing(lab: Lab, host: str) -> list[Alert]:
    """The alerts of the Alertmanager on a host, also those that are held back. AssertionError: it does not answer."""
    command = ["curl", "-sS", "--fail-with-body", "--max-time", "10", "--cacert", f"{TLS}/ca.pem"]
    command += ["--cert", f"{TLS}/alertmanager/certificate.pem", "--key", f"{TLS}/alertmanager/key.pem"]
    done = lab.run(host, [*command, f"https://{host}:{PORT}/api/v2/alerts"], timeout=20)
    assert done.returncode == 0, f"Alertmanager on {host}: {done.stdout}{done.stderr}"
    return parse(json.loads(done.stdout))


def parse(answer: list[dict[str, Any]]) -> list[Alert]:
    """The alerts of an answer of Alertmanager's API, without the one that always fires and those of objectives."""
    return [
        Alert(
            name,
            item["labels"],
            bool(item["status"]["inhibitedBy"]),
            datetime.fromisoformat(item["startsAt"]).timestamp(),
        )
        for item in answer
        if (name := item["labels"]["alertname"]) != ALWAYS and BUDGETS not in name
    ]


def wait_alerts(
    lab: Lab, host: str, condition: Callable[[list[Alert]], object], seconds: float, what: str
) -> list[Alert]:
    """Wait until something holds, given the alerts of a host, and return them. AssertionError lists what fires."""
    end = time.monotonic() + seconds
    while not condition(alerts := firing(lab, host)):
        listed = [f"{alert}{' (held)' * alert.held}" for alert in alerts]
        assert time.monotonic() < end, f"waited {seconds:g} s for {what}; {host} has {listed}"
        time.sleep(2)
    return alerts


def wait_held(lab: Lab, host: str, names: set[str], seconds: float) -> None:
    """Wait until alerts with all these names fire on a host, and are held back."""
    wait_alerts(
        lab, host, lambda alerts: names <= {one.name for one in alerts if one.held}, seconds, f"held {names}"
    )


def mails(lab: Lab, since: float) -> list[Mail]:
    """The mails about alerts that came after a moment (s since 1970), oldest first."""
    found = []
    for mail in outside(lab, MAILS_PORT, "mails"):
        subject = SUBJECT.fullmatch(str(mail["subject"] or ""))
        if subject and float(mail["received_at"]) >= since:
            found.append(Mail(subject["status"], subject["group"], float(mail["received_at"])))
    return found


@dataclass(frozen=True)
class Notice:
    """The alert's name and site in a webhook, or nothing."""

    name: str
    site: str

    def __str__(self) -> str:
        return f"{self.name} {self.site}".strip()


def posted(lab: Lab, since: float, sender: str, path: str = "/alerts") -> set[Notice]:
    """The firing alerts that a host's Alertmanager has posted after a moment (s since 1970), without objectives."""
    return {
        Notice(item["labels"]["alertname"], item["labels"].get("site", ""))
        for post in outside(lab, HOOKS_PORT, f"posts?path={path}")
        if float(post["received_at"]) >= since and urlsplit(post["body"]["externalURL"]).hostname == sender
        for item in post["body"]["alerts"]
        if item["status"] == "firing" and BUDGETS not in item["labels"]["alertname"]
    }
