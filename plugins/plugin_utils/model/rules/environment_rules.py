# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for env files and references to variables. No message repeats a value: it may be a secret."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress

from ...problems import Report, listing
from ..catalog.entries import Catalog
from ..catalog.service import Service
from ..catalog.service_names import PLATFORM_SETS, PYTHON_FLAGS, derived_names, is_derived, replaceable_names
from ..environment.env_files import EnvFile, read_env_file
from ..environment.environments import fixed, replaced
from ..environment.references import BARE, DOLLARS, BeyondLimit, expand_braced, referenced_names
from ..project_files import ProjectFiles, absolute

# Not those that belong to letters or emoji.
INVISIBLE = "\u00a0\u00ad\u200b\u200e\u202f\u2060\ufeff"
SHELLS = ("bash", "dash", "sh")  # they replace references themselves
# Others than ${PORT} and ${INSTANCE}.
IN_COMMAND = re.compile(r"\$(?:[A-Z][A-Z0-9_]+\b|\{(?!(?:PORT|INSTANCE)\})[A-Za-z_]\w*(?::?[-+?][^}]*)?\})")
OWN_PORT = (
    "refers to PORT, which is that of the first instance here. Next: let the program read PORT itself; for an image, "
    "add container_port"
)


def _has_several_ports(service: Service) -> bool:
    return len(service.ports) > 1 and service.container_port is None


def check_values(
    name: str, service: Service, catalog: Catalog, project_dir: str, files: ProjectFiles, report: Report
) -> None:
    """Refuse env files that can't be read, and name values that may not be what their author meant."""
    # The values of the platform are not known here; only their names matter.
    own = {key: text for key, text in service.environment.items() if not is_derived(key, service)}
    own |= dict.fromkeys(derived_names(service), "")
    defaults = dict.fromkeys(replaceable_names(service), "")
    first, asked = fixed(own, service.container_port or service.port), set[str]()

    def lookup(variable: str) -> str | None:
        asked.add(variable)
        return first.get(variable)

    values: dict[str, str] = {}
    for number, path in enumerate(service.env_file):
        where, full = catalog.where(name, "env_file", number), absolute(project_dir, path)
        content = files.text(full)
        if inside := files.names(full):
            report.refuse(where, f"{full} is a folder", f"write {path.rstrip('/')}/{inside[0]}")
        elif content is None and files.exists(full):
            report.warn(
                f"{where}: {full} can't be read now. If it is encrypted, the deployment needs its password"
            )
        asked.clear()
        found = read_env_file(content or "", lookup, {**defaults, **values})
        _report_file(where, full, found, service, report)
        if "PORT" in asked and _has_several_ports(service):
            report.warn(f"{where}: {full} {OWN_PORT}")
        values |= found.values
    results = replaced(own, {**defaults, **values})
    for variable in own:
        try:
            next(results)
        except BeyondLimit as error:
            report.refuse(catalog.where(name, "environment", variable), *error.args)
            return
    known = {**own, **defaults, **values, "PORT": "" if service.port is not None else values.get("PORT")}
    for variable, text in sorted(service.environment.items()):
        _name_invisible(f"{catalog.where(name, 'environment', variable)}:", text, report)
        # A variable that refers to itself takes the value of the env files.
        itself = {variable: values.get(variable, defaults.get(variable))}
        _check_references(
            catalog.where(name, "environment", variable), text, {**known, **itself}, service, report
        )
    _check_dotenv(name, service, catalog, project_dir, files, report)
    _check_command(name, service, catalog, report)


def _check_command(name: str, service: Service, catalog: Catalog, report: Report) -> None:
    """Name references that a program gets as text, because no shell starts it."""
    words = service.command or []
    if words and words[0].rpartition("/")[2] in SHELLS:
        return
    for number, word in enumerate(words):
        if IN_COMMAND.search(word):
            report.warn(
                f"{catalog.where(name, 'command', number)}: only ${{PORT}} and ${{INSTANCE}} are replaced here, and "
                "the program gets others as they are written. Next: write the value, or let the program read it"
            )


def _check_dotenv(
    name: str, service: Service, catalog: Catalog, project_dir: str, files: ProjectFiles, report: Report
) -> None:
    """Name references to variables of the project's file .env, which Compose reads without being told."""
    path = absolute(project_dir, ".env")
    # As it is written: defaults may have taken the place of references.
    entry = catalog.sources.entries[name]
    written = entry.get("environment") if isinstance(entry, Mapping) else None
    texts = (
        [text for text in written.values() if isinstance(text, str)] if isinstance(written, Mapping) else []
    )
    asked = {variable for text in texts for variable in referenced_names(text)}
    is_named = path in [absolute(project_dir, file) for file in service.env_file]
    if is_named or not asked or not files.exists(path):
        return
    found = asked & read_env_file(files.text(path) or "").values.keys()
    if found:
        report.warn(
            f"{catalog.where(name, 'environment')}: refers to {listing(found)} of {path}, which env_file does not "
            "name. Next: add env_file: .env"
        )


def _check_references(
    where: str, text: str, known: Mapping[str, str | None], service: Service, report: Report
) -> None:
    unset: list[str] = []
    with suppress(
        BeyondLimit
    ):  # only before the references in `known` are replaced, or in a variable without effect
        expand_braced(text, known.get, unset.append)
    if unset:
        report.warn(
            f"{where}: refers to {listing(set(unset))}, which is not set, and stays as written. Next: set it in "
            "env_file or environment, or write a default, as in ${NAME:-default}"
        )
    if _has_several_ports(service) and "PORT" in referenced_names(text):
        report.warn(f"{where}: {OWN_PORT}")
    if DOLLARS.search(text) or any(known.get(name) is not None for name in BARE.findall(text)):
        report.warn(
            f"{where}: only references in braces are replaced here, and $$ stays as written, other than in Compose"
        )


def _report_file(where: str, path: str, found: EnvFile, service: Service, report: Report) -> None:
    for problem in found.problems:
        report.refuse(where, f"line {problem.line} of {path}: {problem.what}", problem.fix)
    for notice in found.notices:
        report.warn(f"{where}: line {notice.line} of {path}: {notice.what}. Next: {notice.fix}")
    for variable, line in found.lines.items():
        _name_invisible(f"{where}: line {line} of {path}: {variable}", found.values[variable], report)
        if is_derived(variable, service) and variable not in PYTHON_FLAGS:
            report.warn(f"{where}: line {line} of {path}: {variable} {PLATFORM_SETS}")


def _name_invisible(where: str, text: str, report: Report) -> None:
    signs = {sign for sign in (text[:1], text[-1:]) if sign and sign in INVISIBLE}
    if signs:
        listed = ", ".join(f"U+{ord(sign):04X}" for sign in sorted(signs))
        report.warn(
            f"{where} has an invisible character ({listed}) at an end, as copied from a web page. Next: type it again"
        )
