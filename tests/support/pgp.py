"""OpenPGP keys for tests, made and read by GnuPG."""

from __future__ import annotations

import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Keyring:
    """A home folder of GnuPG."""

    home: str

    def gpg(self, *words: str | Path, text: str = "") -> str:
        """Run `gpg` with an input, and return its output. Raises CalledProcessError."""
        command = ["gpg", "--batch", "--quiet", "--homedir", self.home, *map(str, words)]
        return subprocess.run(command, input=text, capture_output=True, text=True, check=True).stdout

    def generate(self, name: str, algorithm: str = "ed25519") -> str:
        """Make a key with a subkey, and return its fingerprint."""
        self.gpg("--passphrase", "", "--quick-generate-key", name, algorithm, "sign", "never")
        (found,) = _primary(self.gpg("--with-colons", "--list-keys", name))
        self.gpg("--passphrase", "", "--quick-add-key", found, "cv25519", "encr")
        return found


@contextmanager
def keyring() -> Iterator[Keyring]:
    """Yield an empty keyring, and end its agent afterwards."""
    with tempfile.TemporaryDirectory() as home:
        try:
            yield Keyring(home)
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)


def fingerprints(text: str) -> list[str]:
    """Return those of the primary keys in a file."""
    with keyring() as keys:
        return _primary(keys.gpg("--with-colons", "--show-keys", text=text))


def _primary(listing: str) -> list[str]:
    return re.findall(r"(?m)^pub:.*\nfpr:+(\w+)", listing)
