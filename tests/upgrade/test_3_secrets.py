"""Every secret keeps its value, and a copy of the secret store that somebody saved still opens."""

import base64
import json
import shutil
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive, identity
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

from tests.support.hosts import WITNESS, of
from tests.support.playbook import ROOT
from tests.support.secrets import secret, unpack
from tests.support.versions import Version

FOLDER = "/var/lib/tandem-secrets"
KEY = "pgbackrest/cipher_pass"
READ = [
    {
        "hosts": WITNESS,
        "gather_facts": False,
        "tasks": [
            {
                "ansible.builtin.copy": {
                    "content": "{{ query('tandem.platform.secret', *names) | to_json }}",
                    "dest": "{{ file }}",
                    "mode": "0600",
                },
                "delegate_to": "localhost",
                "become": False,
                "no_log": True,
            }
        ],
    }
]


@dataclass(frozen=True)
class Stored:
    """A host's folder with the copy; the key that opens it; the store's files and values; its id, if it has one."""

    folder: Path
    key: str
    files: dict[str, str]
    values: dict[str, str]
    platform: str | None


def store(lab, earlier):
    """Save the encrypted copy and its key elsewhere, and a controller's folder that somebody has emptied."""
    secrets, folder = earlier.inventory / ".secrets", earlier.checkout / "saved"
    folder.mkdir()
    for name in lab.run(WITNESS, f"cd {FOLDER}; ls secrets.vault platform.json").stdout.split():
        (folder / name).write_text(lab.run(WITNESS, ["cat", f"{FOLDER}/{name}"], check=True).stdout)
    own = identity.read(secrets)
    if own:
        # This version is the first to see it.
        emptied = shutil.copytree(secrets, folder / "emptied", ignore=shutil.ignore_patterns("[!.]*"))
        Version(ROOT, earlier.inventory).play(
            "site", "--check", "--tags=base", "-e", f"platform_secrets_dir={emptied}"
        )
    key = identity.key_of(secrets) or secret(KEY, secrets)
    return Stored(folder, key, files(secrets), values(secrets), own and own.platform)


def files(folder):
    """The files of a store by name, without those of certificates, which are renewed."""
    return {
        name: path.read_text()
        for name, path in files_of(folder).items()
        if not name.startswith("certificates/")
    }


def values(folder):
    return {name: secret(name, folder) for name in files(folder)}


def test_the_saved_copy_opens_with_the_earlier_commands(stored, tmp_path):
    (tmp_path / ".key").write_text(stored.key)
    unpack((stored.folder / "secrets.vault").read_bytes(), tmp_path / ".key", tmp_path)
    assert KEY in files(tmp_path)
    assert files(tmp_path).items() <= stored.values.items()


def test_the_saved_copy_is_restored_on_a_new_computer(present, stored, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    restored = tmp_path / "restored"
    present.tandem(
        "secrets", "restore", str(stored.folder), "-e", f"platform_secrets_dir={restored}", input=stored.key
    )
    assert KEY in values(restored)
    assert values(restored).items() <= stored.values.items()
    if stored.platform:
        assert values(restored) == stored.values
        assert (identity.read(restored).platform, identity.key_of(restored)) == (stored.platform, stored.key)


@pytest.mark.format2
def test_the_platform_keeps_its_id_and_its_recovery_key(lab, present, stored):
    assert present.tandem("secrets", "recovery-key").split()[-1] == stored.key
    assert (
        json.loads(lab.run(WITNESS, ["cat", f"{FOLDER}/platform.json"]).stdout)["platform"] == stored.platform
    )
    assert archive.decrypt(lab.run(WITNESS, ["cat", f"{FOLDER}/secrets.vault"]).stdout, stored.key)


@pytest.mark.format2
def test_a_folder_that_was_emptied_before_the_upgrade_has_its_secrets_again(stored):
    assert values(stored.folder / "emptied") == stored.values


@pytest.mark.format2
def test_the_earlier_version_is_refused(present, earlier):
    """It would generate missing keys again."""
    run = earlier.attempt("site", "--check", "--tags=base")
    assert run.rc and "was deployed with Tandem" in run.output


def test_every_secret_has_its_former_value(present, stored, tmp_path):
    """As playbooks read them, whatever the form in which the store keeps them now."""
    former = stored.values
    names = [name for name in former if not name.startswith("ca/")]
    assert len(names) > 20
    (tmp_path / "read.yml").write_text(json.dumps(READ))
    present.play(str(tmp_path / "read.yml"), "-e", json.dumps({"names": names, "file": f"{tmp_path}/values"}))
    assert json.loads((tmp_path / "values").read_text()) == [
        former[name].removesuffix("\n") for name in names
    ]


def test_the_files_stay_for_programs_that_read_them(present, stored):
    assert stored.files.items() <= files(present.inventory / ".secrets").items()


@pytest.mark.parametrize("host", of("edge", "app", "data", "witness"))
def test_no_host_has_a_copy_that_its_own_files_open(lab, present, stored, host):
    """The key of the database's backups, which is on two hosts, opened the former copies."""
    former = stored.values
    command = f"for file in $(find {FOLDER} -type f); do base64 -w0 $file; echo; done"
    copies = lab.run(host, ["sh", "-c", command], check=True).stdout.split()
    assert copies
    for copy in copies:
        with pytest.raises(AnsibleError):
            VaultLib([("", VaultSecret(former[KEY].encode()))]).decrypt(base64.b64decode(copy))
