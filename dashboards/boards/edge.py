"""The edges: NGINX, and HAProxy as router and load balancer."""

from __future__ import annotations

from dashboards import logsql, units
from dashboards.boards import names
from dashboards.model import Board, Query, Row
from dashboards.panels import DOWN, UP, at_least, at_most, lines, series, stacked, stat, states, table
from dashboards.variables import SITE

S = 'site=~"$site"'
NGINX = f'{{service="nginx",{S}}}'
ROUTER = f'proxy=~"router|ingress",{S}'
ROUTES = f'proxy=~"route_.+",{S}'

UP_OR_NOT = Row(
    "Availability",
    (
        states(
            "Pages come",
            "Probes through each edge, by the public name, from both datacenters.",
            Query(f'min by (host) (probe_success{{job="blackbox",{S}}})', "{{host}}"),
            words=(DOWN, UP),
            links=(names.HOST_LOGS,),
        ),
        series(
            "Response time",
            "With TLS and transfer, from the slower datacenter.",
            units.SECONDS,
            Query(f'max by (host) (probe_duration_seconds{{job="blackbox",{S}}})', "{{host}}"),
            width=12,
            height=6,
        ),
        stat(
            "NGINX",
            "Whether its status page responds.",
            units.NONE,
            Query(f"min by (host) (nginx_up{{{S}}})", "{{host}}"),
            words=(DOWN, UP),
            steps=at_least(1, 1),
            width=8,
        ),
        stat(
            "Certificate of the public name",
            "Time until it expires.",
            units.SECONDS,
            Query(
                f'min by (host) (tandem_certificate_not_after_seconds{{name="edge",{S}}}) - time()',
                "{{host}}",
            ),
            steps=at_least(7 * 86400, 21 * 86400),
            width=8,
        ),
        series(
            "Refused names",
            "How often the public CA has refused a name since it last accepted it. Other names are not affected.",
            units.COUNT,
            Query(f"max by (name) (tandem_certificate_refusals{{{S}}})", "{{name}}"),
            width=8,
            height=4,
            empty="no name is refused, or no public CA is used",
        ),
    ),
)

USERS = Row(
    "NGINX: requests of users",
    (
        series(
            "Requests",
            "By edge.",
            units.REQUESTS_PER_SECOND,
            Query(f"sum by (host) (rate(nginx_http_requests_total{{{S}}}[$__rate_interval]))", "{{host}}"),
            links=(names.THIS_HOST,),
        ),
        stacked(
            "Connections",
            "Reading a request, writing a response, waiting for the next request.",
            units.COUNT,
            Query(f"sum(nginx_connections_reading{{{S}}})", "reading"),
            Query(f"sum(nginx_connections_writing{{{S}}})", "writing"),
            Query(f"sum(nginx_connections_waiting{{{S}}})", "waiting"),
        ),
        series(
            "Dropped connections",
            "Accepted but not handled: worker_connections is too small.",
            units.PER_SECOND,
            Query(
                f"sum by (host) (rate(nginx_connections_accepted{{{S}}}[$__rate_interval]))"
                f" - sum by (host) (rate(nginx_connections_handled{{{S}}}[$__rate_interval]))",
                "{{host}}",
            ),
        ),
        stacked(
            "Answers",
            "By status, from the access log.",
            units.REQUESTS_PER_SECOND,
            lines(
                f'sum by (status) (rate({NGINX} | json status="status" | status != "" | __error__="" [$__auto]))',
                f"{logsql.at_edges('status')} | stats by (status) rate()",
                "{{status}}",
            ),
        ),
        series(
            "Response time",
            "From the first byte of the request to the last byte of the response.",
            units.SECONDS,
            *(
                lines(
                    f'quantile_over_time({share}, {NGINX} | json seconds="seconds" | seconds != ""'
                    ' | unwrap seconds | __error__="" [$__auto]) by (service)',
                    f"{logsql.at_edges('seconds')} | stats quantile({share}, seconds)",
                    f"p{share * 100:.0f}",
                )
                for share in (0.5, 0.95, 0.99)
            ),
        ),
        stacked(
            "Cache",
            "Responses by source. MISS and EXPIRED: from a service; HIT: from the cache; STALE: an old page "
            "because of an error.",
            units.REQUESTS_PER_SECOND,
            lines(
                f'sum by (cache) (rate({NGINX} | json cache="cache" | cache != "" | __error__="" [$__auto]))',
                f"{logsql.at_edges('cache')} | stats by (cache) rate()",
                "{{cache}}",
            ),
        ),
    ),
)

ROUTERS = Row(
    "HAProxy: routers",
    (
        stacked(
            "Answers",
            "Of the routers, by class.",
            units.REQUESTS_PER_SECOND,
            Query(
                f"sum by (code) (rate(haproxy_frontend_http_responses_total{{{ROUTER}}}[$__rate_interval]))",
                "{{code}}",
            ),
        ),
        series(
            "Errors by service",
            "5xx of each service's backends: of the service, and of HAProxy if no instance responds.",
            units.REQUESTS_PER_SECOND,
            Query(
                f'sum by (proxy) (rate(haproxy_backend_http_responses_total{{{ROUTES},code="5xx"}}[$__rate_interval]))',
                "{{proxy}}",
            ),
        ),
        series(
            "Rejected by a limit",
            "429 and other responses of the gateway; docs/edge.md explains how to find the callers.",
            units.REQUESTS_PER_SECOND,
            Query(
                f"sum by (host) (rate(haproxy_frontend_requests_denied_total{{{ROUTER}}}[$__rate_interval]))",
                "{{host}}",
            ),
        ),
        series(
            "Response time of services",
            "Mean of the last 1024 requests, by backend; the slowest router.",
            units.SECONDS,
            Query(f"max by (proxy) (haproxy_backend_response_time_average_seconds{{{ROUTES}}})", "{{proxy}}"),
        ),
        series(
            "Waiting requests",
            "For a free thread of an instance.",
            units.COUNT,
            Query(f"sum by (proxy) (haproxy_backend_current_queue{{{ROUTES}}})", "{{proxy}}"),
        ),
        series(
            "Sent again",
            "Retries on the same server, or on another one, because the first connection failed.",
            units.REQUESTS_PER_SECOND,
            Query(f"sum(rate(haproxy_backend_retry_warnings_total{{{ROUTES}}}[$__rate_interval]))", "again"),
            Query(
                f"sum(rate(haproxy_backend_redispatch_warnings_total{{{ROUTES}}}[$__rate_interval]))",
                "elsewhere",
            ),
        ),
        series(
            "Available hosts by service",
            "Hosts to which the routers can send a service's requests; the lowest value of all routers.",
            units.COUNT,
            Query(f"min by (proxy) (haproxy_backend_active_servers{{{ROUTES}}})", "{{proxy}}"),
            width=12,
        ),
        table(
            "Unavailable servers",
            "Load balancers of the routers (route_…), instances of the load balancers (svc_…). MAINT is an "
            "instance on demand that is not needed.",
            units.NONE,
            Query(
                "max by (host, proxy, server, state)"
                f' (haproxy_server_status{{{S},server!="i0",state=~"DOWN|NOLB|MAINT|DRAIN"}}) == 1'
            ),
            hidden=("Value",),
            empty="all servers are available",
        ),
    ),
)

PROCESSES = Row(
    "HAProxy: processes",
    (
        series(
            "Busy",
            "Share of time in which the process was busy.",
            units.SHARE,
            Query(f"1 - min by (host) (haproxy_process_idle_time_percent{{{S}}}) / 100", "{{host}}"),
            most=1,
            links=(names.THIS_HOST,),
        ),
        series(
            "Connections",
            "Share of the process's maximum.",
            units.SHARE,
            Query(
                f"max by (host) (haproxy_process_current_connections{{{S}}} / haproxy_process_max_connections{{{S}}})",
                "{{host}}",
            ),
            most=1,
            steps=at_most(0.7, 0.9),
        ),
        series(
            "TLS handshakes",
            "New sessions, by host.",
            units.PER_SECOND,
            Query(f"max by (host) (haproxy_process_current_ssl_rate{{{S}}})", "{{host}}"),
        ),
    ),
)

BOARD = Board(
    names.EDGE,
    "Edges",
    "NGINX, the routers and the load balancers.",
    (UP_OR_NOT, USERS, ROUTERS, PROCESSES),
    (SITE,),
)
