"""A secret store is restored from a disk or from an S3 store, with its id and its recovery key."""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive, identity, recovery_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.bucket import Bucket
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.restoring import on_disk, restore
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError

from lab.world import s3
from tests.support.s3_store import CA, on_loopback
from tests.support.secrets import unpack
from tests.unit.secret_store.world import Host

ROOT = Path(__file__).resolve().parents[3]
OBJECT = "lab/wit1/secrets.vault"


@pytest.fixture
def bob(new, tmp_path):
    """A new computer, and new hosts."""
    return new("bob", on=[Host(tmp_path / "new")])


@pytest.fixture
def copy(ann, hosts):
    return hosts[0].folder / "secrets.vault"


def platform_of(controller):
    return identity.read(controller.directory).platform


def assert_same_platform(ann, bob):
    assert bob.compare().notices == []
    bob.deploy()
    assert (platform_of(bob), bob.key, bob.values()) == (platform_of(ann), ann.key, ann.values())
    assert archive.decrypt((bob.hosts[0].folder / "secrets.vault").read_text(), ann.key)


@pytest.mark.parametrize("named", ["", "var/lib/tandem-secrets", "var/lib/tandem-secrets/secrets.vault"])
def test_from_a_disk(ann, bob, copy, tmp_path, named):
    shutil.copytree(copy.parent, tmp_path / "disk/var/lib/tandem-secrets")
    key = ann.key
    restore(bob.shared.store, [on_disk(tmp_path / "disk" / named)], key)
    assert_same_platform(ann, bob)
    stored = b"".join(path.read_bytes() for path in bob.directory.rglob("*") if path.is_file())
    assert key.encode() not in stored and b"provided" not in stored


def test_the_commands_of_the_earlier_manual_keep_id_and_key_too(ann, bob, copy, tmp_path):
    (tmp_path / "key").write_text(ann.key)
    bob.directory.mkdir(parents=True)
    unpack(copy.read_bytes(), tmp_path / "key", bob.directory)
    assert_same_platform(ann, bob)


def test_colleagues_go_on_with_their_folders(ann, bob, copy):
    """The versions continue, so an older folder does not replace what was saved since."""
    key = ann.key
    restore(bob.shared.store, [on_disk(copy)], key)
    bob.deploy("services/shop/later")
    ann.hosts = bob.hosts
    ann.deploy()
    assert "services/shop/later" in ann.values()
    assert ann.values() == bob.values()


def test_an_old_copy_does_not_replace_the_secrets_of_running_hosts(ann, new, hosts):
    (former,) = (hosts[0].folder / "former").iterdir()
    before, key, bob = ann.values(), ann.key, new("bob")
    restore(bob.shared.store, [on_disk(former)], key)
    assert bob.values() != before
    bob.deploy()
    ann.deploy()
    assert ann.values() == bob.values() == before


@pytest.mark.parametrize("left", ["the record", "the key's file", "nothing"])
def test_a_copy_that_has_only_secrets(ann, bob, copy, left):
    """As version 0.2.0 has saved it."""
    key = ann.key
    copy.write_text(archive.encrypt(archive.pack(ann.values()), key))
    if left != "the record":
        (copy.parent / "platform.json").unlink()
    if left == "the key's file":
        shutil.copytree(ann.home / "config", bob.home / "config")
    lines = restore(bob.shared.store, [on_disk(copy)], key)
    bob.deploy()
    assert (bob.key, bob.values()) == (key, ann.values())
    assert (platform_of(bob) != platform_of(ann)) == ("gets a new one" in lines[-1]) == (left == "nothing")


def test_the_key_of_a_copy_of_the_first_version_is_no_recovery_key(released, hosts, bob):
    """Hosts have it."""
    restore(bob.shared.store, [on_disk(hosts[1].folder)], "known to hosts")
    assert bob.deploy()["postgres/shop"] == "former"
    assert bob.key not in (None, "known to hosts")


def test_a_copy_that_windows_has_saved(ann, bob, copy):
    copy.write_bytes(b"\xef\xbb\xbf" + copy.read_bytes().replace(b"\n", b"\r\n"))
    key = ann.key
    restore(bob.shared.store, [on_disk(copy)], key)
    assert_same_platform(ann, bob)


def test_mistakes_change_nothing(ann, bob, copy, tmp_path):
    key, before = ann.key, ann.values()
    with pytest.raises(SecretError, match="has secrets"):
        restore(ann.shared.store, [on_disk(copy)], key)
    with pytest.raises(SecretError, match=r"has no secrets\.vault"):
        on_disk(tmp_path)
    with pytest.raises(SecretError, match="is no copy of a secret store"):
        on_disk(copy.with_name("platform.json"))
    with pytest.raises(SecretError, match="this key does not open"):
        restore(bob.shared.store, [on_disk(copy)], "mistyped")
    assert "Would restore" in restore(bob.shared.store, [on_disk(copy)], key, check=True)[0]
    assert not bob.home.exists()
    recovery_keys.save(platform_of(ann), "a newer key")
    with pytest.raises(SecretError, match="another recovery key"):
        restore(bob.shared.store, [on_disk(copy)], key)
    assert (bob.values(), ann.values()) == ({}, before)


@pytest.fixture
def server(tmp_path):
    (tmp_path / "s3").mkdir()
    with on_loopback(tmp_path / "s3") as found:
        yield found


@pytest.fixture
def objects(server):
    return server.RequestHandlerClass.store


@pytest.fixture
def settings(server, tmp_path):
    endpoint = f"https://127.0.0.1:{server.server_address[1]}"
    return {"endpoint": endpoint, "bucket": "copies", "access_key_id": s3.KEY_ID, "ca": f"{tmp_path}/s3/{CA}"}


@pytest.fixture
def bucket(settings, objects):
    objects.region = "eu-central-1"
    view = {**settings, "region": "eu-central-1", "folder": "lab", "hosts": ["spb1", "wit1"]}
    return Bucket(view, s3.SIGNING_KEY)


def upload(objects, content, hours_ago):
    objects.put(OBJECT, content, {})
    objects.objects[OBJECT][-1] = objects.find(OBJECT)._replace(time=time.time() - hours_ago * 3600)


@pytest.mark.parametrize("page", [1, 1000])
def test_from_a_bucket_in_which_it_was_overwritten_and_deleted(ann, bob, copy, objects, bucket, page):
    objects.page = page
    upload(objects, copy.read_bytes(), 3)
    ann.deploy("services/shop/later")
    upload(objects, copy.read_bytes(), 2)
    upload(objects, b"\xff worthless", 1)
    objects.delete(OBJECT)
    key = ann.key
    assert "does not open 1 newer" in restore(bob.shared.store, bucket.copies(), key)[1]
    assert_same_platform(ann, bob)


def test_an_earlier_state_of_the_bucket(ann, bob, copy, objects, bucket):
    before, key = ann.values(), ann.key
    upload(objects, copy.read_bytes(), 2)
    ann.deploy("services/shop/later")
    upload(objects, copy.read_bytes(), 0)
    at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() - 3600))
    restore(bob.shared.store, bucket.copies(at), key)
    assert bob.values() == before


def test_a_copy_without_an_id_gets_that_of_its_folder(ann, bob, objects, bucket):
    """Version 0.2.0 has saved it. With a new id, the platform could not continue its copy."""
    key = ann.key
    upload(objects, archive.encrypt(archive.pack(ann.values()), key).encode(), 1)
    objects.put("lab/wit1/platform-id", f"{platform_of(ann)}\n".encode(), {})
    objects.delete("lab/wit1/platform-id")
    restore(bob.shared.store, bucket.copies(), key)
    assert_same_platform(ann, bob)


def test_a_key_that_may_not_list_versions(ann, bob, copy, objects, bucket):
    objects.mode = "no-versions"
    upload(objects, copy.read_bytes(), 0)
    key = ann.key
    restore(bob.shared.store, bucket.copies(), key)
    assert_same_platform(ann, bob)


def test_messages_name_what_is_wrong_with_the_bucket(bucket):
    for wrong, at, message in (
        (bucket, "", "has no lab/spb1/secrets.vault or lab/wit1/secrets.vault"),
        (bucket, "yesterday", "'yesterday' is not a time"),
        (Bucket(bucket.settings, "mistyped"), "", "answers 403 SignatureDoesNotMatch"),
        (Bucket({**bucket.settings, "region": "us-east-1"}, s3.SIGNING_KEY), "", "answers 400 .* region"),
        (Bucket({**bucket.settings, "ca": ""}, s3.SIGNING_KEY), "", "CERTIFICATE_VERIFY_FAILED"),
    ):
        with pytest.raises(SecretError, match=message):
            wrong.copies(at)


@pytest.mark.parametrize("source", ["disk", "s3"])
def test_the_command(ann, bob, copy, objects, settings, source):
    upload(objects, copy.read_bytes(), 0)
    key = ann.key
    variables = {
        "platform_name": "lab",
        "platform_observability": False,
        "platform_secrets_dir": str(bob.directory),
        "platform_backups": {"s3": settings},
    }
    words = ["--s3"] if source == "s3" else [str(copy)]
    done = subprocess.run(
        [
            sys.executable,
            "-m",
            "tandem_cli",
            "secrets",
            "restore",
            *words,
            "-vvv",
            "-e",
            json.dumps(variables),
        ],
        cwd=ROOT,
        env={
            **os.environ,
            "XDG_CONFIG_HOME": str(bob.home / "config"),
            "XDG_STATE_HOME": str(bob.home / "state"),
        },
        input=f"{key}\r\n{s3.SIGNING_KEY}\n",
        capture_output=True,
        text=True,
        check=False,
    )
    output = done.stdout + done.stderr
    assert done.returncode == 0 and "Restored 8 secrets" in output, output[-3000:]
    assert key not in output and s3.SIGNING_KEY not in output
    if source == "s3":
        ann.shared.store.put("services/platform_backups/s3_secret_key", s3.SIGNING_KEY)
    assert_same_platform(ann, bob)
