# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""All secrets that a deployment needs, so that they exist before any host uses them."""

from __future__ import annotations

from typing import TypedDict

from ..component import Model
from ..components.backup_copy import provided_secrets_view
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView, internal_tokens, secret_view
from ..model.platform.gateway import api_clients, gateway_view
from .hosts import certificates_view

KEY = "ec-p256"


class NeededSecret(TypedDict):
    """A secret, by its path in the secret store."""

    name: str
    kind: str


def secrets_view(model: Model) -> list[NeededSecret]:
    """Return name and kind of each secret, in the order of their names."""
    kinds = {"ca/ca.key": KEY}
    kinds |= {name: "random" for component in model.components for name in component.passwords(model)}
    for name, service in model.catalog.services.items():
        kinds |= {secret["path"]: secret["kind"] for secret in _credentials(name, service, model)}
    if tokens := gateway_view(model.platform.gateway, model.catalog.secret_path)["tokens"]:
        kinds |= dict.fromkeys(tokens["secrets"], KEY)
    kinds |= {client["secret"]: "random" for client in api_clients(model.platform.gateway)}
    if model.platform.acme is not None:
        kinds["acme/account"] = KEY
    for owner, entry in provided_secrets_view(model).items():
        kinds |= {f"services/{owner}/{secret['name']}": secret["kind"] for secret in entry["secrets"]}
    for host in model.inventory.hosts.values():
        for item in certificates_view(host, model):
            if item["provided"] is None:
                kinds[f"certificates/{host.name}/{item['name']}.key"] = KEY
    return [{"name": name, "kind": kind} for name, kind in sorted(kinds.items())]


def _credentials(name: str, service: Service, model: Model) -> list[SecretView]:
    owner = service.part_of or name
    return [
        *(secret_view(owner, secret, model.catalog) for secret in service.secrets),
        *internal_tokens(name, service),
    ]
