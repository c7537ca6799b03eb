"""A message that nobody can handle stays where an operator finds it, and blocks no other."""

import pytest

from tests.support.cli import document
from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, site
from tests.support.orderstate import queued
from tests.support.playbook import playbook
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("shop", keeps=True), pytest.mark.independent]

DEAD = "audit:user.login_failed:dead"
# As if a release had gone wrong: it leaves through the outbox like any event.
POISON = """insert into outbox (message_id, subject, type, body)
  values (gen_random_uuid(), gen_random_uuid()::text, '{}', 'no JSON') returning message_id"""


def act(verb, *options, service="audit", limit=()):
    arguments = [*limit, "-e", f"service={service}", "-e", f"verb={verb}"]
    for option in options:
        arguments += ["-e", option]
    return playbook("playbooks/dead_letters.yml", *arguments)


def letters(*words):
    return document("dead-letters", *words)["dead_letters"]


def wait_for(lab, count, queue=DEAD):
    wait(lambda: queued(lab)[queue] == count, 30, f"{count} messages in {queue}")


def test_dead_letters_are_shown_sent_again_and_dropped(lab):
    message = psql(lab, primary(lab), POISON.format("user.login_failed"), "users").splitlines()[0]
    wait_for(lab, 1)
    run = act("list")
    assert run.rc == 0, run.output[-3000:]
    assert message in run.output
    assert "Invalid JSON" in run.output, run.output[-3000:]
    for words in (["list", "audit"], ["show", "audit", message]):
        (letter,) = letters(*words)
        assert letter["id"] == message and ("body" in letter) == ("show" in words)
    run = act("requeue", f"id={message}")
    assert run.rc == 0, run.output[-3000:]
    wait_for(lab, 1)  # As wrong as before: it has come back.
    refused = act("drop", f"id={message}", "reason=test")
    assert refused.rc != 0 and "confirm" in refused.output
    run = act("drop", f"id={message}", "reason='only a test'", f"confirm={message}")
    assert run.rc == 0, run.output[-3000:]
    wait_for(lab, 0)
    journal = ["journalctl", "--namespace=audit-events", "--since=-5min", "-o", "cat", "--no-pager"]
    records = "".join(lab.run(host, journal, timeout=20).stdout for host in APP_HOSTS)
    dropped = [line for line in records.splitlines() if message in line and "dead letter dropped" in line]
    assert len(dropped) == 1 and "only a test" in dropped[0], records[-2000:]


def test_a_dead_letter_is_found_in_the_queue_of_one_site(lab):
    message = psql(lab, primary(lab), POISON.format("product.changed"), "products").splitlines()[0]
    first, second = APP_HOSTS
    queues = {host: f"products:product.changed:{site(host)}:dead" for host in APP_HOSTS}
    for queue in queues.values():
        wait_for(lab, 1, queue)
    drop = ["drop", f"id={message}", "reason=test", f"confirm={message}"]
    run = act(*drop, service="products", limit=["--limit", first])
    assert run.rc == 0, run.output[-3000:]
    wait_for(lab, 0, queues[first])
    assert [letter["host"] for letter in letters("show", "products", message)] == [second]
    run = act(*drop, service="products")
    assert run.rc == 0 and "Done." not in run.output, run.output[-3000:]
    assert [host for host, count in run.changed.items() if count] == [second]
    wait_for(lab, 0, queues[second])
    run = act("show", f"id={message}", service="products")
    assert run.rc != 0 and f"There is no dead letter {message}" in run.output
