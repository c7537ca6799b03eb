"""What the promtail role promises, with a stand-in for the package."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from tests.support.scenario import play, said

CONVERGE = Path(__file__).resolve().parents[1] / "converge.yml"
ADDRESS = "10.61.0.137"
TLS = "/etc/tandem/tls"
CURL = f"curl -sS --fail --max-time 10 --cacert {TLS}/ca.pem"
CERTIFICATE = f"--cert {TLS}/promtail/certificate.pem --key {TLS}/promtail/key.pem"


@pytest.mark.parametrize(("site", "port"), [("msk", 9080), ("spb", 9081)])
def test_each_instance_reads_its_logs_and_no_others(host: Any, site: str, port: int) -> None:
    told = json.loads(said(host, f"{CURL} {CERTIFICATE} https://{ADDRESS}:{port}/"))
    sources = ["/var/log/journal/system", "/var/log/journal/orders", "/var/log/shop/access.log"]
    assert told["readable"] == dict.fromkeys(sources, True)
    assert told["logs"] == ["journal", "shop"]
    assert told["urls"] == [f"https://{site}-obs1:3100/loki/api/v1/push"]


def test_only_clients_with_a_certificate_get_an_answer(host: Any) -> None:
    assert host.run(f"{CURL} https://{ADDRESS}:9080/").rc != 0


def test_a_newer_build_stays_and_one_without_the_journal_is_reported(host: Any) -> None:
    said(host, "echo '# the systemd journal is not compiled into this build' >>/usr/bin/promtail")
    output = " ".join(play(CONVERGE, promtail_version="3.6.10").split())
    said(host, "sed -i '$d' /usr/bin/promtail")
    assert "WARNING: this build of Promtail cannot read the journal" in output
    assert said(host, "dpkg-query --show promtail").split() == ["promtail", "3.6.11"]


def test_the_unit_of_the_package_does_not_run(host: Any) -> None:
    """The package was installed before the role, and has started it."""
    said(host, "systemctl start promtail.service")
    assert said(host, "systemctl is-active promtail.service || true") == "inactive"
