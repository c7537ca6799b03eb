"""Parts of LogsQL, for the queries that the console sends to VictoriaLogs instead of those for Loki."""

from __future__ import annotations

SERVICE = '| copy SYSLOG_IDENTIFIER as service | format if (_NAMESPACE:*) "<_NAMESPACE>" as service'
"""Adds the field `service`: the journal of a service, or else the program."""
LEVEL = '| replace ("notice", "info") at level | replace_regexp ("emerg|alert", "critical") at level'
"""Leaves the five levels that Loki has."""
WARNINGS = "level:in(warning, error, critical, alert, emerg)"
ERRORS = "level:in(error, critical, alert, emerg)"
OF_SERVICES = '({_NAMESPACE=~"$service"} or {_NAMESPACE="",SYSLOG_IDENTIFIER=~"$service"})'


def at_edges(field: str) -> str:
    """The entries of NGINX's access log in the chosen sites that have a field, with that field."""
    return f'{{SYSLOG_IDENTIFIER="nginx",site=~"$site"}} | unpack_json fields ({field}) | filter {field}:*'


def with_field(name: str) -> str:
    """The entries whose JSON has a field with the value of the variable of the same name; none while that is empty."""
    return f'"${name}" | unpack_json fields ({name}) | filter {name}:* {name}:="${name}"'
