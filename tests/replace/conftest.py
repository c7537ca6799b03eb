"""Hosts are updated and replaced on the lab that is up, while users order: `make replace`."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import count
from pathlib import Path

import pytest

from lab import LabError
from tests.support.cluster import undo_faults, wait_settled
from tests.support.hosts import of
from tests.support.load import Load
from tests.support.playbook import playbook
from tests.support.s3_store import on_world

ALL = of("edge", "app", "data", "obs", "witness")
S3_PORT = 9000


@pytest.fixture(scope="session", autouse=True)
def deployed(lab):
    """The lab has this version, so that the runs after a test change nothing."""
    done = playbook("site.yml", nice=10)
    assert done.rc == 0, done.output[-4000:]


@pytest.fixture(autouse=True)
def healthy(lab, deployed):
    """Every test begins and ends with a healthy database."""
    wait_settled(lab)
    yield
    undo_faults(lab)


@pytest.fixture
def loaded(lab, logs, request):
    """Put the shop under load; afterwards, print the figures, also after an error, and check it."""

    @contextmanager
    def run() -> Iterator[Load]:
        log = logs / f"{request.node.name}-load.log"
        # With two orders a second, slow machines have no processor time left for a deployment.
        # At the full hour, the timers of all hosts compete with it, and a login can take more than five seconds.
        load = Load(
            lab, log, seconds=6000, orders=0.5, reads=4, pages=0.5, health_checks=True, users=10, patience=15
        )
        try:
            with load:
                try:
                    time.sleep(5)
                    yield load
                finally:
                    time.sleep(5)
                    load.stop()
                    load.process.wait(timeout=120)
        finally:
            print(f"\n{request.node.name}: {load.summary()}")
            for failure in load.ledger.failures()[:20]:
                print(f"  {time.strftime('%T', time.localtime(failure.t))} {failure}")
        assert load.lost_or_doubled() == []
        assert load.ledger.failures() == []

    return run


@pytest.fixture
def play(logs, request):
    """Run a playbook and fail with the end of its output if it fails."""
    number = count(1)

    def run(name, *variables):
        options = [word for variable in variables for word in ("-e", variable)]
        log = logs / f"{request.node.name}-{next(number)}-{Path(name).stem}.log"
        done = playbook(name, *options, log=log, nice=10)
        print(f"{name} {' '.join(variables)}: {done.seconds:.0f} s, changes {done.hosts_changed}")
        assert done.rc == 0, done.output[-4000:]
        return done

    return run


@pytest.fixture
def store(lab, tmp_path):
    """Run an S3 store on `world`; return its address and the file with its CA."""
    with on_world(lab, tmp_path, S3_PORT) as found:
        yield found


@pytest.fixture
def power_on(lab):
    """Boot hosts that power off, because a reboot ends a host of the lab."""
    ended = threading.Event()

    def watch():
        while not ended.wait(0.5):
            for host in [host for host in ALL if not lab.running(host)]:
                with suppress(LabError):  # it is tried again
                    lab.boot(host)

    thread = threading.Thread(target=watch)
    thread.start()
    yield
    ended.set()
    thread.join()
