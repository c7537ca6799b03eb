# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The key `redis` of a catalog entry."""

from __future__ import annotations

from typing import Annotated, Any, Literal

from pydantic import AfterValidator, BeforeValidator, Field

from ..schema import Strict, wrong
from .values import HIGHEST_PORT, LOWEST_PORT, Size

LEAST_BYTES = 16 * 1024**2  # half of it can be taken by the backlog of the replication


def in_bytes(size: str) -> int:
    """Return a size such as 256M."""
    return int(int(size[:-1]) * 1024 ** " KMG".index(size[-1]))


def _memory(value: str) -> str:
    if in_bytes(value) < LEAST_BYTES:
        raise wrong(f"{value!r} is too little", "write 16M or more")
    return value


class Redis(Strict):
    """The Redis of a service and its parts."""

    memory: Annotated[
        Size,
        AfterValidator(_memory),
        Field(
            description="For keys and values. Each data host needs up to twice as much while it saves them."
        ),
    ] = "256M"
    evict: Annotated[
        bool,
        Field(
            description="When the memory is full, writes are rejected. `true`: the least recently used keys are "
            "removed instead, also jobs."
        ),
    ] = False
    fsync: Annotated[
        Literal["always", "everysec"],
        Field(
            description="`everysec`: writes don't wait for the disk. A power loss can then cost the last second."
        ),
    ] = "always"
    port: Annotated[
        Annotated[int, Field(ge=LOWEST_PORT, le=HIGHEST_PORT)] | None,
        Field(
            description="On loopback, and on the data hosts. A change interrupts it until its services have restarted.",
            json_schema_extra={"x-default": "from the service's name"},
        ),
    ] = None


def _switch(value: Any) -> Any:
    if isinstance(value, bool):
        return {} if value else None
    return value


RedisKey = Annotated[Redis | None, BeforeValidator(_switch)]
