#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Install releases on a host (the action plugin runs on the controller)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services.releases import (
    InstallError,
    Release,
    install,
    missing_releases,
    missing_wheels,
    require_python,
)
from ansible_collections.tandem.platform.plugins.module_utils.socket_hooks import kernel

DOCUMENTATION = r"""
module: install_releases
short_description: Install services' releases
description:
  - Installs releases of M(tandem.platform.build_releases) below C(/opt/tandem), without network access.
  - One call for all services of a host. Only wheels that the host lacks are sent to it; wheels that several
    releases share are unpacked, compiled and stored once.
  - The folder of an installed release never changes; running instances are not affected.
options:
  releases:
    description:
      - The releases by service, C(releases) of the result of M(tandem.platform.build_releases),
        with keys C(id) and C(archive).
    type: dict
    default: {}
  services:
    description: Install only the releases of these services, by name; default is all.
    type: list
    elements: str
  socket_hooks:
    description: The services with a C(container_port). The module fails if the host's kernel can't give them one.
    type: list
    elements: str
    default: []
  descriptions:
    description: Set by the action plugin; not for playbooks.
    type: str
  bundle:
    description: Set by the action plugin; not for playbooks.
    type: path
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Install the releases
  tandem.platform.install_releases:
    releases: "{{ built.releases }}"
"""

RETURN = r"""
installed:
  description: The releases that were missing, as service/id.
  type: list
  elements: str
  returned: always
"""


def run(releases: list[Release], bundle: str | None) -> dict[str, Any]:
    """Return what is missing; install it when there is a bundle."""
    require_python(releases)
    missing = missing_releases(releases)
    lacking = [f"{wheel.sha256}/{wheel.file}" for wheel in missing_wheels(missing)]
    if missing and bundle:
        install(missing, Path(bundle))
        lacking = []
    names = [f"{release.service}/{release.id}" for release in missing]
    return {"changed": bool(missing), "installed": names, "missing_wheels": lacking}


def main() -> None:
    """Return missing releases, or install them."""
    module = AnsibleModule(
        argument_spec={
            "releases": {"type": "dict", "default": {}},
            "services": {"type": "list", "elements": "str"},
            "socket_hooks": {"type": "list", "elements": "str", "default": []},
            # Ansible would write it into the host's journal: 10 KB for each release, and the variables of images.
            "descriptions": {"type": "str", "no_log": True},
            "bundle": {"type": "path"},
        },
        supports_check_mode=True,
    )
    if module.params["descriptions"] is None:
        module.fail_json(msg="tandem.platform.install_releases needs its action plugin; call it as a task")
    if (hooked := module.params["socket_hooks"]) and (obstacle := kernel.obstacle()):
        module.fail_json(
            msg=f"{', '.join(hooked)}: container_port needs BPF programs for cgroups, which this host does not allow "
            f"({obstacle}). Running instances were not changed. Next: use a virtual machine instead of an unprivileged "
            "container; or remove container_port, and let the program listen on $PORT"
        )
    releases = [Release.read(item) for item in json.loads(module.params["descriptions"])]
    try:
        result = run(releases, None if module.check_mode else module.params["bundle"])
    except (InstallError, OSError) as error:
        module.fail_json(
            msg=f"The releases could not be installed; running instances were not changed. {error}"
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
