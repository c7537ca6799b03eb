# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""From inventory and catalog to everything that playbooks, roles and templates need.

A pure function: it reads no variable, file or host by itself. The action plugin ``derive`` feeds it.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from ..component import Component, Model, allowed_clients, load_components, reserved_names, reserved_ports
from ..model.catalog.schedules import Calendar, calendar_problem
from ..model.platform.apt_repositories import apt_repositories_view
from ..model.platform.build_reads import check_build_reads
from ..model.platform.firewall import check_firewall
from ..model.platform.gateway import api_clients
from ..model.platform.inventory import Groups, HostVariables, read_inventory
from ..model.platform.prometheus_settings import check_prometheus
from ..model.platform.settings import HOST_VARIABLES, PREFIX, Platform, read_platform
from ..model.platform.shape import guarantee
from ..model.platform.timeout_profiles import PROFILES
from ..model.platform.timeouts import choose
from ..model.project_files import ProjectFiles
from ..model.rules.event_program_rules import check_event_programs
from ..model.rules.event_rules import check_events
from ..model.rules.gateway_rules import check_gateway
from ..model.rules.project_rules import check_files
from ..model.rules.reading import read_catalog
from ..model.rules.schedule_rules import check_schedules
from ..model.rules.service_rules import Reserved, check_services
from ..problems import Problem, Report, did_you_mean, listing
from ..views.firewall import firewall_view
from ..views.hosts import (
    certificate_units,
    certificates_view,
    edge_certificate_view,
    etc_hosts_view,
    host_view,
)
from ..views.logs import logs_view
from ..views.metrics import metrics_view, scrape_jobs
from ..views.network import isolation_view, network_view
from ..views.packages import packages_view
from ..views.secrets import secrets_view
from ..views.server import public_addresses_view, server_view
from ..views.services import apps_view, smoke_requests


@dataclass(frozen=True)
class Inputs:
    """The inventory as plain data.

    ``platform``: the ``platform_*`` variables of the platform; ``services`` and ``override``: the catalog's
    two files; ``groups``: hosts by group; ``hosts``: per host its own ``platform_*`` variables,
    ``ansible_host``, and ``ssh_address`` and ``ssh_port``, to which `ssh` connects.
    """

    platform: Mapping[str, Any]
    services: Any
    override: Any
    groups: Groups
    hosts: HostVariables


@dataclass(frozen=True)
class Derivation:
    """The derived structure, or null if there are problems; and notices for the user."""

    platform: dict[str, Any] | None
    problems: list[Problem]
    warnings: list[str]


def derive(inputs: Inputs, files: ProjectFiles, calendar: Calendar = calendar_problem) -> Derivation:
    """Validate everything, then derive everything; all problems are returned at once.

    ``calendar`` says what is wrong with a schedule.
    """
    report = Report()
    _check_host_variables(inputs.hosts, report)
    platform = read_platform(inputs.platform, files, report)
    profile = choose(inputs.platform.get("platform_timeouts", "normal"), report)
    catalog = read_catalog(inputs.services, inputs.override, report)
    result = None
    if platform is not None:
        inventory = read_inventory(inputs.groups, inputs.hosts, platform, report)
        check_firewall(platform.firewall, inputs.groups, report)
        components = load_components()
        hostnames = {host.fqdn: f"the name of host {host.name}" for host in inventory.hosts.values()}
        hostnames |= dict.fromkeys(platform.public_names, "in platform_public_names")
        reserved = Reserved(reserved_ports(components), reserved_names(components), hostnames)
        check_services(catalog, inventory, reserved, report)
        check_events(catalog, report)
        check_schedules(catalog, inventory, calendar, report)
        check_files(catalog, platform.project_dir, files, report, platform.secrets_dir)
        check_event_programs(catalog, platform, files, report)
        check_gateway(platform.gateway, catalog, report)
        check_prometheus(platform.prometheus, scrape_jobs(components), platform.project_dir, files, report)
        # With an invalid profile nothing is derived; the checks don't depend on it.
        deployed = frozenset(
            component.name
            for component in components
            if component.created and files.exists(f"{platform.secrets_dir}/{component.created}")
        )
        certificates = f"{platform.secrets_dir}/certificates"
        former = [
            name for name in files.names(certificates) if files.exists(f"{certificates}/{name}/postgres.key")
        ]
        model = Model(
            platform,
            profile or PROFILES["normal"],
            catalog,
            inventory,
            components,
            deployed,
            tuple(former),
        )
        for component in components:
            component.check(model, report)
        if not report.problems:
            check_build_reads(platform.build_reads, catalog, report)
            for component in unused(model):
                report.warn(
                    f"{component.title} runs, but nothing in the catalog uses it. If the catalog is current, this "
                    f"removes it and its data: tandem remove-component {component.name}"
                )
            result = _views(model, report.warnings)
            result["apt_repositories"] = apt_repositories_view(
                platform.apt_repositories, platform.project_dir, files
            )
    return Derivation(result, sorted(set(report.problems)), report.warnings)


def unused(model: Model) -> list[Component]:
    """Return the components that run only because they were deployed before."""
    return [
        component
        for component in model.components
        if component.used and component.name in model.deployed and not component.used(model.catalog)
    ]


def _check_host_variables(hosts: HostVariables, report: Report) -> None:
    known = [*HOST_VARIABLES, *(PREFIX + name for name in Platform.model_fields)]
    for host, variables in hosts.items():
        for key in variables:
            if key.startswith(PREFIX) and key not in HOST_VARIABLES:
                fix = did_you_mean(key, known, f"remove it; known for a host: {listing(HOST_VARIABLES)}")
                report.refuse(f"hosts.{host}.{key}", "is an unknown key for a host", fix)


def _views(model: Model, warnings: list[str]) -> dict[str, Any]:
    platform, catalog, components = model.platform, model.catalog, model.components
    hosts = {name: host_view(host) for name, host in model.inventory.hosts.items()}
    if not platform.observability:
        # Without observing hosts, nothing is derived for metrics, logs and alerts.
        model = replace(model, inventory=model.inventory.without("obs"))
    inventory = model.inventory
    return {
        "name": platform.name,
        "domain": platform.domain,
        "public_names": list(platform.public_names),
        "public_addresses": public_addresses_view(model),
        "secrets_dir": platform.secrets_dir,
        "project_dir": platform.project_dir,
        "observability": platform.observability,
        "confirm_changes": platform.confirm_changes,
        "guarantee": guarantee(platform, model.inventory),
        "unused": {
            component.name: {
                "created": component.created,
                "hosts": [
                    host.name for host in model.inventory.hosts.values() if component.runs_on(host, model)
                ],
            }
            for component in unused(model)
        },
        "edge_certificate": edge_certificate_view(platform),
        "sites": {name: site.model_dump() for name, site in platform.sites.items()},
        "hosts": hosts,
        "views": {
            name: {
                "etc_hosts": etc_hosts_view(inventory),
                "certificates": certificates_view(host, model),
                "firewall": firewall_view(host, model),
                "packages": packages_view(host, model),
                "isolation": isolation_view(host, model),
                "server": server_view(host, model),
                **{
                    key: view(host, model)
                    for component in components
                    for key, view in component.host_views.items()
                },
            }
            for name, host in inventory.hosts.items()
        },
        **{key: view(model) for component in components for key, view in component.views.items()},
        # By the names of their roles.
        "idle_components": [
            component.name.replace("-", "_")
            for component in components
            if not any(component.runs_on(host, model) for host in inventory.hosts.values())
        ],
        "host_components": {
            name: [component.name for component in components if component.runs_on(host, model)]
            for name, host in inventory.hosts.items()
        },
        "component_views": [key for component in components for key in component.views],
        "logs": logs_view(model),
        "metrics": metrics_view(model),
        "network": network_view(model),
        "firewall": platform.firewall.enabled,
        "certificate_units": certificate_units(components),
        "allowed_clients": {
            component.name: {
                listener.name: allowed_clients(listener, inventory)
                for listener in component.listeners
                if listener.by_name
            }
            for component in components
            if any(listener.by_name for listener in component.listeners)
        },
        "ports": {
            component.name: {listener.name: listener.port for listener in component.listeners}
            for component in components
            if component.listeners
        },
        "timeouts": model.profile.model_dump(),
        "services": {name: service.model_dump() for name, service in catalog.services.items()},
        "apps": apps_view(catalog, platform),
        "api_clients": api_clients(platform.gateway),
        "secrets": secrets_view(model),
        "smoke_requests": smoke_requests(model),
        # Ansible prints a result's "warnings" and keeps them to itself; "notices" are the same, as data.
        "warnings": list(warnings),
        "notices": list(warnings),
    }
