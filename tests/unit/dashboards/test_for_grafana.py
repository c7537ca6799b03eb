"""Grafana gets only panels that can work."""

import json

from ansible_collections.tandem.platform.plugins.plugin_utils.views.dashboards import for_grafana

from dashboards.__main__ import files
from dashboards.boards import BOARDS
from dashboards.model import Source


def titles(text):
    return [panel["title"] for panel in json.loads(text)["panels"]]


def test_with_loki_all_panels_stay():
    found = for_grafana(files(), has_loki=True)
    assert {name: titles(text) for name, text in found.items()} == {
        name: titles(text) for name, text in files().items()
    }


def test_without_loki_nothing_of_it_is_left():
    found = for_grafana(files(), has_loki=False)
    assert files().keys() - found.keys() == {"tandem-logs.json", "tandem-weather.json"}
    for word in ('"loki"', "${loki}", "/d/tandem-logs", "promtail_", "order_id", "logsql"):
        assert [name for name, text in found.items() if word in text] == [], word
    for board in (one for one in BOARDS if f"{one.uid}.json" in found):
        rows = {
            row.title: [one.title for one in row.panels if one.queries[0].source is Source.PROMETHEUS]
            for row in board.rows
        }
        assert titles(found[f"{board.uid}.json"]) == [
            title for row, left in rows.items() if left for title in (row, *left)
        ]


def test_dashboards_of_users_stay_as_they_are():
    own = {"type": "logs", "datasource": {"type": "loki", "uid": "mine"}, "targets": [{"expr": "{a=`b`}"}]}
    texts = {
        "a": json.dumps({"title": "A", "panels": [{"type": "row"}, own]}) + "\r\n",
        "b": "no JSON",
    }
    assert for_grafana(texts, has_loki=False) == texts


def test_panels_in_collapsed_rows():
    marked, other = {"targets": [{"logsql": "*"}]}, {"title": "other"}
    rows = [{"type": "row", "panels": [marked]}, {"type": "row", "panels": [marked, other]}]
    found = for_grafana({"a": json.dumps({"panels": rows})}, has_loki=False)
    assert json.loads(found["a"])["panels"] == [{"type": "row", "panels": [other]}]
