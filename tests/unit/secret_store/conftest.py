"""Three hosts, their controllers, and platforms that were deployed to them."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import (
    archive,
    private_files,
    recovery_keys,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import Store

from tests.unit.secret_store.world import Controller, Host


@pytest.fixture
def hosts(tmp_path):
    return [Host(tmp_path / name) for name in ("msk1", "spb1", "wit1")]


@pytest.fixture
def new(tmp_path, monkeypatch, hosts):
    monkeypatch.delenv(recovery_keys.VARIABLE, raising=False)
    return lambda name, on=None: Controller(tmp_path / name, monkeypatch, on or hosts)


@pytest.fixture
def ann(new):
    """The controller of a platform with a CA, keys of backups, passwords and a provided secret."""
    found = new("ann")
    found.deploy(
        "ca/ca.key", "ca/ca.pem", "pgbackrest/cipher_pass", "restic/msk1", "services/shop/internal_token"
    )
    found.shared.store.put("services/shop/payment_key", "provided")
    found.deploy()
    return found


@pytest.fixture
def released(new, hosts):
    """A platform as an earlier version has deployed it: plain files, and copies whose key the hosts have."""
    ann = new("ann")
    store = Store(ann.directory, lambda plain: plain, lambda path: path.read_bytes())
    store.put("ca/ca.pem", "authority")
    store.put("pgbackrest/cipher_pass", "known to hosts")
    store.put("postgres/shop", "former")
    packed = archive.pack(
        {name: path.read_bytes() for name, path in private_files.files_of(ann.directory).items()}
    )
    for host in hosts:
        host.authority.write_text("authority")
    for host in hosts[1:]:
        host.folder.mkdir()
        for name in ("secrets.vault", "secrets.vault.20260101T000000Z.bak"):
            (host.folder / name).write_text(archive.encrypt(packed, "known to hosts"))
    return ann
