"""Logs: number of lines by service and level, and the lines by text or request."""

from __future__ import annotations

from dashboards import logsql, units
from dashboards.boards import names
from dashboards.model import Board, Query, Row
from dashboards.panels import lines, logs, series, stacked
from dashboards.variables import LEVEL, LOG_HOST, LOG_SERVICE, LOG_SITE, REQUEST, SEARCH

CHOSEN = '{site=~"$site",host=~"$host",service=~"$service",level=~"$level"}'
FOUND = f"{CHOSEN} |~ `(?i)$search`"
STREAMS = f'{{site=~"$site",host=~"$host"}} {logsql.OF_SERVICES}'
MATCHING = f'{STREAMS} _msg:~"(?i)$search" {logsql.LEVEL} | filter level:~"^($level)$"'

HOW_MANY = Row(
    "How many",
    (
        stacked(
            "Lines by service",
            "Lines that match the selection and the text.",
            units.PER_SECOND,
            lines(
                f"sum by (service) (rate({FOUND} [$__auto]))",
                f"{MATCHING} {logsql.SERVICE} | stats by (service) rate()",
                "{{service}}",
            ),
            width=12,
            links=(names.THIS_SERVICE,),
        ),
        stacked(
            "Lines by level",
            "Lines that match the selection and the text.",
            units.PER_SECOND,
            lines(
                f"sum by (level) (rate({FOUND} [$__auto]))",
                f"{MATCHING} | stats by (level) rate()",
                "{{level}}",
            ),
            width=12,
        ),
        series(
            "Errors by service",
            "Lines of level error or critical.",
            units.PER_SECOND,
            lines(
                "sum by (service)"
                ' (rate({site=~"$site",host=~"$host",service=~"$service",level=~`error|critical`} [$__auto]))',
                f"{STREAMS} {logsql.ERRORS} {logsql.SERVICE} | stats by (service) rate()",
                "{{service}}",
            ),
            width=24,
            links=(names.THIS_SERVICE,),
            empty="there are no warnings or errors",
        ),
    ),
)

LINES = Row(
    "Lines",
    (
        logs(
            "Lines",
            "Lines that match the selection and the text (a regular expression); the newest 200.",
            FOUND,
            MATCHING,
        ),
    ),
)

ONE = Row(
    "One request",
    (
        logs(
            "All lines of the request",
            "From edge, router, services, workers, and failures of load balancers; enter the request id above.",
            '{site=~"$site"} | request_id=`$request_id` | request_id != ``',
            f'{{site=~"$site"}} {logsql.with_field("request_id")}',
            empty="no request is selected",
        ),
    ),
)

WAY = Row(
    "Delivery",
    (
        series(
            "Sent to Loki",
            "Lines, by the site of the host. Each line goes to both Lokis.",
            units.PER_SECOND,
            Query(
                'sum by (site) (rate(promtail_sent_entries_total{site=~"$site"}[$__rate_interval]))',
                "{{site}}",
            ),
            about_loki=True,
        ),
        series(
            "Tried again",
            "Batches that a Loki did not accept, by host. They are not lost while the host keeps its journal.",
            units.PER_SECOND,
            Query(
                'sum by (host) (rate(promtail_batch_retries_total{site=~"$site"}[$__rate_interval]))',
                "{{host}}",
            ),
            links=(names.THIS_HOST,),
            empty="a series begins with the first retry",
            about_loki=True,
        ),
        series(
            "Lost",
            "Lines that a Loki rejected permanently, by reason: docs/how-to/logs.md.",
            units.PER_SECOND,
            Query(
                'sum by (reason) (rate(promtail_dropped_entries_total{site=~"$site"}[$__rate_interval]))',
                "{{reason}}",
            ),
            about_loki=True,
        ),
        series(
            "Streams",
            "Combinations of labels that each Loki has in memory; some hundreds are normal.",
            units.COUNT,
            Query("sum by (site) (loki_ingester_memory_streams)", "{{site}}"),
            width=12,
            about_loki=True,
        ),
        series(
            "Received by Loki",
            "Bytes of lines.",
            units.BYTES_PER_SECOND,
            Query(
                "sum by (site) (rate(loki_distributor_bytes_received_total[$__rate_interval]))", "{{site}}"
            ),
            width=12,
            about_loki=True,
        ),
    ),
)

BOARD = Board(
    names.LOGS,
    "Logs",
    "Lines of everything on all hosts, from the log store of one datacenter.",
    (HOW_MANY, LINES, ONE, WAY),
    (LOG_SITE, LOG_HOST, LOG_SERVICE, LEVEL, SEARCH, REQUEST),
    span="now-1h",
)
