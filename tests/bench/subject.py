"""What `make bench` measures: a version of Tandem, and the lab that it deploys."""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from lab import Lab
from lab.core import DEFAULT_INVENTORY
from tests.bench.example import Example
from tests.support.playbook import ROOT
from tests.support.versions import Version, unpack

LOGS = ROOT / ".cache" / "bench"


@dataclass(frozen=True)
class Subject:
    """A version with the lab's inventory of its own checkout.

    `hosts`: all but those of users. `variables`: more for the environment of its commands.
    """

    version: Version
    lab: Lab
    hosts: list[str]
    example: Example
    variables: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, commit: str | None, folder: Path) -> Subject:
        """Return a commit, which is unpacked into the cache, or this checkout for None. `folder`: for the example."""
        checkout = LOGS / commit if commit else ROOT
        if commit:
            shutil.rmtree(checkout, ignore_errors=True)
            unpack(commit, checkout)
        inventory = checkout / DEFAULT_INVENTORY.relative_to(ROOT)
        lab = Lab([inventory])
        hosts = [name for name, host in lab.env()["hosts"].items() if "outside" not in host["classes"]]
        return cls(
            Version(checkout, inventory.parent), lab, hosts, Example(lab, len(hosts), checkout, folder)
        )

    def tandem(self, command: str, *words: str, accepted: Sequence[int] = (0,)) -> tuple[float, str]:
        """Run a command with the example's entry in the catalog, as `run` does."""
        return self.run(command, *self.example.options(), *words, accepted=accepted)

    def run(self, *words: str, accepted: Sequence[int] = (0,)) -> tuple[float, str]:
        """Run `tandem`; return its seconds and its output. Ends the program after another exit code."""
        LOGS.mkdir(parents=True, exist_ok=True)
        log, started = LOGS / f"{words[0].strip('-') if words else 'completion'}.log", time.monotonic()
        # Connections that Ansible keeps open would hold a pipe.
        with log.open("w") as output:
            done = subprocess.run(
                [sys.executable, "-m", "tandem_cli", *words],
                cwd=self.version.checkout,
                # An installation has its bytecode.
                env={**self.version.environment, "PYTHONDONTWRITEBYTECODE": "", **self.variables},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                check=False,
            )
        if done.returncode not in accepted:
            raise SystemExit(f"tandem {' '.join(words)} failed:\n{log.read_text()[-4000:]}\nLog: {log}")
        return time.monotonic() - started, log.read_text()

    @contextmanager
    def delayed(self, milliseconds: int) -> Iterator[Subject]:
        """Return the subject with SSH connections of its own, on which a round trip takes this much longer."""
        proxy = f"{sys.executable} {Path(__file__).with_name('delay.py')} %h %p {milliseconds}"
        with tempfile.TemporaryDirectory() as sockets:
            variables = {
                "ANSIBLE_SSH_EXTRA_ARGS": f"-o 'ProxyCommand={proxy}'",
                "ANSIBLE_SSH_CONTROL_PATH_DIR": sockets,
            }
            try:
                yield replace(self, variables=variables)
            finally:
                for path in Path(sockets).iterdir():
                    command = ["ssh", "-O", "exit", "-o", f"ControlPath={path}", "-"]
                    subprocess.run(command, capture_output=True, check=False)
