"""The edges behind a CDN: who may send requests, what the CDN stores, and purges."""

from __future__ import annotations

import json
import re
import time

import pytest

from tests.cdn.conftest import PORT, ask
from tests.support.hosts import EDGES, WITNESS
from tests.support.playbook import playbook

pytestmark = pytest.mark.lab("shop")

FORGED = "203.0.113.66"
PRIVATE = ("/cart", "/orders", "/users/me", "/en/login", "/")


def clients(lab, marker):
    """Return the client addresses in the edges' access logs for requests with this user agent."""
    time.sleep(1.5)  # NGINX writes its log once a second
    lines = [
        line
        for edge in EDGES
        for line in lab.run(edge, f"grep -h {marker} /var/log/nginx/access.log").stdout.splitlines()
    ]
    return {json.loads(line)["client"] for line in lines}


def test_only_the_cdn_is_admitted(lab, cdn):
    hosts = lab.env()["hosts"]
    for edge in EDGES:
        # The client host's IPv6 address is not the CDN's.
        address = f"[{hosts[edge]['address6']}]"
        direct = ("--resolve", f"{cdn.name}:443:{address}", "-H", f"X-Forwarded-For: {cdn.address}")
        assert ask(lab, "world", f"https://{cdn.name}/products/", *direct).status == 403
        assert ask(lab, "world", f"https://{cdn.name}/.well-known/tandem/edge", *direct).status == 200
    assert cdn.ask("/products/").status == 200


def test_client_addresses_are_not_forged(lab, cdn):
    forged = ("-H", f"X-Forwarded-For: {FORGED}")
    for _ in EDGES:
        assert cdn.ask("/products/?forged", *forged, "-A", "forged-by-a-user").status == 200
    assert clients(lab, "forged-by-a-user") == {"127.0.0.1"}
    # An admitted host that is not the CDN.
    edge = lab.env()["edges"][0]
    url = f"https://{cdn.name}/products/"
    assert (
        ask(
            lab, WITNESS, url, "--resolve", f"{cdn.name}:443:{edge}", *forged, "-A", "forged-by-a-host"
        ).status
        == 200
    )
    assert clients(lab, "forged-by-a-host") == {lab.env()["hosts"][WITNESS]["address"]}


def test_only_public_responses_are_stored(cdn):
    found = {}
    for path in PRIVATE:
        answers = [cdn.ask(path, "-H", f"Cookie: user={number}") for number in range(3)]
        found[path] = [answer.headers["x-cdn"] for answer in answers]
        assert "HIT" not in found[path], found
        assert re.search("private|no-store", answers[0].headers["cache-control"]), answers[0]
    public = [cdn.ask("/products/").headers["x-cdn"] for _ in range(5)]
    print(f"\nprivate: {found}; public: {public}")
    assert "HIT" in public


def test_a_purge_takes_effect_within_a_second(lab, cdn, logs):
    file = re.findall(r"/static/[^\"'\s?]+", cdn.ask("/en/shop/").body)[0]
    cdn.ask(file)
    before = cdn.ask(file)
    assert before.headers["x-cdn"] == "HIT"
    assert "immutable" in before.headers["cache-control"]
    watch = f"curl -sS -o /dev/null -D - -H 'Host: {cdn.name}' http://127.0.0.1:{PORT}{file}"
    loop = f"while :; do echo $(date +%s.%N) $({watch} | grep -i x-request-id); sleep 0.05; done"
    with (logs / "purge-watch.log").open("w+") as log:
        watching = lab.popen("world", loop, stdout=log)
        done = playbook("playbooks/cache_purge.yml", "-e", f"path={file}", "-e", cdn.variables)
        time.sleep(2)
        watching.kill()
        log.seek(0)
        lines = [line.split() for line in log.read().splitlines()]
    assert done.rc == 0, done.output[-3000:]
    purged = float((logs / "purged").read_text())
    new = [float(line[0]) for line in lines if len(line) == 3 and line[2] != before.headers["x-request-id"]]
    assert new, f"{file} was not requested again: {lines[-5:]}"
    print(f"\n{file} was replaced {new[0] - purged:.2f} s after the purge began")
    assert new[0] - purged < 1
