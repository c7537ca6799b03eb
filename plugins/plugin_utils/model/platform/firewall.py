# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""``platform_firewall``: who may connect to the hosts besides the platform itself."""

from __future__ import annotations

from collections.abc import Collection
from typing import Annotated, Literal

from pydantic import Field

from ...problems import Report, did_you_mean, listing, shown
from ..schema import NetworkText, Strict

EVERYWHERE = ("0.0.0.0/0", "::/0")


Port = Annotated[int, Field(ge=1, le=65535)]
Networks = Annotated[list[NetworkText], Field(min_length=1, examples=["[192.0.2.0/24]"])]


class Allow(Strict):
    """A port of something that the platform does not deploy."""

    port: Annotated[Port, Field(description="The port's number.", examples=["port: 8443"])]
    protocol: Annotated[Literal["tcp", "udp"], Field(description="`tcp` or `udp`.")] = "tcp"
    networks: Annotated[
        Networks,
        Field(
            default_factory=lambda: list(EVERYWHERE),
            description="Who may connect.",
            json_schema_extra={"x-default": "everyone"},
        ),
    ]
    groups: Annotated[
        list[str],
        Field(
            default_factory=lambda: ["platform"],
            description="Groups of hosts that have this port; `platform` is every host.",
        ),
    ]


class Firewall(Strict):
    """Rules for incoming connections. All that no rule allows is dropped."""

    enabled: Annotated[
        bool,
        Field(description="`false` removes the rules from all hosts, except those for copies and previews."),
    ] = True
    operators: Annotated[
        Networks,
        Field(
            default_factory=lambda: list(EVERYWHERE),
            description="Networks of the people and the controller that operate the platform: who may use SSH, "
            "Grafana and the log pages.",
            json_schema_extra={"x-default": "everyone"},
        ),
    ]
    ssh_port: Annotated[
        Port,
        Field(
            description="A port of SSH on all hosts. The port by which Ansible connects is open in any case."
        ),
    ] = 22
    isolation: Annotated[
        bool,
        Field(
            description="`true`: services connect only to what their entries name "
            "([Isolation](../how-to/firewall.md#isolation)). `false`: other connections are counted."
        ),
    ] = False
    allow: Annotated[
        list[Allow], Field(default_factory=list, description="Ports of software that Tandem does not deploy.")
    ]


def check_firewall(firewall: Firewall, groups: Collection[str], report: Report) -> None:
    """Refuse groups that the inventory does not have, and say that SSH is open to everyone if nobody decided it."""
    if firewall.enabled and "operators" not in firewall.model_fields_set:
        report.warn(
            "platform_firewall.operators is not set, so SSH, Grafana and the log pages are open to everyone. "
            "Write the networks of the operators and of the controller, as in [192.0.2.0/24]"
        )
    if firewall.isolation and not firewall.enabled:
        fix = "remove enabled: false, or isolation"
        report.refuse("platform_firewall.isolation", "needs the rules that enabled: false removes", fix)
    for number, allow in enumerate(firewall.allow):
        for group in allow.groups:
            if group not in groups:
                fix = did_you_mean(group, groups, f"write one of {listing(groups)}")
                report.refuse(f"platform_firewall.allow[{number}].groups", f"{shown(group)} is no group", fix)
