# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keys of ``platform_gateway``: accepted tokens, and limits for callers; and what the routers check."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Annotated, TypedDict

from pydantic import AfterValidator, Field

from .. import names
from ..schema import Dumped, Strict, Words, wrong

MAX_REQUESTS = 1_000_000
MAX_PERIOD_S = 3600  # a reload of HAProxy resets the counters, so longer periods would be inaccurate
MAX_KEYS = 8
MAX_CLIENTS = 1000
# What may stand in HAProxy's configuration without quotes.
CLAIM = re.compile(r"[A-Za-z0-9][A-Za-z0-9._~:/@+-]{0,254}")
CLIENT_SECRETS = "gateway/clients"


def _claim(value: str) -> str:
    if not CLAIM.fullmatch(value):
        raise wrong(
            f"{value!r} is not a valid value of a claim",
            "use at most 255 letters, digits and . _ ~ : / @ + -, a letter or digit first",
        )
    return value


def _client(value: str) -> str:
    if not names.is_dns_label(value):
        raise wrong(
            f"{value!r} is not a client's name", "use a-z, 0-9 and -, at most 63 characters, as in partner-a"
        )
    return value


Claim = Annotated[str, AfterValidator(_claim)]


class Rate(Strict):
    """The maximum number of requests of a caller in ``per`` seconds."""

    requests: Annotated[
        int,
        Field(
            ge=1,
            le=MAX_REQUESTS,
            description="The maximum number in this time, up to 1 000 000.",
            examples=["requests: 100"],
        ),
    ]
    per: Annotated[
        int, Field(ge=1, le=MAX_PERIOD_S, description="Seconds, up to 3600.", examples=["per: 10"])
    ]


class TokenSettings(Strict):
    """Which access tokens (JWTs, ES256) the edges let through."""

    keys_of: Annotated[
        Words,
        Field(
            description="`SERVICE/SECRET` of the catalog, `kind: ec-p256`: the key that signs; or a list of them. "
            "During a [rotation](../how-to/secrets.md#rotate-the-key-that-signs-tokens), tokens of both keys are "
            "valid.",
            examples=["keys_of: users/jwt_key"],
        ),
    ]
    issuer: Annotated[
        Claim,
        Field(description="A token's `iss`, as the services expect it.", examples=["issuer: tandem-users"]),
    ]
    audience: Annotated[
        Claim,
        Field(description="A token's `aud`, as the services expect it.", examples=["audience: tandem-shop"]),
    ]


class RateLimits(Strict):
    """What holds for everybody: per client address, and per subject of a token."""

    address: Annotated[
        Rate | None,
        Field(description="For each client address; an IPv6 network of 64 bits counts as one address."),
    ] = None
    subject: Annotated[
        Rate | None,
        Field(description="For each subject of a verified token, with the same keys; needs `tokens`."),
    ] = None


class Gateway(Strict):
    """``platform_gateway``: without it, the edges check no tokens and limit nobody."""

    known_names: Annotated[
        bool,
        Field(
            description="`true`: services with `ingress: haproxy` and without `hostnames` receive only requests for "
            "the names in `platform_public_names`. `false`: also those for unknown names, which NGINX always refuses."
        ),
    ] = False
    tokens: Annotated[TokenSettings | None, Field(description="Accepted access tokens.")] = None
    limits: Annotated[
        RateLimits, Field(default_factory=RateLimits, description="How often a caller may send requests.")
    ]
    clients: Annotated[
        dict[Annotated[str, AfterValidator(_client)], Rate],
        Field(
            default_factory=dict,
            description="The quota of an API client, with the same keys, instead of the limit per address. The next "
            "run generates its key, and `tandem api-clients` shows the file.",
        ),
    ]


def client_secret(name: str) -> str:
    """Return where the controller keeps an API client's key, below the folder of secrets."""
    return f"{CLIENT_SECRETS}/{name}"


class TokensView(TypedDict):
    """The tokens that a router accepts. `secrets`: the paths of their keys in the secret store."""

    issuer: str
    audience: str
    secrets: list[str]


class ApiClientView(TypedDict):
    """A client with a key, and its quota: `requests` in `per` seconds."""

    name: str
    secret: str
    requests: int
    per: int


class GatewayView(TypedDict):
    """What a router checks."""

    tokens: TokensView | None
    limits: Dumped
    clients: list[ApiClientView]


def gateway_view(gateway: Gateway, secret_path: Callable[[str], str]) -> GatewayView:
    """Return what a router checks; secrets by their paths in the controller's folder, never their values."""
    tokens = gateway.tokens
    return {
        "tokens": {
            "issuer": tokens.issuer,
            "audience": tokens.audience,
            "secrets": [secret_path(key) for key in tokens.keys_of],
        }
        if tokens is not None
        else None,
        "limits": gateway.limits.model_dump(),
        "clients": api_clients(gateway),
    }


def api_clients(gateway: Gateway) -> list[ApiClientView]:
    """Return the API clients by name: where their keys are, and their quotas."""
    return [
        {"name": name, "secret": client_secret(name), "requests": rate.requests, "per": rate.per}
        for name, rate in sorted(gateway.clients.items())
    ]
