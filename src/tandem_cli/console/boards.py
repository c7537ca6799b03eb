"""Dashboards, read from the same JSON files that Grafana gets."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tandem_cli.console.queries import MOMENT
from tandem_cli.runner import collection

BUILT_IN = collection.FOLDER / "roles/grafana/files/dashboards"
FIRST = "tandem-overview"
ALL = "$__all"
# By Grafana's type of a panel, how the console draws it.
KINDS = {
    **dict.fromkeys(("timeseries", "graph", "barchart"), "series"),
    **dict.fromkeys(("stat", "singlestat", "gauge", "bargauge", "piechart"), "stat"),
    **dict.fromkeys(("state-timeline", "status-history"), "states"),
    **{name: name for name in ("table", "logs", "text", "row")},
}
Json = Mapping[str, Any]


@dataclass(frozen=True)
class Query:
    """`source`: `prometheus`, `loki`, or another type of data source. `logsql`: `expr` for VictoriaLogs."""

    expr: str
    legend: str = ""
    source: str = "prometheus"
    logsql: str = ""


@dataclass(frozen=True)
class Panel:
    """A panel, or the title of a row. `look` has all that only the page needs. Links are titles and Grafana's URLs."""

    title: str
    kind: str
    queries: Sequence[Query] = ()
    look: Json = field(default_factory=dict)
    links: Sequence[tuple[str, str]] = ()
    data_links: Sequence[tuple[str, str]] = ()
    repeat: str = ""
    needs: str = ""


@dataclass(frozen=True)
class Variable:
    """What a user can choose. The values of the label `of` in `query` are offered, or `options`; else any text.

    With `multi`, its value in queries is a regular expression. `everything`: that of "All", if this is offered.
    """

    name: str
    label: str
    default: Sequence[str]
    options: Sequence[str] = ()
    query: Query | None = None
    of: str = ""
    multi: bool = False
    everything: str | None = None
    hidden: bool = False


@dataclass(frozen=True)
class Board:
    """A dashboard. `start`: of its time range. `problem`: why its file can't be used."""

    uid: str
    title: str
    description: str = ""
    start: str = "now-3h"
    variables: Sequence[Variable] = ()
    panels: Sequence[Panel] = ()
    problem: str = ""


def load(own: Sequence[str]) -> dict[str, Board]:
    """Return the dashboards of every platform, and those in the files `own`, by their uids."""
    boards: dict[str, Board] = {}
    for path in [
        *sorted(BUILT_IN.glob("*.json"), key=lambda path: (path.stem != FIRST, path)),
        *map(Path, own),
    ]:
        try:
            board = parse(json.loads(path.read_bytes()), path.stem)
        except (OSError, ValueError, TypeError, AttributeError, LookupError) as error:
            board = Board(
                path.stem, path.stem, problem=f"{path} can't be read: {error!r}. Next: export it again"
            )
        boards[f"own-{path.stem}" if board.uid in boards else board.uid] = board
    return boards


def parse(found: Json, name: str) -> Board:
    """Return the dashboard in Grafana's JSON. `name` is its uid if it has none."""
    start = found.get("time", {}).get("from", "")
    variables = [
        one
        for one in found.get("templating", {}).get("list", ())
        if one["type"] not in ("datasource", "adhoc")
    ]
    return Board(
        str(found.get("uid") or name),
        str(found["title"]),
        found.get("description") or "",
        start if MOMENT.fullmatch(start) else "now-6h",
        [_variable(one) for one in variables],
        list(_panels(found["panels"])),
    )


def _source(*places: Json) -> str:
    """Return the type of the first data source that has one."""
    for source in (place.get("datasource") for place in places):
        if isinstance(source, str) and "loki" in source.lower():
            return "loki"
        if isinstance(source, Mapping) and source.get("type") not in (None, "datasource"):
            return str(source["type"])
    return "prometheus"


def _panels(listed: Sequence[Json]) -> Iterator[Panel]:
    for one in sorted(listed, key=lambda one: [one.get("gridPos", {}).get(axis, 0) for axis in "yx"]):
        defaults = one.get("fieldConfig", {}).get("defaults", {})
        yield Panel(
            one.get("title") or "",
            KINDS.get(one["type"]) or str(one["type"]),
            [
                Query(
                    target.get("expr", ""),
                    target.get("legendFormat") or "",
                    _source(target, one),
                    target.get("logsql", ""),
                )
                for target in one.get("targets") or ()
                if not target.get("hide")
            ],
            _look(one, defaults),
            [(link.get("title", ""), link["url"]) for link in one.get("links") or ()],
            [(link.get("title", ""), link["url"]) for link in defaults.get("links") or ()],
            one.get("repeat") or "",
            one.get("needs", ""),
        )
        # A collapsed row contains its panels.
        yield from _panels(one.get("panels") or ())


def _look(panel: Json, defaults: Json) -> Json:
    custom, place = defaults.get("custom", {}), panel.get("gridPos", {})
    mappings = [one["options"] for one in defaults.get("mappings", ()) if one.get("type") == "value"]
    hidden = [one.get("options", {}).get("excludeByName", {}) for one in panel.get("transformations", ())]
    return {
        "description": panel.get("description") or "",
        "width": place.get("w", 12),
        "height": place.get("h", 8),
        "unit": defaults.get("unit", "none"),
        "empty": defaults.get("noValue", ""),
        "most": defaults.get("max"),
        "stacked": custom.get("stacking", {}).get("mode") == "normal",
        "steps": defaults.get("thresholds", {}).get("steps", []),
        "lines": custom.get("thresholdsStyle", {}).get("mode", "off") != "off",
        "words": {value: word for mapping in mappings for value, word in mapping.items()},
        "hidden": [name for names in hidden for name, is_hidden in names.items() if is_hidden],
        "text": panel.get("options", {}).get("content", ""),
    }


def _variable(found: Json) -> Variable:
    given, query, label, options = found.get("query") or "", None, "", []
    text = given if isinstance(given, str) else given.get("query", "")
    if isinstance(given, Mapping) and _source(found) == "loki":
        query, label = (
            Query(given.get("stream", ""), source="loki", logsql=found.get("logsql", "")),
            given["label"],
        )
    elif values := re.fullmatch(r"\s*label_values\((?:(.*),)?\s*(\w+)\s*\)\s*", text, re.DOTALL):
        query, label = (
            Query(values[1] or "", source=_source(found), logsql=found.get("logsql", "")),
            values[2],
        )
    elif found["type"] in ("custom", "interval"):
        options = [part.rpartition(" : ")[2].strip() for part in text.split(",")]
    current = (found.get("current") or {}).get(
        "value", text if found["type"] in ("textbox", "constant") else []
    )
    return Variable(
        found["name"],
        found.get("label") or found["name"],
        [str(value) for value in (current if isinstance(current, list) else [current])],
        options,
        query,
        label,
        bool(found.get("multi") or found.get("includeAll")),
        found.get("allValue") or "" if found.get("includeAll") else None,
        found["type"] == "constant" or found.get("hide") == 2,
    )
