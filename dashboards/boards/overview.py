"""The platform: availability for users, golden signals, and state of the components."""

from __future__ import annotations

from dashboards import logsql, units
from dashboards.boards import names
from dashboards.model import Board, Link, Query, Row
from dashboards.panels import DOWN, UP, at_least, at_most, lines, series, stat, table
from dashboards.promql import durations, within
from dashboards.variables import SITE

ROUTER = 'job="haproxy",proxy=~"router|ingress",site=~"$site"'

USERS = Row(
    "For users",
    (
        stat(
            "Availability of each edge",
            "Probes of a page through this edge, by the public name, from both datacenters; the worse result.",
            units.NONE,
            Query('min by (host) (probe_success{job="blackbox",site=~"$site"})', "{{host}}"),
            words=(DOWN, UP),
            steps=at_least(1, 1),
            links=(names.TO_EDGE,),
            width=8,
        ),
        stat(
            "Successful requests",
            "Share of requests at the edges' routers without 5xx, in the selected time range. Responses from the "
            "edges' caches are not included.",
            units.SHARE,
            Query(
                f'1 - sum(increase(haproxy_frontend_http_responses_total{{{ROUTER},code="5xx"}}[$__range]))'
                f" / sum(increase(haproxy_frontend_http_responses_total{{{ROUTER}}}[$__range]))"
            ),
            steps=at_least(0.99, 0.999),
            links=(names.TO_EDGE,),
        ),
        stat(
            "Slowest probe",
            "Duration of the slowest probe, with name resolution, TLS and transfer.",
            units.SECONDS,
            Query('max(probe_duration_seconds{job="blackbox",site=~"$site"})'),
            steps=at_most(0.5, 2),
            links=(names.TO_EDGE,),
        ),
        stat(
            "Alerts that page",
            "Firing alerts of severity page, including silenced ones.",
            units.COUNT,
            Query('count(ALERTS{alertstate="firing",severity="page"}) or vector(0)'),
            steps=at_most(1, 1),
        ),
        stat(
            "Targets that do not respond",
            "Exporters and services that could not be scraped. Instances on demand are not included.",
            units.COUNT,
            Query('count(up{on_demand!="true",site=~"$site"} == 0) or vector(0)'),
            steps=at_most(1, 3),
            links=(Link(names.DATACENTERS, "Datacenters"),),
        ),
    ),
)

SIGNALS = Row(
    "Golden signals",
    (
        series(
            "Error budget",
            "Burn rate of the availability objective: at 1, exactly the whole budget is consumed.",
            units.COUNT,
            *(
                Query(
                    f"edge:errors:ratio_rate{window} / on () group_left () (1 - objective:availability:ratio)",
                    f"over {window}",
                )
                for window in ("1h", "6h")
            ),
            width=24,
            height=6,
            steps=at_most(1, 14),
            links=(names.TO_EDGE,),
        ),
        series(
            "Traffic",
            "Requests to the edges' NGINX, by datacenter.",
            units.REQUESTS_PER_SECOND,
            Query(
                'sum by (site) (rate(nginx_http_requests_total{site=~"$site"}[$__rate_interval]))', "{{site}}"
            ),
            width=12,
            links=(names.TO_EDGE,),
        ),
        series(
            "Errors",
            "Share of the routers' responses with 5xx, by datacenter.",
            units.SHARE,
            Query(
                f'sum by (site) (rate(haproxy_frontend_http_responses_total{{{ROUTER},code="5xx"}}[$__rate_interval]))'
                f" / sum by (site) (rate(haproxy_frontend_http_responses_total{{{ROUTER}}}[$__rate_interval]))",
                "{{site}}",
            ),
            width=12,
            steps=at_most(0.001, 0.01),
            links=(names.TO_EDGE,),
        ),
        series(
            "Latency at the edges",
            "From NGINX's access log: from the first byte of the request to the last byte of the response, "
            "also from the cache.",
            units.SECONDS,
            *(
                lines(
                    f'quantile_over_time({share}, {{service="nginx",site=~"$site"}} | json seconds="seconds"'
                    ' | seconds != "" | unwrap seconds | __error__="" [$__auto]) by (site)',
                    f"{logsql.at_edges('seconds')} | stats by (site) quantile({share}, seconds)",
                    f"p{share * 100:.0f} {{{{site}}}}",
                )
                for share in (0.5, 0.95, 0.99)
            ),
            width=12,
            links=(names.TO_EDGE,),
        ),
        series(
            "Latency of the services",
            "Measured by the services, for all routes; 95 of 100 requests are answered within this time.",
            units.SECONDS,
            Query(
                within(0.95, durations('site=~"$site"'), "part_of"),
                "{{part_of}}",
            ),
            width=12,
            links=(Link(names.SERVICES, "Services", keep=("site",)),),
        ),
        series(
            "Saturation: processors",
            "Busy share of each host's processors.",
            units.SHARE,
            Query(
                '1 - avg by (host) (rate(node_cpu_seconds_total{mode="idle",site=~"$site"}[$__rate_interval]))',
                "{{host}}",
            ),
            width=12,
            most=1,
            links=(names.THIS_HOST,),
        ),
        series(
            "Saturation: database connections of the services",
            "Share of connections in use; the highest value of each service's instances.",
            units.SHARE,
            Query(
                'max by (service) (sum by (service, instance) (database_pool_checked_out{site=~"$site"})'
                ' / sum by (service, instance) (database_pool_size{site=~"$site"}))',
                "{{service}}",
            ),
            width=12,
            most=1,
            steps=at_most(0.8, 1),
            links=(names.THIS_SERVICE,),
        ),
    ),
)

GROUND = Row(
    "Components",
    (
        stat(
            "Postgres: standbys for which commits wait",
            "0 means that acknowledged writes are on one copy.",
            units.COUNT,
            Query("max(tandem_postgres_sync_standbys)"),
            steps=at_least(1, 1),
            links=(names.TO_POSTGRES,),
        ),
        stat(
            "RabbitMQ: nodes",
            "Available nodes; the cluster needs two of three.",
            units.COUNT,
            Query('sum(min by (host) (up{job="rabbitmq"}))'),
            steps=at_least(2, 3),
            links=(names.TO_RABBITMQ,),
        ),
        stat(
            "Oldest unsent event",
            "Age of the oldest row in the outboxes of all services.",
            units.SECONDS,
            Query("max(tandem_outbox_oldest_seconds)"),
            steps=at_most(30, 120),
            links=(names.TO_RABBITMQ,),
        ),
        stat(
            "Instances missing",
            "Configured instances of services that do not run.",
            units.COUNT,
            Query(
                'sum(clamp_min(tandem_service_instances{state="wanted",site=~"$site"}'
                ' - ignoring (state) tandem_service_instances{state="running",site=~"$site"}, 0))'
            ),
            steps=at_most(1, 2),
            links=(names.TO_RELEASES,),
        ),
        stat(
            "Fullest disk",
            "Used share of the fullest file system.",
            units.SHARE,
            Query(
                'max(1 - node_filesystem_avail_bytes{site=~"$site",fstype!~"tmpfs|ramfs"}'
                ' / node_filesystem_size_bytes{site=~"$site",fstype!~"tmpfs|ramfs"})'
            ),
            steps=at_most(0.8, 0.9),
            links=(Link(names.HOSTS, "Hosts", keep=("site",)),),
        ),
        stat(
            "Next certificate expiry",
            "Time until the first certificate expires. site.yml renews certificates 30 days before.",
            units.SECONDS,
            Query('min(tandem_certificate_not_after_seconds{site=~"$site"}) - time()'),
            steps=at_least(7 * 86400, 21 * 86400),
            links=(names.TO_EDGE,),
        ),
        table(
            "Firing alerts",
            "Alerts of Prometheus, including inhibited ones: docs/runbooks. The dead man's switch "
            "always fires; if it doesn't, no alerts are delivered.",
            units.NONE,
            Query('ALERTS{alertstate="firing"}'),
            hidden=("__name__", "alertstate", "Value", "job", "instance"),
            width=24,
        ),
    ),
)

BOARD = Board(
    names.OVERVIEW,
    "Platform",
    "Availability of the platform for its users, and the state of its components.",
    (USERS, SIGNALS, GROUND),
    (SITE,),
)
