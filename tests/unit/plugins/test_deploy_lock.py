"""Only one deployment runs at a time, and one that died does not block the next."""

import os
import subprocess
import time

import pytest
from ansible_collections.tandem.platform.plugins.action import deploy_lock as action
from ansible_collections.tandem.platform.plugins.module_utils.services import deploy_lock


@pytest.fixture
def acquire(tmp_path):
    """Acquire a lock in the test's folder."""
    return lambda run: deploy_lock.acquire(
        run, f"{run}@laptop", "deploying users", tmp_path / "lock", tmp_path / "guard"
    )


def test_the_second_run_is_refused_with_the_owner(acquire):
    acquire("alice")
    acquire("alice")  # a playbook may import the play twice
    with pytest.raises(
        deploy_lock.LockError, match=r"alice@laptop has been deploying users for 0 min.*: tandem unlock"
    ):
        acquire("bob")


def test_a_controller_that_failed_is_named_with_the_time_until_its_lock_expires(acquire, tmp_path):
    acquire("alice")
    a_minute_ago = time.time() - 60
    os.utime(tmp_path / "lock", (a_minute_ago, a_minute_ago))
    with pytest.raises(deploy_lock.LockError, match=r"Next: run again in 30 s\. .* not responded for 60 s"):
        acquire("bob")


def test_a_lock_that_is_not_renewed_expires(acquire, tmp_path):
    acquire("alice")
    long_ago = time.time() - deploy_lock.EXPIRY_SECONDS - 1
    os.utime(tmp_path / "lock", (long_ago, long_ago))
    acquire("bob")


def test_only_the_owner_renews_and_removes_it(acquire, tmp_path):
    lock = tmp_path / "lock"
    acquire("alice")
    for run, stays in (("bob", True), ("alice", False)):
        subprocess.run(deploy_lock.command(run, "rm", lock), shell=True, check=False)
        assert lock.exists() is stays


def test_the_lock_is_renewed_until_the_run_is_killed(tmp_path, monkeypatch):
    log = tmp_path / "log"
    log.touch()

    def note(text):
        with log.open("a") as stream:
            stream.write(f"{text}\n")

    task = action.ActionModule.__new__(action.ActionModule)
    monkeypatch.setattr(task, "_command", note, raising=False)
    monkeypatch.setattr(action, "RENEWAL_SECONDS", 0)
    with subprocess.Popen(["sleep", "60"]) as playbook:
        task._renew("alice", playbook.pid)
        wait_for(log, "touch")
        playbook.kill()
    wait_for(log, "rm")


def wait_for(log, word):
    end = time.monotonic() + 20
    while word not in log.read_text():
        assert time.monotonic() < end, f"no {word} in: {log.read_text()}"
        time.sleep(0.1)
