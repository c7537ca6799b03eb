"""Several controllers share the secrets of a platform through encrypted copies on its hosts."""

import json
import shutil
import subprocess
import sys
import tarfile
from io import BytesIO

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import secret_copy
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import (
    archive,
    identity,
    private_files,
    recovery_keys,
    shared,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError

from tests.unit.secret_store.world import WANTED, Host, files_of


def test_a_new_store_is_encrypted_and_its_key_is_elsewhere(new):
    ann = new("ann")
    values = ann.deploy()
    for path in ann.directory.rglob("*"):
        if path.is_file():
            content = path.read_text()
            assert ann.key not in content
            assert not any(value in content for value in values.values()), path


def test_no_host_can_open_the_copy_and_the_documented_command_does(new, hosts, tmp_path):
    ann = new("ann")
    values = ann.deploy()
    for host in hosts:
        content = b"".join(files_of(host).values()).decode()
        assert ann.key not in content
        assert not any(value in content for value in values.values())
    (tmp_path / "key").write_text(ann.key)
    command = [sys.executable, "-m", "ansible", "vault", "decrypt", "--vault-password-file", tmp_path / "key"]
    copy = (hosts[2].folder / "secrets.vault").read_bytes()
    done = subprocess.run([*command, "--output", "-"], input=copy, stdout=subprocess.PIPE, check=True)
    with tarfile.open(fileobj=BytesIO(done.stdout)) as found:
        assert found.extractfile("postgres/shop").read().decode() == values["postgres/shop"]


def test_a_second_run_changes_nothing(new, hosts):
    ann = new("ann")
    ann.deploy()
    before = [files_of(host) for host in hosts]
    assert not ann.compare().prepare(WANTED, {str(number): host.read() for number, host in enumerate(hosts)})
    assert [files_of(host) for host in hosts] == before


def test_a_colleague_needs_the_key_and_nothing_else(new):
    ann, bob = new("ann"), new("bob")
    values = ann.deploy()
    with pytest.raises(SecretError, match=r"last deployed by ann@laptop .* from .*tandem secrets join"):
        bob.deploy()
    assert not bob.directory.exists() or not private_files.files_of(bob.directory)
    with pytest.raises(SecretError, match="does not open"):
        bob.compare("a wrong key")
    bob.compare(ann.key)
    assert bob.deploy() == values


def test_two_controllers_lose_no_secret_also_after_failed_runs(new):
    ann, bob = new("ann"), new("bob")
    ann.deploy()
    bob.compare(ann.key)
    every = {}
    for number in range(10):
        controller, name = (ann, bob)[number % 2], f"services/shop/key{number}"
        values = controller.deploy(*every, name, fails=number == 4)
        assert every.items() <= values.items()
        every |= values
    assert ann.deploy(*every) == bob.deploy(*every) == every


def test_an_old_copy_without_the_key_is_refused(new):
    ann, eve = new("ann"), new("eve")
    ann.deploy()
    shutil.copytree(ann.home / "shop", eve.home / "shop")
    ann.deploy("services/shop/later")
    with pytest.raises(SecretError, match=r"outdated.*Nothing was changed"):
        eve.deploy()


def test_hosts_of_another_platform_are_refused(new, tmp_path, hosts):
    others = [Host(tmp_path / name) for name in ("a", "b")]
    new("ann").deploy()
    cat = new("cat", on=others)
    cat.deploy()
    before = [files_of(host) for host in hosts]
    cat.hosts = [*others, hosts[0]]
    with pytest.raises(
        SecretError, match=r"^2 belongs to another platform, last deployed by ann@laptop on 20"
    ):
        cat.deploy()
    assert [files_of(host) for host in hosts] == before


def test_changes_of_both_are_kept(new):
    ann, bob = new("ann"), new("bob")
    ann.deploy("a", "b", "c")
    bob.compare(ann.key)
    bob.deploy()
    ann.shared.store.put("a", "of ann")
    ann.deploy()
    bob.shared.store.put("a", "of bob")
    bob.shared.store.put("b", "of bob")
    bob.shared.store.remove("c")
    found = bob.compare()
    assert (found.store.get("a"), found.store.get("b"), found.store.find("c")) == ("of ann", "of bob", None)
    assert "a" in found.notices[0]
    assert (bob.directory / ".replaced" / "a").exists()


def test_a_host_that_was_away_gets_the_copy(new, hosts):
    ann = new("ann", on=hosts[:2])
    ann.deploy()
    ann.hosts = hosts
    ann.deploy()
    assert hosts[2].read()["record"] == hosts[0].read()["record"] != {}


def test_the_controller_of_an_earlier_version_goes_on(released, hosts):
    before = {path: path.read_bytes() for path in private_files.files_of(released.directory).values()}
    assert released.deploy()["postgres/shop"] == "former"
    assert {path: path.read_bytes() for path in before} == before
    for host in hosts:
        assert {path.name for path in host.folder.iterdir()} == {"secrets.vault", "platform.json"}
        copy = (host.folder / "secrets.vault").read_text()
        assert archive.decrypt(copy, "known to hosts") is None
        assert archive.unpack(archive.decrypt(copy, released.key))["postgres/shop"] == b"former"


def test_without_its_secrets_a_platform_of_an_earlier_version_is_refused(released, new, hosts):
    before = [files_of(host) for host in hosts]
    with pytest.raises(SecretError, match=r"deployed on 20.* with an earlier version of Tandem"):
        new("bob").deploy()
    assert [files_of(host) for host in hosts] == before


def test_a_host_of_another_platform_of_an_earlier_version_is_refused(released, new, hosts):
    hosts[2].authority.write_text("another")
    with pytest.raises(SecretError, match=r"^2: deployed on 20"):
        released.deploy()
    cat = new("cat", on=hosts[:1])
    with pytest.raises(SecretError, match=r"^0: deployed on 20"):
        cat.deploy()


def test_a_removed_authority_does_not_lock_its_owner_out(released):
    (released.directory / "ca/ca.pem").unlink()
    assert released.deploy()["postgres/shop"] == "former"


def test_a_lost_secret_of_an_earlier_version_is_restored(released):
    (released.directory / "postgres/shop").unlink()
    assert released.deploy()["postgres/shop"] == "former"


def test_an_older_version_of_tandem_is_refused(new, hosts, monkeypatch):
    ann = new("ann")
    ann.deploy()
    path = hosts[1].folder / "platform.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "tandem": "99.1.0"}))
    with pytest.raises(SecretError, match=r"deployed with Tandem 99.1.0, .*install that version"):
        ann.deploy()


def test_a_pipeline_has_the_key_in_its_environment(new, monkeypatch):
    ann = new("ann")
    values, key = ann.deploy(), ann.key
    monkeypatch.setenv(recovery_keys.VARIABLE, key)
    assert new("runner").deploy() == values


def test_a_copy_is_not_replaced_by_an_older_one(new, hosts):
    ann = new("ann")
    ann.deploy()
    record, copy = shared.pending(ann.directory)
    secret_copy.write({**record, "version": 9}, copy, hosts[0].folder)
    with pytest.raises(secret_copy.CopyError, match="newer secrets"):
        secret_copy.write({**record, "version": 8}, copy, hosts[0].folder)


def test_secrets_that_were_saved_after_the_comparison_are_not_replaced(new, hosts):
    """The lock of a deployment comes after the comparison."""
    ann, bob = new("ann"), new("bob")
    ann.deploy()
    bob.compare(ann.key)
    found, seen = ann.compare(), {str(number): host.read() for number, host in enumerate(hosts)}
    bob.deploy("services/shop/later")
    assert found.prepare([{"name": "services/shop/other", "kind": "random"}], seen)
    with pytest.raises(secret_copy.CopyError, match="bob@laptop saved newer secrets"):
        hosts[0].save(ann.directory)
    assert ann.deploy("services/shop/later") == bob.deploy("services/shop/later")


@pytest.mark.parametrize("first", [0, 1])
def test_no_secret_is_lost_after_deployments_to_different_hosts(new, hosts, first):
    """Two controllers that reached different hosts have saved the same version."""
    ann, bob = new("ann"), new("bob")
    ann.deploy()
    bob.compare(ann.key)
    ann.hosts, bob.hosts = hosts[:1], hosts[1:]
    values = ann.deploy("services/shop/a") | bob.deploy("services/shop/b")
    ann.hosts = bob.hosts = hosts
    for controller in (ann, bob)[::-1] if first else (ann, bob):
        assert controller.deploy("services/shop/a", "services/shop/b") == values
    assert len({json.dumps(host.read()["record"]) for host in hosts}) == 1


def test_the_copy_counts_if_its_record_was_not_written(new, hosts):
    ann = new("ann")
    ann.deploy()
    former = json.loads((hosts[0].folder / "platform.json").read_text())
    ann.deploy("services/shop/later")
    (hosts[0].folder / "platform.json").write_text(json.dumps(former))
    assert hosts[0].read()["record"]["version"] == former["version"] + 1


def test_a_changed_recovery_key_locks_out_who_has_the_old_one(new, hosts):
    ann, bob = new("ann"), new("bob")
    values = ann.deploy()
    bob.compare(ann.key)
    bob.deploy()
    old = ann.key
    found = ann.compare()
    found.store.put("rotation/dates", "{}")
    found.change_recovery_key()
    assert ann.key != old
    assert ann.deploy() == values
    for host in hosts:
        assert archive.decrypt((host.folder / "secrets.vault").read_text(), old) is None
    assert recovery_keys.former(identity.read(ann.directory).platform) == []
    with pytest.raises(SecretError, match="does not open"):
        bob.deploy()
    bob.compare(ann.key)
    assert bob.deploy() == values == ann.deploy()
    assert ann.deploy("postgres/new") == bob.deploy("postgres/new")


def test_a_change_of_the_recovery_key_can_be_interrupted(new):
    ann, bob = new("ann"), new("bob")
    values = ann.deploy()
    bob.compare(ann.key)
    found = ann.compare()
    found.store.put("rotation/dates", "{}")
    found.change_recovery_key()
    # The hosts don't have it yet, and somebody else deploys.
    more = bob.deploy("postgres/new")
    assert ann.deploy("postgres/new") == more
    assert values.items() <= more.items()
