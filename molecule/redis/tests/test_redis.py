"""What the redis role promises on one host."""

import time
from functools import partial
from pathlib import Path

import pytest
import yaml

from tests.support import scenario
from tests.support.scenario import said

SCENARIO = Path(__file__).resolve().parents[1]
INSTANCES = yaml.safe_load((SCENARIO / "converge.yml").read_text())[0]["vars"]["redis_instances"]
ADMIN = "/usr/lib/tandem/redis_agent/admin"
DATA = "/var/lib/tandem-redis/shop"
UNIT = "tandem-redis@shop"
play = partial(scenario.play, SCENARIO / "converge.yml")


def ask(host, command, name="shop"):
    result = host.run(f"{ADMIN} shell {name} {command} 2>&1")
    return result.stdout.strip()


def eventually(host, command, wanted):
    end = time.monotonic() + 60
    while wanted not in (answer := ask(host, command)):
        assert time.monotonic() < end, answer
        time.sleep(0.5)


def process(host):
    return said(host, f"systemctl show -P MainPID {UNIT}")


@pytest.fixture(autouse=True)
def written(host):
    eventually(host, "SET kept 1", "OK")


@pytest.mark.parametrize(
    "command",
    ["-n 3 SET a 1", "EVAL 'return 1' 0", "PUBLISH a b", "BLPOP empty 0.1", "XADD s '*' a 1", "CLIENT LIST"],
)
def test_ordinary_commands_work(host, command):
    said(host, f"{ADMIN} shell shop {command}")


@pytest.mark.parametrize(
    "command", ["CONFIG GET primaryauth", "REPLICAOF NO ONE", "MIGRATE a 1 b 0 1", "SHUTDOWN"]
)
def test_commands_of_administrators_are_rejected(host, command):
    assert "NOPERM" in ask(host, command)


def test_a_client_needs_a_certificate_and_the_password_of_this_instance(host):
    def ping(secret, options):
        password = (scenario.INVENTORY / ".secrets/redis" / secret).read_text()
        client = f"valkey-cli -h 10.61.0.160 -p 26001 --tls --cacert /etc/tandem/tls/ca.pem {options}"
        return host.run(f"REDISCLI_AUTH={password} timeout 10 {client} PING 2>&1").stdout

    own = "--cert /etc/tandem/tls/redis/certificate.pem --key /etc/tandem/tls/redis/key.pem"
    assert "PONG" in ping("shop/service", own)
    assert "PONG" not in ping("shop/service", "")
    assert "PONG" not in ping("wiki/service", own)


def test_an_instance_sees_only_its_own_files(host):
    for folder in ("/var/lib/tandem-redis", "/etc/tandem/redis", "/run/tandem-redis"):
        assert said(host, f"ls /proc/{process(host)}/root{folder}") == "shop"


def test_a_setting_changes_without_a_restart(host):
    before = process(host)
    play(redis_instances=[INSTANCES[0] | {"memory_bytes": 50_000_000}, INSTANCES[1]])
    eventually(host, "INFO memory", "maxmemory:50000000")
    assert process(host) == before


def test_it_starts_with_zeros_at_the_end_of_its_file(host):
    said(host, f"systemctl stop {UNIT} && head -c 100000 /dev/zero >>$(ls {DATA}/appendonlydir/*.incr.aof)")
    said(host, f"systemctl start {UNIT}")
    eventually(host, "INFO replication", "role:master")
    assert ask(host, "GET kept") == "1"


def test_it_continues_after_postgres_has_lost_the_row(host):
    said(host, f"systemctl stop {UNIT} && runuser -u postgres -- psql -c 'drop table primaries'")
    said(host, f"systemctl start {UNIT}")
    eventually(host, "INFO replication", "role:master")
    assert ask(host, "GET kept") == "1"


def test_an_empty_copy_waits_for_a_restore(host):
    said(host, "systemctl start tandem-redis-dump")
    said(host, f"systemctl stop {UNIT} && rm -r {DATA}/appendonlydir && systemctl start {UNIT}")
    time.sleep(10)
    assert "READONLY" in ask(host, "SET new 1")
    said(host, f"{ADMIN} load shop {DATA}/backup/dump.rdb")
    eventually(host, "INFO replication", "role:master")
    assert ask(host, "GET kept") == "1"


@pytest.mark.parametrize("make", ["echo text", f"head -c 100 {DATA}/backup/dump.rdb"])
def test_a_damaged_file_is_not_loaded(host, make):
    said(host, f"systemctl start tandem-redis-dump && {make} >{DATA}/bad.rdb && chmod 644 {DATA}/bad.rdb")
    before = process(host)
    assert host.run(f"{ADMIN} load shop {DATA}/bad.rdb").rc == 1
    assert (process(host), ask(host, "GET kept")) == (before, "1")


def test_an_instance_that_is_not_listed_stops_and_keeps_its_data(host):
    assert "is stopped, and keeps its data" in play(redis_instances=INSTANCES[1:])
    assert process(host) == "0"
    play()
    eventually(host, "GET kept", "1")
