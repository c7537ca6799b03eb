"""A Celery application as docs/how-to/celery.md describes it.

`tasks migrate` creates the table, `tasks send FIRST COUNT` sends tasks.
"""

from __future__ import annotations

import os
import ssl
import sys

import psycopg2
from celery import Celery

app = Celery("tasks", broker=os.environ.get("BROKER_URL"))
app.conf.broker_use_ssl = {"ca_certs": os.environ.get("BROKER_CA"), "cert_reqs": ssl.CERT_REQUIRED}
app.conf.broker_transport_options = {"confirm_publish": True}
app.conf.task_acks_late = app.conf.task_reject_on_worker_lost = True


def run(sql: str, *values: int) -> None:
    """Run a statement in a transaction of its own."""
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(sql, values)
    finally:
        connection.close()


@app.task(name="store", autoretry_for=(psycopg2.Error,), retry_backoff=True, max_retries=None)
def store(number: int) -> None:
    """Store a number; a task can run twice."""
    run("insert into numbers (number) values (%s) on conflict do nothing", number)


def main() -> None:
    """Run the sub-command that is named first."""
    if sys.argv[1] == "migrate":
        run("create table if not exists numbers (number bigint primary key)")
        return
    first, count = int(sys.argv[2]), int(sys.argv[3])
    for number in range(first, first + count):
        store.apply_async((number,), retry=True, retry_policy={"max_retries": 60, "interval_start": 0.5})
    print(f"sent {count}")
