# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Secrets of services that people provide, such as the key of an external API."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

from ...module_utils.times import iso
from ..problems import did_you_mean
from . import identity
from .private_files import files_of, write_private
from .store import PROVIDED, SecretError, Store

Services = Mapping[str, Mapping[str, Any]]


def secret_name(services: Services, service: str, name: str) -> str:
    """Return the path in the secret store of a secret that people may provide. Raises `SecretError`."""
    entry = _entry(services, service)
    known = {secret["name"]: secret for secret in entry["secrets"]}
    if name not in known:
        names = ", ".join(sorted(known)) or "none"
        raise SecretError(
            f"{service} has no secret '{name}' (it has: {names}). Next: add it to `secrets` of {service} in the catalog"
        )
    if known[name]["public_of"] or known[name]["kind"] == "ec-p256":
        raise SecretError(f"{service}/{name} is a generated key. Next: rotate it with rotate_signing_key")
    return _path(service, entry, name)


def _path(service: str, entry: Mapping[str, Any], name: str) -> str:
    """Return the path of a secret. That of a part is its service's, and a renamed service keeps its first name."""
    return f"services/{entry.get('renamed_from') or entry['part_of'] or service}/{name}"


def _entry(services: Services, service: str) -> Mapping[str, Any]:
    # Messages about the store have the first name.
    renamed = (
        entry for entry in services.values() if entry.get("renamed_from") == service and not entry["part_of"]
    )
    entry = services.get(service) or next(renamed, None)
    if entry is None:
        raise SecretError(f"there is no service '{service}'. Services: {', '.join(sorted(services))}")
    return entry


def save(store: Store, name: str, file: Path) -> bool:
    """Give a secret the content of a file; return whether it changed. Raises `SecretError`."""
    try:
        # Not read_text, which would change the ends of lines.
        value = file.read_bytes().decode()
    except UnicodeDecodeError:
        raise SecretError(
            "the value is not UTF-8 text. Next: save a text as UTF-8; encode other data, for example with base64"
        ) from None
    if not value.strip() or "\0" in value:
        raise SecretError("the value is empty or contains a NUL character")
    if store.find(name) == value:
        return False
    store.put(name, value)
    return True


def load(store: Store, name: str, file: Path) -> None:
    """Write a secret into a private file, nothing if there is none yet."""
    write_private(file, (store.find(name) or "").encode())


def show(store: Store, name: str, file: Path) -> None:
    """Write any secret of the store into a private file. Raises `SecretError` if there is none."""
    value = store.find(name)
    if value is None:
        near = did_you_mean(name, list(files_of(store.directory)), "list them with `tandem secrets list`")
        raise SecretError(f"there is no secret '{name}' in {store.directory}. Next: {near}")
    write_private(file, value.encode())


def load_recovery_key(store: Store, file: Path) -> None:
    """Write the recovery key of the store into a private file. Raises `SecretError` if there is none."""
    key = identity.key_of(store.directory)
    if key is None:
        known = identity.read(store.directory)
        raise SecretError(
            identity.no_key(store.directory) if known else "the first deployment creates the recovery key"
        )
    write_private(file, key.encode())


def described(store: Store, services: Services, selected: str = "") -> list[dict[str, Any]]:
    """Return the state of each secret of all services, or of one, without values. Raises `SecretError`."""
    if selected:
        services = {selected: _entry(services, selected)}
    found = []
    for service, entry in services.items():
        for secret in entry["secrets"]:
            changed = None if secret["public_of"] else store.changed_at(_path(service, entry, secret["name"]))
            absent = "missing" if secret["kind"] == PROVIDED else "pending"
            found.append(
                {
                    "service": service,
                    "name": secret["name"],
                    "state": "public_key" if secret["public_of"] else absent if changed is None else "set",
                    "changed": iso(changed),
                    "public_key_of": secret["public_of"] or None,
                }
            )
    return found


def listing(store: Store, services: Services, selected: str = "") -> list[str]:
    """Return a line for each secret of all services, or of one, without values. Raises `SecretError`."""
    lines = [f"{one['service']}/{one['name']}: {_state(one)}" for one in described(store, services, selected)]
    return lines or [f"{selected or 'The catalog'} has no secrets."]


def _state(secret: Mapping[str, Any]) -> str:
    if secret["changed"]:
        return f"changed {datetime.fromisoformat(secret['changed']):%Y-%m-%d %H:%M} UTC"
    return {
        "public_key": f"public key of {secret['public_key_of']}",
        "missing": f"missing. Next: tandem secrets set {secret['service']} {secret['name']}",
        "pending": "the next deployment generates it, unless you set it before",
    }[secret["state"]]
