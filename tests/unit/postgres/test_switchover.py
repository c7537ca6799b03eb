"""A switchover that does not finish in time says which node is the primary."""

from unittest.mock import Mock

import pytest
from ansible_collections.tandem.platform.plugins.modules import postgres_switchover


@pytest.fixture
def perform(monkeypatch):
    def fail(msg, changed=False):
        raise SystemExit(f"changed={changed}: {msg}")

    def run(*nodes):
        monkeypatch.setattr(postgres_switchover.host, "connect", Mock())
        monkeypatch.setattr(postgres_switchover.failover, "fail_over", Mock())
        module = Mock(params={"nodes": ["msk", "spb"], "port": 5431, "timeout": 0.1}, fail_json=fail)
        task = postgres_switchover.Switchover(module)
        task.nodes, task.streaming, task.checkpoint = lambda: nodes, lambda _: 1, Mock()
        return task.perform("msk")

    return run


def test_it_ends_with_a_standby(perform, node):
    assert perform(node("msk", "secondary"), node("spb", "primary")) == "spb"


def test_the_former_primary_still_catches_up(perform, node):
    with pytest.raises(SystemExit, match="changed=True: spb is the primary, but msk is not its standby"):
        perform(node("msk", "demoted", goal="catchingup"), node("spb", "wait_primary"))


def test_the_primary_has_stayed(perform, node):
    with pytest.raises(SystemExit, match="changed=False: No switchover within"):
        perform(node("msk", "primary"), node("spb", "secondary"))
