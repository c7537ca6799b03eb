"""No service answers in any site: the catalog of products is still readable; other requests get an error."""

import time

import pytest

from tests.support.hosts import APP_HOSTS, EDGES

pytestmark = pytest.mark.full

PAGES = ["/en/shop/", "/ru/shop/", "/en/shop/1", "/products/?size=5", "/products/1"]
QUICK_SECONDS = 1.0
# As if the hosts had lost their power. An edge on the same host goes on, and needs no port for its load balancer; so
# the ports of the instances are closed too.
UNPLUG = """table inet unplugged {
  chain input { type filter hook input priority 0; tcp dport { 5000-5069, 7443 } drop; }
}"""


@pytest.fixture
def edges(lab, browser):
    """The edges' addresses, after packets to all services are dropped."""
    addresses = [lab.env()["hosts"][edge]["address"] for edge in EDGES]
    for address in addresses:
        for page in PAGES:
            assert browser(address).ask("GET", page).status == 200
    for host in APP_HOSTS:
        lab.run(host, ["nft", "-f", "-"], input=UNPLUG).check_returncode()
    time.sleep(6)  # until health checks have failed and cached pages are stale
    yield addresses
    for host in APP_HOSTS:
        lab.run(host, ["nft", "delete", "table", "inet", "unplugged"]).check_returncode()


def test_the_catalog_is_readable(browser, edges):
    slow = {}
    for address in edges:
        shop = browser(address)
        for page in PAGES * 3:
            started = time.monotonic()
            answer = shop.ask("GET", page)
            took = time.monotonic() - started
            assert answer.status == 200, (address, page, answer)
            assert answer.headers["x-cache"] in ("STALE", "UPDATING", "HIT"), answer.headers
            if took > QUICK_SECONDS:
                slow[address, page] = took
        refused = shop.ask("POST", "/users/login", {"email": "a@example.org", "password": "x" * 12})
        assert refused.status == 503, refused
        assert "retry-after" in refused.headers
    assert not slow, slow
