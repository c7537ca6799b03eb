"""The files of an instance before its start."""

import pytest
from redis_agent import storage
from redis_agent.rules import Notes
from redis_agent.settings import Instance

NOTES = Notes(7, holds=True, complete=True)


@pytest.fixture
def instance(tmp_path):
    made = Instance("shop", tmp_path, tmp_path, tmp_path / "run")
    made.runtime.mkdir()
    (tmp_path / "users.acl").write_text("user default reset on #ab ~* +@all -@admin\n")
    fill(tmp_path / storage.PRESENT, NOTES)
    return made


def fill(folder, notes):
    folder.mkdir()
    (folder / storage.MANIFEST).touch()
    storage.write_notes(folder, notes)


def prepared(instance):
    storage.prepare(instance)
    return storage.read_notes(instance.data / storage.PRESENT)


@pytest.mark.parametrize("content", [b"", b"*1\r\n$3\r\na\0b\r\n", b"x" * storage.BLOCK_BYTES])
@pytest.mark.parametrize("zeros", [0, 1, 3 * storage.BLOCK_BYTES + 5])
def test_only_zeros_at_the_end_are_removed(instance, content, zeros):
    file = instance.data / storage.PRESENT / "appendonly.aof.1.incr.aof"
    file.write_bytes(content + bytes(zeros))
    assert prepared(instance) == NOTES
    assert file.read_bytes() == content


def test_a_copy_without_its_files_counts_as_empty(instance):
    (instance.data / storage.PRESENT / storage.MANIFEST).unlink()
    assert prepared(instance) == Notes()


def test_a_copy_that_has_not_reached_the_disk_is_not_complete(instance):
    (instance.data / storage.PRESENT / storage.UNFINISHED).touch()
    assert not prepared(instance).complete


def test_loaded_data_replaces_the_present_one_which_is_kept(instance):
    fill(instance.data / storage.NEXT, Notes(1007))
    assert prepared(instance) == Notes(1007)
    assert [storage.read_notes(folder) for folder in instance.data.glob("former-*")] == [NOTES]


def test_the_agent_does_not_overwrite_newer_notes(instance):
    storage.write_notes(instance.data / storage.PRESENT, Notes(6))
    assert prepared(instance) == NOTES
