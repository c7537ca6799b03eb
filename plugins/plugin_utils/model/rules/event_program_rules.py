# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for the programs that send and receive events: some package of the project must connect to RabbitMQ."""

from __future__ import annotations

import posixpath
import re

from ...problems import Report, listing, shown
from ...projects.layout import is_python_project, runs_on_node
from ...projects.lock_commands import lock_file
from ..catalog.entries import Catalog
from ..catalog.service import Service, source_kind
from ..catalog.service_names import broker_secret
from ..platform.settings import Platform
from ..project_files import ProjectFiles, absolute

# Clients of RabbitMQ, by their names in a lock: aio-pika, amqplib, kombu, python-qpid-proton, rhea, ...
CLIENT = re.compile(r"(?i)amqp|kombu|pika|proton|rabbit|rhea")


def check_event_programs(catalog: Catalog, platform: Platform, files: ProjectFiles, report: Report) -> None:
    """Refuse a derived relay whose project can't send events, and warn of a consumer that can't receive any."""
    for name, entry in catalog.services.items():
        lock = _lock_without_client(entry, platform.project_dir, files) if entry.has_events else ""
        if not lock:
            continue
        if name in catalog.sources.derived:
            service = catalog.service_of(name)
            where, events = catalog.where(service, "publishes"), shown(list(entry.publishes))
            what = f"{events} can't be sent: {lock} has no client of RabbitMQ, so there is no relay"
            fix = (
                "add the package tandem-common, whose command relay sends events (sdk/README.md), or an entry "
                f"{name} with part_of: {service} and the command of your own relay"
            )
            if _was_deployed(service, platform, files):
                report.warn(f"{where}: {what}. Next: {fix}")
            else:
                report.refuse(where, what, fix)
        elif entry.consumes and not _is_of_host(entry):
            report.warn(
                f"{catalog.where(name, 'consumes')}: {lock} has no client of RabbitMQ, so nothing receives "
                f"{listing(entry.consumes)}. Next: add the package tandem-common (sdk/README.md), or another client"
            )


def _is_of_host(entry: Service) -> bool:
    """Return whether an entry starts a program of the host, which may have its own client. Node.js runs the project."""
    program = (entry.command or [""])[0]
    return program.startswith("/") and not program.endswith("/node")


def _was_deployed(service: str, platform: Platform, files: ProjectFiles) -> bool:
    """Return whether a run has created the service's password for RabbitMQ. Its other processes may work since then."""
    password = broker_secret(service, platform.rabbitmq.password_generation)
    return files.exists(absolute(platform.secrets_dir, password))


def _lock_without_client(entry: Service, project_dir: str, files: ProjectFiles) -> str:
    """Return the path of the lock if none of its packages connects to RabbitMQ; empty also if it can't be read."""
    path = _lock(entry, project_dir, files)
    text = files.text(absolute(project_dir, path)) if path else None
    return path if text and not CLIENT.search(text) else ""


def _lock(entry: Service, project_dir: str, files: ProjectFiles) -> str:
    """Return the path of the file that locks an app's packages, as the catalog writes paths; empty if it has none."""
    kind = source_kind(entry.app)
    if kind in ("requirement", "wheel"):
        return f"{entry.app}.lock"
    folder = absolute(project_dir, entry.app)
    names = [] if kind == "archive" else files.names(folder)
    if runs_on_node(names, entry.jit):
        return posixpath.join(entry.app, "package-lock.json")
    if not is_python_project(names):
        return ""
    return posixpath.join(entry.app, lock_file(names, lambda name: files.text(posixpath.join(folder, name))))
