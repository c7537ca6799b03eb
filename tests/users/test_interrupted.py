"""`make lab` continues after Ctrl-C, wherever the deployment was. The lab starts with fresh disks."""

import pytest

from tests.support.cluster import wait_settled
from tests.support.interruption import run_until
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

# Plays after whose end the deployment is interrupted: while packages are installed, the first database node is created,
# and the services are started.
PLAYS = ("Prepare every host", "Deploy the failover monitor", "Build the releases")


def make_lab(log, until=None):
    return run_until(["make", "lab"], log, until, cwd=ROOT)


def test_make_lab_continues_after_an_interruption(lab, logs, browser, request):
    if request.config.getoption("--keep-lab"):
        pytest.skip("it deletes the lab's disks")
    lab.down()
    lab.clean()
    for number, play in enumerate(PLAYS, 1):
        log = logs / f"interrupted-{number}.log"
        assert make_lab(log, until=play) != 0, f"not interrupted after {play}:\n{log.read_text()[-4000:]}"
    log = logs / "interrupted-continued.log"
    assert make_lab(log) == 0, log.read_text()[-4000:]
    wait_settled(lab)
    assert browser(None).ask("GET", "/products/?size=1").status == 200
    again = playbook("site.yml", log=logs / "interrupted-again.log")
    assert again.rc == 0, again.output[-4000:]
    assert not again.hosts_changed, again.changed_tasks()
