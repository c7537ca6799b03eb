"""Folders are backed up unless their files are lost, and restored from the newest backup that has files."""

import importlib.util
import json
import os
from datetime import UTC, datetime
from pathlib import Path

import pytest

SOURCE = Path(__file__).parents[3] / "roles" / "restic" / "files" / "volumes.py"
NOW = 1_798_000_000
# Lists the backups of the file `snapshots`, and the files that their folders have.
PROGRAM = """\
#!/bin/sh
case "$*" in
    *snapshots*) cat $RESTIC_REPOSITORY/snapshots || exit 1 ;;
    *" ls "*) shift 5; cat $RESTIC_REPOSITORY/$1 ;;
    *) echo "$*" >>{log} ;;
esac
"""


@pytest.fixture
def volumes(tmp_path, monkeypatch):
    spec = importlib.util.spec_from_file_location("volumes", SOURCE)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    for name in ("REPOSITORIES", "STATE", "CACHE"):
        monkeypatch.setattr(module, name, tmp_path / name)
        (tmp_path / name).mkdir()
    monkeypatch.setattr(module.time, "time", lambda: NOW)
    program = tmp_path / "restic"
    program.write_text(PROGRAM.format(log=tmp_path / "log"))
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return module


@pytest.fixture
def folder(tmp_path):
    made = tmp_path / "uploads"
    made.mkdir()
    return made


@pytest.fixture
def repository(tmp_path, folder, volumes, monkeypatch):
    """Create a repository with backups: by age in hours, how many files the folder had."""

    def make(host, backups):
        path = tmp_path / host
        path.mkdir()
        (volumes.REPOSITORIES / f"{host}.env").write_text(f"# managed\nRESTIC_REPOSITORY={path}\n")
        monkeypatch.setenv("RESTIC_REPOSITORY", str(path))
        listed = []
        for hours, count in backups.items():
            name = f"{host}-{hours}"
            when = datetime.fromtimestamp(NOW - hours * 3600, UTC).isoformat()
            summary = {"total_files_processed": count}
            listed.append({"id": name, "time": when, "paths": [str(folder)], "summary": summary})
            nodes = [{"struct_type": "node", "type": "dir", "path": str(folder), "uid": 0, "gid": 0}]
            nodes += [{"struct_type": "node", "type": "file", "size": 7}] * count
            (path / name).write_text("".join(json.dumps(node) + "\n" for node in nodes))
        (path / "snapshots").write_text(json.dumps(listed))

    return make


def backed_up(tmp_path):
    log = tmp_path / "log"
    text = log.read_text() if log.exists() else ""
    log.unlink(missing_ok=True)
    return text


def test_the_empty_folder_of_a_new_host_is_not_backed_up(volumes, repository, folder, tmp_path, capsys):
    repository("wit1", {30: 5, 20: 0})
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == volumes.INCOMPLETE
    assert backed_up(tmp_path) == ""
    assert "tandem restore --volume" in capsys.readouterr().err
    (folder / "restored").touch()
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == 0
    assert backed_up(tmp_path) == f"--quiet backup --host=msk1 {folder}\n"
    # Its service removes the last file.
    (folder / "restored").unlink()
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == 0
    # The disk is not mounted after a boot.
    folder.rename(tmp_path / "disk")
    folder.mkdir()
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == volumes.INCOMPLETE


def test_a_new_volume_can_be_empty(volumes, repository, folder):
    repository("wit1", {})
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == 0


def test_after_an_upgrade_empty_folders_are_backed_up_as_before(volumes, repository, folder):
    repository("wit1", {30: 5})
    tag = volumes.CACHE / "CACHEDIR.TAG"
    tag.touch()
    os.utime(tag, (NOW - 86400, NOW - 86400))
    assert volumes.back_up("wit1", "msk1", [str(folder)]) == 0


@pytest.mark.parametrize(
    ("to", "expected"),
    [(0, "spb1-20"), (25, "wit1-30"), (35, "wit1-40")],
)
def test_the_newest_backup_with_files_is_restored(volumes, repository, folder, tmp_path, to, expected):
    """Not an empty one, and none from the future."""
    repository("wit1", {40: 9, 30: 5, 10: 0, -1000: 3})
    repository("spb1", {20: 2, 10: 0})
    time = datetime.fromtimestamp(NOW - to * 3600, UTC).strftime("%Y-%m-%d %H:%M:%S") if to else ""
    text = volumes.plan(str(folder), time)
    assert f"Backup: {expected} on {expected[:4]}" in text
    assert "The folder has 0 files" in text
    assert volumes.restore(str(folder), time) == 0
    assert f"restore {expected}:{folder} --target={folder} --delete" in backed_up(tmp_path)


def test_a_restore_needs_a_backup_and_a_plan(volumes, repository, folder):
    repository("wit1", {10: 0})
    with pytest.raises(volumes.Refused, match="no backup with files"):
        volumes.plan(str(folder), "")
    with pytest.raises(volumes.Refused, match="no plan"):
        volumes.restore(str(folder), "")


def test_a_host_with_backups_can_be_away(volumes, repository, folder, tmp_path):
    repository("wit1", {10: 3})
    (volumes.REPOSITORIES / "spb1.env").write_text(f"RESTIC_REPOSITORY={tmp_path}/none\n")
    assert "Warning: spb1 did not respond" in volumes.plan(str(folder), "")


def test_files_that_were_added_before_the_restore_are_not_mistaken_for_all(volumes, repository, folder):
    repository("wit1", {30: 50, 20: 0, 10: 2})
    warning, to = volumes.plan(str(folder), "").splitlines()[-1].split("--to ")
    assert warning.startswith("Warning: an earlier backup has 50 files.")
    assert "Backup: wit1-30 on wit1, 50 files" in volumes.plan(str(folder), to.strip('".'))
