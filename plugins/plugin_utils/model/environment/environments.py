# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The environment of a service's processes: of the catalog, its env files and the platform.

The catalog's values win over the files', and all over the platform's defaults. What the unit sets for the process
itself can't be replaced.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ..catalog.secret_references import REFERENCE, resolve
from ..catalog.service import Service
from ..catalog.service_names import REPLACEABLE_NAMES, is_derived, is_of_unit, replaceable_names
from .references import MAX_LEVELS, TOO_DEEP, BeyondLimit, check_length, expand_braced, referenced_names

KEPT = "\0"  # stands for the dollar sign of a reference in an env file to a secret that the service does not have
MAX_REFERENCES = 100_000  # that are replaced in the variables of one service


def settled(service: Service) -> Service:
    """Return an entry whose references are replaced as far as neither env files nor the platform set them.

    So `tandem config` shows what a process gets.
    """
    own = service.environment
    if service.env_file or not any(referenced_names(text) for text in own.values()):
        return service

    replaceable = {*REPLACEABLE_NAMES, *replaceable_names(service)}

    def value(variable: str, text: str) -> str:
        others = referenced_names(text)
        if "$$" in text or any(is_derived(name, service) or name in replaceable for name in others):
            return text
        try:
            found = expand_braced(text, lambda name: None if name == variable else own.get(name), str)
        except BeyondLimit:
            return text  # the rules refuse it
        return text if referenced_names(found) else found

    return service.model_copy(update={"environment": {name: value(name, text) for name, text in own.items()}})


def fixed(own: Mapping[str, str], port: int | None) -> dict[str, str]:
    """Return what references in env files see first: the catalog's values without references, and the port.

    It is the port of the first instance.
    """
    found = {name: value for name, value in own.items() if not referenced_names(value)}
    return found | ({"PORT": str(port)} if port is not None else {})


def combined(
    own: Mapping[str, str], files: Mapping[str, str], defaults: Mapping[str, str], port: int | None
) -> dict[str, str]:
    """Return all variables, references replaced, except those to secrets. Raises `BeyondLimit`."""
    others = {**defaults, **files, **({"PORT": str(port)} if port is not None else {})}
    kept = {name: text for name, text in files.items() if not is_of_unit(name, port)}
    return {**defaults, **kept, **dict(zip(own, replaced(own, others), strict=True))}


def replaced(own: Mapping[str, str], others: Mapping[str, str]) -> Iterator[str]:
    """Yield the value of each variable of the catalog, references replaced. Raises `BeyondLimit`."""
    references = 0

    def value(name: str, asking: tuple[str, ...]) -> str | None:
        nonlocal references
        references += 1
        if references > MAX_REFERENCES:
            raise BeyondLimit(f"the variables need more than {MAX_REFERENCES} references", TOO_DEEP[1])
        if len(asking) > MAX_LEVELS:
            raise BeyondLimit(*TOO_DEEP)
        if name not in own or name in asking:
            return others.get(name)
        return expand_braced(own[name], lambda other: value(other, (*asking, name)), str)

    for name in own:
        try:
            found = value(name, ()) or ""
        except RecursionError:  # many variables, each with many levels
            raise BeyondLimit(*TOO_DEEP) from None
        check_length(name, found)
        yield found


def with_secrets(values: Mapping[str, str], credentials: Mapping[str, str]) -> dict[str, str]:
    """Return the variables with references to secrets replaced. Raises KeyError for an unknown credential."""
    return {name: resolve(value, credentials).replace(KEPT, "$") for name, value in values.items()}


def without_unknown_secrets(values: Mapping[str, str], known: Collection[str]) -> dict[str, str]:
    """Return the variables of an env file, in which references to unknown secrets are plain text."""
    return {
        name: REFERENCE.sub(
            lambda found: found[0] if found[1] in known else KEPT + found[0].removeprefix("$"), value
        )
        for name, value in values.items()
    }
