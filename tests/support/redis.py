"""The Redis of the service `jobs` on a lab whose data hosts are its app hosts: its state, and clients that write."""

from __future__ import annotations

import json
import subprocess
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.module_utils.redis_status import ADMIN, STATUS, is_synced

from lab import Lab
from tests.support.cluster import primary, wait_settled
from tests.support.hosts import DATA_HOSTS
from tests.support.playbook import ROOT, Run, playbook
from tests.support.secrets import secret
from tests.support.waiting import wait

NAME, PORT = "jobs", 26100
# A service that does nothing itself.
ENTRY = {
    "app": str(ROOT / "tests/e2e/apps/once"),
    "hosts": "app",
    "command": ["/usr/bin/sleep", "infinity"],
    "redis": {"port": PORT, "memory": "32M"},
}


def variables(entries: Mapping[str, Any]) -> tuple[str, str]:
    """Return the option that adds entries to the lab's catalog."""
    return "-e", json.dumps({"services_override": entries})


def deploy(entries: Mapping[str, Any], log: Path) -> Run:
    """Deploy the lab with further entries; it must succeed."""
    run = playbook("site.yml", *variables(entries), log=log)
    assert run.rc == 0, run.output[-4000:]
    return run


def ask(lab: Lab, host: str, *command: str) -> str:
    """Return the reply of a host's copy, also an error."""
    done = lab.run(host, [ADMIN, "shell", NAME, *command])
    return f"{done.stdout}{done.stderr}".strip()


def url_of(lab: Lab, host: str, pid: str) -> str:
    """Return the REDIS_URL of a process. `pid`: a shell command that prints its number."""
    script = f"tr '\\0' '\\n' </proc/$({pid})/environ | sed -n 's/^REDIS_URL=//p'"
    return lab.run(host, script).stdout.strip()


def wait_synced(lab: Lab, seconds: float = 120) -> tuple[str, str]:
    """Wait until all instances have both copies, with their primaries beside that of Postgres; return both hosts."""
    wait_settled(lab, seconds)
    since = time.time()
    while True:
        found = {host: json.loads(lab.run(host, ["cat", str(STATUS)]).stdout or "{}") for host in DATA_HOSTS}
        leader = primary(lab)
        if all(
            report.get("at", 0) > since
            and all(
                is_synced(one) and (one["role"] == "primary") == (host == leader)
                for one in report["instances"].values()
            )
            for host, report in found.items()
        ):
            return leader, next(host for host in DATA_HOSTS if host != leader)
        assert time.time() < since + seconds, found
        time.sleep(0.5)


def state(lab: Lab, host: str) -> dict[str, Any]:
    """Return what the agent of a host reports about its copy."""
    return dict(json.loads(lab.run(host, ["cat", str(STATUS)], check=True).stdout)["instances"][NAME])


@dataclass
class Writes:
    """What the clients were acknowledged: the host and the time of each member, and the times of commits.

    `folder` has the output of each host's client.
    """

    folder: Path
    members: dict[str, tuple[str, float]] = field(default_factory=dict)
    commits: list[float] = field(default_factory=list)
    ended: float = 0.0

    def read(self) -> None:
        """Take over all complete lines that the clients have printed."""
        self.commits = []
        for host in DATA_HOSTS:
            for kind, member, at in map(str.split, (self.folder / host).read_text().split("\n")[:-1]):
                if kind == "redis":
                    self.members[member] = (host, float(at))
                else:
                    self.commits.append(float(at))

    def wait_for(self, *hosts: str) -> None:
        """Wait for a further commit in Postgres, and for a second of further writes on each of these hosts."""
        since = time.time()

        def written() -> bool:
            self.read()
            counts = Counter(host for host, at in self.members.values() if at > since)
            return max(self.commits, default=0) > since and all(counts[host] >= 20 for host in hosts)

        wait(written, 60, f"a commit, and writes on {hosts}")

    def gap(self, host: str) -> float:
        """Return the longest time without a write on a host, in seconds."""
        return _longest([at for where, at in self.members.values() if where == host], self.ended)

    def postgres_gap(self) -> float:
        """Return the longest time without a commit, in seconds."""
        return _longest(self.commits, self.ended)

    def lost(self, lab: Lab, host: str) -> list[tuple[str, float]]:
        """Return host and time of the writes that a host's copy lacks."""
        assert self.members
        stored = set(ask(lab, host, "SMEMBERS", "written").split())
        return [written for member, written in self.members.items() if member not in stored]


def _longest(times: list[float], end: float) -> float:
    return round(max(later - earlier for earlier, later in pairwise([*sorted(times), end])), 1)


@contextmanager
def writing(lab: Lab) -> Iterator[Writes]:
    """Write on each data host until the block ends; then the result is complete. It survives the loss of a host."""
    program = Path(__file__).with_name("redis_writer.py").read_text()
    with tempfile.TemporaryDirectory() as folder:
        processes, writes = [], Writes(Path(folder))
        for host in DATA_HOSTS:
            command = ["python3", "-c", program, str(PORT), uuid.uuid4().hex[:8]]
            with Path(folder, host).open("w") as output:
                process = lab.popen(
                    host, command, user="postgres", stdin=subprocess.PIPE, stdout=output, stderr=None
                )
            print(secret(f"redis/{NAME}/service"), file=process.stdin, flush=True)
            processes.append(process)
        try:
            writes.wait_for(*DATA_HOSTS)
            yield writes
        finally:
            writes.ended = time.time()
            for process in processes:
                process.communicate(timeout=60)
        writes.read()
