"""`tandem volume import`: a volume gets all files of an archive or none, and the command can be repeated."""

import gzip
import io
import json
import os
import pwd
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from ansible.errors import AnsibleError
from ansible_collections.tandem.platform.plugins.lookup.volume_archive import described
from ansible_collections.tandem.platform.plugins.module_utils.services import volume_import
from ansible_collections.tandem.platform.plugins.module_utils.services.volume_import import Import, Refused

ROOT = Path(__file__).resolve().parents[3]
USER = pwd.getpwuid(os.getuid()).pw_name
FILES = {"a": "1", "b/c": "2", "d": "3"}


class Killed(BaseException):
    """The process ends at once."""


def files(folder):
    return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


def packed():
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name, text in FILES.items():
            member = tarfile.TarInfo(f"./{name}")
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
    return content.getvalue()


def unpack(one):
    one.prepare()
    (one.staging / "b").mkdir()
    for name, text in FILES.items():
        (one.staging / name).write_text(text)


def whole(one):
    """Do what the playbook does."""
    if one.state() == "empty":
        unpack(one)
    if one.state() != "imported":
        one.finish(USER)
    one.clean()


@pytest.fixture(params=["missing", "empty", "mounted"])
def one(request, tmp_path, monkeypatch):
    folder = tmp_path / "srv/uploads"
    if request.param != "missing":
        folder.mkdir(parents=True)
    if request.param == "mounted":
        (folder / "lost+found").mkdir()
        (tmp_path / "mounts").write_text(f"36 35 98:0 / {folder} rw - ext4 /dev/sdb rw\n")
        monkeypatch.setattr(volume_import, "MOUNTS", tmp_path / "mounts")
    monkeypatch.setattr(os, "sync", lambda: None)
    return Import(folder, "checksum")


def failing(monkeypatch, number, error):
    """Let the rename with this number fail."""
    rename, calls = Path.rename, iter(range(100))

    def replaced(*paths):
        if next(calls) == number:
            raise error
        return rename(*paths)

    monkeypatch.setattr(Path, "rename", replaced)


def test_a_repetition_keeps_newer_files_and_another_archive_is_refused(one):
    whole(one)
    assert files(one.folder) == FILES and not one.private.exists()
    (one.folder / "a").write_text("newer")
    whole(one)
    assert files(one.folder) == FILES | {"a": "newer"}
    with pytest.raises(Refused, match="has files"):
        whole(Import(one.folder, "other"))


def test_an_interrupted_unpacking_is_not_used(one):
    unpack(one)
    (one.staging / "half").write_text("")
    assert one.state() == "empty"
    whole(one)
    assert files(one.folder) == FILES


@pytest.mark.parametrize("one", ["empty", "mounted"], indirect=True)
@pytest.mark.parametrize("number", range(3))
@pytest.mark.parametrize("error", [OSError, Killed])
def test_a_failed_rename_is_undone_and_a_killed_one_completed(one, monkeypatch, number, error):
    inode = one.folder.stat().st_ino  # what running services have mounted
    unpack(one)
    failing(monkeypatch, number, error)
    with pytest.raises(error):
        one.finish(USER)
    one.clean()
    assert error is Killed or files(one.folder) == {}
    whole(one)
    assert files(one.folder) == FILES and one.folder.stat().st_ino == inode


def test_what_the_service_writes_meanwhile_stays(one):
    unpack(one)
    one.folder.mkdir(exist_ok=True)
    (one.folder / "a").write_text("newer")
    with pytest.raises(Refused, match="has files"):
        one.finish(USER)
    one.clean()
    assert files(one.folder) == {"a": "newer"} and not one.private.exists()


def test_others_lose_access_and_targets_of_links_stay(one, tmp_path):
    (tmp_path / "outside").touch()
    (tmp_path / "outside").chmod(0o644)
    unpack(one)
    (one.staging / "b/c").chmod(0o644)
    (one.staging / "link").symlink_to(tmp_path)
    (one.staging / "b/link").symlink_to(tmp_path / "outside")
    one.finish(USER)
    assert [(one.folder / name).stat().st_mode & 0o7 for name in (".", "b/c", "b/link")] == [0, 0, 4]


def test_the_space_is_checked(one):
    one.check_space(1, 1)
    with pytest.raises(Refused, match="make room"):
        one.check_space(1, 2**60)


@pytest.mark.parametrize("size", [0, 512, 1024, 1100, 3072])
@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_an_archive_that_is_cut_off_is_refused(tmp_path, size, pack):
    file = tmp_path / "a.tar"
    file.write_bytes(pack(packed()))
    assert described(file)["unpacked"] == 3 * 4096
    file.write_bytes(pack(packed()[:size]) if size else b"")
    with pytest.raises(AnsibleError, match="is incomplete"):
        described(file)


def test_no_volume_changes_unless_all_hosts_have_unpacked(tmp_path):
    """The tasks of the playbook, with folders as hosts. `tar` fails on one of them."""
    (tmp_path / "a.tar").write_bytes(packed())
    for host in ("one", "two"):
        (tmp_path / host).mkdir()
    tar = tmp_path / "two/gtar"
    tar.write_text('#!/bin/sh\ntar "$@"\ncase "$*" in *--extract*) exit 2; esac\n')
    tar.chmod(0o755)
    own = f"{tmp_path}/{{{{ inventory_hostname }}}}"
    play = {"hosts": "all", "connection": "local", "gather_facts": False, "any_errors_fatal": True}
    play["environment"] = {"PATH": f"{own}:/usr/bin:/bin"}
    play["vars"] = {"file": f"{tmp_path}/a.tar", "found": {"folder": f"{own}/srv/uploads", "user": USER}}
    play["vars"] |= {"ansible_python_interpreter": sys.executable, "ansible_become": False}
    play["tasks"] = [{"ansible.builtin.include_tasks": str(ROOT / "playbooks/tasks/import_volume.yml")}]
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", "one,two", str(tmp_path / "play.yml")]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert "failed to unpack" in done.stdout and not list(tmp_path.glob("*/srv/*")), done.stdout
