"""One dashboard for every service: requests, errors, duration; events; resource use of instances."""

from __future__ import annotations

from dashboards import logsql, units
from dashboards.boards import names
from dashboards.model import Board, Link, Query, Row
from dashboards.panels import NO, YES, at_least, at_most, logs, series, stacked, stat
from dashboards.promql import answers, durations, error_share, rate, within
from dashboards.variables import SERVICE, SITE

THIS = 'service=~"$service",site=~"$site"'
FAILED = answers(f'{THIS},status=~"5.."')
RATE = rate(answers(THIS))

NOW = Row(
    "Now",
    (
        stat(
            "Available instances",
            "Scraped in the last 15 s, without those on demand.",
            units.COUNT,
            Query(f'sum(up{{job="service",on_demand!="true",{THIS}}})'),
            width=6,
        ),
        stat(
            "Instances missing",
            "Configured but not running.",
            units.COUNT,
            Query(
                f'sum(clamp_min(tandem_service_instances{{state="wanted",{THIS}}}'
                f' - ignoring (state) tandem_service_instances{{state="running",{THIS}}}, 0))'
            ),
            steps=at_most(1, 2),
            width=6,
            links=(names.TO_RELEASES,),
        ),
        stat(
            "Successful requests",
            "Share without 5xx, in the selected time range.",
            units.SHARE,
            Query(
                f"1 - (sum(increase({FAILED}[$__range])) or vector(0)) / sum(increase({answers(THIS)}[$__range]))"
            ),
            steps=at_least(0.99, 0.999),
            width=6,
        ),
        stat(
            "Starts",
            "Of instances, in the selected time range.",
            units.COUNT,
            Query(f'sum(changes(process_start_time_seconds{{job="service",{THIS}}}[$__range]))'),
            width=6,
            links=(names.TO_RELEASES,),
        ),
    ),
)

RED = Row(
    "Requests, errors, duration",
    (
        series(
            "Requests",
            "By route.",
            units.REQUESTS_PER_SECOND,
            Query(f"sum by (service, method, route) ({RATE})", "{{service}} {{method}} {{route}}"),
            links=(names.ITS_LOGS,),
        ),
        series(
            "Errors",
            "Share of 5xx, by service.",
            units.SHARE,
            Query(error_share(THIS, "service"), "{{service}}"),
            steps=at_most(0.001, 0.01),
            links=(names.ITS_LOGS,),
        ),
        series(
            "Duration",
            "Percentiles of the response time.",
            units.SECONDS,
            *(Query(within(share, durations(THIS)), f"p{share * 100:.0f}") for share in (0.5, 0.95, 0.99)),
        ),
        series(
            "Duration by route",
            "95 of 100 requests are answered within this time.",
            units.SECONDS,
            Query(
                within(0.95, durations(THIS), "service", "method", "route"),
                "{{service}} {{method}} {{route}}",
            ),
        ),
        stacked(
            "Answers",
            "By status. 4xx are the callers' errors, except 429 and 425.",
            units.REQUESTS_PER_SECOND,
            Query(f"sum by (status) ({RATE})", "{{status}}"),
        ),
        series(
            "Requests by instance",
            "If they differ: the load balancer sends fewer to an instance because it is slower.",
            units.REQUESTS_PER_SECOND,
            Query(f"sum by (instance) ({RATE})", "{{instance}}"),
        ),
    ),
)

SATURATION = Row(
    "Resource use of instances",
    (
        series(
            "Active requests",
            "By instance; eight threads each.",
            units.COUNT,
            Query(f"sum by (instance) (http_requests_in_progress{{{THIS}}})", "{{instance}}"),
            steps=at_most(6, 8),
        ),
        series(
            "Processor",
            "Processor use of each instance.",
            units.COUNT,
            Query(
                f'sum by (instance) (rate(process_cpu_seconds_total{{job="service",{THIS}}}[$__rate_interval]))',
                "{{instance}}",
            ),
        ),
        series(
            "Memory",
            "Memory of the main process; the limits of the catalog apply to the whole unit.",
            units.BYTES,
            Query(
                f'max by (instance) (process_resident_memory_bytes{{job="service",{THIS}}})', "{{instance}}"
            ),
        ),
        series(
            "Database connections in use",
            "Share of the pool.",
            units.SHARE,
            Query(
                f"sum by (instance) (database_pool_checked_out{{{THIS}}})"
                f" / sum by (instance) (database_pool_size{{{THIS}}})",
                "{{instance}}",
            ),
            most=1,
            steps=at_most(0.8, 1),
            links=(names.TO_POSTGRES,),
        ),
        series(
            "Time to get a database connection",
            "95 of 100 waits are shorter.",
            units.SECONDS,
            Query(
                within(0.95, f"database_pool_wait_seconds_bucket{{{THIS}}}", "service"),
                "{{service}}",
            ),
            links=(names.TO_POSTGRES,),
        ),
        series(
            "Reads from the site's cache",
            "By outcome: hit, shared computation, miss, or bypass (without Valkey).",
            units.OPERATIONS_PER_SECOND,
            Query(
                f"sum by (region, outcome) (rate(cache_reads_total{{{THIS}}}[$__rate_interval]))",
                "{{region}} {{outcome}}",
            ),
            empty="the selected services have no cache",
            filled=True,
        ),
        series(
            "Errors of the site's cache",
            "Errors of Valkey; services continue without it.",
            units.PER_SECOND,
            Query(f"sum by (reason) (rate(cache_failures_total{{{THIS}}}[$__rate_interval]))", "{{reason}}"),
            width=12,
            empty="a series begins with the first failure",
        ),
        stat(
            "Cache is used",
            "No: an instance bypasses Valkey because it failed.",
            units.NONE,
            Query(f"min by (service, site) (cache_usable{{{THIS}}})", "{{service}} {{site}}"),
            words=(NO, YES),
            steps=at_least(1, 1),
            width=12,
            height=8,
            empty="the selected services have no cache",
            filled=True,
        ),
    ),
)

EVENTS = Row(
    "Processed events",
    (
        series(
            "Events",
            "By type and outcome.",
            units.MESSAGES_PER_SECOND,
            Query(
                f"sum by (service, type, outcome) (rate(events_consumed_total{{{THIS}}}[$__rate_interval]))",
                "{{service}} {{type}} {{outcome}}",
            ),
            links=(names.TO_RABBITMQ,),
            empty="the chosen services process no events, or received none since they started",
            filled=True,
        ),
        series(
            "Processing time of events",
            "95 of 100 are processed within this time.",
            units.SECONDS,
            Query(
                within(0.95, f"events_seconds_bucket{{{THIS}}}", "service", "type"),
                "{{service}} {{type}}",
            ),
            links=(names.TO_RABBITMQ,),
            empty="the chosen services process no events, or received none since they started",
            filled=True,
        ),
        series(
            "Age of events on arrival",
            "Outbox, relay and queue together.",
            units.SECONDS,
            Query(f"max by (service, type) (event_lag_seconds{{{THIS}}})", "{{service}} {{type}}"),
            links=(names.TO_RABBITMQ,),
            empty="the chosen services process no events, or received none since they started",
            filled=True,
        ),
    ),
)

LINES = Row(
    "Logs",
    (
        logs(
            "Warnings and errors",
            "Of the selected services; the request id of a line links to all lines of the request.",
            f"{{{THIS},level=~`warning|error|critical`}}",
            f'{{site=~"$site"}} {logsql.OF_SERVICES} {logsql.WARNINGS}',
            links=(Link(names.LOGS, "Logs", keep=("service",)),),
            empty="there are no warnings or errors",
        ),
    ),
)

BOARD = Board(
    names.SERVICES,
    "Services",
    "Requests, errors and duration of each service, its events, and the resource use of its instances.",
    (NOW, RED, SATURATION, EVENTS, LINES),
    (SITE, SERVICE),
)
