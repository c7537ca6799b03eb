"""Change the key of this host's repository. All backups stay as they are.

pgBackRest encrypts backups and WAL with keys that it has generated. They are in these four files, and only the files
are encrypted with the key of the repository.
"""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from .pgbackrest import REPOSITORY_CONFIG, STANZA
from .planning import Refused

FOLDER = Path("/var/lib/pgbackrest")
# One per line. The present key is in the configuration.
FORMER = Path("/etc/pgbackrest/former_keys")
FILES = [f"{kind}/{STANZA}/{kind}.info{end}" for kind in ("archive", "backup") for end in ("", ".copy")]


def read(repository: int, name: str, key: str = "") -> bytes | None:
    """Return a file that is encrypted with this key, or else with the present one; None if it has another key."""
    options = [f"--repo={repository}", "--log-level-console=off", "--log-level-stderr=off"]
    done = subprocess.run(
        ["pgbackrest", REPOSITORY_CONFIG, *options, "repo-get", name],
        env={**os.environ, **({f"PGBACKREST_REPO{repository}_CIPHER_PASS": key} if key else {})},
        stdout=subprocess.PIPE,
        check=False,
    )
    # pgBackRest checks only the padding: with one wrong key in 256 it succeeds, and prints random bytes.
    return done.stdout if done.returncode == 0 and done.stdout.startswith(b"[backrest]\n") else None


def change(repository: int) -> bool:
    """Encrypt the files that have a former key with the present one; return whether there were any.

    Raises `Refused`.
    """
    former = FORMER.read_text(encoding="utf-8").split() if FORMER.exists() else []
    changed = False
    for name in FILES if former else []:
        if not (FOLDER / name).exists() or read(repository, name) is not None:
            continue
        contents = (read(repository, name, key) for key in reversed(former))
        plain = next((content for content in contents if content is not None), None)
        if plain is None:
            raise Refused(f"{FOLDER / name} is encrypted with an unknown key")
        put = ["pgbackrest", REPOSITORY_CONFIG, f"--repo={repository}", "repo-put", name]
        subprocess.run(put, input=plain, check=True)
        changed = True
    return changed
