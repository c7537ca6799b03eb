"""A service of the earlier version gets a Redis, beside the cache that it has."""

import yaml

from tests.support import redis
from tests.support.load import Load
from tests.upgrade.conftest import FOLDER


def test_it_is_added_under_load(lab, present):
    file = present.inventory / "group_vars/all/upgrade.yml"
    variables = yaml.safe_load(file.read_text())
    variables["services_override"].setdefault("products", {})["redis"] = True
    file.write_text(yaml.safe_dump(variables))
    with Load(
        lab, FOLDER / "redis-load.log", seconds=1500, orders=0.2, reads=1, users=3, patience=15
    ) as load:
        present.play("site", nice=10)
        load.stop()
    assert load.ledger.failures() == load.lost_or_doubled() == []
    primary, replica = redis.wait_synced(lab)
    lab.run(primary, [redis.ADMIN, "shell", "products", "SET", "key", "stored"], check=True)
    assert lab.run(replica, [redis.ADMIN, "shell", "products", "GET", "key"]).stdout == "stored\n"
