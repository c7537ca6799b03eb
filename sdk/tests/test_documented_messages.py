"""docs/reference/event-messages.md, followed to the letter by a program without the library."""

import json
import re
import uuid
from pathlib import Path

import pytest
from support.apps import database_settings
from support.events import relaying
from tandem_common.events import failures, model, outbox_session, pruning
from tandem_common.settings import BrokerSettings

PAGE = (Path(__file__).resolve().parents[2] / "docs/reference/event-messages.md").read_text()
COLUMNS = (
    "select table_name, column_name, data_type, is_nullable, column_default, identity_generation"
    " from information_schema.columns where table_name = any(%s) order by table_name, ordinal_position"
)
INDEXES = "select indexdef from pg_indexes where tablename = any(%s) order by indexname"
TABLES = ["outbox", "consumed_messages"]


def blocks(language):
    """The page's examples in a language, without their indentation."""
    found = re.findall(rf"^( *)```{language}\n(.*?)^ *```", PAGE, re.MULTILINE | re.DOTALL)
    return [re.sub(rf"(?m)^{indent}", "", text) for indent, text in found]


def statement(start):
    """An example, with psycopg2's notation for parameters."""
    (found,) = [text for text in blocks("sql") if text.startswith(start)]
    return re.sub(r"[$]\d", "%s", found)


@pytest.fixture(scope="module")
def documented(server):
    """A database whose tables were created as the page says."""
    server.add_database("signup")
    for table in TABLES:
        server.execute("set role signup_owner;" + statement(f"create table {table}"), "signup")
    return server


def test_the_tables_are_those_of_the_library(documented, events_server):
    for question in (COLUMNS, INDEXES):
        ours = events_server.execute(question, "events", (TABLES,))
        assert documented.execute(question, "signup", (TABLES,)) == ours and ours


def test_the_body_is_an_event():
    (text,) = blocks("json")
    event = model.read(text.encode())
    assert (event.type, event.version, event.subject) == ("member.joined", 1, "17")
    assert set(json.loads(text)) == {"requestid", *model._Envelope.model_fields, "source"}
    assert f"at most {model.MAX_BYTES // 1024} KiB" in PAGE


def test_names_and_numbers_are_those_of_the_library():
    assert ", ".join(f"`retry:{delay}`" for delay in failures.DELAYS) in PAGE
    for name in (failures.DEAD, failures.RETRIES, failures.REASON):
        assert f"`{name}`" in PAGE
    assert f"`{failures.SECOND}: true`" in PAGE
    assert f"pg_try_advisory_lock({outbox_session.LEAD_LOCK})" in PAGE
    assert f"older than {pruning.KEEP_DAYS} days" in PAGE


def test_a_relay_reads_and_deletes_as_documented(documented):
    (text,) = blocks("json")
    row = (str(uuid.uuid4()), "17", "member.joined", text)
    insert = "insert into outbox (message_id, subject, type, body) values (%s, %s, %s, %s)"
    documented.execute(insert, "signup", row)
    read = statement("begin;").split(";")[2]
    ((number, *found),) = documented.execute(read, "signup")
    assert tuple(found) == row
    documented.execute(statement("delete from outbox"), "signup", ([number],))
    assert documented.execute(read, "signup") == []


def test_messages_of_the_library_have_the_documented_properties(documented, broker):
    """The library's relay takes them from the documented table."""
    create = "create table sent_events (like outbox); alter table sent_events rename created_at to sent_at;"
    documented.execute(f"set role signup_owner; {create}", "signup")
    documented.execute("alter table sent_events alter sent_at set default now()", "signup")
    (text,) = blocks("json")
    message_id = str(uuid.uuid4())
    insert = "insert into outbox (message_id, subject, type, body) values (%s, %s, %s, %s)"
    documented.execute(insert, "signup", (message_id, "17", "member.joined", text))
    settings = BrokerSettings(**database_settings(documented, "signup"), **broker.settings("signup"))
    with relaying(settings):
        properties, body = broker.take("welcome:member.joined")
    assert (properties.message_id, properties.type, body) == (message_id, "member.joined", text.encode())
    assert f"| `content_type` | `{properties.content_type}` |" in PAGE
    assert f"| `delivery_mode` | `{properties.delivery_mode}` |" in PAGE


def test_a_message_is_recorded_once(documented):
    record = statement("insert into consumed_messages").rstrip().rstrip(";") + " returning message_id"
    message = ("welcome:member.joined", str(uuid.uuid4()))
    assert len(documented.execute(record, "signup", message)) == 1
    assert documented.execute(record, "signup", message) == []
