"""A service with its parts: instances, timers, releases, and the panels of its requests."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output import services as documents

from tandem_cli.console.boards import Board, Panel, Query, Variable
from tandem_cli.console.watching import Watcher

# HAProxy counts for all services. Percentiles need the metrics of the service itself.
RESPONSES = 'rate(haproxy_backend_http_responses_total{{proxy="svc_$service"{}}}[$__rate_interval])'
EVERY, FAILED = RESPONSES.format(""), RESPONSES.format(',code="5xx"')
AVERAGE = 'max(haproxy_backend_response_time_average_seconds{proxy="svc_$service"})'
DURATIONS = 'http_request_duration_seconds_bucket{service="$service",route!~"/health/.+|/metrics"}'
PERCENTILE = "histogram_quantile({}, sum by (le) (rate({}[$__rate_interval])))"
LOOK = {"width": 8, "height": 8, "steps": [], "words": {}, "empty": "it has had no requests"}
REQUESTS = Board(
    "service",
    "Requests",
    start="now-1h",
    variables=[Variable("service", "Service", (), hidden=True)],
    panels=[
        Panel("Requests", "series", [Query(f"sum({EVERY})", "all")], LOOK | {"unit": "reqps"}),
        Panel(
            "Errors",
            "series",
            [Query(f"sum({FAILED}) / sum({EVERY})", "share of 5xx")],
            LOOK | {"unit": "percentunit"},
        ),
        Panel(
            "Latency",
            "series",
            [
                Query(AVERAGE, "average of the last 1024"),
                *(Query(PERCENTILE.format(share / 100, DURATIONS), f"p{share}") for share in (50, 95)),
            ],
            LOOK | {"unit": "s"},
        ),
    ],
)
# By the first of these keys that an entry has.
KINDS = {"static": "static site", "schedule": "timer", "port": "web"}
Json = dict[str, Any]


def catalog(platform: Mapping[str, Any], watcher: Watcher) -> list[Json]:
    """Return the entries of the catalog: their kinds, the services that they are part of, and their hosts."""
    return [
        {
            "name": name,
            "owner": entry["part_of"] or name,
            "kind": next((kind for key, kind in KINDS.items() if entry[key]), "worker"),
            "hosts": list(watcher.running([name])),
        }
        for name, entry in sorted(platform["services"].items())
    ]


def family(platform: Mapping[str, Any], name: str) -> list[str]:
    """Return a service and its parts."""
    return [other for other, entry in platform["services"].items() if name in (other, entry["part_of"])]


def state(platform: Mapping[str, Any], name: str, watcher: Watcher) -> Json:
    """Return what `tandem ps` and `tandem releases` know of a service and its parts, and notices."""
    hosts = watcher.running(family(platform, name))
    results, notices = watcher.on_each(
        list(hosts), lambda host: host.run("service_status", names=hosts[host.name], releases=True)
    )
    found = {
        "hosts": results,
        "static_sites": [],
        "unreachable": [host for host in hosts if host not in results],
    }
    return documents.instances_document(found) | documents.releases_document(found) | {"notices": notices}
