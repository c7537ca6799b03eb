# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Prepare what a container image expects, then become the command in the arguments (docs/images.md).

Runs in the image and the sandbox, as the service's user, with the host's Python.
"""

from __future__ import annotations

import fcntl
import json
import os
import shutil
import signal
import stat
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

RELEASE = Path("/opt/tandem/release")  # with the image as it is without mounts
ACCOUNTS = Path("/run/tandem")  # /etc/passwd and /etc/group lead here (module_utils/services/layers.py)
SECRETS = Path("/run/secrets")  # as with Compose
COPYING = ".tandem-copying"
PRELOAD = "TANDEM_LD_PRELOAD"  # the image's libraries are not for programs of the host
SHORTEST_SECRET = 16  # shorter ones can be ordinary words
NOT_STARTED = 127
HIDE_SECRETS = """
BEGIN { for (i = 1; i < ARGC; i++) { getline text < ARGV[i]; secrets[text] } ARGC = 1 }
{ for (text in secrets) while (at = index($0, text)) $0 = substr($0, 1, at - 1) "***" substr($0, at + length(text)) }
{ print }
"""


def copy(source: Path, target: Path) -> None:
    """Copy the content of a folder, but not into other mounts."""
    for entry in source.iterdir() if source.is_dir() and not source.is_symlink() else ():
        new = target / entry.name
        if os.path.ismount(new) or (os.path.lexists(new) and new.lstat().st_uid != os.getuid()):
            continue
        if entry.is_dir() and not entry.is_symlink():
            new.mkdir(exist_ok=True)
            copy(entry, new)
        else:
            new.unlink(missing_ok=True)
            shutil.copy2(entry, new, follow_symlinks=False)


def of_image(folder: Path) -> Path:
    """Return the image's own folder, which a mount hides."""
    return RELEASE / "root" / folder.resolve().relative_to("/")


def fill_volume(source: Path, volume: Path) -> None:
    """Copy a folder into a volume that is empty, or whose copy was interrupted. Other instances wait meanwhile."""
    if not (source.is_dir() and volume.is_dir() and os.access(volume, os.R_OK | os.W_OK)):
        return
    descriptor = os.open(volume, os.O_RDONLY)
    try:
        if not _lacks_content(volume):
            return  # before the lock, which the program may have
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        if _lacks_content(volume) and any(source.iterdir()):
            (volume / COPYING).touch()
            os.fsync(descriptor)
            copy(source, volume)
            os.sync()
            (volume / COPYING).unlink()
            os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _lacks_content(volume: Path) -> bool:
    with os.scandir(volume) as entries:
        is_empty = all(entry.name == "lost+found" or os.path.ismount(entry) for entry in entries)
    return is_empty or (volume / COPYING).exists()


def accounts(text: str, own: Sequence[str], first: str) -> str:
    """Return a file like /etc/passwd or /etc/group, in which all names but root have the service's numbers.

    `own`: the fields of the service's line. `first`: the name or number that the service's number shall stand for.
    """
    numbers = slice(2, 4 if own[3] else 3)  # a user also has that of its group
    lines = [fields for line in text.splitlines() if len(fields := line.split(":")) == len(own)]
    others = [fields for fields in lines if fields[2] != "0"]
    chosen = [fields for fields in others if first in (fields[0], fields[2])]
    for fields in others:
        fields[numbers] = own[numbers]
    ordered = [*chosen, own, *(fields for fields in lines if fields not in chosen)]
    return "".join(f"{':'.join(fields)}\n" for fields in ordered)


def write_accounts(name: str, home: str) -> None:
    """Write the users and groups. `name`: of the service's user on the host."""
    image = json.loads((RELEASE / "RELEASE").read_text(encoding="utf-8"))["image"]
    user, _, group = image.get("user", "").partition(":")
    own = {
        "passwd": ([name, "x", str(os.getuid()), str(os.getgid()), "", home, "/bin/sh"], user),
        "group": ([name, "x", str(os.getgid()), ""], group or user),
    }
    ACCOUNTS.mkdir(exist_ok=True)
    for file, (fields, first) in own.items():
        original = Path(f"/etc/{file}.image")
        text = original.read_text(encoding="utf-8", errors="replace") if original.is_file() else ""
        (ACCOUNTS / file).write_text(accounts(text, fields, first), encoding="utf-8")


def secrets(folder: str) -> list[str]:
    """Return the paths of the credentials that are one long line."""
    files = sorted(Path(folder).iterdir()) if folder else []
    lines = {path: path.read_bytes().splitlines() for path in files}
    return [
        str(path) for path, found in lines.items() if len(found) == 1 and len(found[0]) >= SHORTEST_SECRET
    ]


def output_through(command: list[str]) -> None:
    """Let standard output and error be a pipe to a command, which gets the present standard output.

    Programs can't open /dev/stdout while it is a socket. The command is no child of theirs, gets no signals, and
    ends after them.
    """
    reading, writing = os.pipe()
    if child := os.fork():
        os.waitpid(child, 0)
    else:
        as_input = [(os.POSIX_SPAWN_DUP2, reading, 0)]
        os.posix_spawn(command[0], command, {}, file_actions=as_input, setsigmask=signal.valid_signals())
        os._exit(0)
    os.dup2(writing, 1)
    os.dup2(writing, 2)


def variables() -> dict[str, str]:
    """Return the environment that the unit gave; Python adds to its own."""
    texts = os.fsdecode(Path("/proc/self/environ").read_bytes()).split("\0")
    found = {name: value for name, _, value in (text.partition("=") for text in texts if text)}
    return {"LD_PRELOAD" if name == PRELOAD else name: value for name, value in found.items()}


def _folders(given: Mapping[str, str], name: str) -> list[Path]:
    return [Path(folder) for folder in given.get(name, "").split(":") if folder]


def main() -> None:
    """Prepare folders, accounts and output, and run the command."""
    given = variables()
    try:
        for folder in _folders(given, "TANDEM_WRITABLE"):
            copy(of_image(folder), folder)
        for folder in _folders(given, "TANDEM_VOLUMES"):
            fill_volume(of_image(folder), folder)
        write_accounts(given["TANDEM_USER"], given["HOME"])
        if "CREDENTIALS_DIRECTORY" in given and not os.path.lexists(SECRETS):
            SECRETS.symlink_to(given["CREDENTIALS_DIRECTORY"])
        if stat.S_ISSOCK(os.fstat(1).st_mode):
            hidden = secrets(given.get("CREDENTIALS_DIRECTORY", ""))
            output_through([*given["TANDEM_AWK"].split(), "-W", "interactive", HIDE_SECRETS, *hidden])
        for number in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores them
            signal.signal(number, signal.SIG_DFL)
        os.execvpe(sys.argv[1], sys.argv[1:], given)  # noqa: S606  # that is this program's job
    except OSError as error:
        print(f"{sys.argv[1]} can't be started: {error}", file=sys.stderr)
        raise SystemExit(NOT_STARTED) from None


if __name__ == "__main__":
    main()
