# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The instructions of BPF that the hooks need (https://docs.kernel.org/bpf/standardization/instruction-set.html)."""

from __future__ import annotations

import struct
from collections.abc import Sequence
from enum import IntEnum
from typing import NamedTuple


class Register(IntEnum):
    """The registers, by their use. A call changes all but `CONTEXT` and `STACK`."""

    RESULT = 0
    FIRST = 1  # argument of a call; at the start the context
    SECOND = 2
    THIRD = 3
    FOURTH = 4
    FIFTH = 5
    CONTEXT = 6
    STACK = 10


class Operation(IntEnum):
    """The opcodes. Values have 32 bits, pointers 64."""

    LOAD = 0x61  # destination = *(source + offset)
    LOAD_POINTER = 0x79
    STORE = 0x63  # *(destination + offset) = source
    SET = 0xB4  # destination = value
    OR = 0x44  # destination |= value
    AND = 0x54
    COPY_POINTER = 0xBF  # destination = source
    MOVE_POINTER = 0x07  # destination += value
    SKIP_IF_EQUAL = 0x16  # `offset` instructions, if destination == value
    SKIP_IF_DIFFERENT = 0x56
    SKIP_IF_POINTER_IS_GREATER = 0x2D  # if destination > source
    CALL = 0x85  # the kernel's helper with the number `value`
    EXIT = 0x95


class Instruction(NamedTuple):
    """One instruction. `value` has 32 bits."""

    operation: Operation
    destination: Register = Register.RESULT
    source: Register = Register.RESULT
    offset: int = 0
    value: int = 0


Code = list[Instruction]


def assemble(code: Sequence[Instruction]) -> bytes:
    """Return a program as the kernel of a little-endian processor takes it."""
    return b"".join(
        struct.pack("<BBhI", one.operation, one.source << 4 | one.destination, one.offset, one.value % 2**32)
        for one in code
    )


def begin() -> Code:
    """Keep the context where calls do not change it."""
    return [Instruction(Operation.COPY_POINTER, Register.CONTEXT, Register.FIRST)]


def proceed() -> Code:
    """End the hook. The system call continues with what is in the context."""
    return [Instruction(Operation.SET, Register.RESULT, value=1), Instruction(Operation.EXIT)]


def read(field: int) -> Code:
    """Put the field at this offset of the context into `RESULT`."""
    return [Instruction(Operation.LOAD, Register.RESULT, Register.CONTEXT, field)]


def keep(field: int) -> Code:
    """Put `RESULT` into a field of the context."""
    return [Instruction(Operation.STORE, Register.CONTEXT, Register.RESULT, field)]


def write(field: int, value: int) -> Code:
    """Put a value into a field of the context."""
    return [Instruction(Operation.SET, Register.RESULT, value=value), *keep(field)]


def if_equal(found: Code, value: int, then: Code) -> Code:
    """Run `then` if `found` leaves this value in `RESULT`."""
    return [*found, Instruction(Operation.SKIP_IF_DIFFERENT, offset=len(then), value=value), *then]


def if_different(found: Code, value: int, then: Code) -> Code:
    """Run `then` if `found` leaves another value in `RESULT`."""
    return [*found, Instruction(Operation.SKIP_IF_EQUAL, offset=len(then), value=value), *then]
