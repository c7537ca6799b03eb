"""The first archive of a project is the only one, and nothing incomplete is kept."""

import socketserver
import threading

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream import download
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream.archive import (
    ChangedArchiveError,
    ProgramArchive,
    sha256,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream.checksums import Checksums
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream.download import DownloadError

from .conftest import NAME, pack


@pytest.fixture
def checksums(tmp_path):
    return Checksums(tmp_path / "checksums.txt")


@pytest.fixture
def archive(url, checksums, tmp_path):
    return ProgramArchive(url, "tool-prod", checksums, tmp_path / "cache")


@pytest.fixture
def target(tmp_path):
    return tmp_path / "program"


def test_the_first_archive_is_recorded_and_cached(archive, release, checksums, target):
    checksums.path.write_text("# mine\n")
    assert archive.program_sum is None
    assert archive.extract(target) is True
    assert target.read_text() == "#!/bin/sh\necho one\n"
    assert checksums.path.read_text().splitlines() == [
        "# mine",
        f"{sha256(release)}  {NAME}",
        f"{archive.program_sum}  tool-linux-amd64-v1.0.0/tool-prod",
    ]
    assert archive.program_sum == sha256(target)
    release.unlink()
    archive.check()
    assert archive.extract(target) is False


def test_another_archive_is_refused_with_both_sums(archive, release, checksums, target, tmp_path):
    archive.extract(target)
    first, recorded = sha256(release), checksums.path.read_text()
    release.write_bytes(pack(b"two"))
    elsewhere = ProgramArchive(archive.url, "tool-prod", checksums, tmp_path / "another-cache")
    with pytest.raises(ChangedArchiveError) as refused:
        elsewhere.extract(target)
    assert f"expected SHA-256: {first} ({checksums.path})" in str(refused.value)
    assert f"actual SHA-256:   {sha256(release)} ({archive.url})" in str(refused.value)
    assert checksums.path.read_text() == recorded
    assert list((tmp_path / "another-cache").iterdir()) == []


def test_a_damaged_copy_in_the_cache_is_replaced(archive, release, target, tmp_path):
    archive.extract(target)
    cached = tmp_path / "cache" / sha256(release)
    cached.write_bytes(b"damaged")
    archive.extract(target)
    assert cached.read_bytes() == release.read_bytes()


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"<html>Log in</html>", "is not an archive with tool-prod"),
        (pack(b"one")[:60], "is not an archive with tool-prod"),
        (pack(b"one", member="other"), "has no program tool-prod"),
    ],
)
def test_what_is_not_the_archive_is_not_recorded(
    archive, release, checksums, target, tmp_path, content, reason
):
    release.write_bytes(content)
    with pytest.raises(DownloadError, match=reason):
        archive.extract(target)
    assert not checksums.path.exists()
    assert list((tmp_path / "cache").iterdir()) == []


def test_a_missing_archive_is_reported_with_its_address(archive, release, target):
    release.unlink()
    for request in (archive.check, lambda: archive.extract(target)):
        with pytest.raises(DownloadError) as error:
            request()
        assert str(error.value) == f"{archive.url} answers with status 404"


def test_downloads_are_limited(url, target, monkeypatch):
    monkeypatch.setattr(download, "LARGEST_BYTES", 20)
    with pytest.raises(DownloadError, match="has more than"):
        download.download(url, target)


def test_an_incomplete_download_is_an_error(target):
    class Ends(socketserver.StreamRequestHandler):
        def handle(self):
            self.rfile.readline()
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 100\r\n\r\nhalf")

    with socketserver.TCPServer(("127.0.0.1", 0), Ends) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        with pytest.raises(DownloadError, match="ended after 4 of 100 bytes"):
            download.download(f"http://127.0.0.1:{server.server_address[1]}/x", target)


def test_the_proxy_of_the_environment_is_used(url, target, monkeypatch):
    address, _, name = url.rpartition("/")
    monkeypatch.setenv("http_proxy", address)
    monkeypatch.setenv("no_proxy", "")
    with pytest.raises(DownloadError, match="answers with status 404"):
        download.download(f"http://releases.invalid/{name}", target)


def test_the_system_is_not_asked_for_proxies(url, monkeypatch):
    """On macOS, that ends a process of Ansible."""
    monkeypatch.setattr("urllib.request.getproxies", lambda: pytest.fail("the system was asked"))
    download.check(url)
