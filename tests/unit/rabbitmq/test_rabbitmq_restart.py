"""The steps before and after a reboot of a node's host."""

from types import SimpleNamespace

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq import cli
from ansible_collections.tandem.platform.plugins.modules import rabbitmq_restart

NODES = ["rabbit@a", "rabbit@b", "rabbit@c"]


@pytest.fixture
def node(monkeypatch):
    """Return a function that makes a node, which notes its commands in `done`."""

    def make(drained="false", rebalance=False, running=NODES):
        done = []

        def run(words, timeout_s=60):
            done.append(" ".join(words[:2]))
            return drained

        monkeypatch.setattr(cli, "run", run)
        monkeypatch.setattr(cli, "cluster_of", lambda _: cli.Cluster(tuple(NODES), tuple(running), 5))
        monkeypatch.setattr(rabbitmq_restart, "HEALTHY_SECONDS", 0)
        parameters = {"name": NODES[0], "nodes": NODES, "unit": "u", "timeout": 0, "rebalance": rebalance}
        parameters["repair"] = "repair.erl"
        found = rabbitmq_restart.Restart(SimpleNamespace(params=parameters))
        found.done = done
        return found

    return make


def test_a_node_is_drained_when_no_queue_depends_on_it(node):
    drained = node()
    assert drained.drain()
    assert drained.done == ["rabbitmq-upgrade await_online_quorum_plus_one", "rabbitmq-upgrade drain"]


def test_a_node_is_not_drained_while_another_one_is_down(node):
    waiting = node(running=NODES[:2])
    with pytest.raises(cli.CliError, match="rabbit@c does not run"):
        waiting.drain()
    assert "rabbitmq-upgrade drain" not in waiting.done


def test_a_node_that_an_interrupted_run_has_drained_is_revived(node):
    left = node(drained="true\n", rebalance=True)
    assert left.ready()
    assert left.done[-3:] == [
        "rabbitmq-upgrade revive",
        "rabbitmq-upgrade await_online_quorum_plus_one",
        "rabbitmq-queues rebalance",
    ]
    current = node()
    assert not current.ready()
    assert "rabbitmq-upgrade revive" not in current.done


def test_a_command_is_repeated_while_it_cannot_connect(tmp_path, monkeypatch):
    program = tmp_path / "rabbitmqctl"
    program.write_text(
        '#!/bin/sh\n[ "$1" = bad ] && exit 64\n[ -e "$0.$1" ] && exec echo connected\ntouch "$0.$1"\n'
        "echo \"Error: unable to perform an operation on node 'rabbit@a'.\"\nexit 69\n"
    )
    program.chmod(0o755)
    monkeypatch.setattr(cli, "BINARIES", tmp_path)
    patient, hasty = (
        rabbitmq_restart.Restart(SimpleNamespace(params={"unit": "u", "timeout": seconds}))
        for seconds in (600, 0)
    )
    assert patient.command("rabbitmqctl", "first") == "connected\n"
    with pytest.raises(cli.CliError, match="rc 64"):
        patient.command("rabbitmqctl", "bad")
    with pytest.raises(cli.Unreachable, match="rc 69"):
        hasty.command("rabbitmqctl", "second")
