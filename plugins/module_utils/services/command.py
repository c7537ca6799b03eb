# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run one command of a service on its host as the service itself would. Knows nothing of Ansible.

The command gets the user, environment, credentials, limits and sandbox of the deployed revision, which has a unit for
commands. A copy of it is run once and removed. The output of a command that changes something goes to the service's
log, and is read from there.
"""

from __future__ import annotations

import os
import re
import secrets
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from . import history, host, programs
from .instances import Systemd, SystemdError

UNITS = Path("/run/systemd/system")
RUNTIME = Path("/run")
COMMAND_MARK = "@COMMAND@"  # in the unit (roles/service/templates/command.unit.j2)
IN_RELEASE = re.compile(rf"ExecStart=\S+/bin/{COMMAND_MARK}")  # not in an image
# systemd.service(5): a unit that could not be run for a reason of the unit's own ends with 200 and more.
FIRST_OF_SYSTEMD = 200
JOURNAL_SECONDS = 60
# For systemd, NUL ends a line, too.
ESCAPES = str.maketrans(
    {"\\": r"\\", "%": "%%", "$": "$$", '"': r"\"", "\n": r"\n", "\r": r"\r", "\0": r"\x00"}
)


class CommandError(Exception):
    """The command could not be run; the message contains the reason and the fix."""


@dataclass(frozen=True)
class Done:
    """How the command ended and what it printed."""

    status: int
    output: str
    errors: str


def run(service: str, words: Sequence[str], record: bool, seconds: int, systemd: Systemd) -> Done:
    """Run a console script of the service's release with arguments, for at most `seconds`.

    With `record` its output is in the service's log, and all of it in `Done.output`.

    Raises `CommandError`, and `host.HostError` when the service is not deployed here.
    """
    own, words = _own(service, words)
    name = f"tandem-command-{service}-{secrets.token_hex(4)}"
    with _folder(RUNTIME / name) as folder:
        unit = UNITS / f"{name}.service"
        unit.parent.mkdir(parents=True, exist_ok=True)
        files = None if record else folder
        unit.write_text(unit_text(service, own, words, files, seconds), encoding="utf-8")
        try:
            return _run(service, unit.name, files, systemd)
        finally:
            # systemd forgets an inactive unit without a file by itself.
            unit.unlink()


def on_terminal(service: str, words: Sequence[str]) -> list[str]:
    """Return the command with which root runs a console script of the service's release on a terminal.

    Raises `CommandError`, and `host.HostError` when the service is not deployed here.
    """
    return terminal_words(*_own(service, words))


def terminal_words(own: str, words: Sequence[str]) -> list[str]:
    """Return the command for a terminal, given the service's own unit for commands."""
    settings = [
        line for line in own.partition("[Service]")[2].splitlines() if re.match("[A-Z][A-Za-z]+=", line)
    ]
    properties = [f"--property={line}" for line in settings if not line.startswith(("ExecStart=", "Type="))]
    options = ["--pty", "--quiet", "--collect", "--expand-environment=no"]
    # The default is the whole command, and the journal has it.
    options.append("--description=A command on a terminal")
    return ["systemd-run", *options, *properties, "--", *_start(own, words)[1]]


def _start(own: str, words: Sequence[str]) -> tuple[str, list[str]]:
    """Return the line ExecStart of a unit for commands, and its words with a command in the place of the mark."""
    line = next(line for line in own.splitlines() if line.startswith("ExecStart="))
    *before, folder = line.removeprefix("ExecStart=").removesuffix(COMMAND_MARK).split(" ")
    return line, [*before, folder + words[0], *words[1:]]


def _own(service: str, words: Sequence[str]) -> tuple[str, Sequence[str]]:
    """Return the service's unit for commands, and the words that take the place of its mark."""
    manifest = host.manifest(service)
    revision = str(manifest["revision"])
    own = host.command_text(service, revision)
    if own is None:
        raise CommandError(
            f"{service}: the host lacks the unit for commands of revision {revision}. Next: deploy it again"
        )
    if IN_RELEASE.search(own):
        release = history.description(manifest.get("release_of") or service, manifest["release"])
        if found := programs.found(words, release):
            return IN_RELEASE.sub(f"ExecStart={COMMAND_MARK}", own), found
    return own, words


def unit_text(service: str, own: str, words: Sequence[str], folder: Path | None, seconds: int) -> str:
    """Return the unit that runs the command, given the service's own unit for commands.

    The output goes to files in the folder, or without one to the service's log.
    """
    line, command = _start(own, words)
    start = f"ExecStart={' '.join(map(exec_word, command))}"
    lines = [own.rstrip("\n").replace(line, start), f"TimeoutStartSec={seconds}"]
    return "\n".join([*lines, *_output(service, folder), ""])


def _output(service: str, folder: Path | None) -> list[str]:
    if folder is not None:
        return [f"StandardOutput=file:{folder}/output", f"StandardError=file:{folder}/errors"]
    return [f"SyslogIdentifier={service}-command", "LogRateLimitIntervalSec=0"]


def exec_word(word: str) -> str:
    """Return a word as ExecStart takes it literally (systemd.service(5), command lines)."""
    plain = word.translate(ESCAPES)
    return plain if re.fullmatch(r"[\w@%+=:,./$-]+", plain) else f'"{plain}"'


def without_value(word: str) -> str:
    """Return a word for messages and logs: in NAME=VALUE, the value may be a secret."""
    return re.sub("=.+", "=…", word, flags=re.DOTALL)


@contextmanager
def _folder(path: Path) -> Iterator[Path]:
    path.mkdir(mode=0o700)
    try:
        yield path
    finally:
        shutil.rmtree(path)


def _run(service: str, unit: str, folder: Path | None, systemd: Systemd) -> Done:
    systemd.reload()
    reason = ""
    try:
        systemd.call("start", "--", unit)
    except SystemdError as error:
        reason = str(error)
    seen = systemd.properties(unit, ["ExecMainStatus", "ExecMainCode", "Result"])
    systemd.forget_failures(unit)
    status = int(seen["ExecMainStatus"])
    output = _logged(service, unit) if folder is None else _text(folder / "output")
    errors = "" if folder is None else _text(folder / "errors")
    # CLD_EXITED: anything else is a signal, or no process at all.
    if reason and (seen["ExecMainCode"] != str(os.CLD_EXITED) or status >= FIRST_OF_SYSTEMD):
        raise CommandError(f"{unit} did not run to its end ({seen['Result']}): {errors or output or reason}")
    return Done(status, output, errors)


def _logged(service: str, unit: str) -> str:
    """Return the output of the unit's process in the service's log."""
    journal = ["journalctl", "--no-pager", f"--namespace={service}"]
    subprocess.run([*journal, "--sync"], capture_output=True, check=False, timeout=JOURNAL_SECONDS)
    done = subprocess.run(
        [*journal, "--quiet", "--output=cat", f"_SYSTEMD_UNIT={unit}"],
        capture_output=True,
        text=True,
        check=False,
        timeout=JOURNAL_SECONDS,
    )
    return done.stdout


def _text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError:
        return ""
