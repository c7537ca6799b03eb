"""What a Redis costs on the running lab: `make bench-redis`. Nothing else should run meanwhile.

It deploys a service with a Redis, and removes the service again. The direct requests use the socket of the primary.
"""

from __future__ import annotations

import csv
import statistics
import time

from lab import Lab
from tests.bench.costs import accounts
from tests.bench.machine import speed
from tests.support import redis
from tests.support.playbook import ROOT
from tests.support.secrets import secret

LOGS = ROOT / ".cache" / "bench"
UNITS = (f"tandem-redis@{redis.NAME}.service", "tandem-redis-agent.service", "haproxy.service")
IDLE_SECONDS, ROUNDS = 30, 3
BENCHMARK = (
    'read -r password; valkey-benchmark -a "$password" -c 20 -n {requests} -t {command} --csv {target}'
)
REQUESTS = {"get": 50000, "set": 20000}


def rate(lab: Lab, host: str, command: str, target: str) -> float:
    """Return the requests per second of 20 clients."""
    script = BENCHMARK.format(requests=REQUESTS[command], command=command, target=target)
    done = lab.run(host, script, input=f"{secret(f'redis/{redis.NAME}/service')}\n", timeout=300, check=True)
    return float(list(csv.reader(done.stdout.splitlines()))[-1][1])


def at_rest(lab: Lab, host: str) -> None:
    """Print processor time and memory of the units on a host."""
    before, began = accounts(lab, [host])[host], time.monotonic()
    time.sleep(IDLE_SECONDS)
    after, seconds = accounts(lab, [host])[host], time.monotonic() - began
    for unit in UNITS:
        share = (after[unit][0] - before[unit][0]) / 1e4 / seconds
        print(f"at rest, {unit}: {share:.1f} % of a core, {after[unit][1] / 1024:.0f} MiB")


def main() -> None:
    """Measure and print."""
    lab = Lab()
    redis.deploy({redis.NAME: redis.ENTRY}, LOGS / "redis-added.log")
    try:
        primary, replica = redis.wait_synced(lab)
        print(f"ten million additions in Python: {speed():.2f} s")
        at_rest(lab, primary)
        ways = {
            "directly": (primary, f"-s /run/tandem-redis/{redis.NAME}/socket"),
            "REDIS_URL, same host": (primary, f"-p {redis.PORT}"),
            "REDIS_URL, other host": (replica, f"-p {redis.PORT}"),
        }
        for command in REQUESTS:
            for name, (host, target) in ways.items():
                rates = [rate(lab, host, command, target) for _ in range(ROUNDS)]
                print(f"{command.upper()} {name}: {statistics.median(rates):.0f}/s", flush=True)
    finally:
        redis.deploy({}, LOGS / "redis-removed.log")


if __name__ == "__main__":
    main()
