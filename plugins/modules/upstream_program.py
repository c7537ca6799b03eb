#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find out from where a host can get a program: the module on the host (the action plugin installs it)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import hashlib
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host import dpkg

DOCUMENTATION = r"""
module: upstream_program
short_description: Install a program of an upstream release on hosts without a package of it
description:
  - A Debian package comes first. Without one, the archive of upstream's release is downloaded on the controller and its
    program is sent to the host if the host has another one or none.
  - The archive is cached for the user. Proxies come from the environment of the controller.
  - The first download adds the SHA-256 of the archive and of the program to a file of the project. Other ones are
    refused later.
  - If neither a package nor the archive is available, nothing changes, and C(reason) says why.
  - In check mode, the archive is requested but not downloaded.
options:
  package:
    description: The package as C(name=version). This module does not install it.
    type: str
    required: true
  corrected:
    description:
      - A later revision of the package, as C(name=version), which is preferred where a repository has it. To find out,
        a host that has only I(package) refreshes its package lists, also in check mode.
    type: str
    default: ""
  configured:
    description: Whether the inventory configures a repository with the package. Then no archive is used.
    type: bool
    default: false
  archives:
    description: Addresses of the archives (C(.tar.gz)) by Debian's name of the architecture.
    type: dict
    required: true
  member:
    description: Name of the program in the archive.
    type: str
    required: true
  path:
    description: Path of the program on the host.
    type: str
    required: true
  checksums:
    description: File on the controller with the SHA-256 sums, in the format of C(sha256sum).
    type: str
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Install VictoriaLogs without a package
  tandem.platform.upstream_program:
    package: victoria-logs=1.52.2
    archives:
      amd64: https://mirror.example.org/v1.54.0/victoria-logs-linux-amd64-v1.54.0.tar.gz
    member: victoria-logs-prod
    path: /usr/local/bin/victoria-logs
    checksums: "{{ inventory_dir }}/../checksums.txt"
"""

RETURN = r"""
source:
  description: Where the host's program comes from, C(package) or C(archive); empty if it has none and can't get one.
  type: str
  returned: always
package:
  description: Which of I(corrected) and I(package) to install, if C(source) is C(package).
  type: str
  returned: always
reason:
  description: Why neither the package nor the archive is available; else empty. An installed program stays as it is.
  type: str
  returned: always
recorded:
  description: Whether sums were added to the file.
  type: bool
  returned: always
"""


def program_sum(path: Path) -> str:
    """Return the SHA-256 of an executable file; empty if there is none."""
    if not path.is_file() or path.stat().st_mode & 0o777 != 0o755:
        return ""
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()


def main() -> None:
    """Return what the host has and what its package sources offer; changes nothing."""
    arguments = {name: {"type": "str", "required": True} for name in ("package", "path")}
    module = AnsibleModule(
        argument_spec={
            **arguments,
            "corrected": {"type": "str", "default": ""},
            "sums": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    wanted, corrected = module.params["package"], module.params["corrected"]
    name = wanted.partition("=")[0]
    digest = program_sum(Path(module.params["path"]))
    versions = dpkg.installed([name])
    # apt takes almost a second to open its lists, so it is not asked while the program is the right one.
    ask_apt = digest not in module.params["sums"]

    def has(package: str) -> bool:
        return not dpkg.absent([package], versions) or (ask_apt and dpkg.is_offered(package))

    available = next((package for package in (corrected, wanted) if package and has(package)), "")
    if corrected and available == wanted:
        dpkg.refresh_lists()
        available = corrected if dpkg.is_offered(corrected) else wanted
    module.exit_json(
        changed=False,
        architecture=dpkg.architecture(),
        available=available,
        package=versions.get(name, ""),
        program=digest,
    )


if __name__ == "__main__":
    main()
