# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Variables with which servers accept all headers that HAProxy forwards, such as large cookies."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

MAX_BYTES = 40960  # HAProxy's tune.bufsize; also in gunicorn.conf.py.j2
NODE = {"NODE_OPTIONS": f"--max-http-header-size={MAX_BYTES}"}
# Not options of the command, which older versions would refuse.
UVICORN = dict.fromkeys(
    ("UVICORN_H11_MAX_INCOMPLETE_EVENT_SIZE", "WEBSOCKETS_MAX_LINE_LENGTH"), str(MAX_BYTES)
)


def header_limits(view: Mapping[str, Any], release: Mapping[str, Any]) -> dict[str, str]:
    """Return the default variables of a service that Node.js or uvicorn serves; none for others."""
    if view["port"] is None:
        return {}
    is_uvicorn = any("uvicorn" in word for word in view["command"] or ())
    return (NODE if "node" in release.get("runtimes", {}) else {}) | (UVICORN if is_uvicorn else {})
