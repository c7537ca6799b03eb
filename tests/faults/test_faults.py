"""Every fault several times: `make faults`, `make faults FAULTS="kill-primary full-disk" ROUNDS=1`."""

import time
from dataclasses import asdict

from tests.support.faults import FAULTS, archiving_delay, run_fault

# The stall guard asks for one failover in two minutes at most.
PAUSE_SECONDS = 120
ENDED = {}


def pytest_generate_tests(metafunc):
    # All faults in turn, so that the pause is rarely needed.
    rounds = range(1, metafunc.config.getoption("--rounds") + 1)
    # Full disks first: the other faults then meet the queue members that the repair has replaced.
    names = sorted(FAULTS, key=lambda name: not name.startswith("full-disk"))
    cases = [(name, number) for number in rounds for name in names]
    metafunc.parametrize(("name", "number"), cases, ids=[f"{name}-{number}" for name, number in cases])


def test_fault(lab, logs, name, number, record_property):
    fault = FAULTS[name]
    record_property("fault", name)
    if name in ENDED:
        time.sleep(max(0.0, ENDED[name] + PAUSE_SECONDS - time.monotonic()))
    started = int(time.time())
    outcome = run_fault(lab, fault, logs / f"{name}-{number}-{started}.log")
    ENDED[name] = time.monotonic()
    print(outcome.line())
    promise = fault.promise + outcome.boot_wait
    if name == "switchover":
        promise += archiving_delay(lab, outcome.primary, started)
    for key, value in {**asdict(outcome), "promise": promise}.items():
        record_property(key, value)
    assert outcome.contradictions == []
    assert outcome.write_gap <= promise, outcome.line()
