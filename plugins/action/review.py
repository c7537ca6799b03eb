# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Ask before a deployment removes or reverts something, on the controller alone (see modules/review.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.plugins.action import ActionBase

from ..filter.service_family import service_family
from ..plugin_utils.builds.deployer import deployer
from ..plugin_utils.problems import listing
from ..plugin_utils.review import changes, checkouts, record
from ..plugin_utils.review.findings import CONFIRM, CONFIRM_CHANGE, Finding, Level, lines, needs_confirmation
from ..plugin_utils.review.record import INVENTORY, Record, Run
from ..plugin_utils.secrets import published

STEPS = ["deploy", "restore", "change", "preview", "remove_host", "doctor"]
UNCHANGED = "Nothing was changed."


class ActionModule(ActionBase):
    """The action of `tandem.platform.review`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the next record, or fail."""
        variables = task_vars or {}
        result: dict[str, Any] = {**super().run(tmp, variables), "changed": False}
        _, given = self.validate_argument_spec(
            argument_spec={
                "step": {"type": "str", "choices": STEPS, "default": "deploy"},
                "services": {"type": "list", "elements": "str", "default": []},
                "builds": {"type": "bool", "default": True},
                "host": {"type": "str"},
                "assume_yes": {"type": "bool", "default": False},
            },
        )
        platform, step = variables["platform"], given["step"]
        hosts = [variables["hostvars"].raw_get(host) for host in variables["ansible_play_hosts"]]
        found = [Finding(**item) for host in hosts for item in host.get("examined", {}).get("findings", ())]
        if step == "doctor":
            return {**result, **_report(found, _not_examined(variables))}
        before = self._record(hosts, variables)
        by, place, now = deployer(), str(variables.get("inventory_dir", "")), int(time.time())
        if step == "remove_host":
            return {**result, "record": record.without_host(before, given["host"], by, place, now).plain()}
        if step == "preview":
            return {**result, "record": before.plain(), "warnings": _check_preview(before, platform)}
        services = _with_parts(platform["services"], given["services"])
        folders = _folders(platform, place, services) if given["builds"] else {INVENTORY: place}
        run = Run(
            platform["described"],
            checkouts.commits(folders),
            by,
            place,
            services or None,
            step == "change" or _is_partial(variables),
        )
        compare = changes.behind if step == "change" else changes.changes
        found += compare(before, run, _outdated(before, run, folders))
        nodes = [host["inventory_hostname"] for host in hosts if host["secret_copy"].get("node")]
        found += changes.former_nodes(nodes, variables["groups"]["data"])
        if step == "deploy" and not variables.get("ansible_limit") and _is_copy(platform, hosts):
            found.append(changes.copied_folder(bool(platform["provided_secrets"])))
        strict = before.confirm_changes or platform["confirm_changes"]
        confirm = CONFIRM_CHANGE if step == "change" else CONFIRM
        warnings = self._decide(found, strict, given["assume_yes"], confirm)
        return {**result, "record": record.after(before, run, now).plain(), "warnings": warnings}

    def _record(self, hosts: list[Mapping[str, Any]], variables: Mapping[str, Any]) -> Record:
        found = record.newest(host["secret_copy"].get("deployed", {}) for host in hosts)
        if found.number:
            return found
        # The hosts come from /etc/hosts, which also has these lines.
        others = " ".join(self._templar.template(variables.get("base_etc_hosts_extra", []))).split()
        return replace(found, hosts=[host for host in found.hosts if host not in others])

    def _decide(self, found: list[Finding], strict: bool, assume_yes: bool, confirm: str) -> list[str]:
        """Return the warnings of a run that continues. Raises `AnsibleActionFail` for one that must not."""
        everything = lines(found, "error", "danger", "question", "notice")
        if lines(found, "error"):
            raise AnsibleActionFail(
                "\n".join([*everything, f"{UNCHANGED} Next: correct this, and run it again"])
            )
        warnings = [item.text for item in found]
        if assume_yes or not lines(found, "danger", "question"):
            return warnings
        if self._task.check_mode:
            return [*warnings, "A deployment asks before it does this (docs/explanation/mistakes.md)"]
        try:
            answer = self._display.prompt_until("\n".join([*everything, "Continue? [y/N]"]))
        except (AnsiblePromptNoninteractive, OSError):
            if needs_confirmation(found, strict):
                raise AnsibleActionFail("\n".join([*everything, f"{UNCHANGED} {confirm}"])) from None
            return [
                *warnings,
                "To stop such runs: platform_confirm_changes: true (docs/explanation/mistakes.md)",
            ]
        except AnsiblePromptInterrupt:
            answer = b""
        if answer.strip().lower() not in (b"y", b"yes"):
            raise AnsibleActionFail(UNCHANGED)
        return []


def _report(found: list[Finding], unreachable: list[str]) -> dict[str, Any]:
    """Return the result of `tandem doctor`."""
    levels: tuple[Level, ...] = ("error", "danger", "question", "notice")
    findings = [asdict(item) for level in levels for item in dict.fromkeys(found) if item.level == level]
    return {
        "failed": bool(lines(found, "error", "danger")),
        "msg": "\n".join(lines(found, *levels)) or "No problems were found.",
        "document": {"findings": findings, "unreachable": unreachable},
    }


def _not_examined(variables: Mapping[str, Any]) -> list[str]:
    """Return the hosts that do not answer, or on which a task has failed."""
    lost = [
        host for host in variables["ansible_play_hosts_all"] if host not in variables["ansible_play_hosts"]
    ]
    return [*variables["groups"].get("unreachable", []), *lost]


def _check_preview(before: Record, platform: Mapping[str, Any]) -> list[str]:
    """Return warnings. Raises `AnsibleActionFail` if a preview would change more than itself."""
    if differing := record.undeployed(before, platform["described"]):
        raise AnsibleActionFail(
            f"This inventory is not the deployed one, and a preview would apply it: {listing(differing)}. {UNCHANGED} "
            "Next: check out the deployed branch, and name the other one; or tandem deploy"
        )
    unknown = "The hosts have no record of their settings, so the preview applies these. Next: tandem deploy"
    return [] if before.settings else [unknown]


def _with_parts(catalog: Mapping[str, Any], names: list[str]) -> list[str]:
    """Return names, and all entries that share a release with them."""
    return sorted({*names, *service_family(catalog, [name for name in names if name in catalog])})


def _folders(platform: Mapping[str, Any], inventory: str, services: list[str]) -> dict[str, str]:
    """Return the folders of the inventory and of the apps that a run deploys."""
    names = services or platform["catalog_services"]
    apps = {app["service"]: app["source"] for app in platform["apps"] if app["service"] in names}
    folders = {INVENTORY: inventory, **apps}
    return {
        name: folder for name, folder in folders.items() if folder.startswith("/") and Path(folder).is_dir()
    }


def _outdated(before: Record, run: Run, folders: Mapping[str, str]) -> list[str]:
    """Return the checkouts that lack their deployed commit. A service with another `app` has another history."""
    services = run.described["services"]
    return [
        name
        for name in run.commits
        if name in before.commits
        and before.services.get(name, {}).get("app") == services.get(name, {}).get("app")
        and not checkouts.contains(folders[name], before.commits[name])
    ]


def _is_partial(variables: Mapping[str, Any]) -> bool:
    has_tags = "all" not in variables["ansible_run_tags"] or variables["ansible_skip_tags"]
    return bool(has_tags or variables.get("ansible_limit"))


def _is_copy(platform: Mapping[str, Any], hosts: list[Mapping[str, Any]]) -> bool:
    """Return whether this folder has deployed, but to none of the hosts. A restored store has no fingerprint."""
    are_new = all(host["secret_copy"]["new"] for host in hosts)
    return are_new and bool(published.read(Path(platform["secrets_dir"])).fingerprint)
