"""The JSON that the pages ask for. All of it only reads."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import Any

from flask import Blueprint, abort, current_app, request

from tandem_cli.console import logs, manual, services
from tandem_cli.console.boards import Board
from tandem_cli.console.overview import overview
from tandem_cli.console.panels import board_data
from tandem_cli.console.queries import Span, span_of
from tandem_cli.console.stores import Stores
from tandem_cli.console.watching import Watcher

Json = dict[str, Any]
routes = Blueprint("api", __name__)


@dataclass(frozen=True)
class Console:
    """What the routes work with. `inventory`: the options that the commands on the pages need."""

    platform: Mapping[str, Any]
    watcher: Watcher
    boards: Mapping[str, Board]
    inventory: str

    def stores(self) -> Stores:
        """Return the stores for one request."""
        return Stores(self.platform, self.watcher)


def _console() -> Console:
    found: Console = current_app.extensions["console"]
    return found


def _span(start: str) -> Span:
    return span_of(request.args.get("from") or start, request.args.get("to") or "now", time.time())


def _prefixed(prefix: str) -> dict[str, list[str]]:
    return {
        key.removeprefix(prefix): values for key, values in request.args.lists() if key.startswith(prefix)
    }


def _service(name: str) -> str:
    if name not in _console().platform["services"]:
        abort(404, f"The catalog had no service {name} when the console started.")
    return name


@routes.get("/platform")
def platform() -> Json:
    """Return what the inventory says."""
    console = _console()
    return {
        "name": console.platform["name"],
        "hosts": list(console.watcher.hosts),
        "services": services.catalog(console.platform, console.watcher),
        "boards": [{"uid": uid, "title": board.title} for uid, board in console.boards.items()],
        "has_metrics": bool(console.platform["stores"]["prometheus"]),
        "inventory": console.inventory,
    }


@routes.get("/status")
def status() -> Json:
    """Return the latest status, at once."""
    return overview(_console().platform, _console().watcher.seen(), time.time())


@routes.get("/services/<name>")
def service(name: str) -> Json:
    """Return instances, timers and releases."""
    return services.state(_console().platform, _service(name), _console().watcher)


@routes.get("/services/<name>/requests")
def service_requests(name: str) -> Json:
    """Return the panels of requests, errors and latency."""
    board = services.REQUESTS
    return board_data(board, {"service": [_service(name)]}, _span(board.start), _console().stores())


@routes.get("/services/<name>/logs")
def service_logs(name: str) -> Json:
    """Return the last entries in the journals, or those after the positions `after-HOST`."""
    console, after = _console(), {host: values[0] for host, values in _prefixed("after-").items()}
    names = services.family(console.platform, _service(name))
    return logs.from_journals(console.watcher, list(console.watcher.hosts), names, after)


@routes.get("/boards/<uid>")
def board(uid: str) -> Json:
    """Return a dashboard for the range `from`, `to` and the values `var-NAME`."""
    found = _console().boards.get(uid) or abort(404, f"There is no dashboard {uid}.")
    return board_data(found, _prefixed("var-"), _span(found.start), _console().stores())


@routes.get("/logs")
def search() -> Json:
    """Return the entries in the range `from`, `to` that have the fields of a `Search`."""
    wanted = logs.Search(**{one.name: request.args.get(one.name, "").strip() for one in fields(logs.Search)})
    return logs.search(wanted, _span("now-1h"), _console().stores(), _console().watcher)


@routes.get("/docs/<path:path>")
def page(path: str) -> Json:
    """Return a page of the manual."""
    if f"docs/{path}" not in manual.pages():
        abort(404, f"The manual has no page docs/{path}.")
    return {"html": manual.html(f"docs/{path}")}
