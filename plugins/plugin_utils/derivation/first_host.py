# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The variables of the platform's first host, where a deployment reads them, for commands that edit the inventory."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.vault import EncryptedString, is_encrypted_file
from ansible.template import Templar, is_trusted_as_template

from ..controller.ansible_internals import load_inventory
from ..controller.yaml_source import place
from ..model.plain import Plainer
from ..problems import Report

PLAYBOOKS = Path(__file__).parents[3] / "playbooks"
CATALOG = ("services", "services_override")


def first_host(arguments: Sequence[str], names: Iterable[str]) -> dict[str, Any] | None:
    """Return the fields of the command's `FirstHost`; None if the group `platform` has no host.

    `arguments`: options of ansible-inventory. `names`: the variables to evaluate. Raises `AnsibleError` and `TooLarge`.
    """
    loader, inventory, hosts = load_inventory(arguments, str(PLAYBOOKS))
    members = inventory.get_groups_dict().get("platform")
    if not members:
        return None
    variables = {**hosts.raw_get(members[0]), "hostvars": hosts}
    evaluated = Plainer(Templar(loader, variables).template, AnsibleError, Report())
    written = Plainer(_as_written, AnsibleError, Report())
    own = dict(inventory.get_host(members[0]).vars)
    files = {name: found.path for name in CATALOG if (found := place(variables.get(name)))}
    encrypted = [name for name, path in files.items() if _is_encrypted(path)]
    return {
        "name": members[0],
        "file": own.pop("inventory_file", None),
        "own": {key: written.plain(key, value) for key, value in own.items() if key != "inventory_dir"},
        "values": {name: evaluated.plain(name, variables.get(name)) for name in names},
        "catalog": {
            name: written.plain(name, variables.get(name)) for name in CATALOG if name not in encrypted
        },
        "catalog_files": files,
    }


def _as_written(value: Any) -> Any:
    """Return a value with its expressions; None if a file would need the tag !vault or !unsafe for it."""
    is_unsafe = isinstance(value, str) and "{" in value and not is_trusted_as_template(value)
    return None if is_unsafe or isinstance(value, EncryptedString) else value


def _is_encrypted(path: str) -> bool:
    with Path(path).open("rb") as file:
        return bool(is_encrypted_file(file))
