# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keys of ``platform_logs``: where the hosts' logs are stored, and where the store's program comes from."""

from __future__ import annotations

import re
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from ..schema import Strict, wrong

VICTORIALOGS_RELEASES = "https://github.com/VictoriaMetrics/VictoriaLogs/releases/download"
URL = re.compile(r"https?://[^\s/]+(/[^\s/]+)*")


def _url(value: str) -> str:
    value = value.rstrip("/")
    if "@" in value:
        # The address itself is not repeated: it may hold a secret.
        raise wrong("contains a user or a password", "use a mirror that does not need them")
    if not URL.fullmatch(value):
        raise wrong(
            f"{value!r} is not the address of a mirror",
            "write it as https://mirror.example.org/victoria-logs",
        )
    return value


class Logs(Strict):
    """Where the hosts' logs are stored."""

    store: Annotated[
        Literal["victorialogs", "loki"],
        Field(
            description="`victorialogs`, or `loki` on hosts that can install [Grafana's "
            "packages](../how-to/logs.md#loki-instead-of-victorialogs).",
            examples=["store: victorialogs"],
        ),
    ] = "victorialogs"
    releases_url: Annotated[
        str,
        AfterValidator(_url),
        Field(
            description="A mirror of the [releases of VictoriaLogs](../how-to/logs.md#installation). Below it: "
            "`vVERSION/victoria-logs-linux-ARCHITECTURE-vVERSION.tar.gz`.",
            json_schema_extra={"x-default": "GitHub"},
        ),
    ] = VICTORIALOGS_RELEASES
