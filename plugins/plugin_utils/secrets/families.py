# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What `tandem secrets rotate` can change, how old that is, and what a change means for users. Returns no values."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..problems import did_you_mean, listing
from . import authority, rotation, signing_keys
from .store import SecretError, Store

DAY = 24 * 3600
DATES = "rotation/dates"
RECOVERY_KEY = "recovery-key"
NOT_STORED = {"name": RECOVERY_KEY, "kind": "random"}

Secret = Mapping[str, str]


@dataclass(frozen=True)
class Family:
    """Secrets that are changed together.

    `names`: a regular expression of their names in the store. `kind`: only those of this kind. `kept`: old values are
    kept, because copies of backups need them. `before_revoke`: what has to happen outside of the platform until people
    revoke the old values; empty if they become invalid by themselves.
    """

    name: str
    names: str
    effect: str
    kind: str = ""
    kept: bool = False
    before_revoke: str = ""

    def has(self, secret: Secret) -> bool:
        """Return whether a secret is one of these."""
        return bool(re.fullmatch(self.names, secret["name"])) and self.kind in ("", secret["kind"])


SIGNING_KEYS = Family(
    "signing-keys",
    r"services/.+",
    "users stay logged in; services restart twice, one instance at a time",
    kind=signing_keys.KIND,
    before_revoke="the tokens of the old key expire after some minutes",
)
FAMILIES = (
    Family(RECOVERY_KEY, RECOVERY_KEY, "everybody who deploys needs the new key"),
    Family(
        "ca",
        r"ca/ca\.key",
        "all certificates are issued anew; browsers must trust the new CA if edges use it",
    ),
    Family("databases", r"postgres/.+", "services restart twice, one instance at a time"),
    Family(
        "valkey",
        r"valkey/.+|metrics/valkey_exporter|services/[^/]+/valkey_password",
        "services restart once; each cache restarts empty",
    ),
    Family("redis", r"redis/.+", "services with a Redis restart once, one instance at a time"),
    Family(
        "rabbitmq",
        r"rabbitmq/tandem|services/[^/]+/broker_password_\d+",
        "services with events restart twice, one instance at a time",
    ),
    Family("erlang-cookie", r"rabbitmq/erlang_cookie", "nothing restarts"),
    Family(
        "internal-tokens", r"services/[^/]+/internal_token", "services restart twice, one instance at a time"
    ),
    SIGNING_KEYS,
    Family("grafana", r"grafana/admin/.+", "the administrator logs in with the new password"),
    Family("logs", r"victorialogs/.+", "people who search logs log in with the new password"),
    Family(
        "backups",
        r"pgbackrest/cipher_pass|restic/.+",
        "all backups stay readable; the copy in an S3 store keeps its key",
        kept=True,
    ),
    Family(
        "api-clients",
        r"gateway/clients/.+",
        "clients need their new keys; the old ones are valid until --revoke",
        before_revoke="the client needs the new key: tandem secrets show {name}",
    ),
)


def select(name: str, known: Iterable[Secret]) -> dict[str, Family]:
    """Return the secrets to change, each with its family. Raises `SecretError`.

    `name`: names of families or secrets, separated by commas, or "all". `known`: all secrets, with `name` and `kind`.
    """
    families = {
        secret["name"]: family for secret in [*known, NOT_STORED] for family in FAMILIES if family.has(secret)
    }
    found: dict[str, Family] = {}
    for word in name.split(","):
        chosen = {
            secret: family for secret, family in families.items() if word in ("all", family.name, secret)
        }
        if not chosen:
            names = [*dict.fromkeys(family.name for family in families.values())]
            fix = did_you_mean(word, names, f"write one of {listing(names)}")
            raise SecretError(f"'{word}' can't be rotated. Next: {fix}")
        found |= chosen
    return found


def dates(store: Store) -> dict[str, float]:
    """Return when secrets were changed, in seconds of time.time(); "" is the age of all others, that of the first CA.

    The times of the files are those of this computer's copy.
    """
    if store.place(DATES).exists():
        return {name: float(at) for name, at in json.loads(store.read(DATES)).items()}
    return {"": authority.created(store)}


def note_date(store: Store, name: str) -> None:
    """Record that a secret was changed now."""
    known = dates(store) | {name: time.time()}
    store.write(DATES, json.dumps(known, indent=1, sort_keys=True).encode())


STATES = {
    "": "",
    "next": "; being changed: the new value is not used yet",
    "previous": "; the old value is still valid",
}


def described(store: Store, known: Iterable[Secret]) -> list[dict[str, Any]]:
    """Return for each family its name, age and phases, and what happens when it is changed."""
    known = [*known, NOT_STORED]
    changed, found = dates(store), []
    for family in FAMILIES:
        mine = [secret["name"] for secret in known if family.has(secret)]
        if mine:
            oldest = min(changed.get(name, changed[""]) for name in mine)
            found.append(
                {
                    "name": family.name,
                    "age_days": round((time.time() - oldest) / DAY),
                    "phases": sorted({rotation.phase(store, name) for name in mine} - {""}),
                    "effect": f"{family.effect[0].upper()}{family.effect[1:]}",
                }
            )
    return found


def overview(store: Store, known: Iterable[Secret]) -> list[str]:
    """Return a line for each family."""
    lines = []
    for family in described(store, known):
        states = "".join(STATES[phase] for phase in family["phases"])
        lines.append(f"{family['name']}: {family['age_days']} days old{states}. {family['effect']}")
    return lines
