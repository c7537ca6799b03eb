"""The molecule scenario of every role: `make molecule`."""

import os
import re
import shutil
import subprocess
import time
from itertools import pairwise

import pytest

from lab import Lab
from tests.support.playbook import ROOT
from tests.support.scenario import INVENTORY

ROLES = sorted(path.parent.name for path in ROOT.glob("molecule/*/converge.yml"))
STEP = re.compile(r"> (\w+)\] Executing$")
# What pytest says in the step `verify`: the duration of a test, or its summary.
VERIFIED = re.compile(r"[\d.]+s (setup|call|teardown) |=+ \d+ (passed|failed)")


def molecule_test(role, log):
    """Run the scenario; return its exit code, and its lines, each with the second at which it came."""
    # Molecule keeps one state for each folder. With that of an interrupted run, it would create no new hosts.
    state = ROOT / ".cache/molecule" / role
    shutil.rmtree(state, ignore_errors=True)
    settings = {"MOLECULE_EPHEMERAL_DIRECTORY": str(state), "NO_COLOR": "1", "PYTHONUNBUFFERED": "1"}
    started, lines = time.monotonic(), []
    with (
        log.open("w", buffering=1) as file,
        subprocess.Popen(
            ["molecule", "-c", ".config/molecule/config.yml", "test", "--scenario-name", role],
            cwd=ROOT,
            env=os.environ | settings,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as process,
    ):
        for line in process.stdout:
            lines.append((time.monotonic() - started, line.rstrip()))
            print("{:6.1f} {}".format(*lines[-1]), file=file)
    return process.returncode, lines


def durations(lines):
    """Return the durations of the slow tests and of the steps, as text."""
    steps = [(second, found[1]) for second, line in lines if (found := STEP.search(line))]
    times = pairwise([(0, "start"), *steps, lines[-1]])
    summary = ", ".join(f"{step} {end - start:.0f} s" for (start, step), (end, _) in times)
    return "\n".join([*(line for _, line in lines if VERIFIED.match(line)), summary])


def write_journals(role, folder):
    for name, host in Lab([INVENTORY]).env()["hosts"].items():
        if role in host["classes"]:
            with (folder / f"{name}.journal").open("w") as file:
                command = [ROOT / "lab/lab", "logs", name, "--output=short-precise", "--lines=30000"]
                subprocess.run(command, stdout=file, stderr=subprocess.STDOUT, check=False)


@pytest.mark.parametrize("role", ROLES)
def test_role(role, logs, capsys):
    log = logs / f"{role}.log"
    code, lines = molecule_test(role, log)
    with capsys.disabled():
        print(f"\n{durations(lines)}")
    if code:
        write_journals(role, logs)
        end = "\n".join(line for _, line in lines)[-6000:]
        pytest.fail(f"{end}\nThe whole output is in {log}", pytrace=False)
