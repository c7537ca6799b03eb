"""Run `tandem` on the lab, and read what it printed."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support.playbook import INVENTORY, ROOT


@dataclass(frozen=True)
class Printed:
    """What a command printed, and its exit code."""

    code: int
    stdout: str
    stderr: str

    @property
    def text(self) -> str:
        """Both outputs."""
        return self.stdout + self.stderr


def tandem(
    *words: str, input: str = "", code: int | None = 0, log: Path | None = None, nice: int = 0
) -> Printed:
    """Run the command without a terminal. Raises AssertionError unless it exits with `code`; None allows any.

    `log`: a file for its output. `nice`: as for `playbook`.
    """
    started = time.monotonic()
    done = subprocess.run(
        ["nice", f"-n{nice}", sys.executable, "-m", "tandem_cli", *words],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_INVENTORY": INVENTORY},
        input=input,
        capture_output=True,
        text=True,
        check=False,
    )
    printed = Printed(done.returncode, done.stdout, done.stderr)
    print(f"tandem {' '.join(words)[:60]}: {time.monotonic() - started:.0f} s")
    if log:
        log.write_text(printed.text)
    assert code in (None, printed.code), f"exit code {printed.code}: {printed.text[-4000:]}"
    return printed


def document(*words: str) -> Any:
    """Return what a command that succeeds prints with `--json`."""
    return json.loads(tandem(*words, "--json").stdout)


def running_releases(service: str) -> set[str]:
    """Return the releases of a service's instances. Raises AssertionError unless all of them run."""
    instances = document("ps", service)["instances"]
    assert instances and all(one["running"] for one in instances), instances
    return {one["release"] for one in instances}
