"""A RabbitMQ node whose metadata lost entries, as after a full disk, returns to its cluster without manual work."""

from __future__ import annotations

import time

from tests.support.hosts import BROKERS
from tests.support.load import Load
from tests.support.orderstate import wait_members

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
JOURNAL = ["journalctl", "-u", "tandem-rabbitmq-rejoin", "-n", "60", "--no-pager", "-o", "cat"]
RETURNED = (
    "test -d /var/lib/rabbitmq/mnesia/damaged && grep -qx member /var/lib/rabbitmq/mnesia/.tandem-member"
)


def test_a_node_with_damaged_metadata_returns(lab, logs):
    lab.run(HOST, ["rm", "-rf", "/var/lib/rabbitmq/mnesia/damaged"]).check_returncode()
    # It moves the entries from the write-ahead log to a segment.
    lab.run(HOST, ["systemctl", "restart", "tandem-rabbitmq"], timeout=120).check_returncode()
    # A light load: on two busy cores, one start of RabbitMQ takes two minutes.
    with Load(lab, logs / "damaged-metadata.log", seconds=600, orders=1, reads=2) as load:
        done = lab.run(HOST, ["sh", "-c", DAMAGE], timeout=120)
        assert "failed" in done.stderr, f"the node started with damaged metadata: {done.stdout}{done.stderr}"
        began = time.monotonic()
        while lab.run(HOST, ["sh", "-c", RETURNED]).returncode:
            journal = lab.run(HOST, JOURNAL).stdout
            assert time.monotonic() - began < 240, f"the node did not return:\n{journal}"
            time.sleep(1)
        print(f"the node returned in {time.monotonic() - began:.0f} s")
        wait_members(lab)
        load.stop()
    print(load.summary())
    assert load.lost_or_doubled() == []
