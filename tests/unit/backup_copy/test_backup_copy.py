"""Backups are copied into an S3 store and restored from it, with the programs of the hosts."""

import importlib.util
import json
import shutil
import subprocess
import time
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from lab.world import s3
from tests.support.s3_store import CA, on_loopback
from tools import host_packages

SOURCE = Path(__file__).parents[3] / "roles" / "backup_copy" / "files" / "backup_copy.py"
FILES = {
    "pgbackrest/backup/tandem/backup.info": "precious backup",
    "pgbackrest/archive/tandem/17-1/000000010000000000000001.zst": "precious segment",
    "restic/msk1/config": "precious volume",
    "restic/msk1/snapshots/abc": "1",
    "tandem-secrets/secrets.vault": "$ANSIBLE_VAULT;1.1;AES256",
}
REPOSITORIES = {path: text for path, text in FILES.items() if "secrets" not in path}
ETC = "/etc/tandem/backup-copy"
PGBACKREST = """\
[global]
repo1-path=/var/lib/pgbackrest
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=secret
repo1-bundle=y
repo1-block=y
start-fast=y
log-level-file=off
lock-path=/tmp/lock
[tandem]
pg1-path=/var/lib/postgresql/data
pg1-socket-path=/tmp
"""
POSTGRES = """\
export PGBACKREST_CONFIG=/run/pgbackrest.conf PGBACKREST_STANZA=tandem PGHOST=/tmp
export PATH=/usr/lib/postgresql/17/bin:/usr/bin PGDATA=/var/lib/postgresql/data
start() { pg_ctl -w -l /tmp/log -o "-c listen_addresses= -c unix_socket_directories=/tmp $1" start >&2; }
"""
BACK_UP = """\
initdb -A trust --no-sync >&2
start "-c archive_mode=on -c archive_command='pgbackrest archive-push %p'"
pgbackrest stanza-create
pgbackrest backup
psql -qc 'create table answers as select 42' postgres
pg_ctl stop >&2
"""
RESTORE = """\
pgbackrest restore
start
until [ "$(psql -Atc 'select pg_is_in_recovery()' postgres)" = f ]; do sleep 0.2; done
psql -Atc 'select * from answers' postgres
pg_ctl -m immediate stop >&2
"""


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    folder = tmp_path_factory.mktemp("s3")
    with on_loopback(folder) as server:
        yield server, (folder / CA).read_text()


@pytest.fixture
def store(address):
    """An empty bucket."""
    found = address[0].RequestHandlerClass.store
    found.objects.clear()
    found.versions = True
    return found


class Host:
    """A host with its programs in a sandbox. Only /var/lib and /var/cache are kept between calls."""

    def __init__(self, folder, name, files, server, certificate):
        self.library, self.cache, etc = (folder / name / part for part in ("lib", "cache", "etc"))
        for path in (self.library, self.cache, etc):
            path.mkdir(parents=True)
        for path, text in files.items():
            (self.library / path).parent.mkdir(parents=True, exist_ok=True)
            (self.library / path).write_text(text)
        settings = {
            "host": name,
            "hosts": ["wit1", "spb1"],
            "endpoint": f"https://127.0.0.1:{server.server_address[1]}",
            "bucket": "backups",
            "folder": "shop",
            "region": "us-east-1",
            "access_key_id": s3.KEY_ID,
            "secret_key": s3.SIGNING_KEY,
            "ca": f"{ETC}/ca.pem",
            "password": "it's",
            "max_upload": 0,
        }
        (etc / "store.json").write_text(json.dumps(settings))
        (etc / "ca.pem").write_text(certificate)
        (etc / "pgbackrest.conf").write_text(PGBACKREST)
        self.sandbox = ["bwrap", "--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"]
        self.sandbox += ["--dev", "/dev", "--proc", "/proc", "--perms", "1777", "--tmpfs", "/dev/shm"]
        self.sandbox += ["--bind", str(self.library), "/var/lib", "--bind", str(self.cache), "/var/cache"]
        self.sandbox += ["--ro-bind", str(etc), ETC, "--ro-bind", str(SOURCE), "/run/backup_copy.py"]
        self.sandbox += ["--ro-bind", str(etc / "pgbackrest.conf"), "/run/pgbackrest.conf"]
        self.sandbox += ["--cap-add", "ALL", "--die-with-parent", "--clearenv"]

    def execute(self, *command, code=0):
        done = subprocess.run(
            [*self.sandbox, *command], capture_output=True, text=True, timeout=120, check=False
        )
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout

    def run(self, *arguments, code=0):
        return self.execute("/usr/bin/python3", "-I", "/run/backup_copy.py", *arguments, code=code)

    def postgres(self, script):
        folders = "/var/lib/postgresql/data /var/lib/pgbackrest"
        make = f"mkdir -pm 700 {folders}; chown postgres:postgres {folders}"
        self.execute("/bin/sh", "-c", make)
        user = ("--reuid=postgres", "--regid=postgres", "--clear-groups")
        return self.execute("/usr/bin/setpriv", *user, "/bin/sh", "-ec", POSTGRES + script)

    def files(self):
        return {path: (self.library / path).read_text() for path in FILES if (self.library / path).exists()}

    def state(self):
        return json.loads(self.run("list"))

    def check_is_due(self):
        path = self.library / "tandem-backup-copy/state.json"
        state = json.loads(path.read_text())
        state["verified"]["at"] = 0
        path.write_text(json.dumps(state))


@pytest.fixture
def make_host(address, store, tmp_path):
    return lambda name, files=(): Host(tmp_path, name, dict(files), *address)


def delete_all(store):
    """Delete all objects, later than the last copy: stores tell the time of a version in whole seconds."""
    time.sleep(1)
    for name in store.names():
        store.delete(name)


def test_backups_are_restored_after_everything_was_deleted(make_host, store):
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


def test_a_backup_that_ends_during_the_copy_is_not_copied_in_part(tmp_path, monkeypatch):
    spec = importlib.util.spec_from_file_location("backup_copy", SOURCE)
    job = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(job)
    monkeypatch.setattr(job, "LIBRARY", tmp_path)
    info = tmp_path / "pgbackrest/backup/tandem/backup.info"
    info.parent.mkdir(parents=True)

    class Store:
        host, settings, commands = "wit1", {"max_upload": 0}, []

        def restic(self, command, *arguments, check=True):
            self.commands.append(" ".join([command, *arguments][:2]) if command == "forget" else command)
            number = self.commands.count("backup")
            if command == "backup" and number == 1:
                info.write_text("a new backup")
            return CompletedProcess(
                [], 0, json.dumps({"snapshot_id": f"s{number}", "total_bytes_processed": 5})
            )

    assert job.take(Store())["size"] == 5
    assert Store.commands == ["backup", "forget s1", "backup"]
