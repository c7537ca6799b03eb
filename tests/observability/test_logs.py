"""Commands leave log entries, and none are lost while a store is stopped and one host writes very many."""

import getpass
import json
import subprocess
import time
import uuid

import pytest

from tests.support.code_blocks import code_blocks
from tests.support.hosts import APP_HOSTS, of
from tests.support.log_store import LogStore, LogStoreError
from tests.support.playbook import playbook
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small-observed")

OUTAGE = 60
"""Seconds. Uploaders reach their longest delay between restarts in 30 s; no limit or timeout follows later."""
FLOOD_PER_SECOND = 2000
FLOODING = APP_HOSTS[-1]
ARRIVES = 180
"""Seconds until the last line is there; uploaders restart every 30 s at most."""

# Lines at a steady pace, numbered: arguments are the run, how many, and how many a second.
WRITER = """import sys, time
run, count, rate = sys.argv[1], int(sys.argv[2]), float(sys.argv[3])
began = time.monotonic()
for number in range(count):
    time.sleep(max(0, began + number / rate - time.monotonic()))
    print(f"line {number} of run {run}", flush=True)
"""


class Writer:
    """Lines into a host's system journal, as a unit of their own without a limit of their rate."""

    def __init__(self, lab, host, count, per_second):
        self.lab, self.host, self.count, self.run = lab, host, count, uuid.uuid4().hex
        command = ["systemd-run", "--quiet", "--wait", "--collect", "-p", "LogRateLimitBurst=1000000"]
        command += ["python3", "-c", WRITER, self.run, str(count), str(per_second)]
        self.process = lab.popen(host, command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def done(self):
        """Wait until all lines are written."""
        output, _ = self.process.communicate(timeout=OUTAGE + 120)
        assert self.process.returncode == 0, output

    def arrived(self, store):
        """Return how many of its lines a store has; none while it starts."""
        try:
            return store.count(f'{{host="{self.host}"}} "of run {self.run}"')
        except LogStoreError as error:
            print(error)
            return 0

    def wait_all(self, store):
        """Wait until a store has all of its lines."""
        end = time.monotonic() + ARRIVES
        while (arrived := self.arrived(store)) != self.count:
            assert time.monotonic() < end, f"{store.host} has {arrived} of {self.count} lines of {self.host}"
            time.sleep(2)


@pytest.fixture
def stores(lab):
    return [LogStore(lab, host) for host in of("obs")]


def test_who_ran_which_command(stores):
    query = code_blocks("docs/how-to/logs.md", "Who ran which command", language="")[0] + " | sort by (_time)"
    began = time.monotonic()
    for script in ("true", "false"):
        playbook("playbooks/run.yml", "-e", json.dumps({"service": "notes", "command": ["sh", "-c", script]}))
    playbook("playbooks/service.yml", "-e", "service=notes verb=logs")
    expected = [("run", "ok"), ("run", "failed"), ("logs", "ok")]
    for store in stores:
        end = time.monotonic() + ARRIVES
        while len(entries := store.query(query, time.monotonic() - began)) < len(expected):
            assert time.monotonic() < end, entries
            time.sleep(1)
        assert [(entry["command"].split()[0], entry["result"]) for entry in entries] == expected
        assert all(entry["by"].startswith(f"{getpass.getuser()}@") and entry["address"] for entry in entries)


def test_a_flood_on_one_host_and_a_stopped_store_lose_nothing_of_the_others(lab, stores):
    away, other = stores
    flood = Writer(lab, FLOODING, OUTAGE * FLOOD_PER_SECOND, FLOOD_PER_SECOND)
    others = [host for host in of("edge", "app", "data", "witness") if host != FLOODING]
    writers = [Writer(lab, host, OUTAGE * 5, 5) for host in others]
    wait(lambda: all(writer.arrived(away) for writer in writers), OUTAGE / 2, "the first lines")
    lab.run(away.host, ["systemctl", "stop", "tandem-victoria-logs"], timeout=120, check=True)
    for writer in [*writers, flood]:
        writer.done()
    for writer in writers:
        writer.wait_all(other)
    lab.run(away.host, ["systemctl", "start", "tandem-victoria-logs"], timeout=120, check=True)
    for writer in writers:
        writer.wait_all(away)
    print(f"\nof {flood.count} lines of the flood, the stores have {[flood.arrived(one) for one in stores]}")
