# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The rules by which the kernel changes the addresses in `bind` and `connect` of an instance (docs/images.md#ports).

The container port becomes the instance's port on 127.0.0.1. Other ports move to an address that only this instance
has, and into the upper half of the ports, where the host has no listeners on all addresses and no capability is needed.

A rule is code that ends the hook if it applies. The first one that applies decides.
"""

from __future__ import annotations

import socket
import struct
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, ip_address

from .instructions import Code, Instruction, begin, if_different, if_equal, keep, proceed, read, write
from .instructions import Operation as Op
from .instructions import Register as R

OWN_ADDRESSES = IPv4Network("127.77.0.0/16")
UPPER_HALF = 0x8000  # the highest bit of a port
LOOPBACK, ANY = "127.0.0.1", str(IPv4Address(0))

# Offsets in the structures of <linux/bpf.h>.
PORT, TYPE, SOCKET = 24, 32, 64  # bpf_sock_addr
PRIORITY = 20  # bpf_sock
OPTION_SOCKET, OPTION_VALUE, OPTION_END, OPTION_LEVEL, OPTION_NAME, OPTION_LENGTH = 0, 8, 16, 24, 28, 32
SET_OPTION = 49  # the helper bpf_setsockopt
SOL_SOCKET, SO_PRIORITY, IPPROTO_IPV6, IPV6_V6ONLY = 1, 12, 41, 26
INT_BYTES = 4


def own_address(host_port: int) -> str:
    """Return the address of the other ports of the instance with this port on the host."""
    return str(OWN_ADDRESSES[host_port])


@dataclass(frozen=True)
class Ports:
    """`container`: what the program listens on. `host`: the instance's. `kept`: of the host's localhost, for clients.

    `loopback6`: where sockets that are only for IPv6 listen.
    """

    container: int
    host: int
    kept: tuple[int, ...] = ()
    loopback6: str = "::1"


@dataclass(frozen=True)
class Family:
    """The offsets of the words of an address in the context, and what makes an IPv4 address one of this family."""

    fields: tuple[int, ...]
    prefix: str

    def _words(self, address: str) -> list[tuple[int, int]]:
        packed = ip_address(address if ":" in address else self.prefix + address).packed
        return list(zip(self.fields, struct.unpack(f"<{len(self.fields)}I", packed), strict=True))

    def write(self, address: str) -> Code:
        """Replace the address."""
        return [step for field, word in self._words(address) for step in write(field, word)]

    def if_address(self, address: str, then: Code) -> Code:
        """Run `then` if the call has this address."""
        for field, word in self._words(address):
            then = if_equal(read(field), word, then)
        return then


IPV4, IPV6 = Family((4,), ""), Family((8, 12, 16, 20), "::ffff:")


def _if_port(port: int, then: Code) -> Code:
    return if_equal(read(PORT), socket.htons(port), then)


def _go_to(family: Family, address: str, port: int) -> Code:
    return [*family.write(address), *write(PORT, socket.htons(port)), *proceed()]


def only_tcp() -> Code:
    """Other protocols stay as they are."""
    return if_different(read(TYPE), socket.SOCK_STREAM, proceed())


def container_port(family: Family, ports: Ports) -> Code:
    """The container port is the instance's port on the host's loopback address."""
    return _if_port(ports.container, _go_to(family, LOOPBACK, ports.host))


def other_port(family: Family, ports: Ports) -> Code:
    """Any other port is in the upper half on the instance's own address."""
    upper = [*read(PORT), Instruction(Op.OR, value=socket.htons(UPPER_HALF)), *keep(PORT)]
    return [*family.write(own_address(ports.host)), *upper, *proceed()]


def free_port(family: Family, ports: Ports) -> Code:
    """The kernel chooses for port 0. Only localhost becomes the own address: clients bind to the others."""
    return _if_port(0, [*family.if_address(LOOPBACK, family.write(own_address(ports.host))), *proceed()])


def only_ipv6(ports: Ports) -> Code:
    """A socket for IPv6 alone can't have an IPv4 address. Its program has another socket for IPv4, which serves."""
    aside = [
        *_if_port(ports.container, _go_to(IPV6, ports.loopback6, ports.host)),
        *_go_to(IPV6, ports.loopback6, 0),
    ]
    priority = [
        Instruction(Op.LOAD_POINTER, R.RESULT, R.CONTEXT, SOCKET),
        Instruction(Op.LOAD, R.RESULT, R.RESULT, PRIORITY),
    ]
    return [*if_equal(priority, 1, aside), *IPV6.if_address("::1", aside)]


def kept_ports(ports: Ports) -> Code:
    """Clients reach these ports of the host, and the instance's own, which `getsockname` tells its program."""
    return [step for port in (*ports.kept, ports.host) for step in _if_port(port, proceed())]


def bind(family: Family, ports: Ports) -> Code:
    """Return the hook for `bind`."""
    return [
        *begin(),
        *only_tcp(),
        *free_port(family, ports),
        *(only_ipv6(ports) if family is IPV6 else ()),
        *container_port(family, ports),
        *other_port(family, ports),
    ]


def connect(family: Family, ports: Ports) -> Code:
    """Return the hook for `connect`: localhost is the instance itself."""
    local = [*container_port(family, ports), *kept_ports(ports), *other_port(family, ports)]
    # Listeners with a free port stay on ::1.
    half = [*read(PORT), Instruction(Op.AND, value=socket.htons(UPPER_HALF))]
    return [
        *begin(),
        *only_tcp(),
        *family.if_address(LOOPBACK, local),
        *family.if_address(ANY, local),
        *(if_equal(half, 0, IPV6.if_address("::1", local)) if family is IPV6 else ()),
        *proceed(),
    ]


def set_option() -> Code:
    """Return the hook for `setsockopt`. It copies `IPV6_V6ONLY`, which `bind` can't read, to the socket's priority."""
    copy = [
        Instruction(Op.LOAD, R.RESULT, R.SECOND),
        *if_different([], 0, [Instruction(Op.SET, value=1)]),
        Instruction(Op.STORE, R.STACK, R.RESULT, -INT_BYTES),
        Instruction(Op.LOAD_POINTER, R.FIRST, R.CONTEXT, OPTION_SOCKET),
        Instruction(Op.SET, R.SECOND, value=SOL_SOCKET),
        Instruction(Op.SET, R.THIRD, value=SO_PRIORITY),
        Instruction(Op.COPY_POINTER, R.FOURTH, R.STACK),
        Instruction(Op.MOVE_POINTER, R.FOURTH, value=-INT_BYTES),
        Instruction(Op.SET, R.FIFTH, value=INT_BYTES),
        Instruction(Op.CALL, value=SET_OPTION),
    ]
    if_complete = [
        Instruction(Op.LOAD_POINTER, R.SECOND, R.CONTEXT, OPTION_VALUE),
        Instruction(Op.LOAD_POINTER, R.THIRD, R.CONTEXT, OPTION_END),
        Instruction(Op.COPY_POINTER, R.FOURTH, R.SECOND),
        Instruction(Op.MOVE_POINTER, R.FOURTH, value=INT_BYTES),
        Instruction(Op.SKIP_IF_POINTER_IS_GREATER, R.FOURTH, R.THIRD, len(copy)),
        *copy,
    ]
    return [
        *begin(),
        *if_equal(read(OPTION_LEVEL), IPPROTO_IPV6, if_equal(read(OPTION_NAME), IPV6_V6ONLY, if_complete)),
        *write(OPTION_LENGTH, 0),  # the kernel takes the value from the program, whatever its length
        *proceed(),
    ]
