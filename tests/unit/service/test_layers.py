"""Layers of container images: what hosts unpack, and what hostile ones can't do."""

import gzip
import io
import os
import stat
import tarfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import layers

from tests.support.images import FOLDER, layer, member


def unpacked(folder, *packed):
    """Put layers on each other as a release does."""
    root = folder / "root"
    root.mkdir()
    for number, content in enumerate(packed):
        place = folder / f"layer{number}"
        place.mkdir()
        layers.unpack(io.BytesIO(content), place)
        layers.merge(place, root)
    return root


def tree(root):
    return {path.relative_to(root).as_posix() for path in root.rglob("*") if not path.is_dir()}


def test_upper_layers_replace_and_remove(tmp_path):
    root = unpacked(
        tmp_path,
        layer(
            {"a/x": "1", "a/y": "1", "b/x": "1", "c": "1", "d/x": "1"},
            [member("lib", tarfile.SYMTYPE, linkname="a")],
        ),
        layer({"a/.wh.x": "", "b/.wh..wh..opq": "", "b/z": "2", "c/x": "2", "d": "2", "lib/new": "2"}),
    )
    assert tree(root) == {"a/y", "b/z", "c/x", "d", "lib/new"}
    assert not (root / "lib").is_symlink()


def test_files_belong_to_the_host_and_are_shared(tmp_path):
    root = unpacked(
        tmp_path,
        layer(
            {"bin/sh": "x", "./etc/shadow": "x"},
            [
                member("bin/ash", tarfile.LNKTYPE, linkname="bin/sh"),
                member("bin/su", mode=0o4755, uid=1000, gid=42),
                member("private", mode=0o600, mtime=5),
                member("home", tarfile.DIRTYPE, mode=0o700),
                member("dev/sda", tarfile.BLKTYPE, devmajor=8),
                member("dev/fifo", tarfile.FIFOTYPE),
                member("shadow", tarfile.SYMTYPE, linkname="/etc/shadow"),
            ],
        ),
    )
    modes = {name: stat.S_IMODE((root / name).stat().st_mode) for name in ("bin/su", "private", "home")}
    assert modes == {"bin/su": 0o755, "private": 0o644, "home": 0o755}
    assert (root / "private").stat().st_mtime == 5
    assert (root / "bin/su").stat().st_uid == os.getuid()
    assert (root / "bin/ash").samefile(root / "bin/sh") and (root / "bin/sh").stat().st_nlink == 4
    assert not (root / "dev").exists()
    assert (root / "shadow").readlink() == Path("/etc/shadow")


@pytest.mark.parametrize(
    ("entries", "reason"),
    [
        ([member("../outside")], "leads out of it"),
        ([member("a/../../outside")], "leads out of it"),
        ([member("x", tarfile.LNKTYPE, linkname="../secret")], "leads out of it"),
        ([member("x", tarfile.LNKTYPE, linkname="/secret")], "which it does not have"),
        ([member("x", tarfile.LNKTYPE, linkname="x")], "which it does not have"),
        ([member("out", tarfile.SYMTYPE, linkname=".."), member("out/x")], "leads through out"),
        (
            [member("o", tarfile.SYMTYPE, linkname=".."), member("x", tarfile.LNKTYPE, linkname="o/secret")],
            "leads through o",
        ),
        ([member("file"), member("file/x")], "leads through file"),
        ([member("a/.wh...")], "removes a folder outside"),
        ([member(".wh..")], "removes a folder outside"),
        ([member("a" * 300)], "can't have"),
        ([member("/".join(["long"] * 1000))], "can't have"),
        ([member("x", pax_headers={"path": "a\0b"})], "can't have|can't be read"),
    ],
)
def test_hostile_entries_are_refused(tmp_path, entries, reason):
    (tmp_path / "secret").write_text("secret")
    (tmp_path / "secret").chmod(0o600)
    with pytest.raises(layers.LayerError, match=reason):
        unpacked(tmp_path, layer({}, entries))
    assert not (tmp_path / "outside").exists()
    assert (tmp_path / "secret").stat().st_nlink == 1
    assert stat.S_IMODE((tmp_path / "secret").stat().st_mode) == 0o600


@pytest.mark.parametrize("name", ["ü", "\udcff\udcfe", "a\nb", "-rf", "a b", "\u202e"])
def test_odd_names_are_kept(tmp_path, name):
    assert tree(unpacked(tmp_path, layer({f"d/{name}": "x"}))) == {f"d/{name}"}


def test_an_enormous_layer_is_refused_before_it_is_unpacked(tmp_path):
    head = member("zeros", size=10 * 1024**4).tobuf(tarfile.GNU_FORMAT)
    with pytest.raises(layers.LayerError, match="more than 4 GiB"):
        unpacked(tmp_path, gzip.compress(head + bytes(1024)))
    long = member("././@LongLink", tarfile.GNUTYPE_LONGNAME, size=3 * 1024**3).tobuf(tarfile.GNU_FORMAT)
    (tmp_path / "second").mkdir()
    with pytest.raises(layers.LayerError, match="has a header of"):
        unpacked(tmp_path / "second", gzip.compress(long + bytes(1024)))


def test_what_is_no_layer_is_refused(tmp_path):
    for content in (b"\x28\xb5\x2f\xfd....", b"no archive" * 100, gzip.compress(b"x" * 2000), b"\x1f\x8bxx"):
        with pytest.raises(layers.LayerError):
            layers.unpack(io.BytesIO(content), tmp_path)


def test_the_root_of_a_service_has_mount_points_and_links_to_the_host(tmp_path):
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "passwd").write_text("the host's")
    root = unpacked(
        tmp_path,
        layer(
            {"usr/share/zoneinfo/UTC": "x", "srv": FOLDER},
            [
                member("etc", tarfile.SYMTYPE, linkname=str(outside)),
                member("var", tarfile.SYMTYPE, linkname=str(outside)),
            ],
        ),
    )
    layers.complete(root)
    assert (root / "etc/passwd").readlink() == Path("/run/tandem/passwd")
    assert (root / "etc/hosts").readlink() == Path("/opt/tandem/host/etc/hosts")
    assert (outside / "passwd").read_text() == "the host's" and len(list(outside.iterdir())) == 1
    assert (root / "usr/share/zoneinfo/UTC").is_file()
    assert (root / "etc/ssl/certs/ca-certificates.crt").is_symlink()
    assert all((root / name).is_dir() for name in ("proc", "tmp", "var/tmp", "opt/tandem/host/usr"))
