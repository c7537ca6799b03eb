"""The checks of a deployed Grafana and Loki name what is wrong, whatever these answer."""

import json

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import grafana_checks, store_queries

GRAFANA, LOKI = "https://node1:3000", "https://node1:3100"


@pytest.fixture
def answers(monkeypatch, tmp_path):
    """By path, what a sound Grafana and Loki answer; `asked` has the requests to Grafana."""
    (tmp_path / "dashboards").mkdir()
    for title in ("Hosts", "Logs"):
        (tmp_path / f"dashboards/{title}.json").write_text(json.dumps({"title": title}))
    found = {
        "/api/search": [{"title": "Hosts"}, {"title": "Logs"}, {"title": "A copy"}],
        "/api/datasources": [
            {"name": "Loki here", "uid": "loki", "readOnly": True},
            {"name": "Of a user", "uid": "own", "readOnly": False},
        ],
        "/api/datasources/uid/loki/health": {"status": "OK"},
        LOKI: {"status": 200, "body": json.dumps({"data": ["node1", "node2", "removed"]})},
        "asked": [],
    }

    def get(path):
        found["asked"].append(path)
        if isinstance(answer := found[path.partition("?")[0]], Exception):
            raise answer
        return answer

    monkeypatch.setattr(grafana_checks, "DIRECTORY", tmp_path)
    monkeypatch.setattr(grafana_checks, "PAUSE_SECONDS", 0)
    monkeypatch.setattr(grafana_checks, "client", lambda url: get)
    monkeypatch.setattr(store_queries, "ask", lambda store, url, queries: [found[url]])
    return found


def problems(seconds=0):
    return grafana_checks.problems(GRAFANA, [LOKI], ["node1", "node2"], seconds)


def test_nothing_is_wrong(answers):
    assert problems() == []


@pytest.mark.parametrize(
    ("path", "answer", "said"),
    [
        ("/api/search", [{"title": "Hosts"}], "Grafana lacks the dashboards Logs"),
        ("/api/search", {"message": "Forbidden"}, "Grafana does not answer as expected"),
        ("/api/search", ConnectionRefusedError(), "ConnectionRefusedError"),
        ("/api/datasources", [], "none of its data sources"),
        (
            "/api/datasources/uid/loki/health",
            {"status": "ERROR", "message": "tls"},
            "Loki here does not answer (tls)",
        ),
        ("/api/datasources/uid/loki/health", [], "Grafana does not answer as expected"),
        (LOKI, {"status": 200, "body": '{"data": ["node1"]}'}, "no log line of node2 has reached"),
        (LOKI, {"status": 200, "body": '{"status": "success"}'}, "no log line of node1, node2"),
        (LOKI, {"status": 200, "body": "<html>"}, "does not answer as expected"),
        (LOKI, {"status": 400, "body": "bad query"}, "refuses a query (bad query)"),
    ],
)
def test_a_problem_is_named(answers, path, answer, said):
    answers[path] = answer
    (problem,) = problems()
    assert said in problem


def test_a_refused_password_is_sent_once(answers):
    answers["/api/search"] = grafana_checks.LoginRefused()
    (problem,) = problems(seconds=60)
    assert "refuses the password" in problem and len(answers["asked"]) == 1
