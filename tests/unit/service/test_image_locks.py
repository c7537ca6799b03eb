"""Images with a tag: skopeo asks a registry on loopback, and only `tandem pull` changes a locked digest."""

import json
import os
import shutil
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images import image_locks
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ImageError

from tests.support import images

ROOT = Path(__file__).resolve().parents[3]
DIGEST = f"sha256:{'a' * 64}"


class Registry(ThreadingHTTPServer):
    """Serves the images of a folder in OCI's layout, under any name."""

    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Request)
        self.folder, self.tags, self.address = folder, {}, f"127.0.0.1:{self.server_port}"

    def push(self, tag, text):
        """Return the digest of a new image with this tag."""
        self.tags[tag] = images.write(self.folder, [images.layer({"app": text})], Cmd=["/app", text])
        return self.tags[tag]


class Request(BaseHTTPRequestHandler):
    def do_GET(self):
        name = self.path.rpartition("/")[2]
        blob = self.server.folder / "blobs" / self.server.tags.get(name, name).replace(":", "/")
        found = blob.is_file() or self.path == "/v2/"
        unknown = json.dumps(
            {"errors": [{"code": "MANIFEST_UNKNOWN", "message": "manifest unknown"}]}
        ).encode()
        self.send_response(200 if found else 404)
        self.send_header(
            "Content-Type", "application/vnd.oci.image.manifest.v1+json" if found else "application/json"
        )
        self.end_headers()
        self.wfile.write(blob.read_bytes() if blob.is_file() else unknown)

    def log_message(self, *_):
        pass


@pytest.fixture
def registry(tmp_path, monkeypatch):
    with Registry(tmp_path / "registry") as server:
        settings = tmp_path / "home/.config/containers/registries.conf"
        settings.parent.mkdir(parents=True)
        settings.write_text(f'[[registry]]\nlocation = "{server.address}"\ninsecure = true\n')
        monkeypatch.setenv("HOME", str(tmp_path / "home"))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def command_of(reference, lock, cache):
    (release,) = make_all([App("shop", "image", reference, image={"lock": str(lock)})], Cache(cache))
    return json.loads(Path(release.archive).read_text())["image"]["command"]


def test_a_tag_that_has_moved_changes_nothing_until_it_is_pulled(registry, tmp_path):
    reference, lock = f"{registry.address}/shop:1", tmp_path / "images.lock"
    first = registry.push("1", "first")
    assert command_of(reference, lock, tmp_path / "ann") == ["/app", "first"]
    second = registry.push("1", "second")
    assert command_of(reference, lock, tmp_path / "bob") == ["/app", "first"]
    assert image_locks.update([reference], lock) == {reference: (first, second)}
    assert command_of(reference, lock, tmp_path / "bob") == ["/app", "second"]


def test_a_missing_tag_changes_no_lock(registry, tmp_path):
    registry.push("1", "first")
    lock = tmp_path / "images.lock"
    with pytest.raises(ReleaseError, match=r"manifest unknown.*correct the name, the tag"):
        command_of(f"{registry.address}/shop:2", lock, tmp_path / "cache")
    with pytest.raises(ImageError):
        image_locks.update([f"{registry.address}/shop:{tag}" for tag in "12"], lock)
    assert not lock.exists()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_lock_that_was_saved_on_windows(tmp_path, encoding):
    (tmp_path / "lock").write_text(f"# mine\n\nshop:1\t{DIGEST} \n", encoding=encoding, newline="\r\n")
    assert image_locks.locked("shop:1", tmp_path / "lock") == f"shop:1@{DIGEST}"


@pytest.mark.parametrize(
    ("line", "problem"),
    [("=======", "line 2, is no image"), (f"shop:1 sha256:{'b' * 64}", "two digests for shop:1")],
)
def test_a_lock_that_was_not_merged_is_refused(tmp_path, line, problem):
    (tmp_path / "lock").write_text(f"shop:1 {DIGEST}\n{line}\n")
    with pytest.raises(ImageError, match=problem):
        image_locks.locked("shop:1", tmp_path / "lock")


def test_the_command(registry, tmp_path):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(ROOT / "collections")
    project, reference = tmp_path / "project", f"{registry.address}/shop:1"

    def tandem(*words, folder=project):
        command = [sys.executable, "-m", "tandem_cli", *words]
        done = subprocess.run(
            command, cwd=folder, env=environment, capture_output=True, text=True, check=False
        )
        return done.returncode, done.stdout + done.stderr

    shutil.copytree(ROOT / "examples/flask", tmp_path / "app")
    options = ["--name=shop.example.org", "--hosts=192.0.2.10", "--operators=192.0.2.0/24", "--app=app"]
    code, shown = tandem("new", "project", *options, folder=tmp_path)
    assert code == 0, shown
    entry = {"image": reference, "hosts": "app", "port": 5100, "routes": ["/"]}
    (project / "inventory/group_vars/all/services.yml").write_text(json.dumps({"services": {"shop": entry}}))
    digest = registry.push("1", "first")
    assert f"{reference}: not locked -> {digest[:19]}" in tandem("pull", "--check")[1]
    code, shown = tandem("pull", "shpo")
    assert code and "write shop" in shown and not (project / "images.lock").exists()
    assert "Next: commit images.lock" in tandem("pull", "shop")[1]
    assert image_locks.read(project / "images.lock") == {reference: digest}
    assert "is up to date" in tandem("pull")[1]
