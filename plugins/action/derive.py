# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Validate the inventory and derive everything from it, on the controller alone (see modules/derive.py)."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.template import Templar

from ..plugin_utils.controller.ansible_internals import is_ignored_in_inventory

try:
    from ..plugin_utils.controller.reachability import targets_of
    from ..plugin_utils.controller.ssh_command import ssh_command
    from ..plugin_utils.derivation.derive import Inputs, derive
    from ..plugin_utils.derivation.previews import derive_all
    from ..plugin_utils.derivation.role_variables import of_roles, refused
    from ..plugin_utils.model.catalog.calendars import controller_calendar
    from ..plugin_utils.model.copies.previews import known
    from ..plugin_utils.model.plain import Plainer, TooLarge
    from ..plugin_utils.model.platform.settings import HOST_VARIABLES, PREFIX
    from ..plugin_utils.model.project_files import ControllerFiles
    from ..plugin_utils.problems import Problem, Report, shown, text_of
    from ..plugin_utils.review.description import describe
    from ..plugin_utils.secrets.folder import check_secrets_folder

    MISSING = None
except ImportError as error:
    MISSING = error

GROUP = "platform"


class ActionModule(ActionBase):
    """The action of ``tandem.platform.derive``."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"previews", "preview_apps"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the derived structure, or fail with the list of all problems."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        if MISSING is not None:
            raise AnsibleActionFail(
                f"The controller's Python lacks a library of Tandem: {MISSING}. "
                "Fix: pip install 'pydantic>=2.7' where ansible-playbook is installed."
            )
        report = Report()
        try:
            inputs = read_inputs(task_vars or {}, self._templar, report)
        except TooLarge:
            return {**result, "failed": True, "msg": text_of(report.problems, report.places)}
        found = self._ssh((task_vars or {}).get("hostvars", {}), inputs.hosts)
        hosts = {host: {**variables, **found.get(host, {})} for host, variables in inputs.hosts.items()}
        inputs = replace(inputs, hosts=hosts)
        recorded = known(self._task.args.get("previews", [])).values()
        derivation = derive_all(
            inputs,
            [preview for preview in recorded if not preview.ended(time.time())],
            self._task.args.get("preview_apps", {}),
            partial(derive, files=ControllerFiles(self._text), calendar=controller_calendar()),
        )
        problems = [*report.problems, *news(derivation.problems, report.problems)]
        if not problems and derivation.platform is not None:
            problems = role_problems(task_vars or {}, self._templar, derivation.platform["idle_components"])
        if problems or derivation.platform is None:
            result.update(failed=True, msg=text_of(problems, report.places))
            return result
        variables = task_vars or {}
        folders = (derivation.platform["project_dir"], str(variables.get("inventory_dir", "")))
        result["described"] = describe(inputs, derivation.platform, role_values(variables), folders)
        # The whole structure is long; -vvv shows it, and playbooks/config.yml shows it well.
        result.update(derivation.platform, changed=False, _ansible_verbose_override=True)
        result.update({key: [*report.warnings, *result[key]] for key in ("warnings", "notices")})
        return result

    def _ssh(self, variables: Mapping[str, Any], hosts: Iterable[str]) -> dict[str, dict[str, Any]]:
        """Return the address and port to which `ssh` connects, for the hosts that Ansible reaches by SSH."""
        commands = {}
        for host in hosts:
            try:
                command = ssh_command(host, variables[host])
            except AnsibleError:
                continue  # a variable that is reported if the platform needs it, else by Ansible
            if command is not None:
                commands[host] = command
        return {
            host: {"ssh_address": target.address, "ssh_port": target.port}
            for host, target in targets_of(commands).items()
        }

    def _text(self, path: str) -> str:
        """Return a file's text, also of one that is encrypted with ansible-vault. Raises OSError."""
        try:
            return str(self._loader.get_text_file_contents(path))
        except AnsibleError as error:
            raise OSError(str(error)) from error


def news(problems: list[Problem], unevaluated: list[Problem]) -> list[Problem]:
    """Return the problems that do not just follow from a variable that could not be evaluated."""
    roots = tuple(f"{problem.where}." for problem in unevaluated)
    return [problem for problem in problems if not f"{problem.where}.".startswith(roots)]


def read_inputs(task_vars: Mapping[str, Any], templar: Templar, report: Report) -> Inputs:
    """Return the inventory as plain data: the variables of group ``platform``, evaluated for each host.

    Raises `TooLarge`.
    """
    groups = {str(name): [str(host) for host in hosts] for name, hosts in task_vars["groups"].items()}
    raw = {host: task_vars["hostvars"].raw_get(host) for host in groups.get(GROUP, [])}
    common: dict[str, Any] = {}
    hosts: dict[str, dict[str, Any]] = {}
    for host, variables in raw.items():
        render = templar.copy_with_new_env(available_variables=variables).template
        plainer = Plainer(render, AnsibleError, report)
        for key in sorted(variables):
            if is_common(key) and key not in common:
                common[key] = plainer.plain(key, variables[key])
        hosts[host] = {
            key: plainer.plain(f"hosts.{host}.{key}", variables[key])
            for key in (*HOST_VARIABLES, "ansible_host")
            if key in variables
        }
    _check_common(common, raw, report)
    secrets = resolved(common.get("platform_secrets_dir"))
    check_secrets_folder(secrets, inventory_folders(task_vars), is_ignored_in_inventory, report)
    return Inputs(
        platform={key: value for key, value in common.items() if key.startswith(PREFIX)},
        services=common.get("services"),
        override=common.get("services_override"),
        groups=groups,
        hosts=hosts,
    )


def role_problems(task_vars: Mapping[str, Any], templar: Templar, idle: Iterable[str]) -> list[Problem]:
    """Return the variables of roles with values that the roles do not accept; `idle`: roles that no host needs."""
    report = Report()
    for host in task_vars["groups"].get(GROUP, []):
        variables = task_vars["hostvars"].raw_get(host)
        render = templar.copy_with_new_env(available_variables=variables).template
        for key, reason in refused(variables, render, AnsibleError, idle):
            report.refuse(key, reason, "write a value of this type, see the README of the role")
    return report.problems


def role_values(task_vars: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the variables of roles that the inventory sets, as they are written, by name and host."""
    found: dict[str, dict[str, Any]] = {}
    for host in task_vars["groups"].get(GROUP, []):
        variables = task_vars["hostvars"].raw_get(host)
        for name, _ in of_roles(variables):
            found.setdefault(name, {})[host] = variables[name]
    return found


def is_common(key: str) -> bool:
    """Return whether a variable describes the platform, not one host."""
    return key in {"services", "services_override"} or (key.startswith(PREFIX) and key not in HOST_VARIABLES)


def _check_common(common: Mapping[str, Any], raw: Mapping[str, Mapping[str, Any]], report: Report) -> None:
    """Refuse a platform's variable that some hosts have and others do not, or with another value."""
    for key in common:
        values = {host: variables.get(key) for host, variables in raw.items()}
        first = next(iter(values.values()))
        others = [host for host, value in values.items() if value != first]
        if others:
            report.refuse(
                key,
                f"differs between hosts: {shown(others[:3])} see another value than {next(iter(values))}",
                "set it once for all hosts, in group_vars/all",
            )


def resolved(folder: Any) -> Any:
    """Return an absolute folder without links and dots; anything else unchanged."""
    return str(Path(folder).resolve()) if isinstance(folder, str) and folder.startswith("/") else folder


def inventory_folders(task_vars: Mapping[str, Any]) -> list[str]:
    """Return the inventory sources that are folders, absolute."""
    sources = [Path(str(source)) for source in task_vars.get("ansible_inventory_sources") or ()]
    return [str(source.resolve()) for source in sources if source.is_dir()]
