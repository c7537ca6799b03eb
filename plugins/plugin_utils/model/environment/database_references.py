# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""References to the database in the environment of a service, as in ``${database:host}``.

They are replaced for each process, so migrations get the owner, and instances the service's user.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from urllib.parse import urlencode

from ..catalog.secret_references import reference

REFERENCE = re.compile(r"\$\{database:([^}]*)\}")
PARTS = ("host", "port", "name", "user", "password", "jdbc_url")


def parts_of(url: str) -> dict[str, str]:
    """Return the values of all references, from the URL of a local port; none for a URL with several hosts."""
    found = re.fullmatch(
        r"postgresql://(?P<user>[^:]+):[^@]*@(?P<host>[^:/]+):(?P<port>\d+)/(?P<name>[^?]+)\?(?P<query>.*)",
        url,
    )
    if found is None:
        return {}
    parts, password = found.groupdict(), reference("database_password")
    options = parts.pop("query").replace("application_name=", "ApplicationName=")
    login = f"{urlencode({'user': parts['user']})}&password={password}"
    address = f"jdbc:postgresql://{parts['host']}:{parts['port']}/{parts['name']}"
    return {**parts, "password": password, "jdbc_url": f"{address}?{options}&{login}"}


def with_database(values: Mapping[str, str], url: str) -> dict[str, str]:
    """Return variables with their references replaced; the password becomes a reference to its secret.

    `url`: the platform's `DATABASE_URL` for the process, empty if it has none.
    """
    parts = parts_of(url)
    return {
        name: REFERENCE.sub(lambda found: parts.get(found[1], found[0]), value)
        for name, value in values.items()
    }
