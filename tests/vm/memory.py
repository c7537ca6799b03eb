"""Limit the memory of a lab host."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from lab import cgroups
from lab.paths import CGROUP

V1 = Path("/sys/fs/cgroup/memory")
"""Exists where the older hierarchy controls memory."""


@contextmanager
def limited(host: str, mib: int) -> Iterator[None]:
    """Let a running host use that much memory. Raises AssertionError if the kernel has killed a process for it."""
    limit = _limited_v1 if V1.is_dir() else _limited_v2
    with limit(host, str(mib * 1024**2)) as events:
        yield
        assert "oom_kill 0" in events.read_text().splitlines(), f"{mib} MiB are not enough"


@contextmanager
def _limited_v2(host: str, size: str) -> Iterator[Path]:
    group = cgroups.of_host(host)
    for above in (group.parent.parent, group.parent):
        (above / "cgroup.subtree_control").write_text("+memory")
    (group / "memory.max").write_text(size)
    try:
        yield group / "memory.events"
    finally:
        (group / "memory.max").write_text("max")


@contextmanager
def _limited_v1(host: str, size: str) -> Iterator[Path]:
    # Below the group of this process, whose own limit stays in force.
    own = V1 / Path("/proc/self/cgroup").read_text().split(":memory:/")[1].split("\n")[0]
    group = own / f"{CGROUP}-{host}"
    group.mkdir(exist_ok=True)
    (group / "memory.limit_in_bytes").write_text(size)
    for processes in cgroups.of_host(host).glob("**/cgroup.procs"):
        _move(processes.parent, group)
    try:
        yield group / "memory.oom_control"
    finally:
        while (group / "cgroup.procs").read_text():
            _move(group, own)
        group.rmdir()


def _move(source: Path, target: Path) -> None:
    for process in (source / "cgroup.procs").read_text().split():
        with suppress(ProcessLookupError):
            (target / "cgroup.procs").write_text(process)
