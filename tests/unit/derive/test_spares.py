"""Which services have a spare instance, and what is derived for it."""

import pytest

from tests.unit.derive.test_autoscale import service, views

VOLUME = ["/srv/data:/data:rw"]


def spare_port(shop, **keys):
    shop.services["users"] |= {"instances": 1, **keys}
    (balancer,) = [one for one in views(shop)["haproxy"]["balancer"]["services"] if one["name"] == "users"]
    assert balancer["spare_port"] == service(shop, "users")["spare_port"]
    return balancer["spare_port"]


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({}, 5001),
        ({"volumes": ["/srv/data:/data:ro"]}, 5001),
        ({"volumes": VOLUME, "update_order": "start-first"}, 5001),
        ({"volumes": VOLUME}, None),
        ({"update_order": "stop-first"}, None),
        ({"instances": 2}, None),
        ({"port": 65535}, None),
    ],
)
def test_only_one_instance_without_own_files_has_a_spare(shop, keys, expected):
    assert spare_port(shop, **{"port": 5000, **keys}) == expected


def test_the_port_is_of_no_service_and_no_component(shop):
    shop.services["orders"] |= {"port": 5429, "instances": 1, "volumes": []}
    assert spare_port(shop, port=5430) == 5434
    assert service(shop, "orders")["spare_port"] == 5433


def test_workers_never_run_twice(shop):
    workers = [one for one in views(shop)["services"] if one["port"] is None]
    assert workers and not any(one["spare_port"] for one in workers)
