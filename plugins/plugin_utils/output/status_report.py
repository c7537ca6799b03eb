# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The status of the platform as text and as a document, and its problems.

Pure functions of what the module platform_status found.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from ...module_utils.times import iso
from . import backups, connections, database, redis

CERTIFICATE_DAYS = 21
"""Certificates are renewed earlier (30 days), so one that ends sooner has been forgotten."""
OUTBOX_SECONDS = 60.0
SECONDS_PER_DAY = 86400
PACKAGE_LISTS_DAYS = 7
"""apt fetches its lists every day."""
COUNTS = ("wanted", "running", "drained", "outdated")
DEPLOY = "Next: tandem deploy"
Status = Mapping[str, Any]


@dataclass
class Report:
    """The lines to show, the problems among them, and all of it as a document. Without problems, all is well."""

    lines: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    document: dict[str, Any] = field(default_factory=dict)

    def say(self, what: str, text: str) -> None:
        """Add a line under a heading."""
        self.lines.append(f"{what:<14}{text}".rstrip())


@dataclass(frozen=True)
class Platform:
    """What the inventory says.

    `sites`: by host. `always_firing`: alerts that fire when all is well. `has_broker`: whether RabbitMQ was deployed.
    `network`: the view of this name. `groups`: by host. `has_outboxes`: whether a service publishes events.
    """

    name: str
    sites: Mapping[str, str]
    always_firing: Sequence[str] = ()
    guarantee: str = ""
    has_broker: bool = True
    network: Mapping[str, Any] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)
    has_outboxes: bool = True
    has_alerts: bool = True


def described(derived: Mapping[str, Any], always_firing: Sequence[str]) -> Platform:
    """Return what a report needs of the result of the action `derive`."""
    return Platform(
        derived["name"],
        {name: host["site"] for name, host in derived["hosts"].items()},
        always_firing,
        derived["guarantee"],
        bool(derived["rabbitmq"]["nodes"]),
        derived.get("network", {}),
        {name: host["classes"] for name, host in derived["hosts"].items()},
        has_outboxes=any(service["publishes"] for service in derived["services"].values()),
        has_alerts="alertmanager" not in derived["idle_components"],
    )


def report(found: Mapping[str, Status], away: Mapping[str, str], platform: Platform, now: datetime) -> Report:
    """Return the report. `found` by host that answers, `away` the reasons of those that don't."""
    made = Report()
    _hosts(made, found, away, platform)
    _database(made, found)
    _outboxes(made, found, platform.has_outboxes)
    _broker(made, found, platform.has_broker)
    _redis(made, found)
    _services(made, found, platform.sites)
    _maintenance(made, found)
    _certificates(made, found, now)
    _backups(made, found)
    for host, copies in _told(found, "copies"):
        if copies["volumes"]:
            made.say("", f"{host}: {backups.volumes_in_short(copies)}")
        made.problems += backups.copy_problems(host, copies)
    for host, copy in _told(found, "backup_copy"):
        made.say("", f"{host}: {backups.copy_in_short(copy)}")
        made.problems += backups.store_problems(host, copy)
    _log_stores(made, found)
    _units(made, found)
    _updates(made, found)
    _connections(made, found, platform.network)
    _alerts(made, found, platform)
    _errors(made, found)
    state = "is well" if not made.problems else f"has {_count(len(made.problems), 'problem')}"
    return Report(
        [
            f"{platform.name} {state} ({now:%Y-%m-%d %H:%M:%S} UTC)",
            *([platform.guarantee] if platform.guarantee else []),
            "",
            *made.lines,
            *(["", "Problems:", *(f"- {problem}" for problem in made.problems)] if made.problems else []),
        ],
        made.problems,
        {
            "name": platform.name,
            "time": iso(now.timestamp()),
            "problems": made.problems,
            **made.document,
            "backups": backups.by_host(found),
        },
    )


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"


def _told(found: Mapping[str, Status], part: str) -> Iterator[tuple[str, Any]]:
    """Return host and finding of those that have this part and something to tell."""
    return ((host, status[part]) for host, status in found.items() if status.get(part) is not None)


def _hosts(made: Report, found: Mapping[str, Status], away: Mapping[str, str], platform: Platform) -> None:
    made.say("hosts", f"{len(found)} of {len(found) + len(away)} answer")
    made.problems += [f"{host} does not answer: {reason}" for host, reason in away.items()]
    made.document["hosts"] = [
        {
            "name": host,
            "site": site,
            "groups": list(platform.groups.get(host, ())),
            "answers": host in found,
            "reason": away.get(host),
        }
        for host, site in platform.sites.items()
        if host in found or host in away
    ]


def _database(made: Report, found: Mapping[str, Status]) -> None:
    told = next((status for _, status in _told(found, "monitor")), None)
    made.document["database"] = {
        "available": told is not None,
        "primary": told["primary"] if told else None,
        "nodes": database.nodes(told) if told else [],
    }
    if told is None:
        made.say("database", "the failover monitor is not available")
        made.problems.append(
            "the primary database is not known: the failover monitor is not available. "
            "Next: start its host; if that is lost, tandem db replace-monitor HOST"
        )
        return
    made.say("database", database.in_short(told))
    made.problems += [f"database: {problem}" for problem in database.problems(told)]
    if told["marker"]:
        since = told["marker"]["seconds"]
        made.say("", f"for {since:.0f} s, writes have not waited for {told['marker']['standby']}")
        made.problems.append(
            f"database: it runs on one copy for {since:.0f} s (docs/explanation/stall-guard.md)"
        )


def _outboxes(made: Report, found: Mapping[str, Status], expected: bool) -> None:
    all_of = {name: state for _, told in _told(found, "outboxes") for name, state in told.items()}
    made.document["outboxes"] = [
        {"service": name, "events": int(state["rows"]), "oldest_seconds": state["seconds"]}
        for name, state in all_of.items()
    ]
    if not all_of:
        if expected and not dict(_told(found, "outboxes")):
            made.say("outboxes", "not known")
        return
    name, oldest = max(all_of.items(), key=lambda item: item[1]["seconds"])
    rows = int(sum(state["rows"] for state in all_of.values()))
    text = f"the oldest event waits {oldest['seconds']:.1f} s ({name}), {rows} in all" if rows else "empty"
    made.say("outboxes", text)
    made.problems += [
        f"outbox of {service}: {_count(int(state['rows']), 'event')}, the oldest since {state['seconds']:.0f} s. "
        "Next: tandem ps, to see whether its relay runs"
        for service, state in all_of.items()
        if state["seconds"] > OUTBOX_SECONDS
    ]


def _broker(made: Report, found: Mapping[str, Status], expected: bool) -> None:
    made.document["broker"] = None
    if not expected:
        return
    told = [status for _, status in _told(found, "broker")]
    # Nodes may see different clusters during a cut: the largest one is where messages flow.
    best: Status = max(
        told, key=lambda status: len(status["running"]), default={"members": [], "running": []}
    )
    running, members = len(best["running"]), len(best["members"])
    quorum = 2 * running > members
    nodes = [{"name": node, "running": node in best["running"]} for node in best["members"]]
    made.document["broker"] = {"available": bool(told), "quorum": quorum, "nodes": nodes}
    if not told:
        made.say("broker", "no node is available")
        made.problems.append("broker: no node is available (docs/runbooks/RabbitmqNoMajority.md)")
        return
    state = "with a quorum" if quorum else "WITHOUT A QUORUM"
    made.say("broker", f"{running} of {_count(members, 'node')} run, {state}")
    made.problems += [
        f"broker: {node['name']} does not run (docs/runbooks/RabbitmqNodeDown.md)"
        for node in nodes
        if not node["running"]
    ]


def _redis(made: Report, found: Mapping[str, Status]) -> None:
    instances = redis.by_instance(dict(_told(found, "redis")))
    made.document["redis"] = [redis.document(name, copies) for name, copies in instances.items()]
    for number, (name, copies) in enumerate(instances.items()):
        made.say("" if number else "redis", redis.in_short(name, copies))
        made.problems += redis.problems(name, copies)


def _services(made: Report, found: Mapping[str, Status], sites: Mapping[str, str]) -> None:
    columns = list(dict.fromkeys(sites[host] for host, told in _told(found, "services") if told))
    rows: dict[str, dict[str, list[int]]] = {}
    hosts: dict[str, list[dict[str, Any]]] = {}
    for host, told in _told(found, "services"):
        for service, state in told.items():
            cell = rows.setdefault(service, {}).setdefault(sites[host], [0, 0])
            cell[0] += state["running"]
            cell[1] += state["wanted"]
            hosts.setdefault(service, []).append({"host": host, **{key: state[key] for key in COUNTS}})
            made.problems += _service_problems(service, host, state)
    made.document["services"] = [
        {"name": name, **{key: sum(one[key] for one in hosts[name]) for key in COUNTS}, "hosts": hosts[name]}
        for name in sorted(hosts)
    ]
    if not rows:
        made.say("services", "none run")
        return
    width = max(map(len, rows))
    made.say("services", " " * width + "".join(f"  {site:>7}" for site in columns))
    for service in sorted(rows):
        cells = [rows[service].get(site) for site in columns]
        texts = ("" if cell is None else f"{cell[0]}/{cell[1]}" for cell in cells)
        made.say("", f"{service:<{width}}" + "".join(f"  {text:>7}" for text in texts))


def _service_problems(service: str, host: str, state: Mapping[str, int]) -> Iterator[str]:
    if state["running"] < state["wanted"]:
        wanted = _count(state["wanted"], "instance")
        yield f"{service} on {host}: {state['running']} of {wanted} run. Next: tandem logs {service}"
    if state["drained"]:
        yield f"{service} on {host}: {_count(state['drained'], 'instance')} drained. Next: tandem restart {service}"
    if state["outdated"]:
        yield f"{service} on {host}: {_count(state['outdated'], 'instance')} out of date. {DEPLOY}"


def _maintenance(made: Report, found: Mapping[str, Status]) -> None:
    """Say where users get the maintenance page. It is no problem: somebody has asked for it."""
    told = {host: state for host, state in _told(found, "maintenance") if state["all"] or state["services"]}
    made.document["maintenance"] = told
    for number, (host, state) in enumerate(told.items()):
        what = "all services" if state["all"] else ", ".join(state["services"])
        made.say("" if number else "maintenance", f"{host}: {what}; `tandem maintenance off` ends it")


def _certificates(made: Report, found: Mapping[str, Status], now: datetime) -> None:
    made.document["certificates"] = [
        {"name": name, "host": host, "expires": iso(datetime.fromisoformat(text).timestamp())}
        for host, told in _told(found, "certificates")
        for name, text in told.items()
    ]
    ends = [
        ((datetime.fromisoformat(text).astimezone(UTC) - now).total_seconds() / SECONDS_PER_DAY, name, host)
        for host, told in _told(found, "certificates")
        for name, text in told.items()
    ]
    if not ends:
        made.say("certificates", "not known")
        return
    days, name, host = min(ends)
    made.say("certificates", f"the first of {len(ends)} ends in {days:.0f} days ({name} of {host})")
    made.problems += [
        f"certificate {name} of {host} {f'ends in {days:.0f} days' if days > 0 else 'has ended'}. {DEPLOY}"
        for days, name, host in sorted(ends)
        if days < CERTIFICATE_DAYS
    ]


def _backups(made: Report, found: Mapping[str, Status]) -> None:
    told = dict(_told(found, "backups"))
    for number, (host, repository) in enumerate(told.items()):
        hours = backups.age(repository)
        text = "none yet" if hours is None else f"{hours:.1f} h old; {backups.verification(repository)}"
        made.say("" if number else "backups", f"{host}: {text}")
        made.problems += backups.problems(host, repository)
    if not told:
        made.say("backups", "not known")


def _log_stores(made: Report, found: Mapping[str, Status]) -> None:
    """Say where VictoriaLogs is missing. This is no problem: the hosts keep their logs, and nothing depends on it."""
    missing = [host for host, installed in _told(found, "log_store") if not installed]
    if missing:
        fix = "`tandem deploy` installs it, or says what it needs (docs/how-to/logs.md#installation)"
        made.say("logs", f"VictoriaLogs is not installed on {', '.join(missing)}; {fix}")


def _units(made: Report, found: Mapping[str, Status]) -> None:
    told = list(_told(found, "failed_units"))
    failed = [f"{unit} on {host}" for host, units in told for unit in units]
    made.say("failed units", ", ".join(failed) or ("none" if told else "not known"))
    made.document["failed_units"] = [{"unit": unit, "host": host} for host, units in told for unit in units]
    services = {name for _, deployed in _told(found, "services") for name in deployed}
    for host, units in told:
        for unit in units:
            service = unit.partition("@")[0].removesuffix(".service")
            step = f"tandem logs {service}" if service in services else f"journalctl -u {unit} on {host}"
            made.problems.append(f"unit {unit} on {host} has failed. Next: {step}")
    made.problems += [
        f"{host} has not finished booting" for host, booting in _told(found, "booting") if booting
    ]


def _updates(made: Report, found: Mapping[str, Status]) -> None:
    """List missing security updates. They are no problem until the alert SecurityUpdatesMissing fires."""
    told = dict(_told(found, "security_updates"))
    missing = [f"{host} ({updates['missing']})" for host, updates in told.items() if updates["missing"]]
    made.document["security_updates"] = [
        {"host": host, "missing": one["missing"]} for host, one in told.items()
    ]
    old = [host for host, updates in told.items() if updates["age"] > PACKAGE_LISTS_DAYS * SECONDS_PER_DAY]
    if missing:
        made.say("updates", f"security updates for {', '.join(missing)}; `tandem updates` installs them")
    else:
        made.say("updates", "no security updates are missing" if told else "not known")
    if old:
        made.say("", f"package lists of {', '.join(old)} are older than {PACKAGE_LISTS_DAYS} days")


def _connections(made: Report, found: Mapping[str, Status], network: Mapping[str, Any]) -> None:
    """List what no catalog entry allows. It is no problem: services may try more than they need."""
    for heading, told in connections.sections(dict(_told(found, "connections")), network).items():
        made.say("connections", heading)
        for line in told:
            made.say("", line)


def _alerts(made: Report, found: Mapping[str, Status], platform: Platform) -> None:
    told = [alerts for _, alerts in _told(found, "alerts")]
    made.document["alerts"] = None
    if not (told or platform.has_alerts):
        return
    unique = {(alert["severity"], alert["name"], alert["summary"]) for alerts in told for alert in alerts}
    firing = sorted(alert for alert in unique if alert[1] not in platform.always_firing)
    made.document["alerts"] = {
        "available": bool(told),
        "firing": [{"name": name, "severity": severity, "summary": text} for severity, name, text in firing],
    }
    state = _count(len(firing), "alert") if firing else "none fire"
    made.say("alerts", state if told else "no Alertmanager is available")
    made.problems += [f"alert {name} ({severity}): {summary}" for severity, name, summary in firing]


def _errors(made: Report, found: Mapping[str, Status]) -> None:
    made.problems += [
        f"{part} of {host} can't be found out: {reason}"
        for host, status in found.items()
        for part, reason in status.get("errors", {}).items()
    ]
