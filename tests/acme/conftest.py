"""These run on the lab that is up and deployed, in the order of the file: `make acme`."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Iterator

import pytest

from tests.acme.authority import Authority
from tests.support.hosts import EDGES
from tests.support.load import Load
from tests.support.playbook import Run, playbook

DROP_IN = "/run/systemd/system/tandem-acme.timer.d"
DAY = 86400


@pytest.fixture(scope="module")
def authority(lab) -> Iterator[Authority]:
    """The CA. At the end, the edges check every hour again."""
    running = Authority(lab)
    running.start(lifetime=90 * DAY)
    yield running
    for edge in EDGES:
        lab.run(edge, f"rm -rf {DROP_IN}; systemctl daemon-reload").check_returncode()
    running.stop()


@pytest.fixture
def deploy(authority, logs, request) -> Callable[..., Run]:
    """Run site.yml with further variables and fail with the end of its output if it fails."""

    def run(**variables) -> Run:
        log = logs / f"{request.node.name}-{time.monotonic():.0f}.log"
        done = playbook("site.yml", "-e", json.dumps(variables), log=log)
        assert done.rc == 0, done.output[-4000:]
        return done

    return run


@pytest.fixture
def loaded(lab, authority, logs, request) -> Iterator[Load]:
    """Users order during the test. Afterwards, no request may have failed."""
    load = Load(lab, logs / f"{request.node.name}-load.log", seconds=3000, orders=2, reads=6, pages=1)
    load.settings["ca"] += authority.roots
    with load:
        yield load
        load.stop()
    print(f"\n{request.node.name}: {load.summary()}")
    assert load.ledger.failures() == []
    assert load.lost_or_doubled() == []


@pytest.fixture
def pause(lab) -> Callable[[], None]:
    """Stop the timers and wait for the runs that they have started, which write their state at the end."""
    command = (
        "systemctl stop tandem-acme.timer; "
        "while systemctl list-jobs --no-legend tandem-acme.service | grep -q tandem-acme; do sleep 1; done"
    )

    def run() -> None:
        for edge in EDGES:
            lab.run(edge, command, timeout=300).check_returncode()

    return run


@pytest.fixture
def hurry(lab, pause) -> Callable[[], None]:
    """Let the edges request a new certificate now, and check it every 20 seconds from then on."""
    timer = "[Timer]\nOnActiveSec=\nOnActiveSec=1s\nOnUnitInactiveSec=20s\n"

    def run() -> None:
        pause()
        for edge in EDGES:
            lab.run(edge, f"mkdir -p {DROP_IN}; cat >{DROP_IN}/test.conf", input=timer).check_returncode()
            command = "systemctl daemon-reload; systemctl restart tandem-acme.timer"
            lab.run(edge, f"rm -f /var/lib/tandem-acme/requested; {command}").check_returncode()

    return run


@pytest.fixture
def await_certificates(lab, authority) -> Callable[..., dict[str, str]]:
    """Wait until every edge shows a certificate of the CA for a name; return their serial numbers by edge.

    `names`: all names in the certificate; `besides`: serial numbers of previous certificates.
    """

    def wait(
        name: str,
        besides: dict[str, str] | None = None,
        seconds: float = 300,
        names: Iterable[str] = (),
    ) -> dict[str, str]:
        wanted = set(names or [name])
        started = time.monotonic()
        found: dict[str, str] = {}
        while len(found) < len(EDGES):
            for edge in EDGES:
                shown = authority.served(edge, name)
                new = shown["serial"] != (besides or {}).get(edge)
                if (
                    edge not in found
                    and new
                    and "Pebble" in shown["issuer"]
                    and wanted == set(shown["names"].split())
                ):
                    found[edge] = shown["serial"]
                    print(f"{edge}: certificate for {name} after {time.monotonic() - started:.0f} s")
                elif edge not in found and time.monotonic() - started > seconds:
                    journal = lab.run(edge, "journalctl -u tandem-acme -n 40 --no-pager").stdout
                    raise AssertionError(f"{edge} still shows {shown} after {seconds:g} s:\n{journal}")
            time.sleep(1)
        return found

    return wait
