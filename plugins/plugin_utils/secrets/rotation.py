# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Change a secret while it is in use: its old and its new value are valid together.

Beside the secret NAME, the store may have

- NAME.next: the new value. Everybody who checks the secret accepts it.
- NAME.previous: the old value, while NAME is the new one. It is still accepted, and so are earlier ones that nobody has
  revoked; one per line.
- NAME.former: keys of backups, one per line. Old copies of the backups need them.

A deployment follows each step, so each step can be repeated after whatever stopped it. Where a program accepts only one
password for a user, as Postgres and RabbitMQ do, the new one first belongs to a second, temporary user.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from .guarded import FORMER
from .store import Store, generate

NEXT = ".next"
PREVIOUS = ".previous"
TEMPORARY = ".next"  # ends the names of temporary users
# The platform sets these itself, also where the catalog has others.
LOGINS = ("BROKER_USER", "DATABASE_DSN", "DATABASE_READ_DSN")


def phase(store: Store, name: str) -> str:
    """Return "next" or "previous" while a secret is being changed, else an empty text."""
    found = (part for part in (NEXT, PREVIOUS) if store.changed_at(name + part) is not None)
    return next(found, "").removeprefix(".")


def accepted(store: Store, name: str) -> list[str]:
    """Return all valid values of a secret, which is created if it is missing. Raises `SecretError`.

    Their order does not change when the new value replaces the old one, and neither do files with them.
    """
    return sorted({store.get(name), *_values(store, name + NEXT), *_values(store, name + PREVIOUS)})


def _values(store: Store, name: str) -> list[str]:
    return [line for line in (store.find(name) or "").splitlines() if line]


def temporary(store: Store, name: str) -> str:
    """Return the password of the temporary user, or an empty text if there must be none. Raises `SecretError`."""
    match phase(store, name):
        case "next":
            return store.find(name + NEXT) or ""
        case "previous":
            return store.get(name)
    return ""


# How the lookup `tandem.platform.secret` returns values other than the present one.
VALID: dict[str, Callable[[Store, str], str]] = {
    "accepted": lambda store, name: "\n".join(accepted(store, name)),
    "next": lambda store, name: store.find(name + NEXT) or "",
    "previous": lambda store, name: store.find(name + PREVIOUS) or "",
    "former": lambda store, name: store.find(name + FORMER) or "",
    "first": lambda store, name: [*(store.find(name + FORMER) or "").split(), store.get(name)][0],
    "temporary": temporary,
}


def start(store: Store, name: str, kind: str = "random") -> None:
    """Create the new value."""
    store.put(name + NEXT, generate(kind))


def switch(store: Store, name: str, keep: bool = False) -> None:
    """Replace the old value by the new one, and keep the old one until the last step, or for ever."""
    old = store.get(name)
    if keep and old not in (former := (store.find(name + FORMER) or "").split()):
        store.put(name + FORMER, "".join(f"{value}\n" for value in [*former, old.strip()]))
    store.put(name + PREVIOUS, "\n".join(sorted({old, *_values(store, name + PREVIOUS)})))
    store.rename(name + NEXT, name)


def retire(store: Store, name: str) -> None:
    """Remove the old values."""
    store.remove(name + PREVIOUS)


def uses_temporary_user(phases: Mapping[str, str], complete: bool) -> bool:
    """Return whether services log in as the temporary user. `phases`: the values of the secret in each phase.

    A complete deployment has changed Postgres and RabbitMQ before. One of single services may run before or after that,
    and then needs the user that is valid in both cases.
    """
    return bool(phases["next"] if complete else phases["previous"] and not phases["next"])


def as_temporary(text: str, user: str) -> str:
    """Return a connection string or URL of the platform with the temporary user instead of this one."""
    return re.sub(
        rf"(?:(?<=\buser=)|(?<=://)){re.escape(user)}(?=\s|:\$\{{secret:|\Z)", user + TEMPORARY, text
    )


def with_temporary_user(view: Mapping[str, Any], user: str) -> dict[str, Any]:
    """Return the view of a service whose processes log in as the temporary user instead of this one.

    Migrations, and what people write in the catalog, keep their user.
    """

    def changed_value(name: str, value: str) -> str:
        return user + TEMPORARY if (name, value) == ("BROKER_USER", user) else as_temporary(value, user)

    defaults = {name: changed_value(name, value) for name, value in view["default_environment"].items()}
    own = {
        name: changed_value(name, value) if name in LOGINS else value
        for name, value in view["environment"].items()
    }
    changed = {**view, "default_environment": defaults, "environment": own}
    if lease := view.get("lease"):
        changed["lease"] = {**lease, "dsn": as_temporary(lease["dsn"], user)}
    return changed
