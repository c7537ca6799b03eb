"""The variables of a dashboard: what they offer, and what is selected."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from tandem_cli.console.boards import ALL, Variable
from tandem_cli.console.queries import Span, filled, literal, pattern
from tandem_cli.console.stores import NoData, Reply, Request, Stores

MOST_OPTIONS = 500


@dataclass(frozen=True)
class Choice:
    """A variable with what it offers, and what the address of the page selects."""

    variable: Variable
    options: Sequence[str]
    given: Sequence[str]

    @property
    def selected(self) -> Sequence[str]:
        """Return the selected values: those that are given, saved in the dashboard, "All", or the first one."""
        return self.given or self.variable.default or ([ALL] if self.has_all else self.options[:1] or [""])

    @property
    def has_all(self) -> bool:
        """Return whether "All" is offered."""
        return self.variable.everything is not None

    @property
    def each(self) -> Sequence[str]:
        """Return the selected values, with all options in the place of "All"."""
        return self.options if ALL in self.selected else self.selected

    @property
    def value(self) -> str:
        """Return the text in queries."""
        if not self.variable.multi:
            return self.selected[0]
        if ALL in self.selected and self.variable.everything:
            return self.variable.everything
        return pattern(self.each[0]) if len(self.each) == 1 else f"({'|'.join(map(pattern, self.each))})"


def choose(
    variables: Sequence[Variable], given: Mapping[str, Sequence[str]], span: Span, stores: Stores
) -> dict[str, Choice]:
    """Return the choices by name. The options of a variable can depend on the others, so it may ask several times."""
    choices = {one.name: Choice(one, one.options, given.get(one.name, ())) for one in variables}
    asked: dict[str, Request] = {}
    for _ in variables:
        values, due = values_of(choices, span), {}
        for one in variables:
            with suppress(NoData):
                if (request := _request(one, values, span, stores.log_store)) != asked.get(one.name):
                    due[one.name] = request
        asked |= due
        for (name, request), reply in zip(due.items(), stores.ask(list(due.values())), strict=True):
            choices[name] = Choice(choices[name].variable, _options(request, reply), choices[name].given)
    return choices


def values_of(choices: Mapping[str, Choice], span: Span) -> dict[str, str]:
    """Return the texts of all variables in queries."""
    return span.variables() | {name: choice.value for name, choice in choices.items()}


def _request(variable: Variable, values: Mapping[str, str], span: Span, log_store: str) -> Request:
    """Return the query for the options. Raises `NoData` if there is none."""
    query, times = variable.query, {"start": span.start, "end": span.end}
    if query and query.source == "prometheus":
        series = {"match[]": filled(query.expr, values)} if query.expr else {}
        return Request("prometheus", f"/api/v1/label/{variable.of}/values", times | series)
    if query and query.source == log_store:
        streams = {"query": filled(query.expr, values)} if query.expr else {}
        return Request("loki", f"/loki/api/v1/label/{variable.of}/values", times | streams)
    if query and query.logsql:
        text = f"{filled(query.logsql, values)} | uniq by ({literal(variable.of)}) limit {MOST_OPTIONS}"
        return Request("victorialogs", "/select/logsql/query", times | {"query": text})
    raise NoData


def _options(request: Request, reply: Reply) -> list[str]:
    try:
        if request.store == "victorialogs":
            values = [
                value for line in reply.text().split("\n") if line for value in json.loads(line).values()
            ]
        else:
            values = reply.data()
    except NoData:
        return []  # the panels show the reason
    return sorted(filter(None, values))[:MOST_OPTIONS]
