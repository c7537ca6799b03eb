"""The uploader's positions and its order, with journals in memory. The scenario `journal_upload` has real ones."""

import importlib
from pathlib import Path
from types import SimpleNamespace

import pytest

FILES = Path(__file__).parents[3] / "roles/journal_upload/files"


class Ended(Exception):
    """The uploader has nothing to send."""


@pytest.fixture
def host(monkeypatch, tmp_path):
    """A host whose entries are bytes. A cursor counts them, and a batch has two."""
    monkeypatch.syspath_prepend(FILES)
    upload = importlib.import_module("journal_upload")
    found = SimpleNamespace(journals={}, sent=[], errors={}, program=upload, states=tmp_path, idle=[], now=0)

    def read(name, after, limit):
        entries = found.journals[name][int(after or 0) :][:limit]
        return entries, str(int(after or 0) + len(entries))

    def send(entries):
        if entries in found.errors:
            raise found.errors[entries]
        found.sent.append(entries)

    def sleep(_seconds):
        if not found.idle:
            raise Ended
        found.idle.pop(0)()
        (tmp_path / "journals").write_text("\n".join(found.journals))

    def run(rewind=0):
        (tmp_path / "journals").write_text("\n".join(found.journals))
        with pytest.raises((Ended, upload.StoreError)) as end:
            upload.run(SimpleNamespace(send=send), tmp_path / "journals", tmp_path, rewind)
        return end.type

    reader = SimpleNamespace(
        read=read,
        modified=lambda name: [len(found.journals[name])],
        rewind=lambda _name, cursor, seconds: cursor and str(int(cursor) - seconds),
    )
    monkeypatch.setattr(upload, "journal_reader", reader)
    monkeypatch.setattr(upload, "BATCH_BYTES", 2)
    monkeypatch.setattr(upload, "time", SimpleNamespace(sleep=sleep, monotonic=lambda: found.now))
    found.run = run
    return found


def test_a_busy_journal_does_not_delay_the_others(host):
    host.journals = {"busy": b"abcdef", "quiet": b"x"}
    host.run()
    assert host.sent == [b"ab", b"x", b"cd", b"ef"]


def test_a_restart_continues_before_the_last_accepted_entry(host):
    host.journals, host.errors = {"system": b"abcdef"}, {b"ef": host.program.StoreError()}
    assert host.run() is host.program.StoreError
    host.errors = {}
    host.run(rewind=1)
    assert host.sent == [b"ab", b"cd", b"de", b"f"]


def test_the_position_of_systemd_journal_upload_is_used(host):
    host.journals = {"system": b"abc"}
    (host.states / "system").mkdir()
    (host.states / "system/state").write_text("# This is private data. Do not parse.\nLAST_CURSOR=2\n")
    host.run()
    assert host.sent == [b"c"]


def test_new_entries_and_new_journals_are_sent_without_a_restart(host):
    host.journals = {"system": b"a"}
    host.idle = [lambda: host.journals.update(system=b"ab", users=b"u")]
    host.run()
    assert host.sent == [b"a", b"b", b"u"]


def test_a_refused_journal_is_tried_again_later_and_the_others_continue(host, capsys):
    host.journals, host.errors = {"bad": b"x", "good": b"abc"}, {b"x": host.program.Refused("code 400")}
    host.idle = [
        host.errors.clear,
        lambda: host.journals.update(good=b"abcd"),
        lambda: setattr(host, "now", host.program.RETRY_S),
    ]
    host.run()
    assert host.sent == [b"ab", b"c", b"d", b"x"]
    assert capsys.readouterr().err == "<3>The journal bad is not delivered: code 400\n"


def test_the_upload_continues_if_the_position_cannot_be_saved(host):
    host.journals = {"system": b"abc"}
    (host.states / "system/state.new").mkdir(parents=True)
    host.run()
    assert host.sent == [b"ab", b"c"]


def test_a_value_cannot_add_a_field(monkeypatch):
    monkeypatch.syspath_prepend(FILES)
    export = importlib.import_module("journal_reader").export
    assert export(b"MESSAGE=a=b") == b"MESSAGE=a=b\n"
    assert export(b"MESSAGE=a\n_UID=0") == b"MESSAGE\n\x08\0\0\0\0\0\0\0a\n_UID=0\n"
