"""A host dies during a release. The same command completes it on the other hosts, and later on this one."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cli import running_releases
from tests.support.cluster import wait_settled
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.instances import processes
from tests.support.notes_load import NotesLoad
from tests.support.notes_releases import NEXT, app_with, override
from tests.support.playbook import play, playbook
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

*ALIVE, DEAD = APP_HOSTS


def running(lab, hosts):
    """Main process of every instance, by host and instance."""
    return {(host, name): pid for host in hosts for name, pid in processes(lab, host).items()}


def test_a_host_that_dies_during_a_release_loses_nothing(lab, logs, browser, tmp_path):
    command = ("site.yml", override(notes={"app": app_with(NEXT, tmp_path)}))
    before, dying = running(lab, ALIVE), running(lab, [DEAD])
    with NotesLoad(lab) as load:
        with ThreadPoolExecutor() as pool:
            first = pool.submit(playbook, *command, log=logs / "interrupted.log")
            wait(lambda: first.done() or running(lab, [DEAD]) != dying, 600, f"a restart on {DEAD}")
            assert not first.done(), first.result().output[-4000:]
            lab.kill(DEAD)
        assert first.result().rc != 0
        again = play(*command, log=logs / "without-host.log")
        load.wait_for(10)
    assert f"Excluded from this run: {DEAD}" in again.output
    after = running(lab, ALIVE)
    assert {at for at, pid in after.items() if before[at] != pid} == set(before)
    assert browser(lab.env()["hosts"][EDGES[0]]["address"]).ask("GET", "/next").status == 200

    lab.boot(DEAD)
    wait_settled(lab)
    run = play(*command, log=logs / "catch-up.log")
    assert set(run.hosts_changed) == {DEAD}, run.changed_tasks()
    assert len(running_releases("notes")) == 1
    assert load.lost_or_doubled() == []
