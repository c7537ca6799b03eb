"""What the vip role promises."""

from __future__ import annotations

import time
import urllib.request
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import scenario
from tests.support.scenario import on, said

ADDRESS = "10.61.0.170"
SERVER = "python3 -m http.server --directory /srv/edge --bind ::"
play = partial(scenario.play, Path(__file__).resolve().parents[1] / "converge.yml")


def owner() -> str:
    """Return the host that answers at the virtual IP, or nothing."""
    try:
        with urllib.request.urlopen(f"http://{ADDRESS}/name", timeout=1) as answer:
            return str(answer.read().decode().strip())
    except OSError:
        return ""


def wait_for(names: set[str]) -> str:
    end = time.monotonic() + 20
    while (found := owner()) not in names and time.monotonic() < end:
        time.sleep(0.1)
    assert found in names
    return found


@pytest.fixture(autouse=True)
def edges() -> dict[str, Any]:
    """An edge on each host."""
    found = {name: on(name) for name in ("m-vip-1", "m-vip-2")}
    for host in found.values():
        said(host, "mkdir -p /srv/edge/.well-known/tandem/site && hostname > /srv/edge/name")
        said(host, f"systemctl is-active edge || systemd-run --quiet --collect --unit=edge {SERVER} 80")
    return found


def test_the_address_moves_away_from_a_failed_edge(edges: dict[str, Any]) -> None:
    first = wait_for(set(edges))
    (other,) = edges.keys() - {first}
    said(edges[first], "systemctl stop edge")
    wait_for({other})
    # It does not move back.
    said(edges[first], f"systemd-run --quiet --collect --unit=edge {SERVER} 80")
    time.sleep(4)
    assert owner() == other


def test_programs_can_listen_without_having_the_address(host: Any) -> None:
    said(host, f"timeout 1 python3 -m http.server --bind {ADDRESS} 81 || test $? = 124")
    assert host.user("keepalived_script").exists


def test_the_virtual_ip_can_be_removed(edges: dict[str, Any]) -> None:
    play(vip_site=None)
    for host in edges.values():
        assert not host.service("keepalived").is_running
        assert ADDRESS not in said(host, "ip address")
    play()
    wait_for({"m-vip-1", "m-vip-2"})
