"""A small lab beside the real one, driven by its command line as a user would."""

import json
import os
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[2]
INVENTORY = Path(__file__).parent / "inventory"
NAME = "tandem-test"
# Verbs after which all hosts still run, and nothing is cut.
HARMLESS = {"env", "heal", "logs", "run", "ssh", "status", "up"}
REACHES = "{{ timeout 1 bash -c ': < /dev/tcp/{address}/22' 2>/dev/null && echo {family}; }} &"


class SmallLab:
    """Runs `./lab/lab VERB …` for the lab named tandem-test."""

    name = NAME

    def __init__(self, inventory=INVENTORY):
        self.inventory = inventory
        self.disturbed = False

    def __call__(self, verb, *words, check=True, timeout=240):
        self.disturbed |= verb not in HARMLESS
        command = [PROJECT / "lab" / "lab", verb, "-i", self.inventory, *words]
        environment = {**os.environ, "TANDEM_LAB_NAME": NAME}
        done = subprocess.run(
            command, env=environment, text=True, capture_output=True, timeout=timeout, check=False
        )
        assert done.returncode == 0 or not check, f"lab {verb} {words}: {done.stderr}"
        return done

    def interrupt(self, verb, seconds, printed=""):
        """Start a verb, and press Ctrl-C some seconds after it has printed a text, or after its start."""
        process = subprocess.Popen(
            # Background jobs of a shell ignore the signal, and so would their children.
            ["env", "--default-signal=INT", PROJECT / "lab" / "lab", verb, "-i", self.inventory],
            env={**os.environ, "TANDEM_LAB_NAME": NAME},
            stdin=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        assert not printed or any(printed in line for line in process.stderr)
        time.sleep(seconds)
        # A terminal sends the signal to the whole process group.
        os.killpg(process.pid, signal.SIGINT)
        process.communicate(timeout=60)
        return process.returncode

    def run(self, host, command, check=True):
        """Run a shell command in a host, not over its network; return what it printed."""
        done = self("run", host, "sh", "-c", command, check=False)
        assert done.returncode == 0 or not check, f"{host}: {command}: {done.stderr}"
        return done.stdout.strip()

    def popen(self, host, *command, **options):
        """Start a command in a host."""
        environment = {**os.environ, "TANDEM_LAB_NAME": NAME}
        words = [PROJECT / "lab" / "lab", "run", host, *command]
        return subprocess.Popen(words, env=environment, text=True, **options)

    @cached_property
    def env(self):
        """What `lab env` says."""
        return json.loads(self("env").stdout)

    def reaches(self, one, other):
        """Return whether one host reaches another: `4`, `6` for the address families that work."""
        host = self.env["hosts"][other]
        tries = {"4": host["address"], "6": host["address6"]}
        script = " ".join(REACHES.format(address=a, family=family) for family, a in tries.items())
        return "".join(sorted(self.run(one, f"{script} wait").split()))

    def reached(self, *pairs):
        """Return what `reaches` says of the pairs, such as `north1 south1`, as a set. All are tried at once."""
        with ThreadPoolExecutor(len(pairs)) as pool:
            return set(pool.map(lambda pair: self.reaches(*(f"t-{name}" for name in pair.split())), pairs))


@pytest.fixture(scope="session")
def small():
    """The lab, which begins with nothing, and is taken away again."""
    lab = SmallLab()
    lab("clean")
    yield lab
    lab("clean")


@pytest.fixture
def lab(small):
    """The lab with all hosts up and nothing cut."""
    if small.disturbed:
        small("up")
        small("heal")
        small.disturbed = False
    return small
