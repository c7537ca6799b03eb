# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Check the variables of roles that an inventory sets, before any host is changed.

The platform's playbooks derive all other variables of the roles, and do not check those again.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

ROLES = Path(__file__).parents[3] / "roles"


@cache
def options(role: str) -> dict[str, dict[str, Any]]:
    """Return the options of all entry points of a role by their names."""
    text = (ROLES / role / "meta" / "argument_specs.yml").read_text(encoding="utf-8")
    points = yaml.safe_load(text)["argument_specs"]
    return {name: option for point in points.values() for name, option in point.get("options", {}).items()}


def of_roles(names: Iterable[str], idle: Iterable[str] = ()) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the variables that belong to a role, each with its option. `idle`: roles that are not deployed."""
    known = {path.parent.parent.name for path in ROLES.glob("*/meta/argument_specs.yml")}
    roles = sorted(known - set(idle))
    for name in names:
        found = [options(role) for role in roles if name.startswith(f"{role}_")]
        if option := next((item[name] for item in found if name in item), None):
            yield name, option


def refused(
    variables: Mapping[str, Any],
    render: Callable[[Any], Any],
    errors: type[Exception],
    idle: Iterable[str] = (),
) -> Iterator[tuple[str, str]]:
    """Yield the variables whose values their roles do not accept, each with the reason.

    `render` evaluates a value. If it raises one of `errors`, the value needs what is only known later. `idle`: roles
    that are not deployed.
    """
    for name, option in of_roles(variables, idle):
        try:
            problem = _problem(name, option, render(variables[name]))
        except errors:
            continue
        if problem:
            yield name, problem


def _problem(name: str, option: Mapping[str, Any], value: Any) -> str:
    # Ansible takes null for a variable that is not set.
    rule = {key: item for key, item in option.items() if key not in ("required", "default")}
    messages = ArgumentSpecValidator({name: rule}).validate({name: value}).error_messages
    return "; ".join(messages)
