#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Install the static files of services' releases on an edge (the action plugin runs on the controller)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.edge.static_sets import (
    Change,
    StaticError,
    apply,
    has,
    plan,
)

DOCUMENTATION = r"""
module: static_files
short_description: Install the static files of services' releases, and static sites, on an edge
description:
  - Installs the static files of M(tandem.platform.build_releases), without network access, as
    C(/var/lib/tandem/static/SERVICE/), for NGINX to serve; those of C(static_files) as
    C(/var/lib/tandem/files/SERVICE.files/), and those of static sites as C(/var/lib/tandem/sites/SERVICE/).
  - One call for all services. Only files of releases that the host lacks are sent to it. A release's files
    are activated
    atomically, after all of them are on disk.
  - Files of older releases are kept for a while, because browsers still show pages that refer to them; of static sites
    only scripts, styles and fonts.
  - The files of the releases to which rollbacks return are kept, if M(tandem.platform.host_state) has run on the hosts.
  - Files of services that are not listed are removed.
options:
  releases:
    description:
      - The releases by service, C(releases) of the result of M(tandem.platform.build_releases),
        with keys C(id), C(static) and C(site).
    type: dict
    default: {}
  keep:
    description: Number of older releases whose files are kept.
    type: int
    default: 3
  wanted:
    description: Set by the action plugin; not for playbooks.
    type: dict
  sites:
    description: Set by the action plugin; not for playbooks.
    type: list
    elements: str
    default: []
  earlier:
    description: Set by the action plugin; not for playbooks.
    type: list
    elements: str
    default: []
  needed:
    description: Set by the action plugin; not for playbooks.
    type: dict
    default: {}
  bundle:
    description: Set by the action plugin; not for playbooks.
    type: path
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Deploy static files
  tandem.platform.static_files:
    releases: "{{ built.releases }}"
"""

RETURN = r"""
placed:
  description: The releases whose files were missing, as service/id.
  type: list
  elements: str
  returned: always
removed:
  description: The services that lost their files.
  type: list
  elements: str
  returned: always
"""


def run(
    wanted: dict[str, str],
    sites: list[str],
    keep: int,
    bundle: str | None,
    check_mode: bool,
    earlier: Collection[str] = (),
    needed: dict[str, list[str]] | None = None,
) -> dict[str, Any]:
    """Return what changes; make the changes once everything that is missing is here.

    `wanted`: a release's id by service, empty where the release has no files; `sites`: which are static sites;
    `earlier`: which return to a release after a rollback. The controller does not send its files again, and
    they lose none. `needed`: by service the releases to which rollbacks return.
    """
    releases = {name: one for name, one in wanted.items() if one and (name not in earlier or has(name, one))}
    changes = plan(releases, wanted, keep, sites=sites, needed={**(needed or {}), **dict.fromkeys(earlier)})
    missing = [change.service for change in changes if change.missing]
    if changes and not check_mode and (bundle or not missing):
        apply(changes, Path(bundle) if bundle else None)
        missing = []
    return {
        "changed": bool(changes),
        "missing": missing,
        "placed": [_name(change) for change in changes if change.missing],
        "removed": [change.service for change in changes if not change.keep],
    }


def _name(change: Change) -> str:
    return f"{change.service}/{change.keep[0]}"


def main() -> None:
    """Return missing files, or install them."""
    module = AnsibleModule(
        argument_spec={
            "releases": {"type": "dict", "default": {}},
            "keep": {"type": "int", "default": 3},
            "wanted": {"type": "dict"},
            "sites": {"type": "list", "elements": "str", "default": []},
            "earlier": {"type": "list", "elements": "str", "default": []},
            "needed": {"type": "dict", "default": {}},
            "bundle": {"type": "path"},
        },
        supports_check_mode=True,
    )
    parameters = module.params
    if parameters["wanted"] is None:
        module.fail_json(msg="tandem.platform.static_files needs its action plugin; call it as a task")
    try:
        result = run(
            parameters["wanted"],
            parameters["sites"],
            parameters["keep"],
            parameters["bundle"],
            module.check_mode,
            parameters["earlier"],
            parameters["needed"],
        )
    except (StaticError, OSError) as error:
        module.fail_json(msg=f"The static files could not be installed. {error}")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
