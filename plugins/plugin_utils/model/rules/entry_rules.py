# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for a single catalog entry: its name, and contradictory keys."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...problems import Report, Where, shown
from .. import names
from ..catalog.parts import OF_PARENT_ONLY
from ..catalog.service import Service, default_database, keys_with
from .autoscaling_rules import check_autoscale
from .image_rules import check_image
from .one_host_rules import check_one_host
from .static_site_rules import check_site

OF_SERVING = keys_with(needs="port")
OF_RELEASES = keys_with(needs="release")
OF_TIMERS = keys_with(needs="schedule")
VALKEYS_OWN_USER = "default"


def check_name(name: str, is_part: bool, report: Report) -> None:
    """Refuse names that Unix users and units can't have."""
    where = f"services.{name}"
    longest = names.PART_NAME_LENGTH if is_part else names.SERVICE_NAME_LENGTH
    if not names.SERVICE_NAME.fullmatch(name):
        report.refuse(where, f"{shown(name)} is not a DNS label", "use a-z, 0-9 and -, a letter first")
    if len(name) > longest:
        report.refuse(
            where,
            f"the name has {len(name)} characters",
            f"use at most {longest}; the Unix user and the units are named after it",
        )
    if name in names.RESERVED_SERVICE_NAMES or name.startswith("systemd-"):
        report.refuse(
            where, f"{shown(name)} is the name of a unit of the host or the platform", "choose another name"
        )


def check_entry(name: str, service: Service, written: Any, where: Where, report: Report) -> None:
    """Refuse keys that contradict each other. ``written`` is the entry without what a part takes over."""
    if service.part_of is not None:
        if _check_part(service, written, where, report):
            return
    elif service.static:
        check_site(service, written, where, report)
        _check_hostnames(service, where, report)
        return
    else:
        _check_service(name, service, where, report)
    check_image(service, written, where, report)
    _check_schedule(service, where, report)
    check_one_host(service, where, report)
    check_autoscale(service, where, report)
    _check_events(name, service, where, report)
    _check_secrets(service, where, report)
    if service.valkey and (service.part_of or name) == VALKEYS_OWN_USER:
        report.refuse(
            where("valkey"),
            f"{VALKEYS_OWN_USER} is Valkey's own user, which a service can't have",
            "give the service another name, or remove valkey",
        )


def _check_part(service: Service, written: Mapping[str, Any], where: Where, report: Report) -> bool:
    """Reject keys that only a service can have; return whether there were any."""
    before = len(report.problems)
    for key in written.keys() & {"app", "image"}:
        report.refuse(
            where(key),
            f"can't be combined with part_of: a part runs the release of {service.part_of}",
            f"remove {key}; another app is a service of its own",
        )
    for key in sorted(written.keys() & set(OF_RELEASES)):
        report.refuse(
            where(key),
            f"can't be combined with part_of: a part runs the release of {service.part_of}",
            f"move it to {service.part_of}",
        )
    for key in ("port", *OF_SERVING, "static", "threads"):
        if written.get(key):
            report.refuse(
                where(key),
                f"can't be combined with part_of: users and other services reach {service.part_of} alone",
                f"remove {key}, or make it a service of its own",
            )
    own = written.get("database")
    for key in OF_PARENT_ONLY:
        if isinstance(own, Mapping) and key in own:
            report.refuse(
                where("database", key),
                f"is set by {service.part_of}, which owns the database",
                "remove it; a part can only set its own pool",
            )
    if isinstance(own, Mapping) and service.database is not None and service.database.name is None:
        report.refuse(
            where("database"),
            f"{service.part_of} has no database",
            f"remove it, or add database to {service.part_of}",
        )
    if "renamed_from" in written:
        report.refuse(where("renamed_from"), "is for services", f"move it to {service.part_of}, or remove it")
    if service.command is None and service.image is None:
        report.refuse(where(), "has no command", "add the command of this process")
    return len(report.problems) > before


def _check_service(name: str, service: Service, where: Where, report: Report) -> None:
    database = default_database(service.renamed_from or name)
    if service.database and not service.database.name and names.is_reserved_database(database):
        report.refuse(
            where("database"),
            f"{shown(database)} belongs to Postgres or the platform",
            "give the database a name",
        )
    if service.database and not service.database.tls and not service.database.local_port:
        report.refuse(where("database", "tls"), "can be false only on the own host", "add local_port: true")
    if service.same_user is not None:
        report.refuse(where("same_user"), "is for parts", "move it to the part that shares the volumes")
    if service.port is None and service.command is None and service.image is None:
        report.refuse(
            where(), "has neither port nor command", "a web service needs a port, a worker a command"
        )
    if service.command is not None and service.wsgi is not None:
        report.refuse(where("wsgi"), "can't be combined with command", "keep one of the two: command or wsgi")
    if service.command is not None and service.threads is not None:
        report.refuse(
            where("threads"),
            "is gunicorn's and can't be combined with command",
            "remove threads; requests.concurrency limits the requests of a command",
        )
    if service.port is None:
        for key in OF_SERVING:
            if getattr(service, key):
                report.refuse(where(key), "needs a port", "add port, or remove this key")
    _check_hostnames(service, where, report)


def _check_hostnames(service: Service, where: Where, report: Report) -> None:
    """Refuse host names without paths, and names that are listed twice."""
    if service.port is not None and not service.routes:
        for key in ("hostnames", "ingress", "redirect_from", "strip_prefix"):
            if getattr(service, key):
                report.refuse(where(key), "has no routes", f"add routes, or remove {key}")
    if service.strip_prefix and set(service.routes) == {"/"}:
        report.refuse(
            where("strip_prefix"), 'has no effect on the route "/"', "remove it, or choose a longer route"
        )
    for number, hostname in enumerate(service.hostnames):
        if hostname in service.hostnames[:number]:
            report.refuse(where("hostnames", number), f"{shown(hostname)} is listed twice", "remove one")


def _check_schedule(service: Service, where: Where, report: Report) -> None:
    """Refuse keys of timers without a schedule, and what a timer can't have."""
    if service.schedule is None:
        for key in OF_TIMERS:
            if getattr(service, key) is not None:
                report.refuse(where(key), "needs a schedule", "add schedule, or remove this key")
        return
    reasons = {
        "port": "a timer serves no requests",
        "instances": "a timer has one run at a time on a host",
        "consumes": "a timer ends, so its queue would grow",
        "restart": "a timer runs again when its schedule says so",
        "manager": "systemd runs timers",
    }
    for key, reason in reasons.items():
        if key in service.model_fields_set and getattr(service, key) not in ({}, "no", "systemd"):
            report.refuse(
                where(key),
                f"can't be combined with schedule: {reason}",
                f"remove {key}, or make it an entry of its own",
            )


def _check_events(name: str, service: Service, where: Where, report: Report) -> None:
    """Refuse events without the database that keeps them, and consumers that can't consume."""
    for key, use in (("publishes", "events wait"), ("consumes", "consumed events are recorded")):
        if getattr(service, key) and service.database is None:
            report.refuse(where(key), f"needs a database, in which {use}", "add database, or remove this key")
    if service.consumes and service.serves_wsgi:
        report.refuse(
            where("consumes"),
            "can't be combined with a port: gunicorn serves requests and consumes nothing",
            f"move it to an entry {name}-events with part_of: {name} and the command that consumes",
        )
    twice = [event for number, event in enumerate(service.publishes) if event in service.publishes[:number]]
    if twice:
        number = len(service.publishes) - 1 - service.publishes[::-1].index(twice[0])
        report.refuse(where("publishes", number), f"{shown(twice[0])} is listed twice", "remove one")


def _check_secrets(service: Service, where: Where, report: Report) -> None:
    seen: set[str] = set()
    for number, secret in enumerate(service.secrets):
        key = where("secrets", number)
        if secret.name in seen:
            report.refuse(key, f"{shown(secret.name)} is listed twice", "remove one, or give it another name")
        seen.add(secret.name)
        if secret.kind is not None and secret.public_of is not None:
            report.refuse(key, "has both kind and public_of", "remove kind; it is the other secret's")
