"""Sites with several edges and app hosts: what the loss of one costs users, also with a virtual IP."""

import json
from pathlib import Path

import pytest

from tests.support import dns
from tests.support.faults import Fault, survive
from tests.support.hosts import APP_HOSTS, EDGES, site
from tests.support.playbook import play
from tests.support.visitors import Visitors
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("full")

NAME, ADDRESS, SITE = "shop.tandem.test", "10.61.0.70", site(EDGES[0])
SHARING = [edge for edge in EDGES if site(edge) == SITE]
VARIABLES = {
    "platform_dns": {"zones": [NAME], "networks": {SITE: ["10.61.0.0/16", "10.64.0.0/16"]}},
    "platform_virtual_ips": {SITE: {"address": ADDRESS, "address6": "fd61::70", "router_id": 70}},
}
FAULTS = {
    "nginx": lambda lab, edge: lab.run(edge, "systemctl stop nginx", check=True),
    "keepalived": lambda lab, edge: lab.run(edge, "systemctl stop keepalived", check=True),
    "host": lambda lab, edge: lab.isolate(edge),
}


def owners(lab):
    """Return the edges that have the virtual IP."""
    return [edge for edge in SHARING if ADDRESS in lab.run(edge, "ip -4 address", check=True).stdout]


@pytest.mark.parametrize("host", [APP_HOSTS[0], EDGES[0]], ids=["app-host", "edge"])
def test_writes_continue_without_a_host(lab, host):
    survive(lab, Fault("kill", lambda lab, p, s: lab.kill(host), promise=3, moves=False))


def test_the_name_leads_to_the_virtual_ip(lab, logs):
    tags = "firewall,haproxy,vip,nginx,dns"
    play("site.yml", "--tags", tags, "-e", json.dumps(VARIABLES), log=logs / "deploy.log")
    server = lab.env()["hosts"][EDGES[0]]["address"]
    question = f"{Path(dns.__file__).read_text()}\nprint(*ask('{server}', '{NAME}'))"
    wait(lambda: lab.run("world", ["python3", "-"], input=question).stdout.split() == [ADDRESS], 30, ADDRESS)


@pytest.mark.parametrize("lost", FAULTS)
def test_another_edge_takes_over_within_2_s(lab, lost):
    for edge in SHARING:
        lab.run(edge, "systemctl start nginx keepalived", check=True)
    with Visitors(lab, f"http://{ADDRESS}/.well-known/tandem/edge", pause=0.1) as visitors:
        # An edge that has just started needs two successful checks.
        visitors.wait_served([ADDRESS], 5)
        (owner,) = owners(lab)
        FAULTS[lost](lab, owner)
        visitors.wait_served([ADDRESS], 3)
    print(f"\nlost: {lost} of {owner}; {visitors.line()}")
    assert visitors.gap <= 2
    assert len(set(owners(lab)) - {owner}) == 1
