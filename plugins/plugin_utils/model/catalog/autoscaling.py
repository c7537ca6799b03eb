# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The settings of ``autoscale`` (docs/how-to/autoscale.md)."""

from __future__ import annotations

from typing import Annotated, Literal, TypedDict

from pydantic import Field

from ..schema import Strict

MOST_INSTANCES = 64  # of an entry on a host
MEASURE_COMMAND = "queue-length"  # of a consumer's console script: prints how many messages wait for it

Count = Annotated[int, Field(ge=1, le=MOST_INSTANCES)]


class Autoscale(Strict):
    """Between ``min`` and ``max`` instances on each host, one for every ``per_instance`` of ``metric``."""

    min: Annotated[Count, Field(description="Instances on each host that always run.")] = 1
    max: Annotated[
        Count,
        Field(
            description="The maximum on each host, up to 64. Ports and connections are reserved for it.",
            examples=["max: 4"],
        ),
    ]
    metric: Annotated[
        Literal["queue_length", "request_rate"],
        Field(
            description="`request_rate`: requests per second at the host's load balancer, needs `port`. "
            "`queue_length`: waiting messages, needs `consumes`.",
            examples=["metric: queue_length or request_rate"],
        ),
    ]
    per_instance: Annotated[
        int,
        Field(
            ge=1,
            le=1_000_000,
            description="The value of the metric that one instance can process; a whole number.",
            examples=["per_instance: 50"],
        ),
    ]


class AutoscaleView(TypedDict):
    """`measure`: the command that prints the length of the entry's queues; None if HAProxy counts requests."""

    min: int
    max: int
    metric: str
    per_instance: int
    measure: list[str] | None


def autoscale_view(autoscale: Autoscale | None, command: list[str] | None) -> AutoscaleView | None:
    """Return what a host's controller needs to know; ``command``: the entry's own."""
    if autoscale is None:
        return None
    measured = command if autoscale.metric == "queue_length" else None
    return {
        "min": autoscale.min,
        "max": autoscale.max,
        "metric": autoscale.metric,
        "per_instance": autoscale.per_instance,
        "measure": [measured[0], MEASURE_COMMAND] if measured else None,
    }
