"""When a standby asks the primary and the backups for WAL. tests/unit/failover shows that it gets it."""

import os
import subprocess
import time

import pytest

from tests.support.playbook import ROOT

SCRIPT = ROOT / "roles/postgres/files/fetch_wal"
SEGMENT = "000000010000000000000009"


def fetch(folder, file=SEGMENT):
    """Run it on a host without Postgres: it complains if it gets as far as asking the primary."""
    command = ["sh", str(SCRIPT), file, "pg_wal/RECOVERYXLOG", "30"]
    (folder / "pg_wal").mkdir(exist_ok=True)
    done = subprocess.run(
        command,
        cwd=folder,
        env={"XDG_RUNTIME_DIR": str(folder), "PATH": "/usr/bin:/bin"},
        capture_output=True,
        check=False,
    )
    assert done.returncode == 1
    return done.stderr


@pytest.mark.parametrize(
    "before",
    [
        pytest.param(None, id="the first time"),
        pytest.param((-29, -1), id="not long enough"),
        pytest.param((-500, -61), id="it has streamed meanwhile"),
        pytest.param((500, 500), id="the clock was wrong"),
        pytest.param((), id="the power was lost"),
    ],
)
def test_nobody_is_asked_while_a_failover_may_begin(tmp_path, before):
    if before is not None:
        times = [str(int(time.time()) + seconds) for seconds in before]
        (tmp_path / "not-streaming").write_text(" ".join(times))
    assert fetch(tmp_path) == b""
    began, last = map(int, (tmp_path / "not-streaming").read_text().split())
    assert -1 <= time.time() - last < 10
    assert 0 <= last - began <= 30


@pytest.mark.parametrize(
    ("file", "written", "waits_again"),
    [
        pytest.param(SEGMENT, -5, True, id="it has streamed"),
        pytest.param("000000010000000000000008", -5, True, id="it has streamed to the end of a segment"),
        pytest.param(SEGMENT, -15, False, id="it has not"),
        pytest.param("00000002.history", -5, False, id="the primary has only sent a history"),
        pytest.param(SEGMENT, 500, False, id="the clock was wrong"),
    ],
)
def test_streaming_between_two_calls_begins_the_wait_again(tmp_path, file, written, waits_again):
    now, state = int(time.time()), tmp_path / "not-streaming"
    state.write_text(f"{now - 45} {now - 10}\n")
    os.utime(state, (now - 10, now - 10))
    (tmp_path / "pg_wal").mkdir()
    (tmp_path / "pg_wal" / file).touch()
    os.utime(tmp_path / "pg_wal" / file, (now + written, now + written))
    fetch(tmp_path)
    began, last = map(int, state.read_text().split())
    assert began == (last if waits_again else now - 45)


def test_a_fetched_segment_does_not_begin_the_wait_again(tmp_path):
    # The primary has no segment, and the backups have all. The pause is longer than a tick of the files' clock.
    for name, text in {"postgres": "", "psql": "echo 0", "pgbackrest": 'sleep 0.05; echo "$3" >"$4"'}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    script = SCRIPT.read_text().replace("/usr/lib/postgresql/17/bin", ".").replace("/usr/bin/", "./")
    environment = {"XDG_RUNTIME_DIR": ".", "PATH": ".:/usr/bin:/bin"}
    now = int(time.time())
    (tmp_path / "not-streaming").write_text(f"{now - 45} {now}\n")
    (tmp_path / "pg_wal").mkdir()
    for file in (SEGMENT, "00000001000000000000000A"):
        command = ["sh", "-c", script, "fetch_wal", file, f"pg_wal/{file}", "30"]
        subprocess.run(command, cwd=tmp_path, env=environment, check=True)
        assert (tmp_path / "pg_wal" / file).read_text() == f"{file}\n"


def test_histories_come_from_the_primary(tmp_path):
    assert fetch(tmp_path, "00000002.history") == b""
    assert not (tmp_path / "not-streaming").exists()
