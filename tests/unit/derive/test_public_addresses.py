"""Users, name servers and test requests use the public address of an edge, and hosts the private one."""

import pytest

PUBLIC, PRIVATE, EDGE = "192.0.2.1", "10.1.0.11", "msk-edge1"


@pytest.fixture
def rented(case):
    case.hosts[EDGE] |= {
        "ansible_host": PUBLIC,
        "platform_address": PRIVATE,
        "platform_public_address": PUBLIC,
    }
    case.platform["platform_dns"] = {"zones": ["example.org"]}
    return case


@pytest.mark.parametrize(("nat", "second"), [(False, PUBLIC), (True, None), ("true", None)])
def test_who_uses_which_address(rented, nat, second):
    rented.hosts[EDGE]["platform_nat"] = nat
    platform = rented.platform_views
    view = platform["views"][EDGE]
    for server in (view["nginx"], view["dns"]):
        assert (server["address"], server["public_address"]) == (PRIVATE, second)
    assert view["dns"]["names"][0]["sites"]["msk"]["ipv4"] == [PUBLIC]
    assert f"ns-{EDGE}.example.org. A {PUBLIC}" in platform["dns_delegation"]
    assert {request["address"] for request in platform["smoke_requests"] if request["host"] == EDGE} == {
        PUBLIC
    }
    assert PUBLIC in platform["public_addresses"]["shop.example.org"]
    assert PUBLIC not in str(
        [platform["views"]["msk-app1"][key] for key in ("etc_hosts", "firewall", "haproxy")]
    )
    assert not [notice for notice in platform["notices"] if "private" in notice]


@pytest.mark.parametrize(("public", "is_noted"), [(None, True), (PRIVATE, False)])
def test_an_edge_with_only_its_private_address_gets_a_notice(rented, public, is_noted):
    rented.hosts[EDGE]["platform_public_address"] = public
    assert (
        any(f"platform_public_address to {PUBLIC}" in text for text in rented.platform_views["notices"])
        == is_noted
    )


@pytest.mark.parametrize(
    ("variables", "problem"),
    [
        ({"platform_public_address": "shop.example.org"}, "is not an IPv4 address"),
        ({"platform_public_address": None, "platform_nat": True}, "is missing, and platform_nat is true"),
        ({"platform_nat": "aws"}, "is no truth value"),
        ({"platform_public_address": "10.2.0.11"}, "is already an address of"),
        ({"platform_ingress_haproxy_address": PUBLIC}, "is already an address of"),
    ],
)
def test_wrong_values_are_refused(rented, variables, problem):
    rented.hosts[EDGE] |= variables
    assert problem in str(rented.problems[0])
