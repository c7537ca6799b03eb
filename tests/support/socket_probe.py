"""Try the socket hooks on this kernel, and print as JSON what each call gave.

Run it as root in a network namespace of its own: `unshare --net python3 socket_probe.py`, with the package
`socket_hooks` on Python's path. The tests compare the result with `CASES`.
"""

from __future__ import annotations

import errno
import importlib
import json
import os
import socket
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

CONTAINER, HOST, KEPT, OTHER, OWN = 80, 5100, 6432, 9000, "127.77.19.236"
UPPER, ANY, MPTCP = 32768, "0.0.0.0", 262
LOCAL, GROUP = "127.0.0.1", f"tandem-probe-{os.getpid()}"


class Sockets(ExitStack):
    """Sockets that are closed together."""

    def new(self, address: str, kind: int = socket.SOCK_STREAM, protocol: int = 0) -> socket.socket:
        """Return a socket of this address's family."""
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        made = self.enter_context(socket.socket(family, kind, protocol))
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return made

    def listen(self, address: str, port: int, *only_ipv6: int, protocol: int = 0) -> list[Any]:
        """Listen, and return where. `only_ipv6`: the values that `IPV6_V6ONLY` gets before."""
        made = self.new(address, protocol=protocol)
        for value in only_ipv6:
            made.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, value)
        made.bind((address, port))
        made.listen()
        return list(made.getsockname()[:2])

    def connect(self, address: str, port: int, *_listening: Any) -> int:
        """Connect, and return the port that was reached."""
        made = self.new(address)
        made.connect((address, port))
        return int(made.getpeername()[1])

    def reach(self, address: str, listening: list[Any]) -> str:
        """Connect to the port of a listener."""
        return "reached" if self.connect(address, listening[1]) == listening[1] else "another port"


def _udp(s: Sockets) -> list[Any]:
    made = s.new(ANY, socket.SOCK_DGRAM)
    made.bind((ANY, CONTAINER))
    return list(made.getsockname())


def _option(s: Sockets) -> int:
    made = s.new("::")
    made.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return made.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)


def _mptcp(s: Sockets) -> str:
    switch = Path("/proc/sys/net/mptcp/enabled")
    protocol = MPTCP if switch.exists() and int(switch.read_text()) else 0  # Go falls back to TCP, too
    s.listen("::", CONTAINER, 0, protocol=protocol)
    return s.reach("127.0.0.1", ["", HOST])


def _replaced(s: Sockets) -> list[Any]:
    attach(HOST + 1)
    return s.listen(ANY, CONTAINER)


# For each rule a call, and what it must give.
CASES: dict[str, tuple[Callable[[Sockets], Any], Any]] = {
    "bind: the container port is the instance's": (lambda s: s.listen(ANY, CONTAINER), ["127.0.0.1", HOST]),
    "bind: also for IPv6 and IPv4 in one socket": (
        lambda s: s.listen("::", CONTAINER),
        ["::ffff:127.0.0.1", HOST],
    ),
    "bind: also with MPTCP, as Go does": (_mptcp, "reached"),
    "bind: another port is on the own address": (lambda s: s.listen(LOCAL, OTHER), [OWN, OTHER + UPPER]),
    "bind: also one that the host has on all addresses": (lambda s: s.listen(ANY, 443), [OWN, 443 + UPPER]),
    "bind: a high port keeps its number": (lambda s: s.listen(ANY, 50051), [OWN, 50051]),
    "bind: a free port on localhost is on the own address": (lambda s: s.listen(LOCAL, 0)[0], OWN),
    "bind: a free port on all addresses stays": (lambda s: s.listen(ANY, 0)[0], ANY),
    "bind: a second socket for IPv6 alone": (
        lambda s: s.listen(ANY, CONTAINER) and s.listen("::", CONTAINER, 1),
        ["::1", HOST],
    ),
    "bind: the same for another port": (
        lambda s: s.listen(ANY, OTHER) and s.listen("::", OTHER, 1)[0],
        "::1",
    ),
    "bind: a socket that is no longer for IPv6 alone": (
        lambda s: s.listen("::", CONTAINER, 1, 0),
        ["::ffff:127.0.0.1", HOST],
    ),
    "bind: UDP stays": (_udp, [ANY, CONTAINER]),
    "connect: the container port": (lambda s: s.connect(LOCAL, CONTAINER, s.listen(ANY, CONTAINER)), HOST),
    "connect: another port": (lambda s: s.connect(ANY, OTHER, s.listen("::", OTHER)), OTHER + UPPER),
    "connect: from a socket for IPv6": (
        lambda s: s.connect(f"::ffff:{LOCAL}", OTHER, s.listen(ANY, OTHER)),
        OTHER + UPPER,
    ),
    "connect: ::1 with a fixed port": (lambda s: s.connect("::1", CONTAINER, s.listen(ANY, CONTAINER)), HOST),
    "connect: ::1 with a free port": (lambda s: s.reach("::1", s.listen("::1", 0)), "reached"),
    "connect: a free port": (lambda s: s.reach(LOCAL, s.listen(LOCAL, 0)), "reached"),
    "connect: the port that getsockname tells": (
        lambda s: s.reach(LOCAL, s.listen(ANY, CONTAINER)),
        "reached",
    ),
    "connect: a kept port of the host": (lambda s: s.connect(LOCAL, KEPT), KEPT),
    "connect: no other port of the host": (lambda s: s.connect(LOCAL, 443), "ECONNREFUSED"),
    "connect: other addresses stay": (lambda s: s.connect("127.0.0.2", 443), 443),
    "setsockopt: other options stay": (_option, 1),
    "attach: replaces the hooks": (_replaced, ["127.0.0.1", HOST + 1]),
}


def _cgroup(name: str) -> Path:
    mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    return Path(next(fields[1] for fields in mounts if fields[2] == "cgroup2"), name.lstrip("/"))


def attach(port: int) -> None:
    """Give the probe's cgroup the hooks of an instance with this port."""
    kernel, rules = (importlib.import_module(f"socket_hooks.{name}") for name in ("kernel", "rules"))
    kernel.attach(_cgroup(GROUP), rules.Ports(CONTAINER, port, (KEPT,)))


def _result(call: Callable[[Sockets], Any]) -> Any:
    try:
        with Sockets() as sockets:
            return call(sockets)
    except OSError as error:
        return errno.errorcode[error.errno or 0]


def main() -> None:
    """Listen as the host does, then make the calls in a cgroup with the hooks."""
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    own, group = _cgroup(Path("/proc/self/cgroup").read_text().rpartition("::")[2].strip()), _cgroup(GROUP)
    with Sockets() as of_host:
        for address, port in ((ANY, CONTAINER), (ANY, 443), (LOCAL, KEPT)):
            of_host.listen(address, port)
        group.mkdir()
        try:
            attach(HOST)
            (group / "cgroup.procs").write_text("0")
            print(json.dumps({name: _result(call) for name, (call, _) in CASES.items()}))
        finally:
            (own / "cgroup.procs").write_text("0")
            group.rmdir()


if __name__ == "__main__":
    main()
