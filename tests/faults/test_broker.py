"""Faults of RabbitMQ alone: a memory alarm, and metadata that lost entries, as after a full disk."""

import json
import time
import uuid

import pytest

from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, BROKERS
from tests.support.load import Load
from tests.support.orderstate import queued, wait_members
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("shop"), pytest.mark.independent]

QUEUE = "audit:user.login_failed"
MESSAGES = 40
# Three times as long as a consumer waits for the broker to take a failed message.
ALARM_SECONDS = 30
CONSUMER = "audit-events@1.service"
INSERT = """insert into outbox (message_id, subject, type, body)
  values ('{id}', '{id}', 'user.login_failed', '{body}')"""

HOST = BROKERS[1]
# Writes the newest segment of the metadata's Raft log again, without one entry in its middle.
DAMAGE = r"""
set -e
systemctl stop tandem-rabbitmq
segment=$(ls /var/lib/rabbitmq/mnesia/*/coordination/*/*/*.segment | tail -n 1)
erl -noshell -pa /usr/lib/rabbitmq/lib/rabbitmq_server-*/plugins/ra-*/ebin -eval "
{ok, Old} = ra_log_segment:open(\"$segment\", #{mode => read}),
{First, Last} = ra_log_segment:range(Old),
Missing = First + (Last - First) div 2,
{ok, New} = ra_log_segment:open(\"$segment.new\"),
Copy = fun({Index, _, _}, Segment) when Index =:= Missing -> Segment;
          ({Index, Term, Data}, Segment) -> element(2, ra_log_segment:append(Segment, Index, Term, Data)) end,
ra_log_segment:close(ra_log_segment:fold(Old, First, Last, fun(Data) -> Data end, Copy, New)),
halt()."
chown rabbitmq:rabbitmq "$segment.new"
mv "$segment.new" "$segment"
systemctl start tandem-rabbitmq || true
"""
RETURNED = (
    "test -d /var/lib/rabbitmq/mnesia/damaged && grep -qx member /var/lib/rabbitmq/mnesia/.tandem-member"
)


def event(subject):
    """Return an event as the service `users` writes it."""
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    data = {"user_id": None, "count": 1, "first_at": moment, "last_at": moment}
    envelope = {"specversion": "1.0", "id": subject, "source": "users", "type": "user.login_failed"}
    schema = "urn:tandem:event:user.login_failed:1"
    content = {"datacontenttype": "application/json", "dataschema": schema, "data": data}
    return json.dumps({**envelope, "subject": subject, "time": moment, **content})


def on_all(lab, hosts, command):
    for host in hosts:
        lab.run(host, command, timeout=60).check_returncode()


@pytest.fixture
def waiting(lab):
    """Put messages into the queue while no consumer runs; return the ids of the valid ones."""
    on_all(lab, APP_HOSTS, ["systemctl", "stop", CONSUMER])
    ids = [str(uuid.uuid4()) for _ in range(MESSAGES)]
    invalid = str(uuid.uuid4())
    rows = [INSERT.format(id=one, body=event(one)) for one in ids]
    rows.insert(2, INSERT.format(id=invalid, body="no JSON"))
    psql(lab, primary(lab), "; ".join(rows), "users")
    try:
        wait(lambda: queued(lab)[QUEUE] == MESSAGES + 1, 60, "the relay")
        yield ids
    finally:
        on_all(lab, BROKERS, ["rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "512MiB"])
        on_all(lab, APP_HOSTS, ["systemctl", "start", CONSUMER])


def test_consumers_continue_during_a_memory_alarm(lab, waiting):
    """Only the message that nobody can handle becomes a dead letter."""
    dead = f"{QUEUE}:dead"
    on_all(lab, BROKERS, ["rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "1MB"])
    on_all(lab, APP_HOSTS, ["systemctl", "start", CONSUMER])
    known = f"select count(*) from events where id in ({', '.join(repr(one) for one in waiting)})"
    wait(lambda: int(psql(lab, primary(lab), known, "audit")) == MESSAGES, 120, "the consumers")
    time.sleep(ALARM_SECONDS)
    assert queued(lab)[dead] == 0
    on_all(lab, BROKERS, ["rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "512MiB"])
    wait(lambda: {dead: 1, QUEUE: 0}.items() <= queued(lab).items(), 60, "one dead letter and an empty queue")


def test_a_node_with_damaged_metadata_returns(lab, logs):
    # It moves the entries from the write-ahead log to a segment.
    lab.run(HOST, ["systemctl", "restart", "tandem-rabbitmq"], timeout=120).check_returncode()
    # A light load: on two busy cores, one start of RabbitMQ takes two minutes.
    with Load(lab, logs / "damaged-metadata.log", seconds=600, orders=1, reads=2) as load:
        done = lab.run(HOST, ["sh", "-c", DAMAGE], timeout=120)
        assert "failed" in done.stderr, f"the node started with damaged metadata: {done.stdout}{done.stderr}"
        wait(lambda: lab.run(HOST, RETURNED).returncode == 0, 240, "the node's return")
        wait_members(lab)
        load.stop()
    print(load.summary())
    assert load.lost_or_doubled() == []
