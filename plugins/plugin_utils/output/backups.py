# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The backups as text. Pure functions of what the module platform_status found."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from ...module_utils.times import iso
from .progress import about

HOUR = 3600
# A daily backup, and some hours for those that take long or are tried again.
OLD_HOURS = 30
# Of the copy in the S3 store, which is made every five minutes.
OLD_COPY_HOURS = 6
# Of a status: the backups of the database, the other ones, and the copy of both in the S3 store.
PARTS = ("backups", "copies", "backup_copy")
UNITS = ("B", "kB", "MB", "GB", "TB")
Repository = Mapping[str, Any]  # of the database on one host: now, running, backups, verified
Copies = Mapping[str, Any]  # the others on one host: now, secrets, volumes by host


def size(number: float) -> str:
    """Return a number of bytes with a unit."""
    for unit in UNITS:
        if number < 1000 or unit == UNITS[-1]:
            return f"{number:.0f} {unit}" if unit == "B" else f"{number:.1f} {unit}"
        number /= 1000
    raise AssertionError


def age(repository: Repository) -> float | None:
    """Return the age of the newest backup without damaged pages in hours; None when there is none."""
    found = [item for item in repository["backups"] if not item.get("damaged")]
    return (repository["now"] - found[-1]["stop"]) / HOUR if found else None


def verification(repository: Repository) -> str:
    """Return the result of the last verification."""
    verified = repository["verified"]
    if not verified:
        return "not verified yet"
    ago = (repository["now"] - verified["at"]) / HOUR
    result = f"{verified['rows']} rows" if verified["ok"] else f"FAILED: {verified['problem']}"
    return f"{verified['label']} verified {ago:.1f} h ago: {result}"


def problems(host: str, repository: Repository) -> Iterator[str]:
    """Return what is wrong with the backups on a host."""
    hours = age(repository)
    if hours is None:
        if not repository["running"]:
            yield f"backups: {host} has none"
    elif hours > OLD_HOURS:
        yield f"backups: the newest one on {host} is {hours:.0f} h old"
    if any(item.get("damaged") for item in repository["backups"]):
        yield f"backups: one on {host} has damaged pages; see docs/runbooks/BackupDamaged.md"
    if repository["verified"] and not repository["verified"]["ok"]:
        yield f"backups: the verification on {host} failed: {repository['verified']['problem']}"


def copy_problems(host: str, copies: Copies) -> Iterator[str]:
    """Return what is wrong with the other backups on a host."""
    if copies["secrets"] is None or not copies["secrets"]["current"]:
        yield f"backups: {host} lacks the present secret store. Next: tandem deploy"
    for owner, state in copies["volumes"].items():
        what = f"volumes of {owner} on {host}"
        hours = (copies["now"] - state["stop"]) / HOUR
        if not state["count"]:
            yield f"backups: there are none of the {what}"
        elif hours > OLD_HOURS:
            yield f"backups: the newest one of the {what} is {hours:.0f} h old"
        if state["verified"] and not state["verified"]["ok"]:
            yield f"backups: the verification of the {what} failed: {state['verified']['problem']}"


def volumes_in_short(copies: Copies) -> str:
    """Return the age of the oldest of the newest backups of volumes."""
    hours = (copies["now"] - min(state["stop"] for state in copies["volumes"].values())) / HOUR
    age_text = (
        f"{hours:.1f} h old" if all(state["count"] for state in copies["volumes"].values()) else "missing"
    )
    return f"volumes of {', '.join(copies['volumes'])}: {age_text}"


def copies_table(copies: Copies) -> list[str]:
    """Return a line for the secret store, and one for the volumes of each host."""
    secrets = copies["secrets"]
    lines = ["secret store: none"]
    if secrets:
        state = "the same as on the controller" if secrets["current"] else "OUTDATED: run tandem deploy"
        ago = (copies["now"] - secrets["stop"]) / HOUR
        lines = [f"secret store: {size(secrets['stored'])}, changed {ago:.1f} h ago, {state}"]
    for owner, state in copies["volumes"].items():
        text = "none yet"
        if state["count"]:
            ago = (copies["now"] - state["stop"]) / HOUR
            text = f"{ago:.1f} h old; {state['count']} backups, {size(state['stored'])}; {_checked(copies, state)}"
        lines.append(f"volumes of {owner}: {text}")
    return lines


def _checked(copies: Copies, state: Mapping[str, Any]) -> str:
    verified = state["verified"]
    if not verified:
        return "not verified yet"
    ago = (copies["now"] - verified["at"]) / HOUR
    return f"verified {ago:.1f} h ago: {'sound' if verified['ok'] else 'FAILED: ' + verified['problem']}"


def table(repository: Repository) -> list[str]:
    """Return the backups of a host, the newest one first, and the last verification."""
    lines = [f"{'ended (UTC)':<18}{'type':<6}{'database':>10}{'stored':>10}  name"]
    lines += [
        f"{datetime.fromtimestamp(item['stop'], UTC):%Y-%m-%d %H:%M}  {item['type']:<6}"
        f"{size(item['size']):>10}{size(item['stored']):>10}  {item['label']}"
        f"{'  DAMAGED' if item.get('damaged') else ''}"
        for item in reversed(repository["backups"])
    ]
    return [*lines, verification(repository)]


def copy_in_short(state: Mapping[str, Any]) -> str:
    """Return the age and the last check of the copy in the S3 store."""
    if not state.get("copied"):
        return f"copy in {state['bucket']}: none yet"
    hours = (state["now"] - state["copied"]) / HOUR
    text = f"copy in {state['bucket']}: {hours:.1f} h old, {size(state['size'])}"
    return "; ".join(filter(None, [text, _checked(state, state), state.get("notice")]))


def store_problems(host: str, state: Mapping[str, Any]) -> Iterator[str]:
    """Return what is wrong with the copy of a host in the S3 store."""
    if state.get("refused"):
        yield f"backups: {state['refused']}"
    since = state.get("copied") or state.get("since")
    if since and state["now"] - since > OLD_COPY_HOURS * HOUR:
        yield f"backups: the copy of {host} in {state['bucket']} is {(state['now'] - since) / HOUR:.0f} h old"
    if state.get("verified") and not state["verified"]["ok"]:
        yield f"backups: the check of the copy of {host} failed: {state['verified']['problem']}"
    if state.get("versions") is False:
        yield f"backups: the bucket {state['bucket']} keeps no versions (docs/how-to/backups.md#copy-in-an-s3-store)"


def host_table(status: Mapping[str, Any]) -> str:
    """Return all backups of a host, or why they are not known."""
    tables = {"backups": table, "copies": copies_table}
    lines = [
        line
        for name, make in tables.items()
        for line in (make(status[name]) if name in status else [f"unknown: {status['errors'][name]}"])
    ]
    if "backup_copy" in status:
        lines.append(copy_in_short(status["backup_copy"]))
    return "\n".join(lines)


def hosts_text(found: Mapping[str, Any]) -> str:
    """Return the tables of `tandem backups`. `found`: `hosts`, with the module's results by host, and `unreachable`."""
    tables = [
        about(host, host_table(one["status"])) for host, one in found["hosts"].items() if "status" in one
    ]
    return "\n".join(tables) or "No host with backups answers."


def document(found: Mapping[str, Any]) -> dict[str, Any]:
    """Return the document of `tandem backups`."""
    statuses = {host: one["status"] for host, one in found["hosts"].items() if "status" in one}
    return {"backups": by_host(statuses), "unreachable": list(found["unreachable"])}


def by_host(statuses: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return a document for each host that keeps backups. What is not known is None, with its reason in `errors`."""
    documents = []
    for host, status in statuses.items():
        errors = [status["errors"][part] for part in PARTS if part in status.get("errors", {})]
        repository, copies, copy = (status.get(part) for part in PARTS)
        if errors or repository or copies or copy:
            documents.append(
                {
                    "host": host,
                    "database": _database(repository) if repository else None,
                    "secret_store": _secret_store(copies["secrets"])
                    if copies and copies["secrets"]
                    else None,
                    "volumes": [_volumes(*item) for item in copies["volumes"].items()] if copies else None,
                    "copy": _copy(copy) if copy else None,
                    "errors": errors,
                }
            )
    return documents


def _database(repository: Repository) -> dict[str, Any]:
    listed = [
        {
            "name": item["label"],
            "type": item["type"],
            "time": iso(item["stop"]),
            "database_bytes": item["size"],
            "stored_bytes": item["stored"],
            "damaged": bool(item.get("damaged")),
        }
        for item in reversed(repository["backups"])
    ]
    return {"backups": listed, "running": repository["running"], "verification": _verification(repository)}


def _secret_store(secrets: Mapping[str, Any]) -> dict[str, Any]:
    return {"time": iso(secrets["stop"]), "stored_bytes": secrets["stored"], "current": secrets["current"]}


def _volumes(owner: str, state: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "host": owner,
        "count": state["count"],
        "time": iso(state["stop"]) if state["count"] else None,
        "stored_bytes": state.get("stored"),
        "verification": _verification(state),
    }


def _copy(state: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "bucket": state["bucket"],
        "time": iso(state.get("copied")),
        "stored_bytes": state.get("size"),
        "verification": _verification(state),
    }


def _verification(state: Mapping[str, Any]) -> dict[str, Any] | None:
    if not (verified := state.get("verified")):
        return None
    return {"time": iso(verified.get("at")), "ok": verified["ok"], "problem": verified.get("problem") or None}
