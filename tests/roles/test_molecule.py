"""The molecule scenario of every role: `make molecule`."""

import os
import subprocess
import time

import pytest

from tests.suites.table import ROLES
from tests.support.playbook import ROOT


@pytest.mark.full
@pytest.mark.parametrize("role", ROLES)
def test_role(role):
    started = time.monotonic()
    done = subprocess.run(
        ["molecule", "-c", ".config/molecule/config.yml", "test", "--scenario-name", role],
        cwd=ROOT,
        # molecule keeps one state for each folder, and scenarios would read each other's.
        env={**os.environ, "MOLECULE_EPHEMERAL_DIRECTORY": str(ROOT / ".cache/molecule" / role)},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    log = ROOT / ".cache/molecule" / f"{role}.log"
    log.write_text(done.stdout)
    print(f"{role}: {time.monotonic() - started:.0f} s")
    assert done.returncode == 0, f"{done.stdout[-6000:]}\nThe whole output is in {log}"
