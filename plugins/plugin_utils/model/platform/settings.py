# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The platform's own variables (``platform_*``) and what each may be."""

from __future__ import annotations

import ipaddress
import itertools
import re
from collections.abc import Mapping
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, Field, model_validator

from ...problems import Report, counted, listing, shown
from .. import names
from ..catalog.values import DnsName
from ..copies.previews import Previews
from ..project_files import ProjectFiles, absolute
from ..schema import NetworkText, Strict, read, wrong
from .acme import Acme
from .alerts import Alerts, check_alerts
from .apt_repositories import AptRepository, check_apt_repositories
from .backups import Backups, check_backups
from .buckets import Bucket, BucketKey, check_buckets
from .build_reads import BuildRead
from .cdn import Cdn
from .dns import Dns, VirtualIp
from .firewall import Firewall
from .gateway import Gateway
from .grafana import GrafanaOrNot, check_grafana, with_log_store
from .logs import Logs
from .own_files import ErrorPages, check_dashboards, check_error_pages
from .prometheus_settings import PrometheusSettings

Network = ipaddress.IPv4Network | ipaddress.IPv6Network

PREFIX = "platform_"
# Set per host, not for the platform.
HOST_VARIABLES = (
    "platform_site",
    "platform_address",
    "platform_address6",
    "platform_public_address",
    "platform_nat",
    "platform_ingress_haproxy_address",
)


def _dns_label(value: str) -> str:
    if not names.is_dns_label(value):
        raise wrong(f"{value!r} is not a DNS label", "use a-z, 0-9 and -, at most 63 characters")
    return value


def _failover_version(value: str) -> str:
    if not re.fullmatch(r"\d+\.\d+(\.\d+)?", value):
        raise wrong(f"{value!r} is not a version", 'write it in quotes, as in "2.2"')
    return value


def _version(value: int) -> int:
    if value != 17:
        raise wrong(
            f"{value} is not supported", "write 17, the only version that the failover tests ran with"
        )
    return value


def _absolute(value: str) -> str:
    if not value.startswith("/"):
        raise wrong(f"{value!r} is a relative path", 'start it with "{{ inventory_dir }}/"')
    return value


Folder = Annotated[str, AfterValidator(_absolute)]


class Site(Strict):
    """A datacenter, or the witness site, which votes but takes no user traffic."""

    networks: Annotated[
        list[NetworkText],
        Field(
            min_length=1,
            description="All networks of the site's hosts. Those of different sites must not overlap.",
            examples=["networks: [192.0.2.0/24]"],
        ),
    ]
    witness: Annotated[
        bool,
        Field(
            description="`true`: the site votes and receives no user traffic. Its hosts can only be in `witness` and "
            "`obs`."
        ),
    ] = False

    @property
    def parsed(self) -> list[Network]:
        """The networks as objects."""
        return [ipaddress.ip_network(network) for network in self.networks]


def _connections(parameters: dict[str, Any]) -> dict[str, Any]:
    value = parameters.get("max_connections", MOST_CONNECTIONS)
    if type(value) is not int or not 20 <= value <= MOST_CONNECTIONS:
        raise wrong(
            f"max_connections: {value!r} is refused", f"write a whole number from 20 to {MOST_CONNECTIONS}"
        )
    return parameters


Parameters = Annotated[dict[str, Any], Field(default_factory=dict)]
MOST_CONNECTIONS = 5000
# They were keys of `platform_postgres` before it had `parameters`, and are still accepted there.
FORMER_POSTGRES_KEYS = (
    "max_connections",
    "shared_buffers",
    "effective_cache_size",
    "work_mem",
    "maintenance_work_mem",
    "wal_keep_size",
    "max_slot_wal_keep_size",
)


class PostgresSettings(Strict):
    """Versions and parameters of the database."""

    version: Annotated[int, AfterValidator(_version), Field(description="The only supported version.")] = 17
    failover_version: Annotated[
        str, AfterValidator(_failover_version), Field(description="Version of pg_auto_failover, in quotes.")
    ] = "2.2"
    parameters: Annotated[
        Parameters,
        AfterValidator(_connections),
        Field(
            description="Parameters of both nodes; see [Parameters of the tools](#parameters-of-the-tools)."
        ),
    ]

    @model_validator(mode="before")
    @classmethod
    def _move_former_keys(cls, data: Any) -> Any:
        if not isinstance(data, Mapping) or not isinstance(data.get("parameters", {}), Mapping):
            return data
        former = {key: data[key] for key in FORMER_POSTGRES_KEYS if data.get(key) is not None}
        others = {key: value for key, value in data.items() if key not in FORMER_POSTGRES_KEYS}
        return others | {"parameters": former | dict(data.get("parameters", {}))}

    @property
    def max_connections(self) -> int | None:
        """Return how many connections each node accepts; None if that follows from the catalog."""
        value = self.parameters.get("max_connections")
        return None if value is None else int(value)


class ValkeySettings(Strict):
    """Parameters of the caches."""

    parameters: Annotated[
        Parameters,
        Field(
            description="Parameters of all instances; see [Parameters of the tools](#parameters-of-the-tools)."
        ),
    ]


class RabbitmqSettings(Strict):
    """Passwords and parameters of the broker."""

    parameters: Annotated[
        Parameters,
        Field(description="Lines of rabbitmq.conf; see [Parameters of the tools](#parameters-of-the-tools)."),
    ]
    password_generation: Annotated[
        int,
        Field(
            ge=1,
            le=1_000_000,
            description="Increase it to change the passwords of all services: each gets a new user `SERVICE.N` with "
            "a new password; the old users are deleted at the end of the run.",
        ),
    ] = 1


class EdgeCertificate(Strict):
    """One's own certificate for the edges: files on the controller."""

    certificate: Annotated[str, Field(description="File with the certificate and its chain.")]
    key: Annotated[str, Field(description="File with its private key.")]


class Platform(Strict):
    """Every ``platform_*`` variable of the platform, without the prefix."""

    name: Annotated[
        str,
        AfterValidator(_dns_label),
        Field(
            description="A DNS label; services receive it as `PLATFORM`.", examples=["platform_name: shop"]
        ),
    ]
    domain: Annotated[
        DnsName,
        Field(description="Domain of the hosts' full names.", examples=["platform_domain: example.org"]),
    ]
    public_names: Annotated[
        list[DnsName],
        Field(
            min_length=1,
            description="Names at which users reach the services; the edges' certificate contains them.",
            examples=["platform_public_names: [shop.example.org]"],
        ),
    ]
    sites: Annotated[
        dict[Annotated[str, AfterValidator(_dns_label)], Site],
        Field(
            min_length=1,
            description="The datacenters and the witness site.",
            examples=["platform_sites: {msk: {networks: [192.0.2.0/24]}}"],
        ),
    ]
    timeouts: Annotated[  # read by timeouts.choose
        Any, Field(description="A [profile](#platform_timeouts), or a mapping with changed values.")
    ] = "normal"
    secrets_dir: Annotated[
        Folder,
        Field(
            description="The [secret store](../how-to/secrets.md): a folder on the controller. Inside the inventory it "
            "must be hidden (`.secrets`), because Ansible reads other files there as inventories.",
            examples=['platform_secrets_dir: "{{ inventory_dir }}/.secrets"'],
        ),
    ]
    project_dir: Annotated[
        Folder,
        Field(
            description="Base of the relative paths in the inventory and the catalog.",
            examples=['platform_project_dir: "{{ inventory_dir }}/.."'],
        ),
    ]
    build_reads: Annotated[
        list[BuildRead] | None,
        Field(
            description="Environment variables and paths on the controller that "
            "[builds](../explanation/security.md#build-sandbox) may read besides what they need, as in `[MAPS_KEY, "
            "~/.config/hugo]`.",
            json_schema_extra={"x-default": "all"},
        ),
    ] = None
    confirm_changes: Annotated[
        bool,
        Field(
            description="`true`: without a terminal, a run that [removes or reverts "
            "something](../explanation/mistakes.md) needs `--yes`. With `false`, it only needs that if data or hosts "
            "would be lost."
        ),
    ] = False
    postgres: Annotated[
        PostgresSettings,
        Field(
            default_factory=PostgresSettings,
            description="The [database](../how-to/postgres.md).",
        ),
    ]
    backups: Annotated[
        Backups,
        Field(default_factory=Backups, description="The [backups](../how-to/backups.md)."),
    ]
    buckets: Annotated[
        dict[BucketKey, Bucket],
        Field(
            default_factory=dict,
            description="S3 [buckets for services](../how-to/buckets.md), by name: [keys](#platform_buckets).",
        ),
    ]
    rabbitmq: Annotated[
        RabbitmqSettings,
        Field(
            default_factory=RabbitmqSettings,
            description="[RabbitMQ](../how-to/rabbitmq.md).",
        ),
    ]
    valkey: Annotated[
        ValkeySettings,
        Field(default_factory=ValkeySettings, description="The [caches](../how-to/valkey.md)."),
    ]
    nginx: Annotated[
        dict[Literal["http", "server"], list[str]],
        Field(
            default_factory=dict,
            description="`http`, `server`: directives of NGINX; see [Parameters of the "
            "tools](#parameters-of-the-tools).",
        ),
    ]
    haproxy: Annotated[
        dict[Literal["global", "defaults"], list[str]],
        Field(
            default_factory=dict,
            description="`global`, `defaults`: lines of HAProxy's configuration; see [Parameters of the "
            "tools](#parameters-of-the-tools).",
        ),
    ]
    error_pages: Annotated[
        ErrorPages,
        Field(
            default_factory=dict,
            description="HTML files of the project that replace [pages of the "
            "edges](../how-to/maintenance.md#your-own-pages): by status, `default` for all other errors, and "
            "`maintenance`.",
            examples=["platform_error_pages: {maintenance: pages/maintenance.html}"],
        ),
    ]
    edge_certificate: Annotated[
        EdgeCertificate | None,
        Field(description="Your own certificate for the edges. Without it, the platform CA signs one."),
    ] = None
    acme: Annotated[
        Acme | None,
        Field(description="Request the edges' certificate from a public CA: [keys](#platform_acme)."),
    ] = None
    cdn: Annotated[
        Cdn | None,
        Field(description="The content delivery network in front of the edges: [keys](#platform_cdn)."),
    ] = None
    dns: Annotated[
        Dns | None,
        Field(description="Name servers on the edges for the public names: [keys](#platform_dns)."),
    ] = None
    virtual_ips: Annotated[
        dict[str, VirtualIp],
        Field(
            default_factory=dict,
            description="Addresses that move between the edges of a site: [keys](#platform_virtual_ips).",
        ),
    ]
    gateway: Annotated[
        Gateway,
        Field(
            default_factory=Gateway,
            description="Tokens, limits and API clients at the edges: [keys](#platform_gateway).",
        ),
    ]
    alerts: Annotated[
        Alerts,
        Field(
            default_factory=Alerts,
            description="Receivers of alerts, and the objectives: [keys](#platform_alerts).",
        ),
    ]
    observability: Annotated[
        bool,
        Field(
            description="Metrics, logs, dashboards and alerts. With `false`, none of them are derived or deployed."
        ),
    ] = True
    prometheus: Annotated[
        PrometheusSettings,
        Field(
            default_factory=PrometheusSettings,
            description="Retention, and additional targets and rules: [keys](#platform_prometheus).",
        ),
    ]
    dashboards: Annotated[
        list[str],
        Field(
            default_factory=list,
            description="JSON files of the project with [additional "
            "dashboards](../how-to/dashboards.md#your-own-dashboards).",
            examples=["platform_dashboards: [dashboards/sales.json]"],
        ),
    ]
    grafana: Annotated[
        GrafanaOrNot,
        Field(
            description="`true` installs [Grafana](../how-to/dashboards.md#grafana) from its repository. Or a mapping: "
            "[keys](#platform_grafana).",
            json_schema_extra={"x-default": "`false`"},
        ),
    ] = None
    logs: Annotated[
        Logs,
        Field(default_factory=Logs, description="Where the hosts' [logs](../how-to/logs.md) are stored."),
    ]
    firewall: Annotated[
        Firewall,
        Field(
            default_factory=Firewall, description="Who may connect to the hosts: [keys](#platform_firewall)."
        ),
    ]
    previews: Annotated[
        Previews | None,
        Field(
            description="The [previews](../how-to/staging.md#previews) of branches: [keys](#platform_previews)."
        ),
    ] = None
    apt_repositories: Annotated[
        list[AptRepository],
        Field(
            default_factory=list,
            description="Additional package repositories: [keys](#platform_apt_repositories).",
        ),
    ]

    @property
    def witness_sites(self) -> list[str]:
        """Names of the sites that only vote."""
        return sorted(name for name, site in self.sites.items() if site.witness)

    @property
    def datacenters(self) -> list[str]:
        """Names of the sites that take user traffic."""
        return sorted(name for name, site in self.sites.items() if not site.witness)


def read_platform(variables: Mapping[str, Any], files: ProjectFiles, report: Report) -> Platform | None:
    """Read the platform's variables (with the prefix, without per-host ones) and check them on their own."""
    data = with_log_store({key.removeprefix(PREFIX): value for key, value in variables.items()})
    platform, problems = read(Platform, data, "platform", separator="_")
    report.problems += [problem for _, problem in problems]
    if platform is None:
        platform = _salvaged(data, {str(location[0]) for location, _ in problems if location})
    if platform is None:
        return None
    _check_sites(platform, report)
    _check_edge_certificate(platform, files, report)
    check_error_pages(platform.error_pages, platform.project_dir, files, report)
    check_dashboards(platform.dashboards, platform.project_dir, files, report)
    check_alerts(platform.alerts, platform.project_dir, files, report)
    check_backups(platform.backups, platform.project_dir, files, report)
    check_buckets(platform.buckets, platform.project_dir, files, report)
    check_apt_repositories(platform.apt_repositories, platform.project_dir, files, report)
    check_grafana(platform.grafana, platform.logs.store, platform.apt_repositories, report)
    return platform


# Stand in for variables that are wrong, so that the others, the hosts and the catalog are still checked;
# nothing is derived then. Sites and the project's folder have no stand-in: too much follows from them.
STAND_INS: dict[str, Any] = {
    "name": "unknown",
    "domain": "unknown.invalid",
    "public_names": ["unknown.invalid"],
    "secrets_dir": "/",
}


def _salvaged(data: Mapping[str, Any], failing: set[str]) -> Platform | None:
    sound = {key: value for key, value in data.items() if key not in failing}
    stand_ins = {key: value for key, value in STAND_INS.items() if key in failing}
    return read(Platform, sound | stand_ins, "platform", separator="_")[0]


def _check_sites(platform: Platform, report: Report) -> None:
    where = "platform_sites"
    witnesses = counted(len(platform.witness_sites), "site")
    if len(platform.witness_sites) > 1 or (len(platform.datacenters) > 1 and not platform.witness_sites):
        report.refuse(
            where,
            f"{witnesses} with witness: true ({listing(platform.witness_sites)})",
            "mark exactly one; it decides when the datacenters are disconnected",
        )
    if not platform.datacenters:
        report.refuse(where, "has no datacenter", "name one or two sites without witness: true")
    networks = [(name, net) for name, site in sorted(platform.sites.items()) for net in site.parsed]
    for (first, one), (second, other) in itertools.combinations(networks, 2):
        if one.version == other.version and one.overlaps(other):
            report.refuse(
                f"{where}.{second}.networks",
                f"{other} overlaps {one} of site {first}",
                "give every site networks of its own; a host's site must follow from its address",
            )


def _check_edge_certificate(platform: Platform, files: ProjectFiles, report: Report) -> None:
    if platform.edge_certificate is None:
        return
    for key, path in platform.edge_certificate.model_dump().items():
        full = absolute(platform.project_dir, path)
        if not files.exists(full):
            report.refuse(
                f"platform_edge_certificate.{key}",
                f"{shown(path)} does not exist (looked for {full})",
                "put the file there, or write its path from platform_project_dir; "
                "with null, the platform CA signs one",
            )
