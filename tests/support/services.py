"""Functions for the tests of the role `service`: state of its instances, further runs of its playbook."""

from __future__ import annotations

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from tests.support.scenario import attempt
from tests.support.waiting import wait

ROOT = Path(__file__).resolve().parents[2]
LOAD = ROOT / "molecule/service/files/load.py"
# Requests go on for this time after a run, which has waited for the callers to return.
AFTER_SECONDS = 2


def show(host: Any, unit: str, name: str) -> str:
    """Return a property of a unit."""
    return str(host.check_output(f"systemctl show --value --property={name} {unit}"))


def variables(host: Any, process: str) -> dict[str, str]:
    """Return the environment of a process."""
    text = str(host.check_output(f"tr '\\0' '\\n' < /proc/{process}/environ"))
    return dict(line.split("=", 1) for line in text.splitlines())


def environment(host: Any, unit: str) -> dict[str, str]:
    """Return the environment of a unit's process."""
    return variables(host, show(host, unit, "MainPID"))


def run(*command: str) -> subprocess.CompletedProcess[str]:
    """Run a command at the project's root."""
    return subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False
    )


def only(*entries: str) -> tuple[str, str]:
    """Return the options with which a run has only these services; each is an expression in Jinja."""
    listed = ", ".join(f"molecule_service | combine({entry})" for entry in entries)
    return "-e", json.dumps({"service_list": "{{ [" + listed + "] }}"})


def converge(*arguments: str, rc: int = 0) -> str:
    """Run the scenario's playbook with other variables; return what it printed."""
    code, output = attempt(ROOT / "molecule/service/converge.yml", *arguments)
    assert code == rc, output[-7000:]
    return output


@contextmanager
def under_load(host: Any, name: str) -> Iterator[dict[str, Any]]:
    """Have requests sent through the load balancer meanwhile; afterwards the dictionary has what became of them."""
    result: dict[str, Any] = {}
    host.check_output(f"cat > /opt/load.py <<'EOL'\n{LOAD.read_text()}EOL")
    output = f"--property=StandardOutput=file:/run/{name}.out"
    host.check_output(f"systemd-run --unit={name} --collect {output} python3 /opt/load.py {name}")

    def printed() -> str:
        return str(host.run(f"cat /run/{name}.out").stdout)

    try:
        wait(lambda: "started" in printed(), 30, "the start of the load")
        yield result
        time.sleep(AFTER_SECONDS)
    finally:
        host.check_output(f"touch /run/{name}.stop")
    wait(lambda: "sent" in printed(), 60, "the end of the load")
    result |= json.loads(printed().splitlines()[-1])
    print(result)
