# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""How one host is: services, certificates, units, its share of database, broker and alerts. Knows nothing of Ansible.

Each component is checked separately: if one fails, its error is returned together with the state of the others.
"""

from __future__ import annotations

import json
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path
from typing import Any

from . import redis_status
from .host import firewall
from .host.systemd import failed_units, is_booting
from .postgres import cluster as postgres_cluster
from .postgres import host as postgres_host
from .postgres.databases import METRICS_ROLE
from .rabbitmq import cli as rabbitmq_cli
from .services import host as service_host
from .services.haproxy import Haproxy
from .services.instances import Systemd
from .services.managers import Managers

TLS = Path("/etc/tandem/tls")
SECRETS = Path("/var/lib/tandem-secrets/secrets.vault")
VOLUMES = Path("/usr/lib/tandem/volume_backups.py")
BACKUP_COPY = Path("/usr/lib/tandem/backup_copy.py")
LOG_STORE = Path("/etc/systemd/system/tandem-victoria-logs.service")
SECURITY_UPDATES = Path("/var/lib/prometheus/node-exporter/tandem_security_updates.prom")
AT_ONCE = 4
# To connect, these components change the user of the whole process. So nothing runs beside them.
AS_POSTGRES = ("monitor", "outboxes")
CALL_SECONDS = 10
MARKER_KNOWN = "select to_regclass('stall_guard.degraded') is not null"
MARKER_SQL = """
select standby, extract(epoch from clock_timestamp() - since)::float8
  from stall_guard.degraded where formation = 'default'"""
OUTBOX_KNOWN = "select to_regprocedure('tandem.outbox_state()') is not null"
OUTBOX_SQL = "select entries, oldest_seconds from tandem.outbox_state()"

Component = Callable[[], Any]


def look(components: Mapping[str, Component]) -> dict[str, Any]:
    """Return what each component found, and `errors`: the reasons of those that found nothing."""
    answers = {name: _attempt(component) for name, component in components.items() if name in AS_POSTGRES}
    # Most of the others wait for another program.
    others = {name: component for name, component in components.items() if name not in AS_POSTGRES}
    with ThreadPoolExecutor(AT_ONCE) as pool:
        answers |= zip(others, pool.map(_attempt, others.values()), strict=True)
    found = {name: answer for name, answer in answers.items() if not isinstance(answer, Exception)}
    errors = {
        name: " ".join(str(answer).split()) or type(answer).__name__
        for name, answer in answers.items()
        if isinstance(answer, Exception)
    }
    return {**found, "errors": errors}


def _attempt(component: Component) -> Any:
    """Return what a component found, or its exception: whatever it is, the others are still worth telling."""
    try:
        return component()
    except Exception as error:
        return error


def components(wanted: Mapping[str, Any]) -> dict[str, Component]:
    """Return what there is to look at: some of it on every host, the rest where it is."""
    found: dict[str, Component] = {
        "services": services,
        "certificates": certificates,
        "failed_units": failed_units,
        "booting": is_booting,
        "maintenance": maintenance,
        "connections": firewall.refused,
        "security_updates": security_updates,
    }
    if wanted["monitor_port"]:
        found["monitor"] = lambda: monitor(wanted["monitor_port"])
    if wanted["databases"]:
        found["outboxes"] = lambda: outboxes(wanted["databases"])
    if wanted["broker_node"]:
        found["broker"] = lambda: broker(wanted["broker_node"])
    if wanted["redis"]:
        found["redis"] = redis_status.present
    if wanted["repository"]:
        found["backups"] = lambda: backups(wanted["repository"])
    if wanted["fingerprint"]:
        found["copies"] = lambda: copies(wanted["fingerprint"])
    if wanted["backup_copy"]:
        found["backup_copy"] = backup_copy
    if wanted["alertmanager"]:
        found["alerts"] = lambda: alerts(wanted["alertmanager"])
    if wanted["log_store"]:
        found["log_store"] = LOG_STORE.exists
    return found


def services() -> dict[str, dict[str, int]]:
    """Return by service how many instances are wanted, run, are drained, and run something else than is deployed."""
    names = service_host.deployed()
    manifests = {name: service_host.manifest(name) for name in names}
    manifests = {name: found for name, found in manifests.items() if not found.get("timer")}
    counts = {name: int(found["instances"]) for name, found in manifests.items()}
    managers = {name: str(found.get("manager", "systemd")) for name, found in manifests.items()}
    servers = Haproxy().all_servers()
    result = {}
    for name, found in Managers(Systemd()).instances(counts, managers).items():
        manifest = manifests[name]
        running = [instance for instance in found.instances if instance.running]
        result[name] = {
            "wanted": int(manifest["autoscale"]["min"]) if manifest.get("autoscale") else counts[name],
            "running": len(running),
            "drained": sum(server.status.startswith("DRAIN") for server in servers.get(name, {}).values()),
            "outdated": sum(instance.revision != manifest["revision"] for instance in running),
        }
    return result


def certificates(folder: Path = TLS) -> dict[str, str]:
    """Return when each certificate ends, as 2026-01-02 03:04:05Z."""
    return {path.parent.name: _ends(path) for path in sorted(folder.glob("*/certificate.pem"))}


def _ends(path: Path) -> str:
    command = ["openssl", "x509", "-in", str(path), "-noout", "-enddate", "-dateopt", "iso_8601"]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=CALL_SECONDS)
    if done.returncode != 0:
        raise ValueError(f"{path} is no certificate: {done.stderr.strip()}")
    return done.stdout.strip().partition("=")[2]


def maintenance(file: Path = Path("/etc/nginx/tandem/maintenance")) -> dict[str, Any]:
    """Return whether the whole edge is in maintenance mode, and the first names of the services that are."""
    return {"all": file.exists(), "services": sorted(path.name for path in file.with_suffix(".d").glob("*"))}


def security_updates(file: Path = SECURITY_UPDATES) -> dict[str, float] | None:
    """Return how many are `missing`, and the `age` of the package lists in seconds; None if nobody has counted them."""
    if not file.exists():
        return None
    missing = int(file.read_text(encoding="utf-8").split()[-1])
    return {"missing": missing, "age": time.time() - file.stat().st_mtime}


def monitor(port: int) -> dict[str, Any]:
    """Return the nodes as the failover monitor knows them, and the stall guard's marker if there is one."""
    dsn = postgres_host.local_dsn(port, "pg_auto_failover")
    nodes = postgres_cluster.nodes_from(postgres_host.ask(dsn, postgres_cluster.NODES_SQL))
    marker = None
    if postgres_host.ask(dsn, MARKER_KNOWN)[0][0]:
        rows = postgres_host.ask(dsn, MARKER_SQL)
        marker = {"standby": rows[0][0], "seconds": rows[0][1]} if rows else None
    leading = postgres_cluster.leader(nodes)
    return {
        "primary": leading.name if leading else None,
        "nodes": {node.name: node.describe() for node in nodes},
        "members": [asdict(node) for node in nodes],
        "problems": postgres_cluster.problems(nodes, [node.name for node in nodes]),
        "marker": marker,
    }


def outboxes(databases: Mapping[str, str]) -> dict[str, dict[str, float]] | None:
    """Return the outboxes by service, `databases` by service; None on a node that does not take writes."""
    if postgres_host.ask(postgres_host.local_dsn(5432), "select pg_is_in_recovery()")[0][0]:
        return None
    found = {}
    for service, database in databases.items():
        # Never as superuser: the table, and so what is called when it is read, is the service's.
        dsn = postgres_host.local_dsn(5432, database, METRICS_ROLE)
        if postgres_host.ask(dsn, OUTBOX_KNOWN)[0][0]:
            for rows, seconds in postgres_host.ask(dsn, OUTBOX_SQL):
                found[service] = {"rows": rows, "seconds": seconds}
    return found


def broker(node: str) -> dict[str, list[str]]:
    """Return the members of the cluster of a node of this host, and those that run."""
    cluster = rabbitmq_cli.cluster_of(node)
    return {"members": sorted(cluster.members), "running": sorted(cluster.running)}


def backups(repository: int) -> dict[str, Any]:
    """Return the backups in this host's repository, and the result of the last verification."""
    command = ["python3", "-m", "backups", "list", f"--repository={repository}"]
    environment = {"PYTHONPATH": "/usr/lib/tandem", "PYTHONDONTWRITEBYTECODE": "1"}
    return dict(json.loads(postgres_host.run(command, {**environment, "PATH": "/usr/bin:/bin"})))


def copies(fingerprint: str, secrets: Path = SECRETS, volumes: Path = VOLUMES) -> dict[str, Any]:
    """Return the backup of the secret store, None if there is none, and those of volumes by host.

    `fingerprint`: of the secrets that the controller has; the copy has its own in its header.
    """
    copy = None
    if secrets.exists():
        state = secrets.stat()
        header = secrets.read_text().partition("\n")[0]
        copy = {
            "stop": state.st_mtime,
            "stored": state.st_size,
            "current": header.endswith(f";{fingerprint}"),
        }
    hosts: dict[str, Any] = {}
    if volumes.exists():
        command = ["python3", "-I", str(volumes), "list"]
        hosts = json.loads(subprocess.run(command, capture_output=True, check=True, timeout=60).stdout)
    return {"now": time.time(), "secrets": copy, "volumes": hosts}


def backup_copy() -> dict[str, Any]:
    """Return the state of the copy of this host's backups in the S3 store. Does not ask the store."""
    command = ["python3", "-I", str(BACKUP_COPY), "list"]
    done = subprocess.run(command, capture_output=True, check=True, timeout=CALL_SECONDS)
    return dict(json.loads(done.stdout))


def alerts(url: str) -> list[dict[str, str]] | None:
    """Return what fires at this host's Alertmanager and is neither silenced nor inhibited; None where none is."""
    if not url.startswith("https://"):
        raise ValueError(f"{url} is not https")
    certificate = TLS / "alertmanager"
    if not certificate.exists():
        return None
    context = ssl.create_default_context(cafile=str(TLS / "ca.pem"))
    context.load_cert_chain(certificate / "certificate.pem", certificate / "key.pem")
    opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=context))
    with opener.open(
        f"{url}/api/v2/alerts?active=true&silenced=false&inhibited=false", timeout=CALL_SECONDS
    ) as answer:
        return fired(json.load(answer))


def fired(answer: list[Any]) -> list[dict[str, str]]:
    """Return name, severity and summary of each alert of Alertmanager's answer."""
    return [
        {
            "name": str(alert["labels"].get("alertname", "?")),
            "severity": str(alert["labels"].get("severity", "none")),
            "summary": str(alert.get("annotations", {}).get("summary", "")),
        }
        for alert in answer
    ]
