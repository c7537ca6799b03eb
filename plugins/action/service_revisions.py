# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Install the revisions of a host's services: units, environments, credentials, limits of logs."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import hashlib
import json
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.tandem.platform.plugins.plugin_utils.actions.rendering import render
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.other_plugins import (
    run_action,
    secret_lookup,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.secret_references import reference
from ansible_collections.tandem.platform.plugins.plugin_utils.model.project_files import read_text
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions import autoscaling, images, supervised
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions import revision as revisions
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.timers import SHORTEST_LEASE, Times
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import rotation
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.authority import TRUSTED
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.values import value

LIBRARY = "/opt/tandem/lib"
MIGRATION_PROGRAM = "migrate_service.py"


class ActionModule(ActionBase):
    """Everything is inert until `tandem.platform.instances` starts instances with it."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Render, hash, and pass all entries to `tandem.platform.files`."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "services": {"type": "list", "elements": "dict", "required": True},
                "others": {"type": "list", "elements": "dict", "default": []},
                "deployed_revisions": {"type": "dict", "default": {}},
                "releases": {"type": "dict", "required": True},
                "migrate": {"type": "list", "elements": "str", "default": []},
                "secrets_directory": {"type": "str", "default": ""},
                "lease_seconds": {"type": "int", "default": Times.lease},
                "grace_seconds": {"type": "int", "default": Times.grace},
            }
        )
        if arguments["lease_seconds"] < SHORTEST_LEASE:
            raise AnsibleActionFail(
                f"lease_seconds: {arguments['lease_seconds']} is too short. Next: write {SHORTEST_LEASE} or more"
            )
        self._times = Times(arguments["lease_seconds"], arguments["grace_seconds"])
        # Once for all services: the folder is an expression in most inventories.
        self._store = secret_lookup(self).store(variables, arguments["secrets_directory"])
        trusted = self._store.place(TRUSTED)
        self._authority = hashlib.sha256(trusted.read_bytes()).hexdigest() if trusted.exists() else ""
        migrate = set(arguments["migrate"])
        try:
            units = {
                view["name"]: revisions.deployed_units(
                    view, arguments["deployed_revisions"].get(view["name"])
                )
                for view in arguments["others"]
            }
            found = self._collect(arguments["services"], units, arguments["releases"], migrate, variables)
        except (revisions.RevisionError, SecretError) as error:
            raise AnsibleActionFail(str(error)) from None
        entries, expected = found
        answer = run_action(self, "tandem.platform.files", entries, variables)
        result.update(answer)
        result["revisions"] = expected
        result["migrations"] = [
            {"name": service["name"], "release": service["release"]}
            for service in expected
            if service["name"] in migrate and service["migrates"]
        ]
        result["changed_logs"] = [
            service["name"]
            for service in expected
            if f"/etc/systemd/journald@{service['name']}.conf" in answer.get("changed_paths", [])
        ]
        return result

    def _collect(
        self,
        services: list[dict[str, Any]],
        units: dict[str, list[str]],
        releases: dict[str, Any],
        migrate: set[str],
        variables: dict[str, Any],
    ) -> tuple[dict[str, list[Any]], list[dict[str, Any]]]:
        # In start order, so that what a service depends on is known.
        entries: dict[str, list[Any]] = {"directories": [], "files": [], "absent": []}
        expected = []
        for view in services:
            inputs = self._inputs(view, releases, variables)
            rendered = self._render_all(inputs, variables)
            revision = revisions.revision_id(inputs, rendered)
            parts = [revisions.entries(inputs, rendered, revision, revisions.after(view, units))]
            units[inputs.name] = revisions.units(inputs, revision)
            here = revisions.migrates(view) and inputs.name in migrate
            password = value(self._store, f"postgres/{view['database']['owner']}") if here else ""
            parts.append(revisions.migration_entries(inputs, rendered, password, here))
            measure = (
                rendered.measure.replace(revisions.REVISION_MARK, revision) if rendered.measure else None
            )
            parts.append(autoscaling.measure_entries(inputs.name, measure))
            for part in parts:
                for section, listed in part.items():
                    entries[section] += listed
            expected.append(revisions.expected(inputs, revision))
        self._add_programs(services, entries)
        modules = Path(__file__).parents[1] / "module_utils"
        for program_entries in (autoscaling.program_entries, images.hook_entries):
            for section, listed in program_entries(services, modules, LIBRARY).items():
                # The library's folder may be there for other programs already.
                entries[section] += [entry for entry in listed if entry not in entries[section]]
        return entries, expected

    def _add_programs(self, services: list[dict[str, Any]], entries: dict[str, list[Any]]) -> None:
        """Add the platform's own programs that these services need."""
        programs = []
        if any(revisions.migrates(view) for view in services):
            programs.append(MIGRATION_PROGRAM)
        if any(view.get("image") for view in services):
            programs.append(images.START)
        if any(view["manager"] == "supervisord" for view in services):
            programs.append(supervised.REVIVE_PROGRAM)
        if any(view.get("schedule") or view.get("lease") for view in services):
            folder = Path(self._find_needle("files", revisions.RUNNER))
            programs += [f"{folder.name}/{path.name}" for path in sorted(folder.glob("*.py"))]
        for folder_name in sorted({str(Path(LIBRARY, program).parent) for program in programs} | {LIBRARY}):
            entries["directories"] += [{"path": folder_name}] if programs else []
        entries["files"] += [{"path": f"{LIBRARY}/{program}", "source": program} for program in programs]

    def _inputs(
        self, view: dict[str, Any], releases: dict[str, Any], variables: dict[str, Any]
    ) -> revisions.Inputs:
        name = view.get("release_of") or view["name"]
        if name not in releases:
            raise revisions.RevisionError(
                f"{name} has no release. Next: build it with tandem.platform.build_releases"
            )
        secrets = list(view["secrets"])
        if view["database"]:
            role = view["database"]["runtime"]
            found = {"name": "database_password", "path": f"postgres/{role}", "user": role}
            secrets.append({"kind": "random", "public": False, **found})
        env_files = {path: read_text(path, self._loader.get_text_file_contents) for path in view["env_files"]}
        complete = variables.get("deploy_services") is None and "all" in variables.get(
            "ansible_run_tags", ["all"]
        )
        credentials, texts = {}, [*map(str, view["environment"].values()), *env_files.values()]
        for secret in secrets:
            credential, path = secret["name"], secret["path"]
            current = value(self._store, path, secret["kind"], secret["public"])
            # Beside a reference to the password, people write the user themselves.
            if secret.get("user") and not any(reference(credential) in text for text in texts):
                phases = {phase: value(self._store, path, valid=phase) for phase in ("next", "previous")}
                if rotation.uses_temporary_user(phases, complete):
                    view = rotation.with_temporary_user(view, secret["user"])
                    current = phases["next"] or current
            credentials[credential] = current
            if credential == "internal_token" and value(self._store, path, valid="temporary"):
                credentials["internal_tokens_accepted"] = value(self._store, path, valid="accepted")
        return revisions.Inputs(
            view=view,
            release=json.loads(Path(releases[name]["archive"]).read_text(encoding="utf-8")),
            credentials=credentials,
            env_files=env_files,
            times=self._times,
            authority=self._authority,
        )

    def _render_all(self, inputs: revisions.Inputs, variables: dict[str, Any]) -> revisions.Rendered:
        context = inputs.context()

        def render(name: str) -> str:
            return self._render(name, context, variables)

        return revisions.Rendered(
            unit=render(inputs.unit_template),
            gunicorn=render("gunicorn.conf.py.j2") if inputs.view["wsgi"] else None,
            logging=render("journald.conf.j2"),
            migration=render("migrate.unit.j2"),
            command=render("command.unit.j2"),
            timer=render("timer.unit.j2") if inputs.is_timer else None,
            measure=render("queue_length.unit.j2") if inputs.is_measured else None,
            supervised=supervised.Rendered(
                config=render("supervisord.conf.j2"),
                program=render("supervisord_program.conf.j2"),
                start=render("supervisord_start.sh.j2"),
            )
            if inputs.supervised
            else None,
        )

    def _render(self, name: str, context: dict[str, Any], variables: dict[str, Any]) -> str:
        found = self._find_needle("templates", name)
        text = self._loader.get_text_file_contents(found)
        return str(render(self._templar, text, found, [str(Path(found).parent)], {**variables, **context}))
