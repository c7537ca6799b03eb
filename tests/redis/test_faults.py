"""The faults of Redis, with a client on each data host. During the last one, the workers of four queues run, too."""

import time
from collections import Counter

import pytest

from tests.support import redis
from tests.support.cluster import undo_faults
from tests.support.disk import FILL_DISK
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, DATACENTERS, site
from tests.support.playbook import ROOT, playbook
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

UNIT, AGENT = f"tandem-redis@{redis.NAME}", "tandem-redis-agent"
FILES = f"/var/lib/tandem-redis/{redis.NAME}/appendonlydir"
AFTER_POSTGRES_SECONDS, CUT_OFF_SECONDS = 3, 4
IN_TRANSIT_SECONDS = 0.15  # two writes of each client
SILENCE_SECONDS = 5  # then a replica takes over, if it may

APPS = ROOT / "tests/e2e/apps"
QUEUES = {
    "queues": {"app": str(APPS / "queues"), "hosts": "app", "command": ["queues", "send"], "redis": True},
    "queues-rq": {
        "part_of": "queues",
        # Without the option, the process of each job would import all libraries again.
        "command": ["rq", "worker", "--config", "queues"],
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


@pytest.fixture(scope="module")
def deployed(logs):
    redis.deploy({redis.NAME: redis.ENTRY}, logs / "redis-added.log")


@pytest.fixture
def hosts(lab, deployed):
    """The hosts of the primary and the replica. One that still starts its services would lengthen the next gap."""
    for host in DATA_HOSTS:
        lab.run(host, "systemctl is-system-running --wait", timeout=300)
    return redis.wait_synced(lab)


def send(lab, host, signal):
    lab.run(host, ["systemctl", "kill", f"--signal={signal}", UNIT], check=True)


def wait_alone(lab, host, writes):
    """Wait until the copy of a host takes the writes of its client without a replica."""

    def is_alone():
        found = redis.state(lab, host)
        return found["role"] == "primary" and not found["synced"]

    wait(is_alone, 60, f"a primary without a replica on {host}")
    writes.wait_for(host)


def switch_over():
    run = playbook("playbooks/postgres_switchover.yml", nice=10)
    assert run.rc == 0, run.output[-3000:]


def check(lab, writes, client=None, gap=None, lost=0.0):
    """Undo the fault, and look up all acknowledged writes.

    `client`: whose writes must have continued within `gap`; by default soon after those of Postgres.
    `lost`: the seconds of writes that may be lost.
    """
    undo_faults(lab)
    times = [at for _, at in writes.lost(lab, redis.wait_synced(lab, 240)[0])]
    seconds = max(times, default=0) - min(times, default=0)
    print(f"{len(times)} of {len(writes.members)} writes lost, within {seconds:.2f} s")
    assert (seconds <= lost) if lost else not times
    if client:
        print(f"gap {writes.gap(client)} s, of Postgres {writes.postgres_gap()} s")
        assert writes.gap(client) <= (gap or writes.postgres_gap() + AFTER_POSTGRES_SECONDS)


def test_a_switchover_loses_nothing(lab, hosts):
    with redis.writing(lab) as writes:
        switch_over()
        assert redis.wait_synced(lab) == hosts[::-1]
        writes.wait_for(*hosts)
    check(lab, writes, hosts[1], gap=5)


def test_a_switchover_waits_for_a_replica_that_is_behind(lab, hosts):
    primary, replica = hosts
    with redis.writing(lab) as writes:
        send(lab, replica, "STOP")
        wait_alone(lab, primary, writes)
        switch_over()
        send(lab, replica, "CONT")
        assert redis.wait_synced(lab) == (replica, primary)
        writes.wait_for(*hosts)
    check(lab, writes, replica, gap=6)


def test_a_primary_that_restarts_without_its_files_gets_them_back(lab, hosts):
    """A failover, and a second later the handover back. A client that waits in HAProxy sees one gap for both."""
    primary, replica = hosts
    with redis.writing(lab) as writes:
        lab.run(primary, f"systemctl stop {UNIT} && rm -r {FILES} && systemctl start {UNIT}", check=True)
        redis.wait_synced(lab)
        writes.wait_for(*hosts)
    check(lab, writes, replica, gap=12)


def test_the_replica_takes_over_from_a_primary_that_hangs(lab, hosts):
    primary, replica = hosts
    with redis.writing(lab) as writes:
        send(lab, primary, "STOP")
        wait_alone(lab, replica, writes)
    send(lab, primary, "CONT")
    check(lab, writes, replica, gap=12)


def test_a_replica_that_fails_first_and_returns_first_lacks_only_the_last_seconds(lab, hosts):
    """The primary's agent is gone, so the replica keeps its right to take over."""
    primary, replica = hosts
    with redis.writing(lab) as writes:
        lab.run(primary, ["systemctl", "stop", AGENT], check=True)
        send(lab, replica, "STOP")
        wait(lambda: "NOREPLICAS" in redis.ask(lab, primary, "SET", "probe", "1"), what="rejected writes")
        lab.run(primary, f"systemctl kill --signal=KILL {UNIT} && systemctl stop {UNIT}", check=True)
        send(lab, replica, "KILL")
        wait_alone(lab, replica, writes)
    lab.run(primary, ["systemctl", "start", UNIT, AGENT], check=True)
    check(lab, writes, lost=CUT_OFF_SECONDS)


def test_the_primary_continues_when_the_link_to_its_replica_is_cut(lab, hosts):
    primary, _ = hosts
    with redis.writing(lab) as writes:
        lab.cut_link(*DATACENTERS)
        wait_alone(lab, primary, writes)
    check(lab, writes, primary)


def test_a_site_that_is_cut_off_loses_only_its_last_writes(lab, hosts):
    primary, replica = hosts
    with redis.writing(lab) as writes:
        lab.cut(site(primary))
        wait_alone(lab, replica, writes)
    check(lab, writes, replica, lost=CUT_OFF_SECONDS)


def test_a_replica_that_is_behind_does_not_take_over_and_a_power_loss_loses_nothing(lab, hosts):
    primary, replica = hosts
    with redis.writing(lab) as writes:
        send(lab, replica, "STOP")
        wait_alone(lab, primary, writes)
        lab.power_loss(primary)
        send(lab, replica, "CONT")
        writes.wait_for()  # Postgres has a primary again
        time.sleep(SILENCE_SECONDS + 1)
        assert redis.state(lab, replica)["role"] != "primary"
    check(lab, writes)


def test_writes_continue_when_the_disk_of_the_primary_is_full(lab, hosts):
    primary, replica = hosts
    with redis.writing(lab) as writes:
        lab.run(primary, FILL_DISK, check=True)
        time.sleep(30)  # twice the longest gap: the files have some space left at first
    check(lab, writes, replica, gap=15)


def printed(lab, hosts, verb, since):
    """Count the jobs that these hosts have `sent`, or `ran`."""
    command = [
        "journalctl",
        "--namespace=*",
        "--output=cat",
        f"--since=@{since:.0f}",
        f"--grep=^{verb} [a-z]+-",
    ]
    return Counter(word for host in hosts for word in lab.run(host, command).stdout.split() if "-" in word)


def wait_for_jobs(lab, host, running, seconds=90):
    """Wait until, of each kind, a new job of a host has run, and the host has run a new job.

    These can be two jobs: two workers that take turns can each get all jobs of the other host.
    """
    since = time.time() + 1

    def kinds(senders, workers):
        jobs = printed(lab, senders, "sent", since) & printed(lab, workers, "ran", since)
        return {job.split("-")[0] for job in jobs}

    while missing := set(KINDS) - (kinds([host], running) & kinds(running, [host])):
        assert time.time() < since + seconds, f"{host} runs no jobs of {missing}"
        time.sleep(2)


def test_a_lost_host_loses_only_writes_in_transit_and_the_workers_of_queues_continue(lab, hosts, logs):
    """RQ, Celery, BullMQ and channels_redis connect again by themselves."""
    redis.deploy({redis.NAME: redis.ENTRY, **QUEUES}, logs / "queues-added.log")
    primary, replica = redis.wait_synced(lab)
    began = time.time()
    wait_for_jobs(lab, replica, APP_HOSTS)
    with redis.writing(lab) as writes:
        lab.kill(primary)
        wait_alone(lab, replica, writes)
    wait_for_jobs(lab, replica, [replica])
    ended = time.time()
    check(lab, writes, replica, lost=IN_TRANSIT_SECONDS)
    wait_for_jobs(lab, primary, APP_HOSTS, 240)
    sent = printed(lab, APP_HOSTS, "sent", began) - printed(lab, APP_HOSTS, "sent", ended)
    ran = printed(lab, APP_HOSTS, "ran", began - 1)
    runs = {kind: [ran[job] for job in sent if job.startswith(kind)] for kind in KINDS}
    for kind, counts in runs.items():
        print(
            f"{kind}: {len(counts)} jobs, {counts.count(0)} did not run, {sum(n > 1 for n in counts)} ran twice"
        )
    assert all(len(counts) > MOST_LOST >= counts.count(0) for counts in runs.values())
