# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The dashboards that Grafana gets: without the panels that need a Loki which the platform does not have.

Two keys in their files are Tandem's own. `logsql`, in a query or a variable, is what the console asks VictoriaLogs
instead of Loki. `"needs": "loki"` marks a panel with metrics of Loki or Promtail. Panels without either always stay.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

# Other files are not even read.
MARKED = re.compile(r'"logsql"|"needs": *"loki"|"/d/tandem-')
Json = dict[str, Any]


def for_grafana(texts: Mapping[str, str], has_loki: bool) -> dict[str, str]:
    """Return the files of dashboards by their names. Those of which no panel is left are left out."""
    given = {name: json.loads(text) for name, text in texts.items() if MARKED.search(text)}
    boards = {name: board if has_loki else _without_loki(board) for name, board in given.items()}
    gone = {
        name: given[name].get("uid")
        for name, one in boards.items()
        if one != given[name] and not one["panels"]
    }
    left = {name: _cleaned(board, set(gone.values())) for name, board in boards.items() if name not in gone}
    changed = {name: board for name, board in left.items() if board != given[name]}
    written = {name: json.dumps(board, sort_keys=True, indent=1) + "\n" for name, board in changed.items()}
    return {name: written.get(name, text) for name, text in texts.items() if name not in gone}


def _needs_loki(panel: Json) -> bool:
    return panel.get("needs") == "loki" or any("logsql" in target for target in panel.get("targets") or ())


def _working(panels: list[Json]) -> list[Json]:
    """Return the panels without those that need Loki, and without rows that have become empty."""
    rows: list[list[Json]] = [[]]
    for panel in panels:
        if panel.get("type") == "row":
            rows.append([])
        rows[-1].append(panel)
    found = []
    for row in rows:
        # A collapsed row contains its panels.
        left = [one | {"panels": _working(one["panels"])} if one.get("panels") else one for one in row]
        left = [one for one in left if not _needs_loki(one)]
        if left == row or any(one.get("type") != "row" or one.get("panels") for one in left):
            found += left
    return found


def _without_loki(board: Json) -> Json:
    panels = _working(board.get("panels") or [])
    if panels == (board.get("panels") or []):
        return board
    variables = board.get("templating", {}).get("list", [])
    # The variable for the data source, and those that only the removed panels used.
    before, after = (
        json.dumps(board["panels"]),
        json.dumps([panels, [v for v in variables if "logsql" not in v]]),
    )
    used = [one for one in variables if "logsql" not in one and (_uses(after, one) or not _uses(before, one))]
    return board | {"panels": panels, "templating": {"list": used}}


def _uses(text: str, variable: Json) -> bool:
    return re.search(rf"\$\{{?{re.escape(variable['name'])}\b", text) is not None


def _cleaned(value: Any, gone: set[str]) -> Any:
    """Return a value without Tandem's own keys, and without links to the dashboards with the uids `gone`."""
    if isinstance(value, dict):
        return {key: _cleaned(item, gone) for key, item in value.items() if key not in ("logsql", "needs")}
    if isinstance(value, list):
        return [_cleaned(item, gone) for item in value if not _leads_to(item, gone)]
    return value


def _leads_to(item: Any, uids: set[str]) -> bool:
    found = re.match(r"/d/([\w-]+)", str(item.get("url"))) if isinstance(item, dict) else None
    return bool(found and found[1] in uids)
