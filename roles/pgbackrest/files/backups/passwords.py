"""Passwords of roles stay as they are when the databases return to an earlier moment: services know no others."""

from __future__ import annotations

import json
from collections.abc import Mapping

from . import psql

STATEMENTS = """
select coalesce(json_object_agg(rolname, format('alter role %I password %L;', rolname, rolpassword)), '{}')
from pg_authid where rolpassword is not null"""


def read() -> dict[str, str]:
    """Return by role the statement that sets the hash of its present password."""
    return dict(json.loads(psql.execute(STATEMENTS)))


def write(statements: Mapping[str, str]) -> None:
    """Run the statements of `read` for the roles that exist."""
    roles = json.loads(psql.execute("select json_agg(rolname) from pg_roles"))
    psql.execute("\n".join(statements[role] for role in roles if role in statements))
