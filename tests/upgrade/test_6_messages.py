"""Messages from before the upgrade: a waiting retry arrives, and dead letters can be requeued."""

import json
import time

from lab.outside import MAILS_PORT, PAYMENTS_PORT
from tests.support.cluster import primary, psql
from tests.support.orderstate import outside, queued
from tests.support.shop import logged_in, visitor

DEAD = "notifications:order.paid:dead"
RETRY = "retry:2m"  # one queue, or one for each consumer


def store(lab, earlier):
    """Order while mails are refused, then while nobody can pay; return the ids of both orders."""
    behave(lab, MAILS_PORT, "refuse")
    refused = order(lab)
    wait(lambda: queued(lab)[DEAD], 60)
    forget(lab, "order_processing")
    behave(lab, MAILS_PORT, "normal")
    behave(lab, PAYMENTS_PORT, "unavailable")
    unpaid = order(lab)
    wait(lambda: any(count for name, count in queued(lab).items() if name.startswith(RETRY)), 90)
    forget(lab, "orders")
    behave(lab, PAYMENTS_PORT, "normal")
    return refused, unpaid


def forget(lab, database):
    """Keep a relay from sending its events again: then the messages that wait are needed."""
    psql(lab, primary(lab), "delete from sent_events", database)


def behave(lab, port, mode):
    """Choose how a system outside of the platform behaves."""
    address = lab.env()["hosts"]["world"]["address"]
    command = ["curl", "-sf", "--json", json.dumps({"mode": mode}), f"http://{address}:{port}/mode"]
    lab.run("world", command).check_returncode()


def order(lab):
    """Order one product; return the order's id."""
    shop = visitor(lab)
    logged_in(shop)
    product = shop.ask("GET", "/products/?size=1").json()["items"][0]
    assert shop.ask("POST", "/cart", {"product_id": product["id"], "quantity": 1}).status in (200, 201)
    answer = shop.ask("POST", "/orders/checkout", Idempotency_Key=f"upgrade-{time.time()}")
    assert answer.status == 201, answer
    return answer.json()["id"]


def wait(condition, seconds):
    """Wait until a condition is true."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, "it did not happen in time"
        time.sleep(1)


def test_a_dead_letter_is_listed_and_requeued(lab, present, stored):
    refused, _ = stored
    mail = f"paid.{refused}@"
    options = ["-e", "service=notifications"]
    assert "order.paid" in present.play("dead_letters", *options, "-e", "verb=list").output
    assert not mails(lab, mail)
    present.play("dead_letters", *options, "-e", "verb=requeue", "-e", "id=all")
    wait(lambda: mails(lab, mail), 60)
    # RabbitMQ updates the length of a quorum queue every 5 s.
    wait(lambda: queued(lab)[DEAD] == 0, 30)


def mails(lab, message_id):
    """The mails whose id contains a text."""
    return [mail for mail in outside(lab, MAILS_PORT, "mails") if message_id in str(mail["message_id"])]


def test_a_waiting_retry_arrives(lab, present, stored):
    """It waited while the broker was upgraded."""
    _, unpaid = stored
    status = f"select status from orders where id = '{unpaid}'"
    wait(lambda: psql(lab, primary(lab), status, "orders") == "shipped", 180)
