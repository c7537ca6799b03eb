"""Previews: names of any branch, the records of the hosts, and what is derived with them."""

import copy
from dataclasses import asdict, replace

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import Inputs, derive
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.previews import derive_all
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import previews
from ansible_collections.tandem.platform.plugins.plugin_utils.model.names import is_dns_label

from tests.unit.derive.conftest import Table

NOW = 1_800_000_000
WEEK = 7 * previews.DAY
# Git accepts all of them.
BRANCHES = [
    "main",
    "feature/cart",
    "feature-cart",
    "Feature/Cart",
    "корзина",
    "renovate/npm-@types/node-22.x",
    "a" * 200,
    "{{ lookup('pipe', 'id') }}",
    "$(id)",
    "-",
    "x;reboot",
    "日本/版-1",
    "\udcff\udcfe",
    "42",
]


def preview(branch="feature/cart", **changes):
    return replace(previews.added({}, "orders", branch, NOW + WEEK, "alice@laptop", []), **changes)


def test_each_branch_has_a_valid_name_and_label_of_its_own():
    found = {}
    for branch in BRANCHES:
        one = previews.added(found, "orders", branch, NOW, "", [5000])
        found[one.name] = one
    assert (
        len(found) == len({one.label for one in found.values()}) == len({one.port for one in found.values()})
    )
    assert len(found) == len(BRANCHES)
    for one in found.values():
        assert is_dns_label(one.name) and len(one.name) <= 16 and one.name.startswith("pr-")
        assert is_dns_label(one.label)
    assert [one.label for one in found.values()][:2] == ["main", "feature-cart"]


def test_a_branch_is_shown_as_text():
    assert previews.as_text("корзина/\u202etxt.exe") == "корзина/\\u202etxt.exe"


def test_the_newest_record_counts_also_if_a_host_was_off():
    old, removed = preview(), preview(version=2, removed=True)
    for seen in ([asdict(old), asdict(removed)], [asdict(removed), asdict(old)]):
        assert list(previews.known(seen).values()) == [removed]


def test_a_removed_preview_is_remembered_until_it_would_have_expired():
    gone = preview(removed=True, cleaned=True)
    assert previews.records([gone], NOW) == [asdict(gone)]
    assert previews.records([gone], NOW + WEEK) == []
    assert previews.records([preview()], NOW + WEEK) == [asdict(preview())], "it must be cleaned first"


def test_a_branch_that_is_deployed_again_keeps_its_address():
    first = preview()
    other = previews.added({first.name: first}, "orders", "other", NOW, "", [])
    again = previews.added(
        {first.name: first, other.name: other}, "orders", first.branch, NOW + 2 * WEEK, "bob@ci", []
    )
    assert again == replace(first, expires=NOW + 2 * WEEK, by="bob@ci", version=2)
    assert other.port != first.port


@pytest.fixture
def given(shop):
    """Derive the shop with previews; `apps`: the folders of those that this run deploys."""
    shop.platform["platform_previews"] = {
        "wildcard": "*.preview.example.org",
        "environment": {"SMTP_HOST": "mail.test"},
    }
    shop.platform["platform_postgres"]["parameters"]["max_connections"] = 400
    shop.services["orders"]["environment"]["SMTP_HOST"] = "smtp.example.org"

    def run(*chosen, apps=()):
        inputs = Inputs(shop.platform, copy.deepcopy(shop.services), shop.override, shop.groups, shop.hosts)
        return derive_all(inputs, chosen, dict(apps), lambda inputs: derive(inputs, Table(shop.files)))

    run.shop = shop
    return run


def test_no_metrics_are_read_from_the_database_of_a_preview(given):
    """They would fail after its removal, which does not deploy the exporter."""
    given.shop.add_host("spb-obs1", "spb", "10.2.0.41", "obs")

    def databases(platform):
        return [view["exporter"]["databases"] for view in platform["views"].values()]

    assert any("orders" in found for found in databases(given().platform))
    assert databases(given(preview()).platform) == databases(given().platform)


@pytest.mark.parametrize(("connects", "builders"), [([], 1), (["192.0.2.9:25"], 1), (["internet"], 2)])
def test_the_build_of_a_preview_has_a_network_only_if_the_preview_has_the_internet(given, connects, builders):
    given.shop.services["orders"] |= {"build": {"commands": [["make"]], "network": True}}
    given.shop.platform["platform_previews"]["connects"] = connects
    one = preview()
    platform = given(one, apps=[(one.name, given.shop.services["orders"]["app"])]).platform
    networks = [app["settings"].get("build", {}).get("network") for app in platform["apps"]]
    assert networks.count(True) == builders
    assert all(text in platform["network"]["connections"][one.name] for text in connects)


def test_a_preview_is_a_service_like_others_but_nobody_is_called_for_it(given):
    one = preview()
    before, found = given().platform, given(one).platform
    assert found["previews"]["active"] == [
        {
            "name": one.name,
            "service": "orders",
            "branch": "feature/cart",
            "url": "https://feature-cart.preview.example.org/orders",
            "expires": NOW + WEEK,
            "by": "alice@laptop",
            "entries": [one.name],
            "unset": [],
            "left_out": [],
        }
    ]
    service = found["services"][one.name]
    assert service["environment"]["SMTP_HOST"] == "mail.test"
    assert service["environment"]["PRODUCTS_URL"] == "http://products.invalid"
    assert (service["instances"], service["volumes"]) == (
        1,
        [f"/var/lib/tandem-previews/{one.name}/srv/orders:/data:rw"],
    )
    assert one.name.replace("-", "_") in [item["name"] for item in found["postgres"]["databases"]]
    assert found["catalog_services"] == list(before["services"])
    for key in ("smoke_requests", "metrics", "rabbitmq", "apps"):
        if key != "apps":
            assert found[key] == before[key], key


def test_the_deployed_preview_is_tested_and_built_from_its_folder(given):
    one = preview()
    given.shop.files |= {}
    found = given(one, apps={one.name: "orders==2"}).platform
    assert {"feature-cart.preview.example.org"} < {request["name"] for request in found["smoke_requests"]}
    assert [app["source"] for app in found["apps"] if app["service"] == one.name] == ["/project/orders==2"]


def test_a_preview_never_stops_a_deployment(given):
    gone = replace(preview("gone"), service="former")
    clash = preview("clash", port=5000)
    one = preview()
    found = given(gone, clash, one)
    assert not found.problems
    assert [item["branch"] for item in found.platform["previews"]["active"]] == ["feature/cart"]
    assert [notice.partition(" is left out")[0] for notice in found.platform["notices"]][-2:] == [
        "The preview of gone",
        "The preview of clash",
    ]
    assert given(clash, one, apps={clash.name: "orders==2"}).problems


def test_without_the_variable_there_are_no_previews(given):
    del given.shop.platform["platform_previews"]
    found = given(preview()).platform
    assert found["previews"] is None and found["catalog_services"] == list(found["services"])
