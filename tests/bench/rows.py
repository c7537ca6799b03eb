"""The rows of `make bench`. Each function measures on the running lab, unless it says otherwise."""

from __future__ import annotations

import statistics
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace

from tests.bench import idle
from tests.bench.subject import Subject
from tests.support.console import chromium, console
from tests.support.playbook import ROOT, observed

ROUNDS = 3
IDLE_SECONDS = 60
BOOT_SECONDS = 600
DELAY_MILLISECONDS = 80
CONSOLE = "`tandem console`: the overview; with all states; a dashboard after that"


@dataclass(frozen=True)
class Figure:
    """A number that can be compared with that of another version, and how the table shows it."""

    value: float
    text: str

    def __str__(self) -> str:
        return self.text


Figures = Mapping[str, Figure | str]


def median(runs: Iterable[tuple[float, str]]) -> Figure:
    """Return the median of the seconds of some commands, with all of them in the text."""
    seconds = [taken for taken, _ in runs]
    middle = statistics.median(seconds)
    return Figure(middle, f"{middle:.2f} s ({', '.join(f'{taken:.2f}' for taken in seconds)})")


def bare(subject: Subject) -> Figures:
    """The first deployment to new hosts without the platform's packages."""
    subject.lab.down()
    subject.lab.clean()
    subject.lab.up()
    return {"first `tandem deploy` on bare Debian": f"{subject.tandem('deploy')[0]:.0f} s"}


def new_lab(subject: Subject) -> Figures:
    """What `make lab` does with fresh disks, and after how long the example answers."""
    example, edge = subject.example, subject.lab.env()["edges"][0]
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
    run = subject.version.play("site", "-vvv", *subject.example.options())
    return {"unchanged: forks; most requests to one host": f"{run.forks}; {max(run.requests.values())}"}


def variable(subject: Subject) -> Figures:
    """`tandem deploy` after a change of one variable of a service."""
    changed = subject.example.options(environment={"MEASURED_AT": str(time.time())})
    return {"`tandem deploy` after a changed variable": f"{subject.tandem('deploy', *changed)[0]:.0f} s"}


def release(subject: Subject) -> Figures:
    """`tandem deploy SERVICE` after a change of its source, and the way back."""
    example, releases, rollbacks = subject.example, [], []
    with example.asked():
        for _ in range(ROUNDS):
            example.change()
            releases.append(subject.tandem("deploy", example.service))
            rollbacks.append(subject.tandem("rollback", example.service))
    return {"release of a changed line": median(releases), "rollback": median(rollbacks)}


def changed(subject: Subject) -> Figures:
    """`tandem deploy` of everything after a change of one service's source, and the two runs after it."""
    runs: dict[str, list[tuple[float, str]]] = {
        "after a changed line": [],
        "the next one": [],
        "unchanged": [],
    }
    subject.tandem("deploy")  # sections that the run before has changed get their records
    with subject.example.asked():
        for _ in range(ROUNDS):
            subject.example.change()
            for found in runs.values():
                found.append(subject.tandem("deploy"))
    return {f"`tandem deploy` of everything, {title}": median(found) for title, found in runs.items()}


def delay(subject: Subject) -> Figures:
    """The release, over slow connections that are open already."""
    with subject.delayed(DELAY_MILLISECONDS) as far:
        far.tandem("status", accepted=(0, 2))
        return {f"{title}, {DELAY_MILLISECONDS} ms away": figure for title, figure in release(far).items()}


def status(subject: Subject) -> Figures:
    """The commands that only read."""
    service = subject.example.service
    # `status` also fails while alerts fire.
    commands = {"ps": ([service], [0]), "logs": ([service], [0]), "status": ([], [0, 2])}
    return {
        f"`tandem {name}`": median(subject.tandem(name, *words, accepted=codes) for _ in range(ROUNDS))
        for name, (words, codes) in commands.items()
    }


def help_texts(subject: Subject) -> Figures:
    """The help, and what the shell runs for the tab key. They need no lab."""
    figures = {"`tandem --help`": median(subject.run("--help") for _ in range(ROUNDS))}
    for title, words in (("commands", "tandem "), ("services", "tandem logs ")):
        variables = {"_TANDEM_COMPLETE": "bash_complete", "COMP_WORDS": words}
        shell = replace(subject, variables={**variables, "COMP_CWORD": str(len(words.split()))})
        figures[f"completion of {title}"] = median(shell.run() for _ in range(ROUNDS))
    return figures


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
    """What the platform's hosts use while the lab has no requests. The mean, since some jobs run once a minute."""
    time.sleep(10)
    cores = idle.cores(subject.hosts, IDLE_SECONDS)
    platform, applications = idle.memory(subject.hosts)
    return {
        "processor time at rest": Figure(cores, f"{cores:.1%} of a core"),
        "memory at rest": Figure(
            platform + applications,
            f"{platform + applications:.0f} MiB, {applications:.0f} of them for services",
        ),
    }


def boot(subject: Subject) -> Figures:
    """From the boot of the last edge's host until the example answers there."""
    env, example = subject.lab.env(), subject.example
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
    "changed": changed,
    "release": release,
    "delay": delay,
    "status": status,
    "help": help_texts,
    "console": console_pages,
    "idle": at_rest,
    "boot": boot,
}
NEW_DISKS = {"bare", "lab"}
DAILY = {"changed", "release", "status", "help", "idle"}
