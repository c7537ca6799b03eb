"""For tests that replace hosts: a load that must not be disturbed, and restores on empty hosts."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import identity, recovery_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of

from lab import Lab
from tests.support.cluster import wait_archived
from tests.support.faults import ARCHIVE_ATTEMPT_SECONDS, NOTES, SWITCHOVER_SECONDS, writing
from tests.support.hosts import DATA_HOSTS, WITNESS, of
from tests.support.notes_load import NotesLoad
from tests.support.playbook import ROOT, Run
from tests.support.secrets import SECRETS

ALL = of("edge", "app", "data", "obs", "witness")
HOLDERS = (WITNESS, DATA_HOSTS[-1])
"""The hosts with backups."""
PAUSE_SECONDS = SWITCHOVER_SECONDS + ARCHIVE_ATTEMPT_SECONDS


@contextmanager
def undisturbed(lab: Lab, errors: int = 0) -> Iterator[NotesLoad]:
    """Write notes during the block. Raises AssertionError unless the service answers each within 5 s.

    `errors`: how many it may answer with 500. It does not repeat a statement if a Postgres node stops.
    """
    with writing(lab, health_checks=True) as load:
        yield load
    assert [note for note in load.failed if note.result != 500] == []
    assert len(load.failed) <= errors, load.failed
    assert load.longest_gap() <= PAUSE_SECONDS


def back_up(lab: Lab, *hosts: str) -> None:
    """Let each of these hosts take the backup that is due."""
    for host in hosts:
        lab.run(host, "systemctl start tandem-backup", timeout=300, check=True)


def write_and_archive(lab: Lab, *, switch: bool = True) -> NotesLoad:
    """Write notes until the first ones are archived, and some more. `switch`: as for `wait_archived`."""
    with NotesLoad(lab) as load:
        load.wait_for(NOTES)
        wait_archived(lab, switch=switch)
        load.wait_for(NOTES)
    return load


def check_restored(restored: Run, load: NotesLoad) -> None:
    """Raise AssertionError unless the service has the archived notes, and all until the time that is reported."""
    text = re.search(r"Restored from \S+: all transactions until (\S+ \S+) UTC", restored.output)
    assert text, restored.output[-4000:]
    until = datetime.fromisoformat(text[1]).replace(tzinfo=UTC).timestamp()
    texts = load.texts()
    lost = load.lost(texts)
    print(f"{text[0]}; {len(lost)} of {len(load.notes)} notes are lost")
    assert len(texts) == len(set(texts))
    assert sum(note.stored for note in load.notes) - len(lost) >= NOTES
    assert [note for note in lost if note.ended <= until] == []


def restore_secrets(folder: Path, *words: str, more: str = "") -> None:
    """Move the secret store and the key's file into a folder, and restore both. `more`: further input."""
    key, before = key_of(SECRETS), identity.read(SECRETS)
    assert before
    shutil.move(SECRETS, folder / "lost")
    shutil.move(recovery_keys.folder() / before.platform, folder / "key")
    command = ["tandem", "secrets", "restore", *words]
    subprocess.run(command, cwd=ROOT, input=f"{key}\n{more}\n", text=True, check=True)
    after = identity.read(SECRETS)
    assert after and (key_of(SECRETS), after.platform) == (key, before.platform)
