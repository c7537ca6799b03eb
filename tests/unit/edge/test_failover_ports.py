"""The ports that lead to the primaries of Postgres and Redis, with the real HAProxy."""

import json
from pathlib import Path

from tests.unit.edge.test_connections import FOLDER, render, run_in_sandbox

NODES = [{"name": "one", "address": "127.0.0.3", "port": 5432, "certificate_name": "one"}]
PORTS = {
    "postgres_primary": [("127.0.0.1", 6432), "postgres_primary"],
    "postgres_primary_tls": [("127.0.0.2", 5432), "postgres_primary"],
    "redis_jobs": [("127.0.0.1", 5432), "redis_jobs"],
}
# No connection and no check ends by a timeout.
TIMEOUTS = dict.fromkeys(("check_interval_ms", "check_timeout_ms", "connect_timeout_ms"), 300_000)


def test_a_failover_closes_connections_that_wait_for_the_former_primary(tmp_path):
    """A client without a timeout of its own would wait forever."""
    text = render(
        "haproxy",
        "haproxy.cfg.j2",
        haproxy_postgres={"address": "127.0.0.1", "plain_address": "127.0.0.2", "nodes": NODES}
        | {"port": 6432, "read_port": 6433, "startup": "00"},
        haproxy_redis={"address": "127.0.0.1", "nodes": NODES, "instances": [{"name": "jobs", "port": 5432}]},
        haproxy_tls=dict.fromkeys(("ca", "bundle"), f"{FOLDER}/bundle.pem"),
        haproxy_timeouts=TIMEOUTS | {"fall": 2, "rise": 2},
        haproxy_dead_peer_ms=300_000,
    )
    (tmp_path / "haproxy.cfg").write_text(text)
    (tmp_path / "ports.json").write_text(json.dumps(PORTS))
    found = run_in_sandbox(Path(__file__).with_name("failover_host.py"), tmp_path)
    assert found == dict.fromkeys(PORTS, "closed")
