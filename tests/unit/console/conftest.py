"""A console whose hosts are substitutes: each answers with what a test has put into `modules`."""

import json
import time
from types import SimpleNamespace

import pytest

from tandem_cli.console import api, boards, watching
from tandem_cli.console.hosts import HostError, Unreachable
from tandem_cli.console.server import Guard, create_app

SITES = {"a1": "a", "b1": "b"}
ENTRY = {"part_of": None, "static": None, "schedule": None, "port": 80, "publishes": []}
PLACES = [{"host": name, "url": f"https://{name}"} for name in SITES]


class Substitute:
    def __init__(self, described):
        self.name, self.services = described["name"], ["web"]
        self.calls, self.is_up, self.closed = [], True, 0
        counts = {"wanted": 1, "running": 1, "drained": 0, "outdated": 0}
        self.status = {"services": {"web": counts}, "alerts": [], "errors": {}}
        self.modules = {"platform_status": lambda: {"status": self.status}}

    def run(self, module, **arguments):
        self.calls.append((module, arguments))
        if not self.is_up:
            raise Unreachable("No route to host")
        if module not in self.modules:
            raise HostError("Connection refused")
        return self.modules[module](**arguments)

    def answer(self, reply):
        """Let the stores answer each query with `reply(path, parameters)`: a body, or `data` of Prometheus."""

        def one(query):
            found = reply(query["path"], query["parameters"])
            return {"status": 200, "body": found if isinstance(found, str) else json.dumps({"data": found})}

        self.modules["store_queries"] = lambda store, url, queries: {"answers": list(map(one, queries))}

    def queries(self):
        asked = [arguments["queries"] for module, arguments in self.calls if module == "store_queries"]
        return [query["parameters"].get("query") for queries in asked for query in queries]

    def has_gone(self):
        return False

    def close(self):
        self.closed += 1


@pytest.fixture
def console(monkeypatch):
    monkeypatch.setattr(watching, "PAUSE_SECONDS", 0.02)
    monkeypatch.setattr(watching, "TICK_SECONDS", 0.02)
    platform = {
        "name": "test",
        "guarantee": "",
        "hosts": {
            name: {"site": site, "address": "192.0.2.1", "classes": ["app"]} for name, site in SITES.items()
        },
        "sites": {site: {"witness": False} for site in SITES.values()},
        "services": {"web": ENTRY},
        "host_components": {name: ["nginx"] for name in SITES},
        "stores": {"prometheus": PLACES, "victorialogs": PLACES, "loki": []},
        "rabbitmq": {"nodes": []},
        "monitor": "",
        **{key: [] for key in ("idle_components", "always_firing", "repositories")},
    }
    watcher = watching.Watcher([{"name": name, "reason": "", "wanted": {}} for name in SITES], Substitute)
    guard, known = Guard(), boards.load([])
    app = create_app(api.Console(platform, watcher, known, ""), guard)

    def get(route, **query):
        return app.test_client().get(f"/{guard.token}/api/{route}", query_string=query).json

    def wait(condition):
        deadline = time.monotonic() + 30
        while not condition(status := get("status")):
            assert time.monotonic() < deadline, status
            time.sleep(0.01)
        return status

    def board(*panels, variables=()):
        known["own"] = boards.parse(
            {"title": "Own", "panels": panels, "templating": {"list": variables}}, "own"
        )

    wait(lambda status: not status["pending"])
    yield SimpleNamespace(
        **watcher.hosts,
        app=app,
        guard=guard,
        platform=platform,
        watcher=watcher,
        get=get,
        wait=wait,
        board=board,
    )
    watcher.close()
