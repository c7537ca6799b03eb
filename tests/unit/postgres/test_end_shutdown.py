"""Shutdowns of Postgres that would never end."""

import importlib.util
import os
import signal
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from apps.tests.support.postgres import Server
from tests.support.playbook import ROOT

SPEC = importlib.util.spec_from_file_location("end_shutdown", ROOT / "roles/postgres/files/end_shutdown.py")
end_shutdown = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(end_shutdown)


@pytest.mark.parametrize(
    ("seconds", "titles", "expected"),
    [
        (4, ["postgres: checkpointer"], None),
        (6, ["postgres: checkpointer"], signal.SIGQUIT),
        (6, ["postgres: checkpointer performing shutdown checkpoint"], signal.SIGINT),
        (6, ["postgres: checkpointer", "postgres: tandem_exporter postgres [local] idle"], signal.SIGINT),
        (6, ["postgres: checkpointer", "postgres: walsender"], signal.SIGINT),
        (6, ["postgres: checkpointer", "postgres: a a [local] idle waiting for 0/C0ED330"], signal.SIGQUIT),
    ],
)
def test_the_signal_follows_from_what_still_runs(seconds, titles, expected):
    assert end_shutdown.required(seconds, titles) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10\n/data\n1\n5432\n/run\n10.0.0.1\n  3  5\nstopping\n", (10, "stopping")),
        ("10\n/data\n1\n5432\n/run\n10.0.0.1\n  3  5\nready   \n", (10, "ready")),
        ("10\n/data\n", None),
    ],
)
def test_the_state_is_in_the_pid_file(tmp_path, text, expected):
    (tmp_path / "postmaster.pid").write_text(text)
    assert end_shutdown.state(tmp_path / "postmaster.pid") == expected
    assert end_shutdown.state(tmp_path / "none") is None


def test_the_archiver_may_try_once_after_the_last_checkpoint():
    archiver = {8: "postgres: archiver failed on 000000060000000000000030"}
    assert end_shutdown.archivers({7: "postgres: checkpointer", **archiver}) == []
    assert end_shutdown.archivers({9: "postgres: walsender", **archiver}) == [8]


@pytest.mark.parametrize("name", ["", "shop", "shop: msk"])
def test_processes_are_known_whatever_the_name_of_the_cluster(name):
    with Server.started() as server:
        with Path(server.data, "postgresql.conf").open("a") as configuration:
            configuration.write(f"cluster_name = '{name}'\narchive_mode = on\narchive_command = true\n")
        server.run("pg_ctl", "-D", server.data, "-l", f"{server.folder}/log", "-w", "restart")
        titles = end_shutdown.children(server.processes()[0]).values()
        assert {"postgres: checkpointer", "postgres: archiver"} <= set(titles)


def test_children_are_found_by_their_parent():
    process = subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE)
    try:
        assert f"{sys.executable} -c input()" == end_shutdown.children(os.getpid())[process.pid]
    finally:
        process.communicate(b"\n")


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("echo", ""),
        ("echo spb1", "Only 1024 MiB are free: the primary moves to spb1"),
        ("echo 'no route' >&2; exit 2", "The free space can't be reported: no route"),
        ("exec sleep 9", "The monitor does not respond"),
        ("cat; echo $*", None),
    ],
)
def test_the_free_space_is_reported(tmp_path, monkeypatch, script, expected):
    program = tmp_path / "psql"
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    monkeypatch.setattr(end_shutdown, "PSQL", str(program))
    monkeypatch.setattr(end_shutdown, "REPORT_TIMEOUT_SECONDS", 1)
    said = end_shutdown.report("msk1", 1 << 30, 2 << 30)
    if expected is None:
        assert end_shutdown.REPORT_SQL in said
        assert "--set=node=msk1 --set=free=1073741824 --set=needed=2147483648" in said
    else:
        assert said == expected


@pytest.mark.parametrize(
    ("disks", "expected"),
    [
        ({"data": (100, 30)}, (30, 10)),
        ({"data": (1000, 30)}, (30, 50)),
        ({"data": (100, 30), "data/pg_wal": (100, 20)}, (20, 10)),
    ],
)
def test_the_disk_with_the_least_space_counts(tmp_path, monkeypatch, disks, expected):
    for name in disks:
        (tmp_path / name).mkdir()
    usages = {
        tmp_path / name: SimpleNamespace(total=total, free=free) for name, (total, free) in disks.items()
    }
    monkeypatch.setattr(end_shutdown.shutil, "disk_usage", usages.get)
    assert end_shutdown.space(tmp_path / "data", 10) == expected
