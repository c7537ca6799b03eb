# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""References to secrets in the environment of a service: ``${secret:NAME}``, where NAME is one of its credentials.

They are replaced when the environment is written for the hosts, so no other output contains the secret.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from urllib.parse import quote

REFERENCE = re.compile(r"\$\{secret:([^}]*)\}")
URL = re.compile(r"://[^\s\"'<>]*\Z")  # a URL that has not ended


def reference(credential: str) -> str:
    """Return a reference to a credential."""
    return f"${{secret:{credential}}}"


def referenced(value: str) -> list[str]:
    """Return the credentials to which a value refers."""
    return REFERENCE.findall(value)


def resolve(value: str, credentials: Mapping[str, str]) -> str:
    """Replace all references; in a URL, the secrets are percent-encoded. Raises KeyError for an unknown credential."""

    def secret(found: re.Match[str]) -> str:
        text = credentials[found[1]]
        return quote(text, safe="") if URL.search(value, 0, found.start()) else text

    return REFERENCE.sub(secret, value)
