"""RQ, Celery, BullMQ and channels_redis on the platform's Redis, while the host of its primary is killed."""

import time
from collections import Counter

import pytest

from tests.support import redis
from tests.support.cluster import undo_faults
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import ROOT

pytestmark = pytest.mark.full

APPS = ROOT / "tests/e2e/apps"
ENTRIES = {
    "queues": {"app": str(APPS / "queues"), "hosts": "app", "command": ["queues", "send"], "redis": True},
    "queues-rq": {
        "part_of": "queues",
        "command": ["rq", "worker"],
        "environment": {"RQ_REDIS_URL": "${REDIS_URL}"},
    },
    "queues-celery": {
        "part_of": "queues",
        "command": ["celery", "-A", "queues", "worker", "--concurrency=1"],
    },
    "queues-channels": {"part_of": "queues", "command": ["queues", "receive"]},
    "bull": {
        "app": str(APPS / "bull"),
        "hosts": "app",
        "command": ["node", "index.js"],
        "node": 20,
        "redis": True,
    },
}
KINDS = ("rq", "celery", "channels", "bullmq")
# Those that the workers of the killed host had taken, and one in transit; Celery takes four in advance.
MOST_LOST = 6


def printed(lab, hosts, verb, since):
    command = [
        "journalctl",
        "--namespace=*",
        "--output=cat",
        f"--since=@{since:.0f}",
        f"--grep=^{verb} [a-z]+-",
    ]
    return Counter(word for host in hosts for word in lab.run(host, command).stdout.split() if "-" in word)


def kinds(jobs):
    return {job.split("-")[0] for job in jobs}


def wait_for_jobs(lab, host, running, seconds=90):
    """Wait until, of each kind, a new job of a host has run, and the host has run a new job.

    These can be two jobs: two workers that take turns can each get all jobs of the other host.
    """
    since = time.time() + 1
    while True:
        delivered = printed(lab, [host], "sent", since) & printed(lab, running, "ran", since)
        taken = printed(lab, running, "sent", since) & printed(lab, [host], "ran", since)
        if not (missing := set(KINDS) - (kinds(delivered) & kinds(taken))):
            return
        assert time.time() < since + seconds, f"{host} runs no jobs of {missing}"
        time.sleep(2)


def test_the_workers_continue_by_themselves(lab, logs):
    redis.deploy(ENTRIES, logs / "queues-added.log")
    try:
        primary, replica = redis.wait_synced(lab)
        wait_for_jobs(lab, replica, APP_HOSTS)
        began = time.time()
        time.sleep(10)
        lab.kill(primary)
        wait_for_jobs(lab, replica, [replica])
        time.sleep(10)
        ended = time.time()
        undo_faults(lab)
        wait_for_jobs(lab, primary, APP_HOSTS, 240)
        sent = printed(lab, APP_HOSTS, "sent", began) - printed(lab, APP_HOSTS, "sent", ended)
        ran = printed(lab, APP_HOSTS, "ran", began - 1)
    finally:
        undo_faults(lab)
        redis.deploy({}, logs / "queues-removed.log")
    runs = {kind: [ran[job] for job in sent if job.startswith(kind)] for kind in KINDS}
    for kind, counts in runs.items():
        print(
            f"{kind}: {len(counts)} jobs, {counts.count(0)} did not run, {sum(n > 1 for n in counts)} ran twice"
        )
    assert all(counts and counts.count(0) <= MOST_LOST for counts in runs.values())
