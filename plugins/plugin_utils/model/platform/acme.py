# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""``platform_acme``: the server from which the edges request the certificate of the public names."""

from __future__ import annotations

import re
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from ..schema import Strict, wrong

LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"
# A shell reads both values.
DIRECTORY_URL = re.compile(r"https://[\w.:-]+(/[\w./~%-]*)?", re.ASCII)
ADDRESS = re.compile(r"[\w.+-]+@[\w.-]+", re.ASCII)
# Let's Encrypt's limit.
MOST_NAMES = 100


def _directory_url(value: str) -> str:
    if not DIRECTORY_URL.fullmatch(value):
        raise wrong(f"{value!r} is not the address of an ACME directory", f"write it as {LETS_ENCRYPT}")
    return value


def _email(value: str) -> str:
    if not ADDRESS.fullmatch(value):
        raise wrong(f"{value!r} is not a mail address", "write it as operators@example.org, or remove it")
    return value


class Acme(Strict):
    """Who issues the certificate, and the contact of the account."""

    directory_url: Annotated[
        str, AfterValidator(_directory_url), Field(description="The server's directory, with `https`.")
    ] = LETS_ENCRYPT
    email: Annotated[
        Annotated[str, AfterValidator(_email)] | None,
        Field(description="Contact of the account. Let's Encrypt does not need one."),
    ] = None
    challenge: Annotated[
        Literal["http-01", "dns-01"],
        Field(
            description="How the CA checks the names: by requests to port 80 (`http-01`), or by the platform's name "
            "servers (`dns-01`), for which all names must be in the zones of `platform_dns` or its `external_names`."
        ),
    ] = "http-01"
