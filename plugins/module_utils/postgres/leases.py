# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The platform's own database of leases: one role per entry, which reaches only the lease of this entry.

The tables are those of the timers in the services' databases (timers.py). The roles of the entries are members of the
database's runtime role, and a policy compares their name with the entry's.
"""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.tandem.platform.plugins.module_utils.postgres.databases import (
    METRICS_ROLE,
    Ask,
    Step,
    name,
    role_steps,
    text,
)

ROLE_PREFIX = "tandem_lease_"  # as in plugin_utils/model/platform/leases.py
TABLES = ("timers", "timer_runs")

MEMBERS_SQL = """
select m.rolname::text
from pg_auth_members g join pg_roles m on m.oid = g.member join pg_roles r on r.oid = g.roleid
where r.rolname = %s"""
POLICIES_SQL = """
select count(*) from pg_policies p join pg_class c on c.oid = to_regclass('tandem.' || p.tablename)
where p.schemaname = 'tandem' and p.policyname in ('own', 'seen') and c.relrowsecurity"""


def member_steps(
    ask: Ask, runtime: str, members: Mapping[str, int], passwords: Mapping[str, str]
) -> list[Step]:
    """Create the roles of the entries, with their connection limits.

    The roles of former entries stay: until their processes are replaced later in the same run, they need the lease.
    """
    steps: list[Step] = []
    found = {role for (role,) in ask(MEMBERS_SQL, (runtime,))}
    for role, connections in sorted(members.items()):
        steps += role_steps(ask, role, passwords[role], connections)
        if role not in found:
            granted = f"grant {name(runtime)} to {name(role)}"
            steps.append(Step(f"role {role} may take leases", (granted,)))
    return steps


def policy_steps(ask: Ask) -> list[Step]:
    """Let each role reach only the lease of its entry, and the exporters see all; in the database of leases."""
    if ask(POLICIES_SQL, ())[0][0] == 2 * len(TABLES):
        return []
    own = f"{text(ROLE_PREFIX)} || job = current_user"
    statements = [
        statement
        for table in TABLES
        for statement in (
            f"alter table tandem.{table} enable row level security",
            f"drop policy if exists own on tandem.{table}",
            f"create policy own on tandem.{table} using ({own})",
            f"drop policy if exists seen on tandem.{table}",
            f"create policy seen on tandem.{table} for select to {METRICS_ROLE} using (true)",
        )
    ]
    return [Step("each entry reaches only its own lease", tuple(statements))]
