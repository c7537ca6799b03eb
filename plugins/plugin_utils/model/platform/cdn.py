# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""``platform_cdn``: the content delivery network in front of the edges."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator, Field

from ..schema import NetworkText, Strict, wrong

# Larger ones contain others' hosts, which could then send any client address. No CDN has such a large one.
LARGEST = {4: 8, 6: 16}


def _limited(value: str) -> str:
    length = int(value.rpartition("/")[2])
    if length < LARGEST[6 if ":" in value else 4]:
        raise wrong(f"{value!r} is too large", "write the networks that the CDN publishes")
    return value


def _header(value: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9-]+", value):
        raise wrong(f"{value!r} is not the name of a header", "write it as X-Forwarded-For")
    return value


Networks = list[Annotated[NetworkText, AfterValidator(_limited)]]


class Cdn(Strict):
    """Who may send requests to the edges, and how the CDN names the user's address."""

    networks: Annotated[
        Networks,
        Field(
            min_length=1,
            description="The networks from which the CDN sends requests. All other addresses get 403.",
            examples=["networks: [192.0.2.0/24]"],
        ),
    ]
    client_header: Annotated[
        str,
        AfterValidator(_header),
        Field(description="The header in which the CDN sends the address of the user."),
    ] = "X-Forwarded-For"
    allow: Annotated[
        list[NetworkText],
        Field(
            default_factory=list,
            description="Further networks that may send requests, such as your office. Their `client_header` is "
            "ignored. The platform's hosts are always allowed.",
        ),
    ]
    purge: Annotated[
        list[str],
        Field(
            default_factory=list,
            description="A command that purges the CDN, as a list of words. `tandem cache purge` runs it on "
            "the controller, in `platform_project_dir`, with the purged paths as further arguments.",
        ),
    ]
