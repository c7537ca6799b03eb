"""The program of the role backup_copy, without restic and without a store."""

import importlib.util
import json
from subprocess import CompletedProcess

from tests.unit.backup_copy.host import CLIENT, SOURCE


def test_only_the_program_stops_the_backups():
    assert "tandem-backup." not in (SOURCE.parents[1] / "tasks/fetch.yml").read_text()


def test_a_backup_that_ends_during_the_copy_is_not_copied_in_part(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(CLIENT.parent)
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
