# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The secrets that can't be generated again without a loss, and what hosts know of the keys among them."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping

AUTHORITY_KEY = "ca/ca.key"
FORMER = ".former"
# Only a rotation changes them. It keeps what they were in NAME.former.
KEYS = re.compile(
    r"(?P<name>ca/ca\.key|pgbackrest/cipher_pass|restic/.+?)(?P<part>\.(next|previous|former))?"
)
# Somebody may have provided a secret of the catalog, and a service may have encrypted its data with a generated one.
IRREPLACEABLE = re.compile(
    r"(ca|pgbackrest|restic|rotation)/.+|.+\.(next|previous|former)"
    r"|services/[^/]+/(?!(internal_token|valkey_password|broker_password_\d+)$).+"
)


def is_irreplaceable(name: str) -> bool:
    """Return whether something is lost with this secret. The platform can replace all others."""
    return IRREPLACEABLE.fullmatch(name) is not None


def digest(key: bytes) -> str:
    """Return what tells a key from others, and does not reveal it."""
    return hashlib.sha256(b"tandem key\0" + key.strip()).hexdigest()[:16]


def histories(contents: Mapping[str, bytes]) -> dict[str, list[str]]:
    """Return for the CA and each key of backups the digests of all its values, the present one last."""
    found = {}
    for name, value in contents.items():
        if (match := KEYS.fullmatch(name)) and not match["part"]:
            lines = contents.get(name + FORMER, b"").splitlines()
            # Of a former CA, the store keeps only the digest.
            former = [line.decode() if name == AUTHORITY_KEY else digest(line) for line in lines]
            found[name] = [*former, digest(value)]
    return found
