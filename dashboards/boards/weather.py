"""The weather application: its cache, requests to OpenWeatherMap, and logins, from log entries."""

from __future__ import annotations

from dashboards import units
from dashboards.boards import names
from dashboards.model import Board, Panel, Row
from dashboards.panels import lines, stacked
from dashboards.variables import LOG_SITE


def entries(title: str, description: str, service: str, event: str, label: str, source: str = "") -> Panel:
    """Return a panel with the entries of an event per minute, by a field. `source`: a pattern for that field."""
    fields = f'event="event", {label}="{label}", source="source"'
    found = f'{{service="{service}",site=~"$site"}} | json {fields} | event="{event}"'
    same = f'{{_NAMESPACE="{service}",site=~"$site"}} "{event}" | unpack_json | filter event:="{event}"'
    if source:
        found, same = f'{found} | source=~"{source}"', f'{same} source:~"^({source})$"'
    return stacked(
        title,
        description,
        units.PER_MINUTE,
        lines(
            f"sum by ({label}) (rate({found} [$__auto])) * 60",
            f"{same} | stats by ({label}) rate() as entries | math entries * 60 as entries",
            f"{{{{{label}}}}}",
        ),
        width=12,
        links=(names.ITS_LOGS,),
        empty="there were none",
    )


WEATHER = Row(
    "Weather",
    (
        entries(
            "Cache hits by city",
            "Requests that were answered without a request to OpenWeatherMap.",
            "weather",
            "weather",
            "city",
            "cache|stale",
        ),
        entries(
            "External requests by city",
            "Requests to OpenWeatherMap, which count against the quota.",
            "weather",
            "external request",
            "city",
        ),
    ),
)

LOGINS = Row(
    "Logins",
    (
        entries(
            "Successful logins by user",
            "Tokens that were given for a password.",
            "weather-api",
            "login succeeded",
            "user",
        ),
        entries(
            "Failed logins by user",
            "Wrong passwords. Names without an account are counted as (unknown).",
            "weather-api",
            "login failed",
            "user",
        ),
    ),
)

BOARD = Board(
    names.WEATHER,
    "Weather",
    "The weather application, from its log entries.",
    (WEATHER, LOGINS),
    (LOG_SITE,),
)
