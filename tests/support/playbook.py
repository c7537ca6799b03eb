"""Run playbooks of the project and read what they did."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from lab.core import DEFAULT_INVENTORY

ROOT = Path(__file__).resolve().parents[2]
INVENTORY = str(DEFAULT_INVENTORY.parent)
RECAP = re.compile(
    r"^(?P<host>\S+)\s+: ok=(?P<ok>\d+)\s+changed=(?P<changed>\d+)\s+unreachable=(?P<unreachable>\d+)"
    r"\s+failed=(?P<failed>\d+)",
    re.MULTILINE,
)


@dataclass(frozen=True)
class Run:
    """A playbook's run: return code, seconds, whole output, and per host how many tasks changed something."""

    rc: int
    seconds: float
    output: str
    changed: dict[str, int]

    @property
    def hosts_changed(self) -> dict[str, int]:
        """Only the hosts on which something changed."""
        return {host: count for host, count in self.changed.items() if count}

    @property
    def forks(self) -> int:
        """How many tasks were started, for all hosts together."""
        return sum(map(int, re.findall(r"(?: ok|skipped)=(\d+)", self.output.rpartition("PLAY RECAP")[2])))

    @property
    def requests(self) -> Counter[str]:
        """How many commands and module calls each host got; only for a run with `-vvv`."""
        return Counter(re.findall(r"^<(\S+)> (?:CHANNEL|SSH: EXEC)", self.output, re.MULTILINE))

    def changed_tasks(self) -> list[str]:
        """The tasks that reported a change, with their hosts; for a person who asks what was not idempotent."""
        found, task = [], ""
        for line in self.output.splitlines():
            if line.startswith(("TASK [", "RUNNING HANDLER [")):
                task = line.rstrip(" *")
            elif line.startswith("changed:"):
                found.append(f"{task}: {line}")
        return found


def observe(wanted: bool) -> None:
    """Say to every playbook from now on whether the lab has metrics, logs and alerts."""
    os.environ["TANDEM_LAB_OBSERVABILITY"] = str(wanted).lower()


def observed() -> bool:
    """Return whether the lab has metrics, logs and alerts."""
    return os.environ.get("TANDEM_LAB_OBSERVABILITY", "true") == "true"


def playbook(
    name: str,
    *arguments: str,
    inventory: str = INVENTORY,
    log: Path | None = None,
    project: Path = ROOT,
    nice: int = 0,
) -> Run:
    """Run a playbook on the lab with further arguments; never raises for a failed run.

    ``log``: a file to which the output is written while the playbook runs.
    ``project``: a checkout of another version.
    ``nice``: how much the controller, elsewhere a machine of its own, yields the processors to the hosts.
    """
    started = time.monotonic()
    if log:
        log.parent.mkdir(parents=True, exist_ok=True)
    with log.open("w+") if log else tempfile.TemporaryFile("w+") as output:
        done = subprocess.run(
            ["nice", f"-n{nice}", "ansible-playbook", "-i", inventory, name, *arguments],
            cwd=project,
            stdout=output,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
            env={
                **os.environ,
                "ANSIBLE_CONFIG": str(project / "ansible.cfg"),
                "ANSIBLE_FORCE_COLOR": "0",
                "PATH": f"{ROOT}/.venv/bin:{os.environ['PATH']}",
            },
        )
        output.seek(0)
        text = output.read()
    changed = {match["host"]: int(match["changed"]) for match in RECAP.finditer(text)}
    return Run(done.returncode, time.monotonic() - started, text, changed)


def play(name: str, *arguments: str, log: Path | None = None, project: Path = ROOT, nice: int = 0) -> Run:
    """Run a playbook on the lab, as `playbook` does. Raises AssertionError if it fails."""
    run = playbook(name, *arguments, log=log, project=project, nice=nice)
    print(f"{log.stem if log else name}: {run.seconds:.0f} s")
    assert run.rc == 0, run.output[-6000:]
    return run
