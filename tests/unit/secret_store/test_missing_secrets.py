"""Files that somebody has removed or replaced by mistake don't destroy the keys of a platform."""

import json
import shutil

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import secret_copy
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import (
    archive,
    guarded,
    rotation,
    shared,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError

from tests.unit.secret_store.world import Host, files_of

KEYS = ("ca/ca.key", "pgbackrest/cipher_pass", "restic/msk1")
PROVIDED = "services/shop/payment_key"


def empty(controller):
    """As `rm -r .secrets/*` does it: the hidden files stay."""
    for path in controller.directory.glob("[!.]*"):
        shutil.rmtree(path)


def secrets_on(host, key, name="secrets.vault"):
    return archive.secrets_of(archive.unpack(archive.decrypt((host.folder / name).read_text(), key)))


def as_released(hosts):
    """Give the hosts the records of version 0.2.0, which say nothing about keys."""
    for host in hosts:
        record = json.loads((host.folder / "platform.json").read_text())
        del record["keys"], record["recovery_key"]
        (host.folder / "platform.json").write_text(json.dumps(record))


def test_an_emptied_folder_is_fetched_again(ann, new, hosts):
    bob = new("bob")
    bob.compare(ann.key)
    before, copies = ann.values(), [files_of(host) for host in hosts]
    empty(ann)
    ann.deploy(*KEYS, PROVIDED)
    bob.deploy()
    assert ann.values() == bob.values() == before
    assert [files_of(host) for host in hosts] == copies


@pytest.mark.parametrize("others_deployed", [False, True])
@pytest.mark.parametrize("name", [*KEYS, "ca/ca.pem", PROVIDED])
def test_what_can_not_be_replaced_is_fetched_again(ann, new, hosts, name, others_deployed):
    """A password that is missing beside it was removed by mistake, too."""
    before = ann.values()
    if others_deployed:
        new("bob").compare(ann.key)
        new("bob").deploy("postgres/later")
    for removed in (name, "postgres/shop"):
        (ann.directory / removed).unlink()
    found = ann.compare()
    assert found.fetched
    (notice,) = found.notices
    assert f"lacked {name}, postgres/shop. The values were fetched from the hosts" in notice
    ann.deploy(name)
    assert before.items() <= ann.values().items()
    assert secrets_on(hosts[0], ann.key) == ann.values()


@pytest.mark.parametrize("name", ["postgres/shop", "services/shop/internal_token"])
def test_a_removed_password_is_replaced_with_a_notice(ann, new, name):
    before = ann.values()
    (ann.directory / name).unlink()
    for _ in range(2):  # also after a command that does not deploy
        (notice,) = ann.compare().notices
        assert f"lacks {name}. A deployment replaces removed passwords" in notice
    ann.deploy(name)
    new("bob").compare(ann.key)
    assert new("bob").values() == ann.values()
    assert [found for found, value in ann.values().items() if value != before[found]] == [name]
    assert ann.compare().notices == []


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("services/shop/valkey_password", False),
        ("services/shop/broker_password_2", False),
        ("gateway/clients/partner", False),
        ("certificates/msk1/postgres.key", False),
        ("services/shop/valkey_password_of_partner", True),
        ("services/users/jwt_key", True),
        ("services/platform_backups/s3_secret_key", True),
        ("postgres/shop.next", True),
        ("rotation/latest", True),
    ],
)
def test_which_secrets_can_not_be_replaced(name, expected):
    assert guarded.is_irreplaceable(name) == expected


def test_what_a_command_has_removed_stays_removed(ann, new):
    bob = new("bob")
    bob.compare(ann.key)
    ann.shared.store.remove(PROVIDED)
    bob.deploy("postgres/later")
    assert ann.compare().notices == []
    ann.deploy()
    bob.deploy()
    assert PROVIDED not in ann.values()
    assert ann.values() == bob.values()


@pytest.mark.parametrize("name", ["pgbackrest/cipher_pass", "postgres/shop"])
def test_a_command_without_the_hosts_generates_nothing(ann, name):
    empty(ann)
    with pytest.raises(SecretError, match=r"lacks ca/ca.key, .* fetches them from the hosts"):
        ann.shared.store.get(name)
    assert ann.values() == {}


@pytest.mark.parametrize("reached", ["a new host", "an outdated host"])
def test_without_the_newest_copy_nothing_is_generated(ann, hosts, tmp_path, reached):
    ann.hosts = hosts[:2]
    ann.deploy("restic/spb1")
    empty(ann)
    ann.hosts = [Host(tmp_path / "new")] if reached == "a new host" else hosts[2:]
    with pytest.raises(SecretError, match=r"no host that responds has the newest copy.*secrets restore"):
        ann.deploy(*KEYS)
    assert ann.values() == {}


def test_one_sound_copy_is_enough(ann, hosts):
    before = ann.values()
    for host in hosts[:2]:
        copy = host.folder / "secrets.vault"
        copy.write_text(copy.read_text()[:500])
    empty(ann)
    ann.deploy()
    assert ann.values() == before


@pytest.mark.parametrize("released", [False, True])
@pytest.mark.parametrize("name", KEYS)
def test_a_replaced_key_is_refused_until_it_is_removed(ann, hosts, name, released):
    if released:
        as_released(hosts)
    before, copies = ann.values(), [files_of(host) for host in hosts]
    ann.shared.store.put(name, "another")
    with pytest.raises(SecretError, match=f"has another {name} than the platform.*Nothing was changed"):
        ann.deploy()
    assert [files_of(host) for host in hosts] == copies
    (ann.directory / name).unlink()
    ann.deploy()
    assert ann.values() == before


@pytest.mark.parametrize(
    "change", [lambda store, name: store.put(name, "another"), lambda store, name: store.remove(name)]
)
@pytest.mark.parametrize("name", KEYS)
def test_a_host_refuses_a_copy_without_its_keys(ann, hosts, name, change):
    """Also if the controller has compared nothing."""
    before = files_of(hosts[0])
    found = ann.shared
    change(found.store, name)
    found.prepare([])
    with pytest.raises(secret_copy.CopyError, match=f"another {name}, which no rotation has changed"):
        hosts[0].save(ann.directory)
    assert files_of(hosts[0]) == before


def test_a_host_that_has_missed_rotations_accepts_their_keys(ann, hosts):
    ann.hosts, name = hosts[:2], "pgbackrest/cipher_pass"
    for step in (rotation.start, lambda *both: rotation.switch(*both, keep=True), rotation.retire) * 2:
        step(ann.shared.store, name)
        assert ann.compare().notices == []
        ann.deploy()
    ann.hosts = hosts
    ann.deploy()
    assert len(ann.values()[f"{name}.former"].split()) == 2
    assert secrets_on(hosts[2], ann.key) == ann.values()


def test_a_colleague_keeps_the_key_that_an_earlier_version_has_replaced(ann, new, hosts):
    bob, name = new("bob"), "pgbackrest/cipher_pass"
    bob.compare(ann.key)
    good, found = bob.values()[name], ann.shared
    as_released(hosts)
    found.store.put(name, "generated again")
    found.prepare([])
    for host in hosts:
        host.save(ann.directory)
    found = bob.compare()
    assert f"another {name} than this folder had" in found.notices[0]
    assert found.store.decrypt(bob.directory / shared.REPLACED / name) == good


def test_hosts_keep_the_last_copies_until_the_recovery_key_changes(ann, hosts, monkeypatch):
    monkeypatch.setattr(secret_copy, "KEPT", 3)
    for number in range(5):
        ann.shared.store.put(PROVIDED, f"value {number}")
        ann.deploy()
    former = sorted((hosts[0].folder / "former").iterdir())
    values = [secrets_on(hosts[0], ann.key, path)[PROVIDED] for path in former]
    assert values == [b"value 1", b"value 2", b"value 3"]
    found = ann.compare()
    found.store.put("rotation/dates", "{}")
    found.change_recovery_key()
    ann.deploy()
    assert list((hosts[0].folder / "former").iterdir()) == []


def test_a_wrong_key_does_not_replace_the_recovery_key(ann, hosts):
    key = ann.key
    with pytest.raises(SecretError, match="does not open"):
        ann.shared.compare({"msk1": hosts[0].read()}, "mistyped")
    assert ann.key == key


def test_the_key_of_backups_of_the_first_version_is_not_generated_again(released):
    (released.directory / "pgbackrest/cipher_pass").unlink()
    with pytest.raises(SecretError, match=r"lacks pgbackrest/cipher_pass.*/etc/pgbackrest"):
        released.deploy("pgbackrest/cipher_pass")
