#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build parts of a release on a host (the action plugin runs on the controller)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.services import builds
from ..module_utils.services.releases import InstallError

DOCUMENTATION = r"""
module: host_builds
short_description: Build dependencies without a wheel, and run the build commands of releases
description:
  - Builds in the sandbox of services, as a Unix user of its own, and installs the Debian packages that this needs.
  - The controller keeps the results in its cache, for M(tandem.platform.install_releases) and
    M(tandem.platform.static_files). What it or the host has is not built again.
  - Needs the templates of the role C(tandem.platform.service); use its entry point C(build).
options:
  releases:
    description: The releases by service, C(releases) of the result of M(tandem.platform.build_releases).
    type: dict
    default: {}
  services:
    description: The services whose releases this host builds.
    type: list
    elements: str
  request:
    description: Set by the action plugin; not for playbooks.
    type: str
  bundle:
    description: Set by the action plugin; not for playbooks.
    type: path
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Build what the releases need from a host
  tandem.platform.host_builds:
    releases: "{{ built.releases }}"
    services: [shop]
"""

RETURN = r"""
built:
  description: The packages and services that were built, or would be in check mode.
  type: list
  elements: str
  returned: always
"""


def run(request: dict[str, Any], bundle: str | None) -> dict[str, Any]:
    """Return what has to be built. With a bundle: build it, and leave the results in the bundle's place."""
    plan = request["plan"]
    work = builds.Work(plan, request["cached"])
    names = [f"{source['wheel']['name']} {source['wheel']['version']}" for source in work.sources]
    names += [plan["release"]["service"]] if work.commands else []
    if bundle is None:
        return {"built": names, "needed": work.needed, "packages": work.packages}
    builder = builds.Builder(work, request["sandbox"])
    builder.build(Path(bundle))
    builds.export(
        [wheel for wheel in builds.results(plan) if wheel["sha256"] not in work.cached], Path(bundle)
    )
    return {"built": names, "notices": builder.notices}


def main() -> None:
    """Build, or say what is missing for it."""
    module = AnsibleModule(
        argument_spec={
            "releases": {"type": "dict", "default": {}},
            "services": {"type": "list", "elements": "str"},
            # Ansible would write the variables of the build into the host's journal.
            "request": {"type": "str", "no_log": True},
            "bundle": {"type": "path"},
        },
        supports_check_mode=True,
    )
    if module.params["request"] is None:
        module.fail_json(msg="tandem.platform.host_builds needs its action plugin; call it as a task")
    try:
        result = run(json.loads(module.params["request"]), module.params["bundle"])
    except (builds.BuildError, InstallError, OSError, subprocess.CalledProcessError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(result["built"]), **result)


if __name__ == "__main__":
    main()
