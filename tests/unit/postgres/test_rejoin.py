"""Which running node may be registered at a new monitor, and how."""

from typing import Any

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.postgres import host, rejoin
from ansible_collections.tandem.platform.plugins.module_utils.postgres.node import Here


class Node(Here):
    """The node spb; `said` are the answers of its Postgres and of the monitor."""

    said: dict[str, Any]

    def ask(self, sql: str) -> list[tuple[Any, ...]]:
        return self.said[sql]

    def nodes(self) -> list[Any]:
        return self.said["nodes"]

    def ask_monitor(self, sql: str, arguments: Any = ()) -> list[tuple[Any, ...]]:
        assert sql == rejoin.REMOVE_SQL
        self.said["removed"].append(arguments)
        return []

    def replication_problems(self) -> list[str]:
        return self.said["problems"]


@pytest.fixture
def spb(monkeypatch: Any, tmp_path: Any, node: Any) -> Any:
    """Return a function that registers the node; it returns the commands that were run.

    The keeper begins to report after the command `heard`.
    """
    monkeypatch.setattr(host, "HOME", tmp_path)
    monkeypatch.setattr(rejoin, "STREAMING_S", 0)
    config = tmp_path / ".config/pg_autoctl/data/pg_autoctl.cfg"
    config.parent.mkdir(parents=True)
    config.write_text("monitor = postgres://...")
    done: list[str] = []
    monkeypatch.setattr(rejoin, "REPORT_S", 0.01)
    tls = {"ca": "ca", "certificate": "certificate", "key": "key"}
    here = Node("spb", 5432, "/data", "tandem-postgres", tls, "10.0.0.3", 5431, ["msk", "spb"], [])

    def run(command: list[str], *_: Any) -> None:
        done.append(" ".join(command[1:-2]))
        if done[-1] == here.said["heard"]:
            here.said["nodes"] = [node("spb", "single", age=0)]

    monkeypatch.setattr(host, "run", run)

    def register(recovery: bool, primary: bool = False, left: bool = False, **said: Any) -> list[str]:
        object.__setattr__(here, "said", {"nodes": [], "problems": [], "heard": "enable monitor URI", **said})
        here.said[rejoin.RECOVERY_SQL] = [(recovery,)]
        here.said[rejoin.SENDER_SQL] = said.get("sender", [])
        if left:
            config.write_text("monitor = PG_AUTOCTL_DISABLED")
        done.clear()
        assert rejoin.register(here, primary, "URI", 0.5, predict=False) == bool(done)
        return done

    return register


def test_the_primary_is_registered_first_and_alone(spb: Any, node: Any) -> None:
    assert spb(False, primary=True) == [
        "disable monitor --force",
        "do fsm assign single",
        "enable monitor URI",
    ]
    assert spb(True, primary=True) == []


def test_the_standby_follows_its_primary(spb: Any, node: Any) -> None:
    msk = node("msk", "single")
    assert spb(True, nodes=[msk], sender=[(msk.host,)]) == ["disable monitor --force", "enable monitor URI"]
    assert spb(True, nodes=[msk, node("spb", "secondary", age=0)]) == []


@pytest.mark.parametrize(
    ("recovery", "said", "reason"),
    [
        (False, {"problems": ["0 standbys stream from spb instead of 1"]}, "0 standbys"),
        (False, {"known": True}, "the monitor already knows msk"),
        (True, {}, "does not know the primary yet"),
        (True, {"known": True, "sender": [("10.9.9.9",)]}, "does not receive the writes of msk"),
        (True, {"known": True}, "does not receive the writes of msk"),
    ],
)
def test_nothing_is_registered_in_doubt(spb: Any, node: Any, recovery: bool, said: Any, reason: str) -> None:
    nodes = [node("msk", "single")] if said.pop("known", False) else []
    with pytest.raises(host.HostError, match=reason):
        spb(recovery, nodes=nodes, **said)


def test_an_interrupted_run_is_continued(spb: Any) -> None:
    """The primary has left already, so its standby may have been disconnected."""
    assert (
        spb(False, left=True, problems=["0 standbys stream from spb instead of 1"])[-1]
        == "enable monitor URI"
    )


def test_an_interrupted_registration_is_repeated(spb: Any, node: Any) -> None:
    """The monitor knows the node, but its keeper does not report there."""
    msk, itself, removed = node("msk", "single"), node("spb", "wait_standby"), []
    answers = {"nodes": [msk, itself], "sender": [(msk.host,)], "removed": removed}
    assert spb(True, left=True, **answers)[-1] == "enable monitor URI"
    assert removed == [(itself.host, itself.port)]


def test_a_keeper_that_has_missed_the_reload_gets_another(spb: Any) -> None:
    assert spb(False, heard="reload")[-2:] == ["enable monitor URI", "reload"]


def test_a_keeper_that_never_reports_is_named(spb: Any) -> None:
    with pytest.raises(host.HostError, match="keeper of spb does not report"):
        spb(False, heard=None)


def test_the_next_run_reloads_a_silent_keeper_unless_its_node_is_stopped(spb: Any, node: Any) -> None:
    assert spb(False, nodes=[node("spb", "single", age=600)], heard="reload") == ["reload"]
    assert spb(False, nodes=[node("spb", "single", age=600, health=0)]) == []
