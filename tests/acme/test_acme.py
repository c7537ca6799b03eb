"""The edges' certificates from a public CA. The tests build on each other."""

from __future__ import annotations

import json
import time

import pytest

from lab import Lab
from tests.acme.authority import REFUSED, Authority
from tests.support import dns
from tests.support.hosts import EDGES
from tests.support.notes_load import NotesLoad
from tests.support.playbook import ROOT, playbook
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

UNIT, STATE = "tandem-acme.service", "/var/lib/tandem-acme/requested"
SECONDS = 120
"""For all certificates of an edge, at most."""
NAME, SECOND = "shop.tandem.test", "second.tandem.test"
INGRESS = "ingress.tandem.test"  # through HAProxy's ingress
ZONE = "pages.tandem.test"
GUIDE, NEWS = f"guide.{ZONE}", f"news.{ZONE}"
CERTIFICATES = ([NAME, SECOND], [INGRESS], [GUIDE])
SITE = {"app": str(ROOT / "tests/acme/site"), "static": True, "routes": ["/"]}
SERVICES = {
    "guide": SITE | {"hostnames": [GUIDE]},
    "direct": {
        "app": "examples/flask",
        "hosts": "app",
        "port": 5100,
        "wsgi": "notes:app",
        "routes": ["/"],
        "hostnames": [INGRESS],
        "ingress": "haproxy",
    },
}
HOSTS = {host.name: host for one in Lab(quiet=True).inventories() for host in one.hosts}


def address(edge, name=NAME):
    """Return where an edge serves a name."""
    return str(HOSTS[edge].ingress_address if name == INGRESS else HOSTS[edge].address)


def shown(authority, name):
    """Return the serial numbers of the certificates that the edges show."""
    return {edge: authority.served(address(edge, name), name)["serial"] for edge in EDGES}


def renew(lab, edges, replace=False):
    """Let edges request what is due, or all certificates, as docs/how-to/certificates.md says, and wait for the end."""
    # A run that the timer has started writes its state at the end.
    idle = f"while systemctl list-jobs --no-legend {UNIT} | grep -q tandem-acme; do sleep 0.5; done"
    command = f"{idle}; {f'rm {STATE}; ' * replace}systemctl start {UNIT}"
    processes = [lab.popen(edge, command) for edge in edges]
    return [process.wait(2 * SECONDS) for process in processes]


def journal(lab, edge):
    return lab.run(edge, f"journalctl -u {UNIT} -n 60 --no-pager").stdout


def wait_certificates(authority, names, besides=None, edges=EDGES, name=None):
    """Wait until edges show a certificate of the CA with exactly these names; `besides`: previous serial numbers."""
    name, end = name or names[0], time.monotonic() + SECONDS
    for edge in edges:
        while True:
            found = authority.served(address(edge, name), name)
            new = "Pebble" in found["issuer"] and found["serial"] != (besides or {}).get(edge)
            if new and set(found["names"].split()) == set(names):
                break
            assert time.monotonic() < end, f"{edge} still shows {found}:\n{journal(authority.lab, edge)}"
            time.sleep(0.5)
        authority.verify(address(edge, name), name)


@pytest.fixture(scope="module")
def authority(lab):
    """The CA. All its challenges for further names reach the first edge, which responds for the others, too."""
    running = Authority(lab)
    running.start(lifetime=90 * 86400)
    for name in (SECOND, INGRESS, GUIDE):
        running.lead(name, address(EDGES[0], name))
    return running


@pytest.fixture
def deploy(logs, request):
    """Run site.yml with further variables and fail with the end of its output if it fails."""

    def run(**variables):
        log = logs / f"{request.node.name}-{time.monotonic():.0f}.log"
        done = playbook("site.yml", "-e", json.dumps(variables), log=log)
        assert done.rc == 0, done.output[-4000:]
        return done

    return run


def test_every_edge_gets_every_certificate(lab, deploy, authority):
    variables = {
        "platform_acme": {"directory_url": authority.directory_url},
        "platform_public_names": [NAME, SECOND],
        "services_override": SERVICES,
    }
    deploy(**variables)
    # The timer of the first edge requests them. That of the next one would do so a minute later.
    assert set(renew(lab, EDGES[1:])) == {0}, journal(lab, EDGES[1])
    for names in CERTIFICATES:
        wait_certificates(authority, names)
    before = [shown(authority, names[0]) for names in CERTIFICATES]
    assert len({serial for one in before for serial in one.values()}) == len(CERTIFICATES) * len(EDGES)
    again = deploy(**variables)
    assert again.hosts_changed == {}, again.changed_tasks()
    assert [shown(authority, names[0]) for names in CERTIFICATES] == before


def test_users_notice_neither_an_absent_authority_nor_new_certificates(lab, authority):
    before = [shown(authority, names[0]) for names in CERTIFICATES]
    with (
        NotesLoad(lab, addresses=[address(EDGES[0])]) as one,
        NotesLoad(lab, addresses=[address(EDGES[1])]) as two,
    ):
        with authority.away():
            assert set(renew(lab, EDGES, replace=True)) == {1}
            assert [shown(authority, names[0]) for names in CERTIFICATES] == before
        # UnitFailed reports this state, and the timer tries again.
        assert lab.run(EDGES[0], ["systemctl", "is-failed", UNIT]).returncode == 0
        assert lab.run(EDGES[0], "systemctl show -P SubState tandem-acme.timer").stdout.strip() == "waiting"
        assert set(renew(lab, EDGES)) == {0}, [journal(lab, edge) for edge in EDGES]
        for names, serials in zip(CERTIFICATES, before, strict=True):
            wait_certificates(authority, names, besides=serials)
        one.wait_for(10)
    for load in (one, two):
        assert load.failed == []
        assert load.lost_or_doubled() == []


def test_dns_challenges_a_wildcard_and_a_refused_name(lab, deploy, authority):
    """The CA asks the platform's name servers. Certificates whose names are the same stay."""
    before = {name: shown(authority, name) for name in (NAME, INGRESS, GUIDE)}
    zones = [NAME, INGRESS, ZONE]
    lab.resolver(*zones)
    sites = {"guide": [GUIDE, REFUSED], "news": [NEWS, f"*.{NEWS}"]}
    deploy(
        platform_acme={"directory_url": authority.directory_url, "challenge": "dns-01"},
        platform_dns={"zones": zones},
        services_override=SERVICES | {name: SITE | {"hostnames": names} for name, names in sites.items()},
    )
    assert set(renew(lab, EDGES)) == {1}
    wait_certificates(authority, [NAME], besides=before.pop(NAME))
    wait_certificates(authority, sites["news"], name=f"today.{NEWS}")
    assert {name: shown(authority, name) for name in before} == before
    for edge in EDGES:
        # The platform exporter reads it for CertificateRefused.
        state = lab.run(edge, ["runuser", "-u", "nobody", "--", "cat", STATE], check=True).stdout
        assert list(json.loads(state)["refused"]) == [REFUSED]
        assert len(dns.ask(address(edge), f"_acme-challenge.{NAME}", dns.TXT)) >= len(EDGES)


def test_one_name_server_is_enough(lab, authority):
    before = shown(authority, NAME)
    lab.run(EDGES[-1], "systemctl stop gdnsd", check=True)
    # It fails because of the refused name, after it has requested all others.
    assert renew(lab, EDGES[:1], replace=True) == [1]
    wait_certificates(authority, [NAME], besides=before, edges=EDGES[:1])
    lab.resolver()


def test_without_the_variable_the_platform_ca_signs_again(lab, deploy, authority):
    deploy(services_override=SERVICES)
    for edge in EDGES:
        for name in (NAME, INGRESS, GUIDE):
            # NGINX's new workers start after its reload has returned.
            wait(
                lambda edge=edge, name=name: (
                    "Tandem" in authority.served(address(edge, name), name)["issuer"]
                ),
                10,
                f"the platform's certificate for {name} on {edge}",
            )
        assert lab.run(edge, "systemctl list-unit-files 'tandem-acme*' --no-legend").stdout == ""
    assert deploy(services_override=SERVICES).hosts_changed == {}
