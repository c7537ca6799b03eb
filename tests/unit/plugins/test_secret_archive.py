"""The encrypted copy of the secret store."""

import io
import os
import subprocess
import sys
import tarfile

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.archive import (
    encrypt,
    fingerprint,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.archive import pack as pack_files
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

KEY = "the-key-that-the-operator-keeps"


def pack(store):
    return pack_files({name: path.read_bytes() for name, path in files_of(store).items()})


@pytest.fixture
def store(tmp_path):
    folder = tmp_path / "store"
    for name, content in {
        "postgres/users": "password",
        "ca/ca.key": "key",
        ".lock": "",
        "postgres/.unfinished": "",
    }.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content)
    return folder


def test_it_has_all_secrets(store):
    with tarfile.open(fileobj=io.BytesIO(pack(store))) as archive:
        assert {entry.name: entry.mode for entry in archive} == {"ca/ca.key": 0o600, "postgres/users": 0o600}


def test_it_changes_only_with_the_secrets(store):
    before = encrypt(pack(store), KEY)
    os.utime(store / "ca/ca.key", (1, 1))
    assert encrypt(pack(store), KEY) == before
    (store / "ca/ca.key").write_text("other")
    after = encrypt(pack(store), KEY)
    assert after != before
    assert after.splitlines()[0] == f"$ANSIBLE_VAULT;1.2;AES256;{fingerprint(pack(store))}"


def test_the_documented_command_restores_it(store, tmp_path):
    (tmp_path / "key").write_text(KEY)
    command = [sys.executable, "-m", "ansible", "vault", "decrypt", "--vault-password-file", tmp_path / "key"]
    done = subprocess.run(
        [*command, "--output", "-"],
        input=encrypt(pack(store), KEY).encode(),
        stdout=subprocess.PIPE,
        check=True,
    )
    target = tmp_path / "restored"
    target.mkdir()
    subprocess.run(["tar", "-xz", "-C", target], input=done.stdout, check=True)
    assert (target / "postgres/users").read_text() == "password"
