"""The configuration of a node's keeper."""

import configparser
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.postgres import instance
from ansible_collections.tandem.platform.plugins.module_utils.postgres.host import HostError
from ansible_collections.tandem.platform.plugins.module_utils.postgres.instance import (
    Instance,
    wanted_settings,
)
from ansible_collections.tandem.platform.plugins.modules import postgres_instance

TLS = {"ca": "/ca.pem", "certificate": "/c.pem", "key": "/k.pem"}
MONITOR = ("pg_autoctl", "monitor")


@pytest.fixture
def node(tmp_path):
    """A data node whose monitor is 10.0.0.9:5431."""
    return Instance(
        kind="node",
        data_directory=tmp_path,
        address="10.0.0.1",
        port=5432,
        name="a",
        include="",
        tls=TLS,
        runtime="",
        peers=[],
        monitor_address="10.0.0.9",
        monitor_port=5431,
        network_partition_timeout_s=3,
        timeout_s=60,
    )


def with_monitor(uri):
    present = configparser.RawConfigParser()
    present.read_dict({"pg_autoctl": {"monitor": uri}})
    return present


def test_connections_to_the_monitor_have_timeouts(node):
    present = with_monitor("postgres://autoctl_node@10.0.0.9:5431/pg_auto_failover?sslmode=verify-full")
    uri = wanted_settings(node, present)[MONITOR]
    assert "tcp_user_timeout=2000" in uri and "keepalives_idle=1" in uri and "sslmode=verify-full" in uri


@pytest.mark.parametrize(
    "uri",
    [
        "PG_AUTOCTL_DISABLED",
        "postgres://autoctl_node@10.0.0.8:5431/pg_auto_failover?sslmode=verify-full",
    ],
)
def test_a_node_keeps_the_monitor_at_which_it_is_registered(node, uri):
    assert MONITOR not in wanted_settings(node, with_monitor(uri))


def test_only_the_first_node_creates_the_database(node, monkeypatch):
    """If its restore fails, the other one must not begin with an empty database."""
    monkeypatch.setattr(instance, "answers", lambda address, port: False)
    second = replace(node, peers=[("10.0.0.2", 5432), (node.address, node.port)])
    with pytest.raises(HostError, match=r"The first node, at 10\.0\.0\.2, has no database yet"):
        instance.start_cluster(second)


@pytest.fixture
def cluster_of(node, monkeypatch, tmp_path):
    """Return a function that lets the monitor know nodes at addresses; it returns the list of the steps that follow."""
    monkeypatch.setattr(instance.host, "HOME", tmp_path)
    steps = []
    for name in ("copy", "drop_lost_node", "start_cluster"):
        monkeypatch.setattr(instance, name, lambda *_, name=name: steps.append(name))

    def know(*addresses, interrupted=False):
        rows = [(1, f"at-{one}", one, 5432, "primary", "primary", 1, 50, True, 0) for one in addresses]
        monkeypatch.setattr(instance.host, "ask", lambda *_: rows)
        if interrupted:
            node.state_directory.mkdir(parents=True)
            (node.state_directory / "pg_autoctl.init").touch()
        return steps

    return know


@pytest.mark.parametrize(
    ("known", "interrupted", "expected"),
    [
        pytest.param([], False, ["start_cluster", "copy"], id="new or restored"),
        pytest.param(["10.0.0.2"], False, ["copy"], id="grow"),
        pytest.param(["10.0.0.2", "10.0.0.1"], False, ["drop_lost_node", "copy"], id="lost host"),
        pytest.param(["10.0.0.2", "10.0.0.1"], True, ["copy"], id="interrupted"),
    ],
)
def test_the_first_and_the_second_node_are_created(node, cluster_of, known, interrupted, expected):
    steps = cluster_of(*known, interrupted=interrupted)
    instance.create_node(node)
    assert steps == expected


@pytest.mark.parametrize("step", [instance.create_node, instance.leave_cluster])
@pytest.mark.parametrize("interrupted", [False, True])
def test_a_third_node_is_refused(node, cluster_of, step, interrupted):
    steps = cluster_of("10.0.0.2", "10.0.0.3", interrupted=interrupted)
    with pytest.raises(HostError, match=r"a would be a third node .* at-10.0.0.3 \(10.0.0.3\).* Next: "):
        step(node)
    assert not steps


def test_the_settings_of_a_stopped_keeper_change_without_a_reload(node, monkeypatch):
    refused = []

    def run_command(command, check_rc):
        # As systemd does for a unit that is not active.
        refused.extend([command] if command[1] == "reload" else [])

    monkeypatch.setattr(postgres_instance, "configure", lambda instance: True)
    module = SimpleNamespace(check_mode=False, params={"unit": "tandem-postgres"}, run_command=run_command)
    assert postgres_instance.keeper_changed(module, node, created=False)
    assert not refused
