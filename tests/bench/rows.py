"""The rows of `make bench`. Each function measures on the running lab, unless it says otherwise."""

from __future__ import annotations

import http.client
import json
import shutil
import ssl
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

from tests.bench import idle
from tests.bench.subject import Subject
from tests.support.console import chromium, console
from tests.support.playbook import ROOT, observed

IDLE_SECONDS = 60
BOOT_SECONDS = 600
DELAY_MILLISECONDS = 80
CONSOLE = "`tandem console`: the overview; with all states; a dashboard after that"

Figures = dict[str, str]


class Example:
    """What the lab runs: the shop, or on a single host the Flask example with one instance."""

    def __init__(self, subject: Subject) -> None:
        if len(subject.hosts) == 1:
            self.service, self.pages, self.entry = "notes", ["/notes/"], {"instances": 1}
            self.folder, self.app, self.source = "examples", "flask", "notes.py"
        else:
            # The page alone is there before the database.
            self.service, self.pages, self.entry = "products", ["/en/shop/", "/products/?size=1"], {}
            self.folder, self.app, self.source = "apps", "products", "src/products/__init__.py"
        self._name = subject.lab.env()["public_names"][0]

    def changed(self, **keys: object) -> tuple[str, str]:
        """Return the option that changes keys of the service's entry."""
        return "-e", json.dumps({"services_override": {self.service: {**self.entry, **keys}}})

    def answers(self, address: str) -> bool:
        """Tell whether an edge answers requests for the pages."""
        # The authority may not exist yet, and only the time counts here.
        connection = http.client.HTTPSConnection(address, timeout=5, context=ssl._create_unverified_context())
        try:
            for path in self.pages:
                connection.request("GET", path, headers={"Host": self._name})
                answer = connection.getresponse()
                answer.read()
                if answer.status != http.client.OK:
                    return False
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()
        return True


def bare(subject: Subject) -> Figures:
    """The first deployment to new hosts without the platform's packages."""
    subject.lab.down()
    subject.lab.clean()
    subject.lab.up()
    return {"first `tandem deploy` on bare Debian": f"{subject.tandem('deploy')[0]:.0f} s"}


def new_lab(subject: Subject) -> Figures:
    """What `make lab` does with fresh disks, and after how long the example answers."""
    example, edge = Example(subject), subject.lab.env()["edges"][0]
    subject.lab.down()
    subject.lab.clean()
    started, answered, ended = time.monotonic(), [], threading.Event()

    def watch() -> None:
        while not ended.wait(1):
            if example.answers(edge):
                answered.append(time.monotonic() - started)
                return

    threading.Thread(target=watch, daemon=True).start()
    subject.lab.up(with_packages=True)
    subject.tandem("deploy")
    ended.set()
    return {
        "`make lab` with fresh disks": f"{time.monotonic() - started:.0f} s",
        "the example answers after": f"{answered[0]:.0f} s" if answered else "no answer",
    }


def second(subject: Subject) -> Figures:
    """A deployment that changes nothing: with all tasks, which leaves records, and with these records."""
    figures = {}
    # Released versions have no `--full`.
    for title, options in (("unchanged, with all tasks", ["-e", "full_run=true"]), ("unchanged", [])):
        seconds, shown = subject.tandem("deploy", *options)
        same = "nothing changed" in shown.lower()
        figures[f"`tandem deploy`, {title}"] = f"{seconds:.0f} s{'' if same else ', but with changes'}"
    return figures


def counts(subject: Subject) -> Figures:
    """What a deployment that changes nothing costs on every machine."""
    subject.tandem("deploy")
    run = subject.version.play("site", "-vvv")
    return {"unchanged: forks; most requests to one host": f"{run.forks}; {max(run.requests.values())}"}


def variable(subject: Subject) -> Figures:
    """`tandem deploy` after a change of one variable of a service."""
    changed = Example(subject).changed(environment={"MEASURED_AT": str(time.time())})
    return {"`tandem deploy` after a changed variable": f"{subject.tandem('deploy', *changed)[0]:.0f} s"}


def release(subject: Subject) -> Figures:
    """`tandem deploy SERVICE` after a change of its source. The next `site.yml` restores the original release."""
    example = Example(subject)
    if example.entry:
        subject.tandem("deploy", *example.changed())
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder, example.folder)
        ignored = shutil.ignore_patterns(".venv", "__pycache__", ".cache")
        shutil.copytree(subject.version.checkout / example.folder, copy, ignore=ignored)
        source = copy / example.app / example.source
        source.write_text(f"{source.read_text()}\n# Release of {time.time()}\n")
        seconds, _ = subject.tandem("deploy", example.service, *example.changed(app=str(copy / example.app)))
    return {"release of one changed service": f"{seconds:.0f} s"}


def delay(subject: Subject) -> Figures:
    """The release, over slow connections that are open already."""
    with subject.delayed(DELAY_MILLISECONDS) as far:
        far.tandem("status", accepted=(0, 2))
        return {f"{title}, {DELAY_MILLISECONDS} ms away": figure for title, figure in release(far).items()}


def status(subject: Subject) -> Figures:
    """The commands that only read."""
    # It also fails while alerts fire.
    runs = [subject.tandem("status", accepted=(0, 2))]
    runs += [subject.tandem(verb, Example(subject).service) for verb in ("ps", "logs")]
    return {"`tandem status`, `ps`, `logs`": f"{', '.join(f'{seconds:.1f}' for seconds, _ in runs)} s"}


def console_pages(subject: Subject) -> Figures:
    """From `tandem console` until a running Chromium shows all hosts, and from a click until it shows a dashboard."""
    if subject.version.checkout != ROOT or not observed():
        return {CONSOLE: "none"}
    with chromium() as page:
        time.sleep(5)  # until Chromium has started
        started = time.monotonic()
        with console() as address:
            page.goto(address)
            page.locator(".host").first.wait_for()
            first = time.monotonic()
            page.locator("#verdict:not(.unknown)").wait_for()
            whole = time.monotonic()
            page.get_by_role("link", name="Dashboards").click()
            page.locator(".plot .trace").first.wait_for(state="attached")
            return {
                CONSOLE: f"{first - started:.1f}; {whole - started:.1f}; {time.monotonic() - whole:.1f} s"
            }


def at_rest(subject: Subject) -> Figures:
    """What the platform's hosts use while the lab has no requests."""
    time.sleep(10)
    cores = idle.cores(subject.hosts, IDLE_SECONDS)
    platform, applications = idle.memory(subject.hosts)
    return {
        "idle lab": f"{cores:.2f} cores, {(platform + applications) / 1024:.1f} GiB, of which the services "
        f"use {applications / 1024:.1f}"
    }


def boot(subject: Subject) -> Figures:
    """From the boot of the last edge's host until the example answers there."""
    env, example = subject.lab.env(), Example(subject)
    (host,) = (name for name, one in env["hosts"].items() if one["address"] == env["edges"][-1])
    subject.lab.kill(host)
    started = time.monotonic()
    subject.lab.boot(host)
    while not example.answers(env["edges"][-1]):
        if time.monotonic() - started > BOOT_SECONDS:
            raise SystemExit(f"{host} does not answer {BOOT_SECONDS} s after its boot")
        time.sleep(0.2)
    return {"from a host's boot until its edge answers": f"{time.monotonic() - started:.0f} s"}


ROWS: dict[str, Callable[[Subject], Figures]] = {
    "bare": bare,
    "lab": new_lab,
    "second": second,
    "counts": counts,
    "variable": variable,
    "release": release,
    "delay": delay,
    "status": status,
    "console": console_pages,
    "idle": at_rest,
    "boot": boot,
}
NEW_DISKS = {"bare", "lab"}
