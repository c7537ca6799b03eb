# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The secrets of a service, and where the controller keeps them."""

from __future__ import annotations

from typing import NotRequired, TypedDict

from .entries import Catalog
from .service import Secret, Service
from .service_names import internal_credentials, internal_token


class SecretView(TypedDict):
    """A credential of a process. `path`: in the secret store. `public`: only the public half. `user`: its account."""

    name: str
    path: str
    kind: str
    public: bool
    user: NotRequired[str]


def secret_view(service: str, secret: Secret, catalog: Catalog) -> SecretView:
    """Return where the controller keeps a secret, and what it is; a part's are those of its parent."""
    if secret.public_of is not None:
        return {
            "name": secret.name,
            "path": catalog.secret_path(secret.public_of),
            "kind": "ec-p256",
            "public": True,
        }
    return {
        "name": secret.name,
        "path": catalog.secret_path(f"{service}/{secret.name}"),
        "kind": secret.kind or "random",
        "public": False,
    }


def internal_tokens(name: str, service: Service) -> list[SecretView]:
    """Return the tokens of calls to paths below /internal/: a web service's own, and those of the services it calls."""
    return [
        {"name": credential, "path": internal_token(called), "kind": "random", "public": False}
        for credential, called in internal_credentials(name, service).items()
    ]
