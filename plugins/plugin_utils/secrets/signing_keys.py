# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A key that signs, and its change without anybody noticing.

Beside the secret KEY, the present key, the store may have

- KEY.next: the private key that will be the present one. Everybody verifies with it already, nobody signs.
- KEY.previous: the public half of the key that was the present one. Nobody has its private half any more.
  Those of earlier keys may follow.

What is handed out for verifying are the public halves of all that are there. Each step can be repeated after whatever
stopped it.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..problems import did_you_mean, listing
from .store import SecretError, Store, generate, public_key
from .token_keys import public_keys

NEXT = ".next"
PREVIOUS = ".previous"
KIND = "ec-p256"


def public_halves(store: Store, name: str, private_pem: str) -> list[str]:
    """Return the public halves with which to verify, PEM; ``private_pem`` is the present key.

    Their order says nothing; it stays when the next key becomes the present one. Then most of those who verify have
    nothing to load anew at that moment. Raises `SecretError`.
    """
    found = {public_key(name, private_pem)}
    following = store.find(name + NEXT)
    if following is not None:
        found.add(public_key(name + NEXT, following))
    return sorted(found | _previous(store, name))


def _previous(store: Store, name: str) -> set[str]:
    """Return the public halves of earlier keys, PEM. Raises `SecretError`."""
    text = store.find(name + PREVIOUS)
    try:
        return set() if text is None else set(public_keys(text))
    except ValueError as error:
        raise SecretError(f"secret {name}{PREVIOUS}: {error}") from None


def secret_name(key: str, services: Mapping[str, Any]) -> str:
    """Return the name in the store of a key that is called SERVICE/SECRET in the catalog.

    ``services`` is the merged catalog. Raises `SecretError` for what is not a key of its own.
    """
    keys = sorted(
        f"{service}/{secret['name']}"
        for service, entry in services.items()
        for secret in entry["secrets"]
        if secret["kind"] == KIND
    )
    if key not in keys:
        fix = did_you_mean(key, keys, f"write SERVICE/SECRET, one of {listing(keys)}" if keys else "")
        raise SecretError(f"'{key}' is no key of the catalog (kind: {KIND}). Next: {fix}")
    service, _, name = key.partition("/")
    return f"services/{services[service].get('renamed_from') or service}/{name}"


@dataclass(frozen=True)
class SigningKey:
    """A key of the store; methods return whether they changed something."""

    store: Store
    name: str

    def prepare(self, least_seconds: float) -> bool:
        """Generate the next key, unless it exists.

        The previous one stays: the last rotation may have stopped before the service that signs was
        restarted. Refuses (`SecretError`) when
        that change is not so many seconds old: tokens of the previous key still count, and `switch` would end them.
        """
        if self.store.find(self.name + NEXT) is not None:
            return False
        changed = self.store.changed_at(self.name + PREVIOUS)
        age = None if changed is None else time.time() - changed
        if age is not None and age < least_seconds:
            raise SecretError(
                f"{self.name} was changed {age:.0f} s ago. Next: run tandem deploy, in case that the playbook was "
                f"interrupted; change it again when {least_seconds:.0f} s are over."
            )
        self.store.get(self.name, KIND)  # there may be none at all yet
        self.store.put(self.name + NEXT, generate(KIND))
        return True

    def switch(self, keep_earlier: bool = False) -> bool:
        """Activate the next key, and keep the public half of the one before; nothing without a next one.

        ``keep_earlier``: the tokens of earlier keys stay valid, too.
        """
        if self.store.find(self.name + NEXT) is None:
            return False
        present = public_key(self.name, self.store.get(self.name, KIND))
        earlier = _previous(self.store, self.name) if keep_earlier else set()
        self.store.put(self.name + PREVIOUS, "".join(sorted({present, *earlier})))
        self.store.rename(self.name + NEXT, self.name)
        return True

    def retire(self) -> bool:
        """Remove the previous key: its tokens become invalid. Refuses (`SecretError`) in the midst of a change."""
        if self.store.find(self.name + NEXT) is not None:
            raise SecretError(
                f"a change of {self.name} has begun. Next: finish it by running the playbook without retire."
            )
        return self.store.remove(self.name + PREVIOUS)

    def state(self) -> Sequence[str]:
        """Return what is there beside the present key: of ``next`` and ``previous``."""
        return [part[1:] for part in (NEXT, PREVIOUS) if self.store.find(self.name + part) is not None]
