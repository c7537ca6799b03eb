"""The database of an ended preview is removed with its roles, and nothing else."""

import psycopg2
import pytest
from ansible_collections.tandem.platform.plugins.modules.preview_databases import remove

ENDED, OTHER = "pr_cart_1a2b3c", "pr_cart_1a2b3d"


def test_only_databases_of_ended_previews_are_removed():
    from apps.tests.support.postgres import PASSWORD, Server

    with Server.started() as server:
        for name in (ENDED, OTHER, "pr_tool", "shop"):
            server.add_database(name)
        server.execute(f"create database {ENDED}_queue owner {ENDED}_owner")
        busy = psycopg2.connect(server.dsn(ENDED), password=PASSWORD)
        connection = psycopg2.connect(server.dsn(), password=PASSWORD)
        connection.autocommit = True
        assert remove(connection, ["pr-cart-1a2b3c"], True) == [ENDED, f"{ENDED}_queue"]
        with pytest.raises(ValueError, match="not the name of a preview: shop"):
            remove(connection, ["pr-cart-1a2b3c", "shop"], False)
        assert remove(connection, ["pr-cart-1a2b3c"], False) == [ENDED, f"{ENDED}_queue"]
        assert remove(connection, ["pr-cart-1a2b3c"], False) == []
        names = "select datname::text from pg_database where not datistemplate order by 1"
        assert [name for (name,) in server.execute(names)] == ["postgres", OTHER, "pr_tool", "shop"]
        roles = server.execute("select rolname from pg_roles where rolname like 'pr_cart%'")
        assert sorted(roles) == [(OTHER,), (f"{OTHER}_owner",)]
        busy.close()
        connection.close()
