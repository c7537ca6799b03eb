"""Backups are copied into an S3 store and restored from it, with the programs of the hosts."""

import json
import shutil
import subprocess
import time

import pytest

from lab.world import s3
from tests.support.s3_store import CA, on_loopback
from tests.unit.backup_copy.host import BACK_UP, FILES, REPOSITORIES, RESTORE, Host

pytestmark = pytest.mark.slow

OWNER = "shop/wit1/platform-id"


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    folder = tmp_path_factory.mktemp("s3")
    with on_loopback(folder) as server:
        yield server, (folder / CA).read_text()


@pytest.fixture
def store(address):
    """An empty bucket."""
    handler = address[0].RequestHandlerClass
    handler.store = s3.Store(handler.store.folder)
    return handler.store


@pytest.fixture
def make_host(address, store, tmp_path):
    def make(name, files=(), **changed):
        return Host(tmp_path, name, dict(files), address[0].server_port, address[1], **changed)

    return make


def delete_all(store):
    """Delete all objects, later than the last copy: stores tell the time of a version in whole seconds."""
    time.sleep(1)
    for name in store.names():
        store.delete(name)


def test_backups_are_restored_after_everything_was_deleted(make_host, store):
    store.refused = {"x-amz-acl": 501}
    host = make_host("wit1", FILES)
    host.run("copy")
    state = host.state()
    assert state["verified"]["ok"] and state["versions"] and state["copied"]
    assert "tandem_backup_copy_verified 1" in (host.library / "tandem-backup-copy/copy.prom").read_text()
    contents = [versions[-1].file.read_bytes() for versions in store.objects.values() if versions[-1].file]
    assert not [content for content in contents if b"precious" in content]
    assert store.find("shop/wit1/secrets.vault")
    delete_all(store)
    # The second host never copied anything.
    for name in ("wit1-new", "spb1"):
        new = make_host(name)
        assert "the backups that wit1 had" in new.run("fetch")
        assert new.files() == REPOSITORIES
        assert "has backups" in new.run("fetch")
    assert store.names() == []


def test_a_database_is_restored_on_an_empty_host_from_deleted_objects(make_host, store):
    store.kms, store.page = True, 2
    host = make_host("wit1")
    host.postgres(BACK_UP)
    host.run("copy")
    delete_all(store)
    new = make_host("spb1")
    new.postgres("")  # creates the folders, as the packages do
    assert "the backups that wit1 had" in new.run("fetch")
    assert new.postgres(RESTORE).strip() == "42"


def test_an_earlier_state_replaces_the_present_one(make_host, store):
    host = make_host("wit1", FILES)
    host.run("copy")
    moment = max(versions[-1].time for versions in store.objects.values()) + 1
    for versions in store.objects.values():
        versions[:] = [version._replace(time=version.time - 3600) for version in versions]
    info = host.library / "pgbackrest/backup/tandem/backup.info"
    info.write_text("worthless")
    host.run("copy")
    host.run("fetch", "--at=yesterday", code=1)
    at = f"--at={subprocess.getoutput(f'date -u +%FT%T -d @{int(moment) - 1800}')}"
    # The newest state can't be restored.
    folders = ["/var/lib/pgbackrest", "/var/lib/restic"]
    wrong = {"id": "abc", "host": "wit1", "folder": "backups", "at": "", "all": folders, "folders": folders}
    (host.library / "tandem-backup-copy/fetching.json").write_text(json.dumps(wrong))
    host.run("fetch", "--replace", code=1)
    host.run("fetch", "--replace", at)
    assert host.files() == FILES
    assert "worthless" in (host.library / "pgbackrest/.replaced/backup/tandem/backup.info").read_text()


def test_a_fetch_that_is_refused_or_fails_leaves_the_backups_running(make_host):
    host = make_host("wit1", FILES)
    host.run("copy")
    assert "is not a time" in host.run("fetch", "--replace", "--at=yesterday", code=1)
    assert "no such copy" in host.run("fetch", "--replace", "--at=2020-01-01", code=1)
    sandbox = host.sandbox
    host.sandbox = [*sandbox, "--size", str(1 << 30), "--tmpfs", "/var/lib/restic"]
    assert "/var/lib/restic lacks 1 MB" in host.run("fetch", "--replace", code=1)
    assert not host.unit_commands() and not list(host.library.glob("*/*fetch*"))
    # A mount point can't be moved.
    host.sandbox = [*sandbox, "--tmpfs", "/var/lib/pgbackrest/archive"]
    assert "busy" in host.run("fetch", "--replace", code=1)
    pause = ["stop tandem-backup.timer tandem-backup.service", "start tandem-backup.timer"]
    assert host.unit_commands() == pause
    host.sandbox = sandbox
    host.run("fetch", "--replace")
    assert ".replaced exists" in host.run("fetch", "--replace", code=1)
    assert host.unit_commands() == 3 * pause and host.files() == FILES


@pytest.mark.parametrize("cached", [True, False])
def test_what_the_bucket_has_lost_is_copied_again(make_host, store, cached):
    host = make_host("wit1", FILES)
    host.run("copy")
    for name in store.names():
        if "/data/" in name:
            store.delete(name)
    if not cached:
        shutil.rmtree(host.cache)
        host.cache.mkdir()
    host.check_is_due()
    host.run("copy")
    assert "restic check failed" in host.state()["verified"]["problem"]
    host.check_is_due()
    host.run("copy")
    assert host.state()["verified"]["ok"]


def test_the_copy_continues_after_a_crash_during_its_check(make_host, store, monkeypatch):
    host = make_host("wit1", FILES)
    host.run("copy")
    host.check_is_due()
    put, locks = store.put, []
    command = "/usr/bin/python3 -I /run/backup_copy.py copy"
    # A lock counts for 30 minutes while any process has its number. The second run does not reach this one.
    later = "for _ in $(/usr/bin/seq 500); do /bin/true; done;"

    def crash_at_second_lock(name, *more):
        """The first one is that of the backup; the second one, of the check, is exclusive."""
        made = put(name, *more)
        if "/locks/" in name and name not in locks:
            locks.append(name)
            if len(locks) == 2:
                process.kill()
                process.wait()
                time.sleep(0.5)
        return made

    monkeypatch.setattr(store, "put", crash_at_second_lock)
    process = subprocess.Popen([*host.sandbox, "--unshare-pid", "/bin/sh", "-c", f"{later} {command}"])
    assert process.wait() == -9
    assert [name for name in store.names() if "/locks/" in name] == locks[1:]
    before = host.state()
    host.execute("--unshare-pid", *command.split())
    after = host.state()
    assert after["copied"] > before["copied"] and after["verified"]["at"] and after["verified"]["ok"]


def test_a_bucket_without_versions_is_reported(make_host, store):
    host = make_host("wit1", FILES)
    assert host.run("versions") == ""
    store.versions = False
    assert "keeps no versions" in host.run("versions")


def test_a_key_that_can_delete_versions_is_reported(make_host, store):
    store.versions_can_be_deleted = True
    assert "the key can delete old versions" in make_host("wit1", FILES).run("versions")
    assert store.names() == []


def test_a_wrong_key_is_reported(make_host):
    told = make_host("wit1", FILES, secret_key="mistyped").run("versions")
    assert "403 SignatureDoesNotMatch" in told and "Backups are not copied" in told


def test_a_store_that_does_not_tell_about_versions_is_checked_once_a_day(make_host, store):
    store.refused = {"versioning": 501}
    host = make_host("wit1", FILES)
    host.run("copy")
    state = host.state()
    assert state["verified"]["ok"] and state["versions"] is None and "501 NotImplemented" in state["notice"]
    host.run("copy")
    assert host.state()["verified"] == state["verified"]
    assert len(store.objects["shop/wit1/secrets.vault"]) == 1
    told = host.run("versions")
    assert "501 NotImplemented" in told and "not copied" not in told


def test_backups_are_copied_if_the_secret_store_is_refused(make_host, store):
    store.refused = {"shop/wit1/secrets.vault": 403}
    host = make_host("wit1", FILES)
    assert "403 AccessDenied" in host.run("copy", code=1)
    assert [name for name in store.names() if "/snapshots/" in name]
    assert not host.state()["copied"]


def assert_refused(host, store):
    (host.library / "tandem-secrets/secrets.vault").write_text("of another platform")
    before = {name: list(versions) for name, versions in store.objects.items()}
    assert "backups/shop/wit1 belongs to another platform" in host.run("copy", code=1)
    assert "belongs to another platform" in host.run("versions")
    assert "belongs to another platform" in host.state()["refused"]
    assert store.objects == before


def test_a_folder_belongs_to_one_platform(make_host, store):
    host = make_host("wit1", FILES).belongs_to("a" * 32)
    host.run("copy")
    # Like the copy of a released version. Only its password tells whose it is.
    del store.objects[OWNER]
    assert_refused(make_host("fresh", FILES, host="wit1", password="other").belongs_to("b" * 32), store)
    host.run("copy")
    assert store.find(OWNER).file.read_text().strip() == "a" * 32
    # It has the same secrets: it can restore, and continue after the first one has given the folder up.
    twin = make_host("twin", {"tandem-secrets/secrets.vault": ""}, host="wit1").belongs_to("c" * 32)
    assert_refused(twin, store)
    twin.run("fetch")
    assert twin.files().items() >= REPOSITORIES.items()
    store.delete(OWNER)
    twin.run("copy")
    assert not twin.state()["refused"]
    assert_refused(host, store)
