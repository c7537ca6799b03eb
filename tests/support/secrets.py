"""The secrets that a controller has generated."""

from __future__ import annotations

import subprocess
from pathlib import Path

from ansible.parsing.dataloader import DataLoader
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import open_vault
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

from lab.core import DEFAULT_INVENTORY

SECRETS = DEFAULT_INVENTORY.parent / ".secrets"
PUBLIC = (".pem", ".crt", ".csr")
RECORDS = ("rotation/", "ca/ca.key.former")  # dates, names and digests, no values


def secret(name: str, store: Path = SECRETS) -> str:
    """Return the value of a secret, which may be encrypted."""
    content, vault = (store / name).read_bytes(), open_vault(DataLoader(), store)
    return (vault.decrypt(content) if vault.is_encrypted(content) else content).decode()


def generated(store: Path) -> dict[str, str]:
    """Every generated secret's text by its name, or its most telling line where it is a key."""
    found = {}
    for name, path in files_of(store).items():
        if path.suffix not in PUBLIC and not name.startswith(RECORDS):
            text = secret(name, store)
            found[name] = next(line for line in text.splitlines() if line and not line.startswith("-----"))
    return found


def unpack(backup: bytes, key: Path, folder: Path) -> None:
    """Restore the backup of a secret store into a folder, with ansible-vault and tar."""
    decrypt = ["ansible-vault", "decrypt", "--vault-password-file", str(key), "--output", "-"]
    archive = subprocess.run(decrypt, input=backup, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-xz", "-C", str(folder)], input=archive, check=True)
