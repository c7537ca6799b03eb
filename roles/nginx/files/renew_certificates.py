# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Request certificates from an ACME server, and let NGINX and HAProxy use them.

Usage: renew_certificates.py SETTINGS FOLDER UNIT...

SETTINGS has `certificates.json`, the account's key and dehydrated's `config`. FOLDER has the first certificate of the
list. The others are in the state directory, where NGINX and HAProxy find the certificate of each name. UNITs use them.

A certificate is requested if its names have changed, or after two thirds of its lifetime. If the server refuses a name,
the certificate is requested without it, and the name keeps its previous certificate. Exits with 1 after a failure.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypedDict

from edge_certificates import WILDCARD, Certificate, Files, Wanted, choose, wildcard_of, write

HOUR_S = 3600
# Let's Encrypt pauses an account after 1152 failures in a row for a name, of which it forgets one a day. So after a day
# of failures, the timer sends one request a day. Others are sent at once.
MOST_FAILURES, WAIT_S = 24, 23.5 * HOUR_S
# Edges share the account. If two request the same names at once, Let's Encrypt gives both the same order, and only one
# of them gets its certificate.
AGAIN_S = 60
# New certificates are used after this time, while others are still being requested.
USE_S = 300
CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", re.DOTALL)


def log(text: str) -> None:
    """Write a line to the journal."""
    print(text, file=sys.stderr, flush=True)


def to_order(names: Collection[str]) -> list[str]:
    """Return the names that no wildcard among them covers. Let's Encrypt refuses an order with others."""
    return [name for name in names if name.startswith(WILDCARD) or wildcard_of(name) not in names]


def refused(names: Iterable[str], messages: str) -> set[str]:
    """Return the names because of which the server issued no certificate, from dehydrated's messages."""
    if "Challenge is invalid" in messages:
        # The other names in this text can be those to which the request was redirected.
        last = re.findall(r"Responding to challenge for (\S+) authorization", messages)[-1:]
        return {name for name in names if name.removeprefix(WILDCARD) in last}
    error = messages[messages.find("ERROR") :] if "ERROR" in messages else ""
    # Other limits concern all names, also if the text has only one of them.
    if "rateLimited" in error and not re.search("failed authorizations|temporarily prevented", error):
        return set()
    return {name for name in names if re.search(rf"(?<![\w.*-]){re.escape(name)}(?![\w-]|\.\w)", error)}


class Failures(TypedDict):
    """Failures since the last success, and the time of the last one."""

    count: int
    last: float


def count_failure(failures: dict[str, Failures], name: str, now: float) -> int:
    """Return how many there are now."""
    count = failures[name]["count"] + 1 if name in failures else 1
    failures[name] = {"count": count, "last": now}
    return count


def has_to_wait(failures: Failures | None, now: float) -> bool:
    """Return whether the timer must not send a request yet."""
    if failures is None or "TRIGGER_UNIT" not in os.environ:
        return False
    return failures["count"] >= MOST_FAILURES and now - failures["last"] < WAIT_S


@dataclass
class State:
    """What is known from earlier runs. The platform exporter reads `refused`, `failed` and `ends`.

    `issued`: checksums by certificate; `orders`: times; `refused`: failures by name that the server refuses; `failed`:
    failures by certificate, if none of its names is the cause; `ends`: when the certificate of each name ends.
    """

    settings: str = ""
    ca: str = ""
    issued: dict[str, str] = field(default_factory=dict)
    orders: list[float] = field(default_factory=list)
    refused: dict[str, Failures] = field(default_factory=dict)
    failed: dict[str, Failures] = field(default_factory=dict)
    ends: dict[str, float] = field(default_factory=dict)


class Client:
    """Requests certificates with dehydrated, in the present folder."""

    def __init__(self, settings: Path) -> None:
        self.config = settings / "config"
        # dehydrated writes files beside the key.
        Path("account.pem").write_text((settings / "account.pem").read_text())

    def register(self) -> bool:
        """Create the account. The server returns the existing one if it knows the key."""
        return self._run("--register", "--accept-terms").returncode == 0

    def request(self, names: Sequence[str], challenge: str) -> tuple[Certificate | None, str]:
        """Return a new certificate, and dehydrated's messages."""
        alternatives = ",".join(f"DNS:{name}" for name in names)
        command = ["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
        command += ["-noenc", "-keyout", "key.pem", "-out", "request.pem", "-subj", "/"]
        subprocess.run(
            [*command, "-addext", f"subjectAltName={alternatives}"], check=True, capture_output=True
        )
        done = self._run("--challenge", challenge, "--signcsr", "request.pem")
        if done.returncode:
            return None, done.stderr
        chain = "".join(CERTIFICATE.findall(done.stdout))
        return Certificate.parse(chain + Path("key.pem").read_text()), done.stderr

    def _run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        command = ["dehydrated", "--config", str(self.config), "--privkey", "account.pem", *arguments]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode:
            log(done.stderr)
        return done


class Renewal:
    """One run."""

    def __init__(self, settings: Path, files: Files, state: State, plan: Mapping[str, Any]) -> None:
        self.settings, self.files, self.state = settings, files, state
        self.wanted = [
            Wanted(item["name"], tuple(item["names"]), item["challenge"]) for item in plan["certificates"]
        ]
        self.most_orders = int(plan["most_orders"])
        present = files.read()
        names = {one.name for one in self.wanted}
        self.own = {name: certificate for name, certificate in present.items() if name in names}
        self.former = [certificate for name, certificate in present.items() if name not in names]
        self.new: dict[str, Certificate] = {}

    def is_due(self, one: Wanted) -> bool:
        """Return whether a certificate must be requested now."""
        return self._missing(one, one.names) and bool(self._possible(one))

    def _possible(self, one: Wanted) -> list[str]:
        """Return the names that can be requested now, if the present certificate lacks any."""
        now = time.time()
        if has_to_wait(self.state.failed.get(one.name), now):
            return []
        names = [name for name in one.names if not has_to_wait(self.state.refused.get(name), now)]
        return names if self._missing(one, names) else []

    def _missing(self, one: Wanted, names: Collection[str]) -> bool:
        """Return whether there is no new certificate with exactly these names from this server."""
        own = self.new.get(one.name) or self.own.get(one.name)
        issued = one.name in self.new or (own and self.state.issued.get(one.name) == own.digest)
        same = own and set(to_order(own.names)) == set(to_order(names))
        return not (own and issued and own.is_fresh(time.time()) and same)

    def request(self, one: Wanted, client: Client) -> bool:
        """Request a certificate, without names that the server refuses; return whether to try again soon."""
        names = self._possible(one)
        while names and self._missing(one, names):
            now = time.time()
            if len(self.state.orders) >= self.most_orders:
                log(f"{one.name}: follows later, because of the limit for orders")
                return False
            self.state.orders.append(now)
            certificate, messages = client.request(to_order(names), one.challenge)
            if certificate:
                log(f"{one.name}: new certificate for {', '.join(names)}")
                self.new[one.name] = certificate
                self.state.failed.pop(one.name, None)
                for name in names:
                    self.state.refused.pop(name, None)
                return False
            wrong = refused(to_order(names), messages)
            if not wrong:
                log(f"{one.name}: no certificate for {', '.join(names)}")
                return count_failure(self.state.failed, one.name, now) == 1
            for name in wrong:
                log(f"{name}: the server refuses this name; its previous certificate stays in use")
                count_failure(self.state.refused, name, now)
            names = [name for name in names if name not in wrong]
        return False

    def use(self, units: Sequence[str]) -> bool:
        """Let NGINX and HAProxy use the best certificate for each name; return whether that succeeded."""
        own = self.own | self.new
        former = [*self.former, *(self.own[name] for name in self.new if name in self.own)]
        chosen = choose(self.wanted, own, former, time.time())
        if not self.files.replace(self.files.wanted(own, chosen), units):
            log("the reload failed; the previous certificates are in use again")
            for name in self.new:
                count_failure(self.state.failed, name, time.time())
            return False
        self.state.issued |= {name: certificate.digest for name, certificate in self.new.items()}
        self.state.ends = {name: certificate.end for name, certificate in chosen.items()}
        self.own, self.former, self.new = own, former, {}
        return True

    def run(self, units: Sequence[str]) -> bool:
        """Request what is due; return whether no name lacks a new certificate."""
        due = [one for one in self.wanted if self.is_due(one)]
        if due:
            client = Client(self.settings)
            if not client.register():
                for one in due:
                    # The CA has seen no request, so the next one need not wait.
                    count_failure(self.state.failed, one.name, 0)
                due = []
        used, again = time.monotonic(), []
        for one in due:
            if self.request(one, client):
                again.append(one)
            if self.new and time.monotonic() - used > USE_S:
                if not self.use(units):
                    return False
                used = time.monotonic()
        if again:
            time.sleep(AGAIN_S)
            for one in again:
                self.request(one, client)
        return self.use(units) and not self.state.refused and not self.state.failed


def load(path: Path, files: Files, ca: str, settings: str) -> State:
    """Return the state, without what no longer counts."""
    now = time.time()
    try:
        text = path.read_text()
        state = State(**json.loads(text))
    except FileNotFoundError:
        state = State(ca=ca)
    except ValueError:
        # A former version wrote the checksums of its settings and of its only certificate.
        lines = [line.partition("  ") for line in text.splitlines()]
        found = {file: digest for digest, _, file in lines}
        issued = found.get(str(files.folder / "certificate.pem"))
        state = State(ca=ca, issued={files.main: issued} if issued else {})
    if state.ca != ca:
        state.ca, state.issued = ca, {}
    if state.settings != settings:
        # The change may have removed the cause of failures.
        state.settings = settings
        for failures in (*state.refused.values(), *state.failed.values()):
            failures["last"] = 0
    state.orders = [order for order in state.orders if now - order < 3 * HOUR_S]
    return state


def main(settings: Path, folder: Path, units: Sequence[str]) -> int:
    """Renew the certificates; return the exit code."""
    os.umask(0o077)
    directory = Path(os.environ["STATE_DIRECTORY"])
    text = (settings / "certificates.json").read_text()
    plan = json.loads(text)
    files = Files(folder, directory, plan["certificates"][0]["name"])
    state = load(directory / "requested", files, plan["ca"], hashlib.sha256(text.encode()).hexdigest())
    certificates = {item["name"]: item["names"] for item in plan["certificates"]}
    names: set[str] = set()
    for listed in certificates.values():
        # A name beside its wildcard is ordered only while that is refused.
        names.update(to_order(listed), (name for name in listed if wildcard_of(name) in state.refused))
    state.refused = {name: failures for name, failures in state.refused.items() if name in names}
    state.failed = {name: failures for name, failures in state.failed.items() if name in certificates}
    # systemd removes this folder at the end.
    os.chdir(os.environ["RUNTIME_DIRECTORY"])
    renewal = Renewal(settings, files, state, plan)
    # systemd ends it after an hour. What is in use must be known to the next run.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        done = renewal.run(units)
    finally:
        write(directory / "requested", json.dumps(vars(state), indent=1) + "\n", 0o644)
    return 0 if done else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3:]))
