"""Name servers on the edges: which site users get, and what that costs them during faults."""

import json
import shutil
from pathlib import Path

import pytest

from tests.support import dns
from tests.support.cluster import wait_settled
from tests.support.hosts import EDGES, WITNESS, site
from tests.support.playbook import ROOT, play
from tests.support.visitors import Visitors
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

NAME = "shop.tandem.test"
NEAR, FAR = EDGES
# The users of `world` are near the first site.
SETTINGS = {
    "zones": [NAME],
    "networks": {site(NEAR): ["10.61.0.0/16", "10.64.0.0/16"], site(FAR): ["10.62.0.0/16"]},
    "names": {NAME: {"writes": "notes"}},
    "uplink_checks": ["10.64.0.10:25"],
}
PAGES = """

@app.get("/health/writable")
def writable():
    query("select 1")
    return "writable"


@app.get("/about")
def about():
    return "needs no database"
"""
# Two failed checks of the edge and two of the name server, the lifetime of the answer, and a connection that hangs.
MOVE_SECONDS = 15
# What is done to the lab, and the edge that users must get then.
FAULTS = {
    "edge": (lambda lab: lab.run(NEAR, "systemctl stop nginx", check=True), FAR),
    "site-from-sites": (lambda lab: lab.cut(site(NEAR)), FAR),
    "site-from-users": (lambda lab: lab.cut_link(site(NEAR), "world"), FAR),
    "site-from-both": (lambda lab: lab.blackout(site(NEAR)), FAR),
    "name-server": (lambda lab: lab.run(NEAR, "systemctl stop gdnsd", check=True), NEAR),
    "witness": (lambda lab: lab.isolate(WITNESS), NEAR),
}


def all_usable(lab):
    """Return whether every name server sees every edge."""
    texts = [lab.run(edge, ["gdnsdctl", "states"]).stdout for edge in EDGES]
    return all(text and all(one["state"] != "DOWN" for one in json.loads(text).values()) for text in texts)


@pytest.fixture(scope="module")
def deployed(lab, logs, tmp_path_factory):
    app = shutil.copytree(ROOT / "examples/flask", tmp_path_factory.mktemp("entry") / "notes")
    with (app / "notes.py").open("a") as source:
        source.write(PAGES)
    variables = json.dumps({"platform_dns": SETTINGS, "services_override": {"notes": {"app": str(app)}}})
    play("site.yml", "-e", variables, log=logs / "deploy.log")
    second = play("site.yml", "-e", variables, log=logs / "second.log")
    assert not second.hosts_changed, second.changed_tasks()
    lab.resolver(NAME)


@pytest.fixture
def hosts(lab, deployed):
    """The hosts with their addresses, when everything works."""
    lab.run(NEAR, "systemctl start nginx gdnsd", check=True)
    wait_settled(lab)
    wait(lambda: all_usable(lab), 60, "all checks of the name servers")
    return lab.env()["hosts"]


def test_users_are_sent_to_their_site(lab, hosts):
    program = Path(dns.__file__).read_text()
    for user, edge in {"world": NEAR, NEAR: NEAR, FAR: FAR}.items():
        for server in EDGES:
            question = f"{program}\nprint(*ask('{hosts[server]['address']}', '{NAME}'))"
            found = lab.run(user, ["python3", "-"], input=question, check=True).stdout
            assert found.split() == [hosts[edge]["address"]], f"{user} asked {server}"


@pytest.mark.parametrize("lost", FAULTS)
def test_new_users_during_a_fault(lab, hosts, lost):
    cause, edge = FAULTS[lost]
    near, wanted = ({hosts[host]["address"], hosts[host]["address6"]} for host in (NEAR, edge))
    with Visitors(lab, f"https://{NAME}/about") as visitors:
        visitors.wait_served(near, 1)
        visitors.visits.clear()
        visitors.wait_served(near, 1)
        cause(lab)
        # Where users stay, a wrong answer needs time to reach them.
        visitors.wait_served(wanted, MOVE_SECONDS if edge == NEAR else 5)
    print(f"\nlost: {lost}; {visitors.line()}")
    assert visitors.gap <= (2 if edge == NEAR else MOVE_SECONDS)
