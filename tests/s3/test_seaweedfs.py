"""The copy of the backups with a real S3 server, whose lists have 1000 entries on a page."""

import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.s3_client import Client
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.bucket import Bucket

from lab.world import s3
from tests.s3 import seaweedfs
from tests.support.s3_store import CA
from tests.unit.backup_copy.host import FILES, REPOSITORIES, Host

pytestmark = pytest.mark.full

MANY = 1100
VAULT, INFO = "tandem-secrets/secrets.vault", "pgbackrest/backup/tandem/backup.info"
VERSIONING = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    folder = tmp_path_factory.mktemp("seaweedfs")
    with seaweedfs.on_loopback(folder) as port:
        settings = {"endpoint": f"https://127.0.0.1:{port}", "bucket": "backups", "region": "us-east-1"}
        settings |= {"access_key_id": s3.KEY_ID, "ca": str(folder / CA), "port": port}
        made = Client(settings, s3.SIGNING_KEY, seconds=120, attempts=4, proxies=False)
        made.request("PUT", "")
        made.request("PUT", "", {"versioning": ""}, VERSIONING)
        made.write("ready", b"x")  # the first upload waits until the server has elected its master
        yield made
    shutil.rmtree(folder)


@pytest.fixture
def make_host(client, tmp_path):
    def make(name, files=(), **changed):
        certificate = Path(client.settings["ca"]).read_text()
        return Host(tmp_path, name, dict(files), client.settings["port"], certificate, **changed)

    return make


def for_all(function, items):
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(function, items))


def next_second():
    """Return a moment after all changes so far, and before all further ones."""
    time.sleep(2)
    moment = time.strftime("%F %T", time.gmtime())
    time.sleep(2)
    return moment


def test_the_bucket_and_its_key_are_examined(client, make_host):
    assert "the key can delete old versions" in make_host("wit1", folder="examined").run("versions")
    assert list(client.versions("examined/")) == []
    assert "NoSuchBucket. Backups are not copied" in make_host("spb1", bucket="mistyped").run("versions")
    other = Client({**client.settings, "bucket": "plain"}, s3.SIGNING_KEY, proxies=False)
    other.request("PUT", "")
    assert "keeps no versions" in make_host("plain", host="wit1", bucket="plain").run("versions")


def test_lists_of_several_pages_are_complete(client):
    names = [f"pages/{number:04}" for number in range(MANY)]
    for_all(lambda name: client.write(name, b"x"), names)
    assert sorted(item.name for item in client.objects("pages/")) == names
    for_all(client.delete, names[::2])
    found = sorted((item.name, item.deleted) for item in client.versions("pages/"))
    assert found == sorted([(name, False) for name in names] + [(name, True) for name in names[::2]])


def test_everything_is_restored_from_more_than_a_page_of_versions(client, make_host):
    host = make_host("wit1", FILES).belongs_to("a" * 32)
    host.run("copy")
    # What `forget` and `prune` leave in a few days. These names come first, so restic's are on later pages.
    removed = [
        f"shop/wit1/backups/{part}/{number:064}"
        for part in ("data/00", "snapshots")
        for number in range(MANY // 2)
    ]
    for_all(lambda name: (client.write(name, b"x"), client.delete(name)), removed)
    for_all(lambda number: client.write("shop/wit1/secrets.vault", b"%d" % number), range(MANY))
    first = next_second()
    (host.library / INFO).write_text("a later backup")
    for _ in range(2):
        host.check_is_due()
        host.run("copy")
        state = host.state()
        assert state["verified"]["ok"] and state["versions"]
    stranger = make_host("stranger", FILES, host="wit1").belongs_to("b" * 32)
    assert "belongs to another platform" in stranger.run("copy", code=1)
    next_second()
    for_all(client.delete, [item.name for item in client.objects("shop/")])

    copies = Bucket({**client.settings, "folder": "shop", "hosts": ["wit1"]}, s3.SIGNING_KEY).copies()
    newest = max(copies, key=lambda copy: copy.saved)
    assert (len(copies), newest.read(), newest.record["platform"]) == (MANY + 2, FILES[VAULT], "a" * 32)
    new = make_host("new", {VAULT: FILES[VAULT]}, host="wit1").belongs_to("a" * 32)
    new.run("fetch")
    assert new.files() == FILES | {INFO: "a later backup"}
    earlier = make_host("spb1")
    earlier.run("fetch", f"--at={first}")
    assert earlier.files() == REPOSITORIES
    assert list(client.objects("shop/")) == []
    new.run("copy")
    assert new.state()["verified"]["ok"]
