"""Dashboards and searches: what the stores are asked, and what the page gets."""

import json
import random
import re

import promql_parser
import pytest

from tandem_cli.console import boards
from tandem_cli.console.queries import STRING, filled, pattern
from tandem_cli.console.stores import NoData

HOUR = {"from": "3600000", "to": "7200000"}
MATRIX = {
    "resultType": "matrix",
    "result": [{"metric": {"host": "a&b"}, "values": [[3600, "1"], [3630, "NaN"], [7200, "3"]]}],
}
ENTRY = {"_time": "2026-12-31T23:59:59.123456789Z", "host": "a1", "_NAMESPACE": "web", "level": "info"}
LOKI = {"type": "loki", "uid": "${loki}"}


def panel(expr="up", kind="timeseries", **more):
    return {"type": kind, "title": "T", "targets": [{"expr": expr, "legendFormat": "{{host}}"}], **more}


def texts(count=300):
    chosen = random.Random(1)
    signs = [*"\"'`\\$|{}()[].*+?^ \n\té😀a", "$site", '\\"']
    return ["".join(chosen.choices(signs, k=chosen.randint(1, 8))) for _ in range(count)]


@pytest.mark.parametrize("quote", ['"', "'", "`"])
def test_no_value_ends_a_string(quote):
    for text in texts():
        query = filled(f"up{{a={quote}<$one>{quote}}}", {"one": text, "site": "other"})
        (matcher,) = promql_parser.parse(query).matchers.matchers
        assert matcher.value == f"<{text}>"
        assert re.fullmatch(pattern(text), text)


def test_outside_of_strings_values_are_words():
    assert filled("rate(x[$one]) + $two", {"one": "5m"}) == "rate(x[5m]) + $two"
    with pytest.raises(NoData, match="one word"):
        filled("topk(${one}, x)", {"one": "1, y) or topk(1"})


@pytest.mark.parametrize("store", ["victorialogs", "loki"])
def test_what_is_searched_stays_in_strings(console, store):
    stores = console.platform["stores"]
    stores |= {"victorialogs": [], store: stores["prometheus"]}
    console.a1.answer(lambda *_: "" if store == "victorialogs" else {"result": []})
    for text in texts(30):
        console.get("logs", **dict.fromkeys(("service", "host", "text", "request_id"), f"x{text}"))
    assert len({STRING.sub("''", query) for query in console.a1.queries()}) == 1


def test_points_names_and_links(console):
    url = "/d/tandem-hosts?${__url_time_range}&${site:queryparam}&var-host=${__field.labels.host}"
    links = [{"title": "Host", "url": url}, {"title": "Other", "url": "javascript:alert(1)"}]
    site = {"type": "custom", "name": "site", "query": "a.b,c", "multi": True}
    console.board(
        panel('up{site=~"$site"}[$__interval]', fieldConfig={"defaults": {"links": links}}), variables=[site]
    )
    console.a1.answer(lambda *_: MATRIX)
    (series,) = console.get("boards/own", **HOUR, **{"var-site": ["a.b", "c"]})["panels"][0]["series"]
    assert console.a1.queries() == [r'up{site=~"(a\\.b|c)"}[15s]']
    assert (series["name"], series["values"]) == ("a&b", [1, *[None] * 239, 3])
    assert series["links"] == [
        {"title": "Host", "board": "tandem-hosts", "query": "var-site=a.b&var-site=c&var-host=a%26b"}
    ]


def test_variables_that_depend_on_others_and_repeated_panels(console):
    offered = {"up": ["b", "a"], 'up{site="a"}': ["a1", "a2"]}
    console.a1.answer(lambda path, given: offered.get(given["match[]"], []) if "label" in path else MATRIX)
    variables = [
        {"type": "query", "name": "site", "query": "label_values(up, site)"},
        {
            "type": "query",
            "name": "host",
            "query": {"query": 'label_values(up{site="$site"},host)'},
            "includeAll": True,
        },
    ]
    console.board(
        panel('x{host=~"$host"}'),
        panel('y{host=~"$host"}', repeat="host", title="Of $host"),
        variables=variables,
    )
    assert [one["title"] for one in console.get("boards/own")["panels"]] == ["T", "Of a1", "Of a2"]
    assert console.a1.queries()[-3:] == ['x{host=~"(a1|a2)"}', 'y{host=~"a1"}', 'y{host=~"a2"}']


def test_each_panel_that_cannot_work_says_why(console):
    console.board(
        panel(kind="geomap"),
        panel(datasource={"type": "mysql"}),
        panel(datasource=LOKI),
        panel("wrong"),
        panel(),
    )
    answers = [
        {"status": 400, "body": '{"error": "parse error"}'},
        {"status": 200, "body": json.dumps({"data": MATRIX})},
    ]
    console.a1.modules["store_queries"] = lambda **_: {"answers": answers}
    *wrong, right = console.get("boards/own")["panels"]
    for one, reason in zip(wrong, ("geomap", "mysql", "add `logsql`", "parse error"), strict=True):
        assert reason in one["error"] and "series" not in one
    assert right["series"]


@pytest.mark.parametrize("content", ["{", '{"title": "A", "rows": []}', '{"title": "A", "panels": [1]}'])
def test_a_file_that_cannot_be_used_leaves_the_others(tmp_path, content):
    (tmp_path / "own.json").write_text(content)
    found = boards.load([str(tmp_path / "own.json")])
    assert {uid for uid, board in found.items() if board.problem} == {"own"} < found.keys()


def test_the_other_datacenter_is_used_and_named(console):
    console.board(panel())
    console.b1.answer(lambda *_: MATRIX)
    found = console.get("boards/own")
    assert found["notices"] == [
        "Prometheus on a1 (a) does not answer: Connection refused. This data is from b1 (b)."
    ]
    assert found["panels"][0]["series"]
    console.b1.is_up = False
    assert console.get("boards/own")["panels"][0]["error"] == "no Prometheus answers"


def test_with_loki_its_queries_and_panels_are_used(console):
    console.platform["stores"] |= {"victorialogs": [], "loki": console.platform["stores"]["prometheus"]}
    streams = {"result": [{"stream": {"service": "web"}, "values": [["5000000000", "text"]]}]}
    console.a1.answer(
        lambda path, given: ["a"] if "label" in path else streams if "limit" in given else MATRIX
    )
    found = {
        one["title"]: one for one in console.get("boards/tandem-logs", **{"var-search": "a`b"})["panels"]
    }
    assert [(one["time"], one["service"]) for one in found["Lines"]["entries"]] == [(5, "web")]
    assert '{site=~".+",host=~".+",service=~".+",level=~".+"} |~ "(?i)a`b"' in console.a1.queries()
    assert found["Sent to Loki"]["series"]


def test_entries_of_victorialogs(console):
    messages = ['{"request_id": "r1"}', "[1]", "a\u2028b", "x" * 20_000]
    console.a1.answer(
        lambda *_: "".join(json.dumps(ENTRY | {"_msg": one}, ensure_ascii=False) + "\n" for one in messages)
    )
    entries = console.get("logs")["entries"]
    assert [one["request_id"] for one in entries] == ["r1", "", "", ""]
    assert [one["message"] for one in entries] == [*messages[:3], "x" * 10_000 + "… (20000 characters)"]


def test_without_a_store_that_answers_the_journals_are_searched(console):
    entries = [{"time": 1, "service": "web", "message": "needle"}]
    console.b1.modules["service_logs"] = lambda **_: {"entries": entries, "after": "cursor"}
    found = console.get("logs", text="needle")
    assert [(one["host"], one["message"]) for one in found["entries"]] == [("b1", "needle")]
    assert "VictoriaLogs on b1 (b) does not answer" in found["notices"][0]
    assert found["notices"][-1] == "Without a1: Connection refused"
