"""The data of a dashboard's panels, as the page draws it."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any
from urllib.parse import quote, urlencode

from tandem_cli.console import logs
from tandem_cli.console.boards import KINDS, Board, Panel, Query
from tandem_cli.console.queries import Span, filled, replaced
from tandem_cli.console.stores import NoData, Reply, Request, Stores
from tandem_cli.console.variables import Choice, choose, values_of

MOST_SERIES = 200
MOST_REPEATS = 24
Json = dict[str, Any]
Choices = Mapping[str, Choice]


def board_data(board: Board, given: Mapping[str, Sequence[str]], span: Span, stores: Stores) -> Json:
    """Return a dashboard with its variables and panels. `given`: the selected values by variable."""
    choices = choose(board.variables, given, span, stores)
    planned: list[tuple[Json, Panel, Choices, list[Request]]] = []
    for panel, own in _repeated(_working(board.panels, stores.log_store), choices):
        shown, values, requests = _described(panel, own), values_of(own, span), []
        try:
            requests = [
                _request(query, panel.kind, values, span, stores.log_store) for query in panel.queries
            ]
        except NoData as error:
            shown["error"] = str(error)
        planned.append((shown, panel, own, requests))
    replies = iter(stores.ask([request for *_, requests in planned for request in requests]))
    for shown, panel, own, requests in (one for one in planned if "error" not in one[0]):
        answers = list(zip(panel.queries, requests, islice(replies, len(requests)), strict=True))
        try:
            shown |= _content(panel, answers, own, span)
        except NoData as error:
            shown["error"] = str(error)
    return {
        "title": board.title,
        "description": board.description,
        "from": board.start,
        "span": vars(span),
        "variables": [_offered(choice) for choice in choices.values() if not choice.variable.hidden],
        "panels": [shown for shown, *_ in planned],
        "notices": list(filter(None, [board.problem, *stores.notices])),
    }


def _working(panels: Sequence[Panel], log_store: str) -> list[Panel]:
    """Return the panels without those about another log store, and without empty rows."""
    left = [panel for panel in panels if panel.needs in ("", log_store)]
    following = [*(panel.kind for panel in left[1:]), "row"]
    return [panel for panel, kind in zip(left, following, strict=False) if not panel.kind == kind == "row"]


def _repeated(panels: Sequence[Panel], choices: Choices) -> Iterator[tuple[Panel, Choices]]:
    for panel in panels:
        choice = choices.get(panel.repeat)
        if not choice or not choice.each or panel.kind == "row":
            yield panel, choices
            continue
        narrow = replace(panel, look={**panel.look, "width": 24 // min(len(choice.each), 4)})
        for value in choice.each[:MOST_REPEATS]:
            yield narrow, {**choices, panel.repeat: replace(choice, given=[value])}


def _offered(choice: Choice) -> Json:
    variable = choice.variable
    return {
        "name": variable.name,
        "label": variable.label,
        "options": choice.options if variable.query or variable.options else None,
        "selected": choice.selected,
        "multi": variable.multi,
        "all": choice.has_all,
    }


def _described(panel: Panel, choices: Choices) -> Json:
    title = replaced(panel.title, {name: ", ".join(choice.each) for name, choice in choices.items()})
    return {**panel.look, "title": title, "kind": panel.kind, "links": _links(panel.links, choices, {})}


def _links(links: Sequence[tuple[str, str]], choices: Choices, labels: Mapping[str, str]) -> list[Json]:
    """Return the links to other dashboards; the page adds its time range."""
    values = {f"__field.labels.{name}": quote(value, safe="") for name, value in labels.items()}
    values |= {name: quote(choice.selected[0], safe="") for name, choice in choices.items()}
    kept = {name: urlencode({f"var-{name}": choice.selected}, doseq=True) for name, choice in choices.items()}
    found = []
    for title, url in links:
        if parts := re.fullmatch(r"/d/([\w-]+)[^?]*\??(.*)", url):
            text = replaced(
                re.sub(r"\$\{(\w+):queryparam\}", lambda one: kept.get(one[1], ""), parts[2]), values
            )
            query = "&".join(part for part in text.split("&") if part.startswith("var-") and "$" not in part)
            found.append({"title": title, "board": parts[1], "query": query})
    return found


def _request(query: Query, kind: str, values: Mapping[str, str], span: Span, log_store: str) -> Request:
    """Return what a store is asked. Raises `NoData` if none understands the query."""
    if kind not in KINDS.values():
        raise NoData(f"the console can't draw panels of the type {kind}")
    if query.source not in ("prometheus", "loki"):
        raise NoData(f"the console has no data source of the type {query.source}")
    store = "prometheus" if query.source == "prometheus" else log_store or "victorialogs"
    if store == "victorialogs" and not query.logsql:
        raise NoData("its query is only for Loki. Next: add `logsql` to it (docs/how-to/dashboards.md)")
    text = filled(query.logsql if store == "victorialogs" else query.expr, values)
    if kind == "logs":
        return logs.request(store, text, span)
    path = {
        "prometheus": "/api/v1/query",
        "loki": "/loki/api/v1/query",
        "victorialogs": "/select/logsql/stats_query",
    }
    if kind in ("stat", "table"):
        whole = {"start": span.start, "end": span.end} if store == "victorialogs" else {}
        return Request(store, path[store], {"query": text, "time": span.end, **whole})
    times = {"start": span.start, "end": span.end, "step": f"{span.step}s"}
    return Request(store, f"{path[store]}_range", {"query": text, **times})


def _content(
    panel: Panel, answers: Sequence[tuple[Query, Request, Reply]], choices: Choices, span: Span
) -> Json:
    if panel.kind == "logs":
        return {
            "entries": [
                entry for _, request, reply in answers for entry in logs.entries(request.store, reply)
            ]
        }
    found = [(query, one) for query, _, reply in answers for one in _results(reply.data())]
    series = []
    for query, one in found[:MOST_SERIES]:
        labels = {name: value for name, value in one["metric"].items() if name != "__name__"}
        name = _name(query.legend, labels) or (
            "" if panel.kind == "stat" else one["metric"].get("__name__", "Value")
        )
        links = _links(panel.data_links, choices, labels)
        series.append({"name": name, "labels": labels, "links": links, "values": _values(one, query, span)})
    return {"series": series, "left_out": len(found) - len(series)}


def _results(data: Json) -> list[Json]:
    if data["resultType"] == "scalar":
        return [{"metric": {}, "value": data["result"]}]
    if data["resultType"] not in ("vector", "matrix"):
        raise NoData("the query has no numbers as its result")
    # In a fixed order, so that each series keeps its color.
    return sorted(data["result"], key=lambda one: sorted(one["metric"].items()))


def _name(legend: str, labels: Mapping[str, str]) -> str:
    if legend in ("", "__auto"):
        return ", ".join(f"{name}={json.dumps(value, ensure_ascii=False)}" for name, value in labels.items())
    return re.sub(r"\{\{\s*(\w+)\s*\}\}", lambda found: labels.get(found[1], ""), legend).strip()


def _values(result: Json, query: Query, span: Span) -> list[float | None]:
    """Return the present value, or one for each point of the range. A time without log entries has a rate of 0."""
    if "value" in result:
        return [_number(result["value"][1])]
    counts_entries = query.source == "loki" and re.search(r"\b(rate|count_over_time)\(", query.expr)
    values: list[float | None] = [0 if counts_entries else None] * span.points
    for moment, value in result["values"]:
        # VictoriaLogs names the start of each interval.
        if 0 <= (place := math.ceil((moment - span.start) / span.step)) < span.points:
            values[place] = _number(value)
    return values


def _number(text: str) -> float | None:
    value = float(text or "nan")
    return value if math.isfinite(value) else None
