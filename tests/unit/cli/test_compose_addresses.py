"""`tandem new --compose`: a variable is rewritten only if it belongs to a replaced server, and none stays unnamed."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.environments import combined

from tests.unit.cli.compose_projects import PUBLIC, translated, write

SERVER = {"image": "postgres", "environment": {"POSTGRES_USER": "ann", "POSTGRES_PASSWORD": "old"}}
HOST, NAME, USER, PASSWORD = (f"${{database:{part}}}" for part in ("host", "name", "user", "password"))


def with_variables(folder, variables, files=None, web=None, **servers):
    web = {"image": "a", "ports": ["3000:8000"], "environment": variables} | (web or {})
    return translated(write(folder, {"web": web, **servers}, files))


def test_only_the_variables_of_the_server_change_and_each_is_listed(tmp_path):
    own = {"APP_DBHOST": "DB", "APP_DBNAME": "erp", "APP_DBUSER": "other", "APP_DBPASS": "x", "PGUSER": "ann"}
    others = {"LEGACY_DB_HOST": "erp.example.net", "LEGACY_DB_USER": "ann", "SANDBOX_PORT": "5432"}
    others |= {"FEEDBACK_NAME": "ann", "ADMIN_USER": "ann", "DB_TYPE": "db", "DATABASE": "postgres"}
    result = with_variables(tmp_path, own | others, db=SERVER)
    assert (
        result.entries["web"]["environment"]
        == dict(zip(own, (HOST, NAME, USER, PASSWORD, USER), strict=True)) | others
    )
    assert all(name in result.notes for name in own) and not result.todos


def test_the_prefix_of_an_address_alone_is_no_proof(tmp_path):
    result = with_variables(tmp_path, {"STORE_URL": "postgres://a:b@db/c", "STORE_NAME": "Shop"}, db=SERVER)
    assert result.entries["web"]["environment"]["STORE_NAME"] == "Shop"


@pytest.mark.parametrize(
    ("variables", "db", "dump"),
    [
        ({"DB_DATABASE": "erp"}, SERVER, "--username=ann --dbname=erp "),
        ({"DB_NAME": "erp", "QUEUE_DATABASE_URL": "postgres://a:b@db/queue"}, SERVER, "--dbname=erp "),
        ({"DB_NAME": "${UNSET}"}, SERVER, "--dbname=ann "),
        (
            {"DB_NAME": "erp"},
            {"image": "bitnami/postgresql", "environment": ["POSTGRESQL_USERNAME=bo"]},
            "=bo ",
        ),
    ],
)
def test_the_move_takes_the_database_of_the_application(tmp_path, variables, db, dump):
    made = with_variables(tmp_path, {"DB_HOST": "db"} | variables, db=db).made
    made.folder.mkdir()
    made.write_script()
    assert dump in made.script_file.read_text()


def test_a_database_that_no_variable_names_is_a_todo(tmp_path):
    result = with_variables(tmp_path, {"DB_PASSWORD": "old"}, db=SERVER)
    assert result.entries["web"]["environment"] == {"DB_PASSWORD": PASSWORD}
    assert "it uses db, but no variable names that" in result.todos and "the move takes ann" in result.todos


def test_a_pooler_stands_for_its_server(tmp_path):
    pool = {"image": "edoburu/pgbouncer", "environment": {"DB_HOST": "db"}}
    result = with_variables(tmp_path, {"DATABASE_URL": "postgres://a:b@pool:6432/c"}, db=SERVER, pool=pool)
    assert list(result.entries) == ["web"] and "database" in result.entries["web"] and not result.todos


def test_the_old_address_of_redis_hides_the_new_one_nowhere(tmp_path):
    files = {"a.env": "REDIS_HOST=cache\nREDIS_URL=redis://cache/1\nJOBS=async+redis://cache:6379/2\nA=b"}
    entry = with_variables(tmp_path, {}, files, {"env_file": "a.env"}, cache={"image": "redis"}).entries[
        "web"
    ]
    given = {"REDIS_URL": "redis://:p@h:1", "REDIS_HOST": "h", "REDIS_PORT": "1", "REDIS_PASSWORD": "p"}
    changed = {"REDIS_URL": "redis://:p@h:1/1", "JOBS": "async+redis://:p@h:1/2", "A": "b"}
    assert "env_file" not in entry and combined(entry["environment"], {}, given, None) == given | changed


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("TASKS", "http://api:8001"),
        ("SEARCH_HOST", "search"),
        ("HOOKS", "http://ann:secret@api:8000/a"),
        ("MAIL_HOST", "host.docker.internal"),
        ("DB_HOST", "of-another-file"),
        ("PUBLIC_URL", "http://localhost:9999"),
    ],
)
def test_an_address_that_can_not_be_rewritten_is_a_todo(tmp_path, name, value):
    others = {"api": {"image": "b", "ports": ["8000:8000"]}, "search": {"image": "elasticsearch"}}
    result = with_variables(tmp_path, {name: value}, **others)
    assert name in result.todos and "ann:secret" not in result.text + result.notes


def test_the_published_port_on_localhost_becomes_the_public_address(tmp_path):
    variables = {"LOGIN": "http://localhost:3000/a", "SELF": "http://web:8000/b"}
    expected = {"LOGIN": f"https://{PUBLIC}/a", "SELF": "http://localhost:8000/b"}
    assert with_variables(tmp_path, variables).entries["web"]["environment"] == expected


def test_a_call_replaces_no_variable_of_the_caller(tmp_path):
    entries = with_variables(tmp_path, {"API_URL": "http://api:8000/v1"}, api={"image": "b"}).entries
    assert entries["web"]["environment"] == {"API_URL": "${NOTES_API_URL}/v1"}
    assert entries["web"]["calls"] == ["notes-api"]


def test_an_env_file_takes_the_values_of_the_project(tmp_path):
    files = {".env": "LOG=warn", "a.env": "LEVEL=${LOG:-debug}\nA=b"}
    entry = with_variables(tmp_path, {}, files, {"env_file": "a.env"}).entries["web"]
    assert (entry["env_file"], entry["environment"]) == (["../notes/a.env"], {"LEVEL": "warn"})


def test_only_variables_that_are_still_needed_are_missed(tmp_path):
    variables = {"DATABASE_URL": "postgres://a:${REPLACED}@db/c", "KEY": "${NEEDED}"}
    todos = with_variables(tmp_path, variables, db=SERVER).todos
    assert "NEEDED" in todos and "REPLACED" not in todos


def test_a_password_of_the_project_stays_out_of_commands(tmp_path):
    web = {"command": "serve --token ${API_TOKEN}"}
    result = with_variables(tmp_path, {}, {".env": "API_TOKEN=of-the-project"}, web)
    assert "of-the-project" not in result.text + result.notes and "API_TOKEN" in result.todos
