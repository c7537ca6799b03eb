"""While a password is changed, a second role can do the same as the first one, with the new password."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import psycopg2
import pytest
from ansible_collections.tandem.platform.plugins.module_utils.postgres import host
from ansible_collections.tandem.platform.plugins.modules.postgres_databases import Databases

if TYPE_CHECKING:
    from apps.tests.support.postgres import Server

WANTED = {"name": "shop", "owner": "shop_owner", "runtime": "shop", "connection_limit": 10, "init": []}
LEASES = {"name": "tandem_leases", "owner": "leases_owner", "runtime": "tandem_leases", "init": []}
LEASE = "tandem_lease_mail"


@pytest.fixture
def server() -> Iterator[Server]:
    from apps.tests.support.postgres import Server

    with Server.started() as running:
        running.execute("create role pgautofailover_monitor login")
        yield running


@pytest.fixture
def deploy(server: Server, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Run the module with passwords, and return its changes."""
    from apps.tests.support.postgres import PASSWORD

    monkeypatch.setattr(
        host,
        "local_dsn",
        lambda port, database="postgres", user="postgres": server.dsn(database, user, password=PASSWORD),
    )

    def run(password: str, temporary: str = "", **keys: Any) -> list[str]:
        roles = ("shop_owner", "shop", "leases_owner", "tandem_leases", LEASE)
        given = {
            "databases": [
                WANTED | keys,
                WANTED | keys | {"name": "shop_queue"},
                {**LEASES, "members": {LEASE: 4}},
            ],
            "absent": [],
            "passwords": dict.fromkeys(roles, password),
            "temporary_passwords": dict.fromkeys(roles, temporary),
            "scripts": {},
            "port": server.port,
        }
        module: Any = SimpleNamespace(params=given, check_mode=False)
        databases = Databases(module)
        databases.have_all()
        return databases.changes

    return run


def log_in(server: Server, database: str, role: str, password: str) -> Any:
    return psycopg2.connect(server.dsn(database, role, password=password))


def test_a_service_as_owner_creates_tables_that_belong_to_the_owner(server: Server, deploy: Any) -> None:
    def create(role: str, password: str) -> str:
        with closing(log_in(server, "shop_queue", role, password)) as session, session.cursor() as cursor:
            cursor.execute("create table jobs (); select tableowner from pg_tables where tablename = 'jobs'")
            return str(cursor.fetchall()[0][0])

    deploy("old", "new", as_owner=True)
    assert deploy("old", "new", as_owner=True) == []
    assert create("shop", "old") == create("shop.next", "new") == "shop_owner"
    deploy("old", "new")
    assert deploy("old", "new") == []
    for login in (("shop", "old"), ("shop.next", "new")):
        with pytest.raises(psycopg2.errors.InsufficientPrivilege):
            create(*login)


def test_old_and_new_password_are_valid_together(server: Server, deploy: Any) -> None:
    deploy("old")
    assert deploy("old") == []
    owner = log_in(server, "shop", "shop_owner", "old")
    with owner, owner.cursor() as cursor:
        cursor.execute("create table orders (id integer)")

    assert deploy("old", "new")
    assert deploy("old", "new") == []
    before, during = log_in(server, "shop", "shop", "old"), log_in(server, "shop", "shop.next", "new")
    for session in (before, during):
        with session, session.cursor() as cursor:
            cursor.execute("insert into orders values (1) returning current_user")
            assert cursor.fetchone() == ("shop",)
    with log_in(server, "tandem_leases", f"{LEASE}.next", "new").cursor() as cursor:
        cursor.execute("select current_user")  # the policies of the leases compare it
        assert cursor.fetchone() == (LEASE,)

    deploy("new", "new")
    after = log_in(server, "shop", "shop", "new")
    with during, during.cursor() as cursor:
        cursor.execute("select count(*) from orders")
        assert cursor.fetchone() == (2,)
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        log_in(server, "shop", "shop", "old")

    for session in (before, during, after):
        session.close()
    assert deploy("new")
    assert deploy("new") == []
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        log_in(server, "shop", "shop.next", "new")
