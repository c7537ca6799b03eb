"""The edges' certificates from a public CA. The tests build on each other."""

from __future__ import annotations

import time

import pytest
import yaml

from tests.acme.authority import REFUSED
from tests.acme.conftest import DAY
from tests.support import dns
from tests.support.alerts import firing
from tests.support.hosts import EDGES, of
from tests.support.playbook import ROOT

NEW = "new.tandem.test"
LIFETIME = 360  # seconds; renewed after 240
UNIT = "tandem-acme.service"
ENTRY = yaml.safe_load((ROOT / "tests/entry/platform.yml").read_text())
WEATHER = "weather.tandem.test"  # through HAProxy's ingress
ZONE = "pages.tandem.test"
GUIDE, NEWS = f"guide.{ZONE}", f"news.{ZONE}"


def sites(**hostnames):
    """Return catalog entries: a static site for each list of host names."""
    site = {"app": str(ROOT / "tests/acme/site"), "static": True, "routes": ["/"]}
    return {name: site | {"hostnames": listed} for name, listed in hostnames.items()}


def shown(authority, name):
    """Return the serial numbers of the certificates that the edges show."""
    return {edge: authority.served(edge, name)["serial"] for edge in EDGES}


@pytest.fixture(scope="module")
def acme(authority):
    """The variable that turns it on."""
    return {"directory_url": authority.directory_url}


@pytest.fixture
def short_lived(authority):
    """Certificates are valid for six minutes. Before the load, which has to trust the new root certificate."""
    authority.start(lifetime=LIFETIME)


@pytest.fixture
def long_lived(authority):
    """Certificates outlive the test."""
    authority.start(lifetime=DAY)


@pytest.fixture(scope="module")
def name(lab):
    """The first public name."""
    return lab.env()["public_names"][0]


def test_every_edge_gets_every_certificate(deploy, acme, name, await_certificates):
    print(f"\nsite.yml: {deploy(platform_acme=acme).seconds:.0f} s")
    serials = await_certificates(name)
    serials |= {f"{edge} for weather": serial for edge, serial in await_certificates(WEATHER).items()}
    assert len(set(serials.values())) == 2 * len(EDGES), serials
    again = deploy(platform_acme=acme)
    assert again.hosts_changed == {}, again.changed_tasks()


def test_new_services_get_certificates_of_their_own(lab, deploy, authority, acme, name, await_certificates):
    # All challenges for them reach the first edge, which responds for the others, too.
    for new in (NEW, GUIDE, NEWS):
        authority.lead(new, lab.env()["edges"][0])
    before = shown(authority, WEATHER)
    public = [*lab.env()["public_names"], NEW]
    services = sites(guide=[GUIDE], news=[NEWS])
    deploy(platform_acme=acme, platform_public_names=public, services_override=services)
    await_certificates(NEW, names=public)
    await_certificates(GUIDE)
    await_certificates(NEWS)
    assert shown(authority, WEATHER) == before


def test_renewals_are_not_noticed(lab, authority, hurry, await_certificates, short_lived, loaded):
    """One request at once, then a renewal after two thirds of the lifetime."""
    public = [*lab.env()["public_names"], NEW]
    names = {NEW: public, GUIDE: [GUIDE], WEATHER: [WEATHER]}
    serials = {name: shown(authority, name) for name in names}
    hurry()
    for seconds in (300, LIFETIME):
        for name, listed in names.items():
            serials[name] = await_certificates(name, besides=serials[name], seconds=seconds, names=listed)


def test_service_continues_while_the_authority_is_away(
    lab, authority, name, pause, hurry, await_certificates, long_lived, loaded
):
    public = [*lab.env()["public_names"], NEW]
    pause()
    former = shown(authority, name)
    hurry()
    before = await_certificates(name, besides=former, names=public)
    with authority.away():
        started = time.monotonic()
        hurry()
        alerted: dict[str, int] = {}
        while len(alerted) < len(EDGES):
            alerts = firing(lab, of("obs")[0])
            for alert in alerts:
                if alert.labels.get("name") == UNIT:
                    alerted.setdefault(alert.where, round(time.monotonic() - started))
            assert time.monotonic() - started < 600, f"alerts for {alerted} only; firing: {alerts}"
            time.sleep(5)
        count = f"journalctl -u {UNIT} --since=-{time.monotonic() - started:.0f}s | grep -c 'Failed to start'"
        failed = {edge: int(lab.run(edge, count).stdout) for edge in EDGES}
        print(f"\nseconds until UnitFailed: {alerted}; failed requests of certificates: {failed}")
        assert min(failed.values()) > 2, failed
        assert shown(authority, name) == before
    await_certificates(name, besides=before, names=public)


def test_dns_challenges(lab, deploy, authority, acme, name, pause, await_certificates):
    """The CA asks the platform's name servers. It refuses one name, then one server is down."""
    before = shown(authority, name)
    zones = [*ENTRY["platform_dns"]["zones"], ZONE]
    lab.resolver(*zones)
    hosts = lab.env()["hosts"]
    try:
        deploy(
            platform_acme=acme | {"challenge": "dns-01"},
            platform_dns=ENTRY["platform_dns"] | {"zones": zones},
            services_override=sites(guide=[GUIDE, REFUSED], news=[NEWS, f"*.{NEWS}"]),
        )
        await_certificates(name, besides=before)
        await_certificates(f"today.{NEWS}", names=[NEWS, f"*.{NEWS}"])
        await_certificates(GUIDE)
        await_refusals(lab)
        published = [dns.ask(hosts[edge]["address"], f"_acme-challenge.{name}", dns.TXT) for edge in EDGES]
        print(f"\nresponses to challenges by name server: {published}")
        assert all(len(found) == len(EDGES) for found in published)
        pause()
        before = shown(authority, name)
        lab.run(EDGES[-1], "systemctl stop gdnsd").check_returncode()
        # It fails because of the refused name, after it has requested all others.
        done = lab.run(EDGES[0], f"rm /var/lib/tandem-acme/requested; systemctl start {UNIT}", timeout=300)
        assert done.returncode == 1
        # NGINX's new workers start after its reload has returned.
        await_certificates(name, besides={EDGES[0]: before[EDGES[0]]}, seconds=20)
    finally:
        lab.resolver()


def await_refusals(lab):
    """Wait until an alert of each edge has the name that the CA refuses."""
    started, missing = time.monotonic(), set(EDGES)
    while missing:
        alerts = [alert for alert in firing(lab, of("obs")[0]) if alert.name == "CertificateRefused"]
        assert {alert.labels["name"] for alert in alerts} <= {REFUSED}
        missing -= {alert.where for alert in alerts}
        assert time.monotonic() - started < 300, f"no alert for {missing}"
        time.sleep(5)
    print(f"\nseconds until CertificateRefused: {time.monotonic() - started:.0f}")


def test_without_the_variable_the_platform_ca_signs_again(lab, deploy, authority, name):
    deploy()
    for edge in EDGES:
        found = authority.served(edge, name)
        assert "Tandem" in found["issuer"], found
        assert lab.run(edge, "systemctl list-unit-files 'tandem-acme*' --no-legend").stdout == ""
    assert deploy().hosts_changed == {}
