"""Run suites, each on its lab, and record those that pass."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from tests.bench.machine import speed
from tests.suites import saved
from tests.suites.labs import LABS, Kind
from tests.suites.record import Passed, Record
from tests.suites.table import OUTPUTS, ROOT, Suite

NEW_VERSION = "a commit changed Tandem's version during this run, so a second deployment reports a change."
SAVED = (sys.executable, "-m", "tests.suites.saved")


def execute(command: Sequence[str], variables: Mapping[str, str]) -> bool:
    """Run a command in the checkout with further variables, and return whether it succeeded."""
    # What an outer make has exported would choose the lab of every suite.
    outer = {"MAKEFLAGS", "LAB", "ANSIBLE_INVENTORY", "TANDEM_LAB_OBSERVABILITY"}
    environment = {name: value for name, value in os.environ.items() if name not in outer}
    environment |= {
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "PATH": f"{ROOT}/.venv/bin:{os.environ['PATH']}",
        **variables,
    }
    return subprocess.run(command, cwd=ROOT, env=environment, check=False).returncode == 0


def lab_row(name: str) -> str:
    """Return the name under which the creation of a saved lab is recorded."""
    return f"saved-lab-{name}"


@dataclass
class Runner:
    """Runs suites one after another. The lab of the last one stays up.

    `options`: further options of pytest. `shared`: the lab that runs as it was deployed, if any.
    """

    record: Record
    options: Sequence[str] = ()
    shared: str = ""
    call: Callable[[Sequence[str], Mapping[str, str]], bool] = execute
    is_saved: Callable[[Kind], bool] = saved.is_saved

    def run(self, suite: Suite) -> str:
        """Run a suite, and return its result: passed, failed or no lab."""
        print(f"\n== {suite.name}: {' '.join(suite.command)}", flush=True)
        shutil.rmtree(OUTPUTS / suite.name, ignore_errors=True)
        commit, kind = self.record.head(), LABS.get(suite.lab)
        if kind and not self._create(kind, commit):
            return "no lab"
        started, variables = time.monotonic(), {"TANDEM_SUITE": suite.name}
        if kind:
            verb, self.shared = "keep" if self.shared == kind.name else "restore", ""
            if not self.call((*SAVED, verb), kind.environment):
                return "no lab"
            print(f"== the lab {kind.name} is ready after {time.monotonic() - started:.0f} s", flush=True)
            variables |= {} if kind.name == "none" else kind.environment
        if self.options:
            variables["PYTEST_ADDOPTS"] = shlex.join(self.options)
        if not self.call(suite.command, variables):
            if self.record.head() != commit:
                print(f"{suite.name}: {NEW_VERSION}", flush=True)
            words = [f"{name}={value}" for name, value in variables.items() if not name.endswith("_KIND")]
            print(f"== again, on the lab as it is: {shlex.join([*words, *suite.command])}", flush=True)
            return "failed"
        if suite.keeps:
            self.shared = suite.lab
        if not self.options:
            self._write(suite.name, commit, started)
        return "passed"

    def _create(self, kind: Kind, commit: str) -> bool:
        """Create and save a lab and its parent, unless they are saved. Returns whether the lab can be had."""
        if not kind.deployed or self.is_saved(kind):
            return True
        if kind.parent and not self._create(LABS[kind.parent], commit):
            return False
        print(f"== creating the lab {kind.name}", flush=True)
        started, self.shared = time.monotonic(), ""
        if not self.call((*SAVED, "create"), kind.environment):
            return False
        self.shared = kind.name
        self._write(lab_row(kind.name), commit, started)
        return True

    def _write(self, name: str, commit: str, started: float) -> None:
        minutes = (time.monotonic() - started) / 60
        if self.record.changed(commit):
            print(f"{name} is not recorded: the checkout differs from {commit}.", flush=True)
        else:
            self.record.write(name, Passed(commit, time.strftime("%F"), minutes, speed()))
