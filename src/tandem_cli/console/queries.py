"""Time ranges, and variables in queries. What users enter stays text."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass

from tandem_cli.console.stores import NoData

UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800, "M": 2592000, "y": 31536000}
MOMENT = re.compile(r"now(?:-([0-9]{1,6})([smhdwMy]))?|([0-9]{1,13})")
SCRAPE_SECONDS = 15
POINTS = 240
LONGEST_TEXT = 1000
VARIABLE = re.compile(r"\$([A-Za-z_]\w*)|\$\{([\w.]+)(?::\w+)?\}|\[\[(\w+)\]\]")
STRING = re.compile(r"""("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)""", re.DOTALL)


class BadRequest(Exception):
    """A parameter of the page is invalid; the message has its value and the fix."""


@dataclass(frozen=True)
class Span:
    """A time range with points at equal distances. All in seconds, since 1970."""

    start: int
    end: int
    step: int

    @property
    def points(self) -> int:
        """Return the number of points, with both ends."""
        return (self.end - self.start) // self.step + 1

    def variables(self) -> dict[str, str]:
        """Return Grafana's own variables."""
        rate, whole = max(self.step + SCRAPE_SECONDS, 4 * SCRAPE_SECONDS), self.end - self.start
        seconds = {"__interval": self.step, "__auto": self.step, "__rate_interval": rate, "__range": whole}
        numbers = {"__range_s": whole, "__range_ms": whole * 1000, "__interval_ms": self.step * 1000}
        return {name: f"{value}s" for name, value in seconds.items()} | {
            k: str(v) for k, v in numbers.items()
        }


def span_of(start: str, end: str, now: float) -> Span:
    """Return the range between two times such as `now-3h`, `now` or milliseconds since 1970. Raises `BadRequest`."""
    first, last = _moment(start, now), _moment(end, now)
    if first >= last:
        raise BadRequest(f"The time range from {start} to {end} is empty. Next: choose an earlier start")
    step = math.ceil((last - first) / POINTS / SCRAPE_SECONDS) * SCRAPE_SECONDS
    return Span(last - math.ceil((last - first) / step) * step, last, step)


def _moment(text: str, now: float) -> int:
    if not (found := MOMENT.fullmatch(text)):
        raise BadRequest(f"{text[:50]!r} is not a time. Next: write it as now, or as now-3h")
    if found[3]:
        return int(found[3]) // 1000
    return max(int(now) - int(found[1] or 0) * UNIT_SECONDS[found[2] or "s"], 0)


def literal(text: str) -> str:
    """Return a text as a string of PromQL, LogQL and LogsQL."""
    return json.dumps(text, ensure_ascii=False)


def pattern(text: str) -> str:
    """Return the regular expression that matches a text. The stores refuse some of Python's escapes."""
    return re.sub(r"[\\.+*?()|\[\]{}^$]", r"\\\g<0>", text)


def replaced(text: str, values: Mapping[str, str]) -> str:
    """Return a text with the values of its variables. Unknown ones stay."""
    return VARIABLE.sub(lambda found: values.get(found[found.lastindex or 0], found[0]), text)


def filled(query: str, values: Mapping[str, str]) -> str:
    """Return a query with the values of its variables. No value can end a string.

    Raises `NoData` if a value outside of a string is more than a word.
    """
    escaped = {name: literal(value)[1:-1] for name, value in values.items()}
    parts = []
    for number, part in enumerate(STRING.split(query)):
        names = [found[found.lastindex or 0] for found in VARIABLE.finditer(part)]
        if not number % 2:
            if wrong := [name for name in names if not re.fullmatch(r"[\w.:]*", values.get(name, ""))]:
                raise NoData(f"the value of ${wrong[0]} must be one word, because it is not in quotes")
            parts.append(replaced(part, values))
        elif part.startswith("`"):
            parts.append(literal(replaced(part[1:-1], values)))
        elif part.startswith("'"):
            inside = {
                name: value.replace("'", "\\x27").replace('\\"', "\\x22") for name, value in escaped.items()
            }
            parts.append(replaced(part, inside))
        else:
            parts.append(replaced(part, escaped))
    return "".join(parts)
