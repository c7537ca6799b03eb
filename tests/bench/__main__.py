"""Measure deployments of the lab and print a table: `make bench`, some rows with ROWS="second status".

Nothing else should run meanwhile.
The rows `bare` and `lab` remove the disks of the lab; the others use it as it runs.
"""

from __future__ import annotations

import argparse
import http.client
import json
import shutil
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from lab import Lab
from tests.bench import idle
from tests.bench.machine import speed
from tests.support.playbook import ROOT

TANDEM = str(ROOT / ".venv" / "bin" / "tandem")
LOGS = ROOT / ".cache" / "bench"
IDLE_SECONDS = 60
BOOT_SECONDS = 600
# The page alone is there before the database.
SHOP = ("/en/shop/", "/products/?size=1")
RELEASED = "products"

Figures = dict[str, str]


def run(name: str, command: Sequence[str], accepted: Sequence[int] = (0,)) -> float:
    """Run a command and return its seconds; its output goes to a log file.

    Ends the program if the exit code is not one of the accepted.
    """
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"{name}.log"
    started = time.monotonic()
    with log.open("w") as output:
        done = subprocess.run(
            command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, check=False
        )
    if done.returncode not in accepted:
        raise SystemExit(f"{' '.join(command)} failed:\n{log.read_text()[-4000:]}\nLog: {log}")
    return time.monotonic() - started


def shop_answers(address: str, name: str) -> bool:
    """Tell whether an edge answers requests for the shop."""
    # The authority may not exist yet, and only the time counts here.
    context = ssl._create_unverified_context()
    connection = http.client.HTTPSConnection(address, timeout=5, context=context)
    try:
        for path in SHOP:
            connection.request("GET", path, headers={"Host": name})
            answer = connection.getresponse()
            answer.read()
            if answer.status != http.client.OK:
                return False
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()
    return True


def measure_bare(lab: Lab) -> Figures:
    """The first deployment to hosts without the platform's packages."""
    lab.reset()
    return {"first `tandem deploy` on bare Debian": f"{run('bare', [TANDEM, 'deploy']):.0f} s"}


def measure_lab(lab: Lab) -> Figures:
    """`make lab` with fresh disks, and after how long the shop answers."""
    env = lab.env()
    lab.down()
    lab.clean()
    started, answered = time.monotonic(), [0.0]
    ended = threading.Event()

    def watch() -> None:
        while not ended.is_set():
            if shop_answers(env["edges"][0], env["public_names"][0]):
                answered[0] = time.monotonic() - started
                return
            ended.wait(1)

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        seconds = run("lab", ["make", "--no-print-directory", "lab"])
    finally:
        ended.set()
        watcher.join()
    return {
        "`make lab` with fresh disks": f"{seconds:.0f} s",
        "the shop answers after": f"{answered[0]:.0f} s" if answered[0] else "no answer",
    }


def measure_second(_lab: Lab) -> Figures:
    """A deployment that changes nothing: with all tasks, which leaves records, and with these records."""
    figures = {}
    for title, options in (
        ("unchanged `tandem deploy --full`", ["--full"]),
        ("unchanged `tandem deploy`", []),
    ):
        seconds = run("second", [TANDEM, "deploy", *options])
        same = "nothing changed" in (LOGS / "second.log").read_text().lower()
        figures[title] = f"{seconds:.0f} s{'' if same else ', but it changed something'}"
    return figures


def measure_variable(_lab: Lab) -> Figures:
    """`tandem deploy` after a change of one variable of a service."""
    override = {"services_override": {RELEASED: {"environment": {"MEASURED_AT": str(time.time())}}}}
    seconds = run("variable", [TANDEM, "deploy", "-e", json.dumps(override)])
    return {"`tandem deploy` after a changed variable": f"{seconds:.0f} s"}


def measure_boot(lab: Lab) -> Figures:
    """From the boot of the last edge's host until the shop answers there."""
    env = lab.env()
    (host,) = (name for name, one in env["hosts"].items() if one["address"] == env["edges"][-1])
    lab.kill(host)
    started = time.monotonic()
    lab.boot(host)
    while not shop_answers(env["edges"][-1], env["public_names"][0]):
        if time.monotonic() - started > BOOT_SECONDS:
            raise SystemExit(f"{host} does not answer {BOOT_SECONDS} s after its boot")
        time.sleep(0.2)
    return {"from a host's boot until its edge answers": f"{time.monotonic() - started:.0f} s"}


def measure_release(_lab: Lab) -> Figures:
    """`tandem deploy SERVICE` after a change of its source. The next `site.yml` restores the original release."""
    with tempfile.TemporaryDirectory() as folder:
        apps = Path(folder, "apps")
        ignored = shutil.ignore_patterns(".venv", "__pycache__", ".cache")
        shutil.copytree(ROOT / "apps", apps, ignore=ignored)
        source = apps / RELEASED / "src" / RELEASED / "__init__.py"
        source.write_text(f"{source.read_text()}\n# Release of {time.time()}\n")
        override = {"services_override": {RELEASED: {"app": str(apps / RELEASED)}}}
        seconds = run("release", [TANDEM, "deploy", RELEASED, "-e", json.dumps(override)])
    return {"release of one changed service": f"{seconds:.0f} s"}


def measure_status(_lab: Lab) -> Figures:
    """The commands that only read."""
    # It also fails while alerts fire.
    seconds = [run("status", [TANDEM, "status"], accepted=(0, 2))]
    seconds += [run(verb, [TANDEM, verb, RELEASED]) for verb in ("ps", "logs")]
    return {"`tandem status`, `ps`, `logs`": f"{', '.join(f'{one:.1f}' for one in seconds)} s"}


def measure_idle(lab: Lab) -> Figures:
    """What the platform's hosts use while the lab has no requests."""
    hosts = platform_hosts(lab)
    time.sleep(10)
    cores = idle.cores(hosts, IDLE_SECONDS)
    platform, applications = idle.memory(hosts)
    return {
        "idle lab": f"{cores:.2f} cores, {(platform + applications) / 1024:.1f} GiB, of which the shop's services "
        f"use {applications / 1024:.1f}"
    }


def platform_hosts(lab: Lab) -> list[str]:
    """Return the names of all hosts but those of users."""
    return [name for name, host in lab.env()["hosts"].items() if "outside" not in host["classes"]]


ROWS: dict[str, Callable[[Lab], Figures]] = {
    "bare": measure_bare,
    "lab": measure_lab,
    "second": measure_second,
    "variable": measure_variable,
    "release": measure_release,
    "status": measure_status,
    "idle": measure_idle,
    "boot": measure_boot,
}


def main() -> None:
    """Measure the chosen rows and print them as a table."""
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"default: all of {', '.join(ROWS)}")
    chosen = parser.parse_args().rows or list(ROWS)
    if unknown := [name for name in chosen if name not in ROWS]:
        parser.error(f"unknown rows: {', '.join(unknown)}; known: {', '.join(ROWS)}")
    lab = Lab()
    hosts = platform_hosts(lab)
    figures = {"ten million additions in Python": f"{speed():.2f} s of processor time"}
    for name in ROWS:
        if name in chosen:
            print(f"measuring: {name}", flush=True)
            figures.update(ROWS[name](lab))
    print(f"\n| {time.strftime('%Y-%m-%d')} | {len(hosts)} hosts |\n|---|---|")
    print("\n".join(f"| {title} | {figure} |" for title, figure in figures.items()))


if __name__ == "__main__":
    main()
