"""What the firewall role promises."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import socket
import time
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import scenario
from tests.support.scenario import said

ADDRESS = "10.61.0.122"
SSH, ALLOWED, OF_OTHERS, CLOSED = 22, 8001, 8002, 8003
CONVERGE = Path(__file__).resolve().parents[1] / "converge.yml"
play = partial(scenario.play, CONVERGE)


@pytest.fixture(scope="module", autouse=True)
def servers(host: Any) -> Any:
    """Something that listens on every port of the test."""
    for port in (ALLOWED, OF_OTHERS, CLOSED):
        said(host, f"systemd-run --quiet --collect --unit=listen-{port} python3 -m http.server {port}")
        said(host, f"curl --silent --retry 30 --retry-delay 1 --retry-connrefused http://127.0.0.1:{port}/")
    yield
    said(host, "systemctl stop 'listen-*'")


def is_open(port: int) -> bool:
    try:
        with socket.create_connection((ADDRESS, port), timeout=2):
            return True
    except OSError:
        return False


def test_only_allowed_sources_and_ports_are_accepted(host: Any) -> None:
    assert {port: is_open(port) for port in (SSH, ALLOWED, OF_OTHERS, CLOSED)} == {
        SSH: True,
        ALLOWED: True,
        OF_OTHERS: False,
        CLOSED: False,
    }
    assert f"tcp . {CLOSED}" in said(host, "nft list set inet tandem dropped")


def test_the_host_reaches_itself_and_others(host: Any) -> None:
    assert host.run(f"curl --silent --max-time 3 http://{ADDRESS}:{CLOSED}/").rc == 0
    assert host.run("ping -c 1 -W 2 10.60.255.1").rc == 0


def test_rules_that_block_ssh_are_rolled_back(host: Any) -> None:
    before = said(host, "nft --stateless --terse list table inet tandem")
    blocking = [{"ports": str(CLOSED), "ipv4": ["0.0.0.0/0"], "comment": "no SSH"}]
    code, output = scenario.attempt(CONVERGE, firewall_rules=blocking, ansible_ssh_timeout=3)
    assert code != 0, output
    end = time.monotonic() + 60
    while not is_open(SSH) and time.monotonic() < end:
        time.sleep(1)
    assert said(host, "nft --stateless --terse list table inet tandem") == before
    assert not is_open(CLOSED)


def test_rules_that_were_changed_by_hand_are_restored(host: Any) -> None:
    said(host, f"nft add rule inet tandem input tcp dport {CLOSED} accept")
    assert is_open(CLOSED)
    assert "changed=0" not in play()
    assert (is_open(ALLOWED), is_open(CLOSED)) == (True, False)
    assert "changed=0" in play()


def test_the_rules_are_loaded_at_boot(host: Any) -> None:
    said(host, "nft delete table inet tandem && systemctl restart tandem-firewall")
    assert (is_open(ALLOWED), is_open(CLOSED)) == (True, False)


def test_the_firewall_can_be_removed(host: Any) -> None:
    play(firewall_enabled=False)
    assert is_open(CLOSED)
    assert "tandem" not in said(host, "nft list tables")
    play()
    assert not is_open(CLOSED)
