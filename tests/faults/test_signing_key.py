"""The key that signs tokens is changed under load, and nobody is logged out."""

from __future__ import annotations

import base64
import json

import pytest

from tests.support.load import Load
from tests.support.playbook import play
from tests.support.shop import logged_in, visitor

pytestmark = pytest.mark.lab("shop")

KEY = "users/jwt_key"


def key_id(token):
    head = token.split(".")[0]
    return json.loads(base64.urlsafe_b64decode(head + "=" * (-len(head) % 4)))["kid"]


def rotate(log):
    more = ("-e", f"signing_key={KEY}", "-e", f"confirm={KEY}", "-e", "minimum_age=0")
    play("playbooks/rotate_signing_key.yml", *more, log=log)


def person(lab):
    shop = visitor(lab, next(iter(lab.env()["edges"])))
    logged_in(shop)
    return shop


def test_rotation_logs_nobody_out(lab, logs):
    # A first change, so that the next one has a key to forget.
    rotate(logs / "rotation-before.log")
    before = person(lab)
    old = key_id(before.headers["Authorization"].split()[1])
    # A light load: with two orders a second, slow machines have no processor time left for a deployment.
    log = logs / "rotation-load.log"
    with Load(lab, log, seconds=1200, orders=0.5, reads=5, users=10, patience=15) as load:
        rotate(logs / "rotation.log")
        load.stop()
    print(load.summary())
    assert load.ledger.failures() == []
    assert load.lost_or_doubled() == []
    after = person(lab)
    new = key_id(after.headers["Authorization"].split()[1])
    assert new != old
    assert after.ask("GET", "/users/me").status == 200
    again = play("site.yml", log=logs / "rotation-again.log")
    assert not again.hosts_changed, again.changed_tasks()
