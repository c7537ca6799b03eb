"""The job that keeps and checks the backups of volumes, with restic and with a program in its place."""

import importlib.util
import json
import os
from pathlib import Path

import pytest

SOURCE = Path(__file__).parents[3] / "roles" / "restic" / "files" / "volume_backups.py"
PROGRAM = """\
#!/bin/sh
echo "$*" >>{log}
case "$*" in *{failing}*) exit 1 ;; *snapshots*) echo "[]" ;; esac
"""


@pytest.fixture
def job():
    spec = importlib.util.spec_from_file_location("volume_backups", SOURCE)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


class Repositories:
    """The repositories of two hosts, of which one has a backup."""

    def __init__(self, job, folder):
        self.job, self.folder = job, folder
        snapshot = folder / "msk1" / "snapshots" / "abc"
        snapshot.parent.mkdir(parents=True)
        snapshot.write_text("12345")
        os.utime(snapshot, (1000, 1000))
        self.replace_restic("nothing")

    def replace_restic(self, failing):
        self.log = self.folder / "log"
        program = self.folder / "restic"
        program.write_text(PROGRAM.format(log=self.log, failing=failing))
        program.chmod(0o755)

    def check(self, maximum=0):
        self.log.write_text("")
        self.job.check(self.folder, Path("/keys"), ["msk1", "spb1"], 14, maximum)
        return self.log.read_text().splitlines()

    @property
    def state(self):
        return self.job.states(self.folder, ["msk1", "spb1"])

    @property
    def metrics(self):
        lines = (self.folder / "volumes.prom").read_text().splitlines()
        return dict(line.rsplit(" ", 1) for line in lines)


@pytest.fixture
def repositories(job, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return Repositories(job, tmp_path)


def test_each_new_backup_is_checked_once(repositories):
    steps = repositories.check()
    assert [line.split()[4] for line in steps] == ["unlock", "--no-lock", "check", "forget", "check"]
    assert all("--password-file=/keys/msk1" in line for line in steps)
    assert repositories.check() == []
    state = repositories.state
    assert (state["msk1"]["count"], state["msk1"]["stop"], state["msk1"]["stored"]) == (1, 1000, 5)
    assert state["msk1"]["verified"]["ok"]
    assert (state["spb1"]["count"], state["spb1"]["verified"]) == (0, {})
    assert repositories.metrics['tandem_backup_verified{volumes="msk1"}'] == "1"
    assert repositories.metrics['tandem_backup_count{volumes="spb1"}'] == "0"


def test_a_failed_check_removes_nothing_and_is_repeated(repositories):
    repositories.replace_restic("--read-data")
    assert not [line for line in repositories.check() if "forget" in line]
    assert "restic check failed" in repositories.state["msk1"]["verified"]["problem"]
    assert repositories.metrics['tandem_backup_verified{volumes="msk1"}'] == "0"
    repositories.replace_restic("nothing")
    assert repositories.check()
    assert repositories.state["msk1"]["verified"]["ok"]


def test_the_state_is_plain_data(repositories):
    repositories.check()
    assert json.loads(json.dumps(repositories.state)) == repositories.state


def test_passwords_are_hashed_as_htpasswd_does(job):
    assert job.user("msk1", b"password") == "msk1:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g="


def test_hosts_with_much_data_keep_it_for_less_time_before_the_store_is_full(job):
    stored = {"msk1": 700, "spb1": 50}
    assert job.windows(stored, 14, 0) == job.windows(stored, 14, 1000) == {"msk1": 14, "spb1": 14}
    assert job.windows({**stored, "msk1": 760}, 14, 1000) == {"msk1": 7, "spb1": 14}
    assert job.windows({"msk1": 90}, 1, 100) == {"msk1": 1}


def test_a_full_store_is_emptied_although_it_refuses_new_backups(repositories):
    repositories.check()
    folder = repositories.folder / "msk1" / "snapshots"
    old = folder / "old"
    old.write_text("1")
    os.utime(old, (1000 - 9 * 86400, 1000 - 9 * 86400))
    assert repositories.check(maximum=100) == []
    assert "--keep-within=7d" in repositories.check(maximum=7)[3]
    assert (repositories.folder / "measure").exists()


@pytest.mark.parametrize(("config", "kept"), [("encrypted", True), ("", False), (None, False)])
def test_a_repository_without_a_configuration_is_moved_away(job, repositories, tmp_path, config, kept):
    (tmp_path / "msk1/keys").mkdir()
    (tmp_path / "msk1/keys/abc").touch()
    if config is not None:
        (tmp_path / "msk1/config").write_text(config)
    job.repair(tmp_path, ["msk1", "spb1"])
    assert repositories.state["msk1"]["count"] == int(kept)
    assert len(list(tmp_path.glob(".damaged/msk1-*/snapshots/abc"))) == int(not kept)
