# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The derivation with the previews that the hosts record. A preview never stops a deployment, and raises no alert."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Any

from ..model.catalog.entries import SHARED_PREFIX
from ..model.copies.entries import Copied, NotPossible
from ..model.copies.previews import (
    NoPreview,
    Original,
    Preview,
    Previews,
    added,
    as_text,
    entries,
    hostname,
    name_of,
)
from ..model.merge import merged
from ..model.platform.pools import accepted
from ..model.schema import read
from ..problems import Problem
from .derive import Derivation, Inputs

SETTING = "platform_previews"
Derive = Callable[[Inputs], Derivation]


def derive_all(
    inputs: Inputs, previews: Iterable[Preview], apps: Mapping[str, str], derive: Derive
) -> Derivation:
    """Derive everything, with the previews.

    `apps`: the folders with the code of previews that this run deploys, by name. Their problems are returned. Another
    preview that does not fit the catalog any more is left out, with a notice.
    """
    settings, _ = read(Previews, inputs.platform.get(SETTING), SETTING)
    chosen = list(previews) if settings else []
    if settings is None or not chosen:
        return _shown(derive(inputs), {}, settings, apps)
    found, problem = _with(inputs, chosen, settings, apps, derive)
    if problem:
        found, chosen = _fitting(inputs, chosen, settings, apps, derive)
    existing = [one for one in chosen if one.name not in apps or one.version != one.first_version]
    if found.platform and existing != chosen:
        before, _ = _with(inputs, existing, settings, apps, derive)
        if problems := _restarts(before.platform or found.platform, found.platform):
            return Derivation(None, problems, found.warnings)
    _notify(
        found,
        [
            f"The preview of {as_text(one.branch)} may have mail servers, keys and schedulers of {one.service}. "
            "Next: remove it with tandem preview BRANCH --remove, and deploy it again"
            for one in chosen
            if not one.is_isolated
        ],
    )
    return found


def _restarts(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[Problem]:
    """Return a problem if Postgres would have to restart for the connections of a new preview."""
    needed, limit = (
        after["postgres"]["connections"]["needed"],
        accepted(before["postgres"]["connections"]["needed"]),
    )
    if needed <= limit or "max_connections" in after["postgres"]["parameters"]:
        return []
    what = f"with this preview, Postgres needs {needed} connections; for more than {limit}, it would restart"
    fix = (
        f"remove another preview, or set platform_postgres.parameters.max_connections to {accepted(needed)} or more, "
        "and run tandem deploy"
    )
    return [Problem(SETTING, what, fix)]


def _notify(derivation: Derivation, notices: list[str]) -> None:
    if derivation.platform:
        for key in ("warnings", "notices"):
            derivation.platform[key] = [*derivation.platform[key], *notices]


def _fitting(
    inputs: Inputs, chosen: list[Preview], settings: Previews, apps: Mapping[str, str], derive: Derive
) -> tuple[Derivation, list[Preview]]:
    """Return the derivation with those previews that fit the catalog, and these previews."""
    fitting: list[Preview] = []
    found = _shown(derive(inputs), {}, settings, apps)
    notices = []
    for preview in chosen if found.platform else ():
        one, problem = _with(inputs, [*fitting, preview], settings, apps, derive)
        if not problem:
            found = one
            fitting.append(preview)
        elif preview.name in apps:
            return one, fitting
        else:
            notices.append(f"The preview of {as_text(preview.branch)} is left out: {problem}")
    _notify(found, notices)
    return found, fitting


def _with(
    inputs: Inputs, previews: list[Preview], settings: Previews, apps: Mapping[str, str], derive: Derive
) -> tuple[Derivation, str]:
    """Return the derivation with these previews, and its first problem."""
    written = merged(inputs.services or {}, inputs.override or {})
    names = inputs.platform.get("platform_public_names") or ()
    original = Original(
        {name: entry for name, entry in written.items() if not str(name).startswith(SHARED_PREFIX)},
        tuple(names),
    )
    made = {}
    for preview in previews:
        try:
            made[preview] = entries(preview, original, settings, apps.get(preview.name))
        except NotPossible as error:
            what, _, fix = str(error).partition(". Next: ")
            refusal = Problem(f"services.{preview.service}", what, fix or "preview another service")
            return Derivation(None, [refusal], []), str(error)
    added = {name: entry for found in made.values() for name, entry in found.entries.items()}
    derivation = derive(replace(inputs, services={**(inputs.services or {}), **added}))
    problem = derivation.problems[0].what if derivation.problems else ""
    return _shown(derivation, made, settings, apps), problem


def _shown(
    derivation: Derivation,
    previews: Mapping[Preview, Copied],
    settings: Previews | None,
    apps: Mapping[str, str],
) -> Derivation:
    """Add what playbooks need to know of previews; null without `platform_previews`.

    Only those that this run deploys are tested after it. None is a target of Prometheus: nobody is called if one fails.
    """
    platform = derivation.platform
    if platform is None:
        return derivation
    names = {name for found in previews.values() for name in found.entries}
    platform["catalog_services"] = [name for name in platform["services"] if name not in names]
    platform["previews"] = None
    if settings is None:
        return derivation
    platform["previews"] = {
        "active": [
            {
                "name": preview.name,
                "service": preview.service,
                "branch": as_text(preview.branch),
                "url": f"https://{hostname(preview, settings)}{route(platform['services'][preview.name])}",
                "expires": preview.expires,
                "by": preview.by,
                "entries": list(found.entries),
                "unset": sorted({variable for variables in found.unset.values() for variable in variables}),
                "left_out": list(found.commands),
            }
            for preview, found in previews.items()
        ],
    }
    untested = {hostname(preview, settings) for preview in previews if preview.name not in apps}
    platform["smoke_requests"] = [
        request for request in platform["smoke_requests"] if request["name"] not in untested
    ]
    platform["metrics"]["targets"] = [
        target for target in platform["metrics"]["targets"] if target["labels"].get("service") not in names
    ]
    for exporter in filter(None, (view["exporter"] for view in platform["views"].values())):
        exporter["databases"] = {
            name: dsn for name, dsn in exporter["databases"].items() if name not in names
        }
    return derivation


def route(service: Mapping[str, Any]) -> str:
    """Return the first path at which users reach a service."""
    return str((service["routes"] or ["/"])[0])


def service_of(
    platform: Mapping[str, Any], named: str, previews: Mapping[str, Preview], branch: str, present: bool
) -> str:
    """Return the service of a preview: the named one, or the only possible one. Raises `NoPreview`.

    `present`: only of those that have a preview of the branch; empty if none has one.
    """
    if platform["previews"] is None:
        raise NoPreview(
            "previews need a host name. Next: write "
            f'{SETTING}: {{wildcard: "*.preview.example.org"}} into the inventory, and run tandem deploy'
        )
    if not branch:
        raise NoPreview("a preview needs the name of a branch")
    if present:
        found = sorted(
            one.service
            for one in previews.values()
            if one.branch == branch and not one.removed and named in ("", one.service)
        )
    else:
        catalog = {name: platform["services"][name] for name in platform["catalog_services"]}
        found = [
            name
            for name, service in catalog.items()
            if service["routes"] and not service["part_of"] and named in ("", name)
        ]
    if len(found) == 1 and not present and platform["services"][found[0]]["image"]:
        raise NoPreview(f"{found[0]} is a container image, which has no previews. Next: use tandem copy")
    if len(found) == 1:
        return found[0]
    if not found and present:
        return ""
    if not found:
        raise NoPreview(f"there is no service {named} with routes" if named else "no service has routes")
    raise NoPreview(f"of which service? Next: use --service with one of {', '.join(found)}")


def changed(
    previews: Mapping[str, Preview],
    services: Mapping[str, Mapping[str, Any]],
    service: str,
    branch: str,
    expires: int | None,
    by: str,
) -> tuple[dict[str, Preview], Preview]:
    """Return the previews with the one of a branch, new or renewed; without `expires`, it ends. Raises `NoPreview`."""
    if expires is None:
        present = previews[name_of(service, branch)]
        preview = replace(present, removed=True, by=by, version=present.version + 1)
    else:
        ports = [
            port
            for entry in services.values()
            if entry["port"]
            for port in range(entry["port"], entry["port"] + entry["instances"])
        ]
        preview = added(previews, service, branch, expires, by, ports)
    return {**previews, preview.name: preview}, preview


def ended(previews: Mapping[str, Preview], services: Iterable[str], now: float) -> list[str]:
    """Return the names of previews of which something may be left. What is in the catalog is no preview."""
    return [
        name for name, one in previews.items() if one.ended(now) and not one.cleaned and name not in services
    ]


def cleaned(previews: Mapping[str, Preview], names: Iterable[str]) -> dict[str, Preview]:
    """Return the previews, with a note that nothing is left of these."""
    done = {name: replace(previews[name], cleaned=True, version=previews[name].version + 1) for name in names}
    return {**previews, **done}
