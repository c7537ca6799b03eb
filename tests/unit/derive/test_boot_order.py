"""The order of services after a boot."""

from tests.unit.derive.test_autoscale import service

PROXIES = ["haproxy.service", "nginx.service"]


def test_workers_start_after_the_web_services(shop):
    assert service(shop, "orders")["boot_after"] == PROXIES
    assert service(shop, "orders-events")["boot_after"] == ["tandem-serving.service"]


def test_a_worker_does_not_wait_for_a_service_that_waits_for_it(shop):
    shop.services["users"]["depends_on"] = ["orders-events"]
    assert service(shop, "orders-events")["boot_after"] == PROXIES
