# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Load the hooks into the kernel, and attach them to a cgroup: `bpf(2)`. They stay as long as the cgroup does."""

from __future__ import annotations

import ctypes
import os
import platform
import struct
from enum import IntEnum
from pathlib import Path

from . import rules
from .instructions import Code, assemble

SYSTEM_CALLS = {"x86_64": 321, "aarch64": 280}
LOAD, ATTACH = 5, 8
FOR_ADDRESSES, FOR_OPTIONS = 18, 25  # BPF_PROG_TYPE_CGROUP_SOCK_ADDR and _SOCKOPT


class Hook(IntEnum):
    """The values of `bpf_attach_type`."""

    BIND4 = 8
    BIND6 = 9
    CONNECT4 = 10
    CONNECT6 = 11
    SETSOCKOPT = 22


def load(ports: rules.Ports) -> dict[Hook, int]:
    """Return the file descriptors of all hooks. Raises `OSError`."""
    programs = {
        Hook.BIND4: rules.bind(rules.IPV4, ports),
        Hook.BIND6: rules.bind(rules.IPV6, ports),
        Hook.CONNECT4: rules.connect(rules.IPV4, ports),
        Hook.CONNECT6: rules.connect(rules.IPV6, ports),
        Hook.SETSOCKOPT: rules.set_option(),
    }
    return {hook: _load(hook, code) for hook, code in programs.items()}


def attach(cgroup: Path, ports: rules.Ports) -> None:
    """Give a cgroup these hooks, in the place of those that it has. Raises `OSError`."""
    target = os.open(cgroup, os.O_RDONLY)
    for hook, program in load(ports).items():
        _bpf(ATTACH, struct.pack("<III", target, program, hook))
        os.close(program)
    os.close(target)


def obstacle() -> str:
    """Return why this host's kernel does not take the hooks; "" if it does. Changes nothing."""
    try:
        for program in load(rules.Ports(80, 5000)).values():
            os.close(program)
    except OSError as error:
        return str(error)
    return ""


def _load(hook: Hook, code: Code) -> int:
    kind = FOR_OPTIONS if hook is Hook.SETSOCKOPT else FOR_ADDRESSES
    text, licence = ctypes.create_string_buffer(assemble(code)), ctypes.create_string_buffer(b"Apache-2.0")
    places = ctypes.addressof(text), ctypes.addressof(licence)
    # The gaps are for the verifier's log, the kernel's version, flags and a network device.
    return _bpf(LOAD, struct.pack("<IIQQ24x16s4xI", kind, len(code), *places, b"tandem_ports", hook))


def _bpf(command: int, attributes: bytes) -> int:
    library = ctypes.CDLL(None, use_errno=True)
    result = int(library.syscall(SYSTEM_CALLS[platform.machine()], command, attributes, len(attributes)))
    if result < 0:
        raise OSError(ctypes.get_errno(), f"bpf: {os.strerror(ctypes.get_errno())}")
    return result
