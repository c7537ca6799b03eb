"""A generated inventory."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import Inputs, derive
from ansible_collections.tandem.platform.plugins.plugin_utils.model.project_files import ControllerFiles

PREFIX = "platform_"


@dataclass
class Example:
    """An inventory as plain data, in the form of Ansible's files."""

    variables: dict[str, Any]  # of all hosts: the platform's, and the catalog
    groups: dict[str, list[str]]
    hosts: dict[str, dict[str, Any]]
    problems: list[str] = field(default_factory=list)  # of an inventory that derive refuses

    def inputs(self):
        return Inputs(
            platform={key: value for key, value in self.variables.items() if key.startswith(PREFIX)},
            services=self.variables.get("services"),
            override=self.variables.get("services_override"),
            groups=self.groups,
            hosts=self.hosts,
        )

    def ansible(self):
        """Return the inventory as hosts.yml has it."""
        groups = {group: {"hosts": {host: {} for host in hosts}} for group, hosts in self.groups.items()}
        groups["platform"]["hosts"] = self.hosts
        return {"all": {"vars": self.variables, "children": groups}}

    def refusals(self):
        """Return what derive has against it."""
        return derive(
            self.inputs(), ControllerFiles(lambda path: Path(path).read_text()), lambda _: None
        ).problems
