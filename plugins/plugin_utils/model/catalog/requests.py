# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""How large and how long the requests of a service may be, and how many an instance gets at a time."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field

from ..schema import Strict, wrong
from .values import Seconds, Size

# WebSockets and event streams may be silent for this time (seconds); the roles nginx and haproxy have it as a default.
STREAM_SECONDS = 3600
# A request waits for up to 5 s for an instance (haproxy_queue_timeout_s), and its caller has to wait for longer.
SHORTEST_SECONDS = 10
UNITS = {"K": 1024, "M": 1024**2, "G": 1024**3}


def _idle(value: int) -> int:
    if value < SHORTEST_SECONDS:
        raise wrong(f"{value} s is too short", f"write {SHORTEST_SECONDS}s or more")
    return value


class Requests(Strict):
    """Limits for the requests of one service."""

    max_size: Annotated[
        Size | None,
        Field(
            description="The largest request that users can send, as in `200M`.",
            json_schema_extra={"x-default": "`1M`; with `ingress: haproxy` no limit"},
        ),
    ] = None
    idle_timeout: Annotated[
        Annotated[Seconds, AfterValidator(_idle)] | None,
        Field(
            description="How long a response may take to begin, and to continue, with `s`, `min`, `h`, as in `5min`; "
            "10 s to 24 h. WebSockets and event streams may always be silent for an hour.",
            json_schema_extra={"x-default": "`30s`"},
        ),
    ] = None
    concurrency: Annotated[
        Annotated[int, Field(ge=1, le=100_000)] | None,
        Field(
            description="The number of requests that one instance of a `command` gets at the same time; others wait. "
            "WebSockets and event streams do not count.",
            json_schema_extra={"x-default": "`16`; with gunicorn `threads`"},
        ),
    ] = None

    @property
    def max_bytes(self) -> int | None:
        """The largest request in bytes."""
        return int(self.max_size[:-1]) * UNITS[self.max_size[-1]] if self.max_size else None
