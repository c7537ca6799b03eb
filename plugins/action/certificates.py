# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Issue the certificates of a host that are due, in the controller's store alone (see modules/certificates.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.other_plugins import lookup, secret_lookup
from ..plugin_utils.secrets import signing
from ..plugin_utils.secrets.authority import CERTIFICATE, ISSUED, KEY
from ..plugin_utils.secrets.private_files import locked
from ..plugin_utils.secrets.store import SecretError, Store

OPTIONS = {
    "items": {"type": "list", "elements": "dict", "default": []},
    "directory": {"type": "str", "required": True},
    "ca_name": {"type": "str", "required": True},
    "ca_valid_days": {"type": "int", "required": True},
    "valid_days": {"type": "int", "required": True},
    "renew_days": {"type": "int", "required": True},
}


class ActionModule(ActionBase):
    """The action of `tandem.platform.certificates`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return what was due, and why."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, given = self.validate_argument_spec(argument_spec=OPTIONS)
        host = variables["inventory_hostname"]
        store = secret_lookup(self).store(variables, given["directory"])
        days = {name: given[name] for name in ("valid_days", "renew_days")}
        options = {"variables": variables, "directory": str(store.directory), "host": host, **days}
        due = partial(lookup(self, "tandem.platform.certificates_due").run, **options)
        try:
            authority = "".join(due([]))
            if authority and not self._task.check_mode:
                authority = create_authority(store, given, lambda: "".join(due([])))
            items = due(given["items"]) if given["items"] else []
            for item in () if self._task.check_mode else items:
                issue(store, host, item, given["valid_days"])
        except SecretError as error:
            raise AnsibleActionFail(str(error)) from None
        reasons = {item["name"]: item["reason"] for item in items}
        return {**result, "changed": bool(authority or items), "authority": authority, "issued": reasons}


def create_authority(store: Store, given: dict[str, Any], why_due: Callable[[], str]) -> str:
    """Create or renew the CA, and return why; an empty text if the process of another host was faster."""
    key = store.get(KEY, "ec-p256")
    with locked(store.place(KEY).parent):
        if reason := why_due():
            lifetime = timedelta(days=given["ca_valid_days"]) + signing.BACKDATED
            try:
                certificate = signing.sign_authority(signing.subject(given["ca_name"]), key, lifetime)
            except ValueError as error:
                raise SecretError(f"the platform CA can't be created: {error}") from None
            store.write(CERTIFICATE, certificate)
    return reason


def issue(store: Store, host: str, item: dict[str, Any], days: int) -> None:
    """Issue the certificate of an item, for the key that it has. Raises `SecretError`."""
    name = f"{ISSUED}{host}/{item['name']}"
    key, authority_key = store.get(f"{name}.key", "ec-p256"), store.get(KEY, "ec-p256")
    try:
        certificate = signing.sign_item(item, key, store.read(CERTIFICATE), authority_key, days)
    except ValueError as error:
        raise SecretError(f"the certificate {name} can't be issued: {error}") from None
    store.write(f"{name}.pem", certificate)
