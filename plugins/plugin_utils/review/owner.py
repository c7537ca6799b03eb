# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Whether a host belongs to the platform of an inventory."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..secrets import comparison, first_format, identity
from ..secrets.store import SecretError, Store
from . import checkouts
from .description import digest
from .record import INVENTORY, Record, newest

NAMES = ("platform_name", "platform_public_names")


def check(host: str, answer: Mapping[str, Any], store: Store, names: Mapping[str, Any], folder: str) -> None:
    """Raise `SecretError` if a host belongs to another platform. It needs no recovery key.

    `answer`: of the module `secret_copy`. The id in the secret store decides. A store without one would get the secrets
    of any host whose recovery key the user has. Then `names` must fit: the values of `NAMES` in the inventory `folder`.
    """
    seen, own = {host: answer["seen"]}, identity.read(store.directory)
    comparison.check_platform(seen, own.platform if own else None)
    if store.place(first_format.AUTHORITY).exists():
        first_format.check(store, seen)
    if own is None and (key := _other(newest([answer.get("deployed", {})]), names, folder)):
        raise SecretError(
            f"{host} belongs to another platform, {comparison.deployment(seen)}: its {key} is not that of this "
            f"inventory. {comparison.UNCHANGED} correct its ansible_host. If it is this platform: tandem secrets join"
        )


def _other(record: Record, names: Mapping[str, Any], folder: str) -> str:
    """Return the setting that shows that a record is of another inventory; empty if none does."""

    def differs(key: str) -> bool:
        return key in names and key in record.settings and digest(names[key]) not in record.settings[key]

    if differs("platform_name"):
        return "platform_name"
    # Two projects can have the same name. A later commit can have other public names.
    commit = record.commits.get(INVENTORY)
    if differs("platform_public_names") and not (commit and checkouts.contains(folder, commit)):
        return "platform_public_names"
    return ""
