#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Fill the empty folder of a volume with all files of an archive, or with none."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.services.volume_import import EMPTY, IMPORTED, Import, Refused

DOCUMENTATION = r"""
module: volume_import
short_description: Fill an empty volume with all files of an archive, or with none
description:
  - C(check) fails if the volume has other files, or if its disk is too small. It changes nothing.
  - C(prepare) creates RV(staging), into which the next task unpacks the archive.
  - C(finish) renames the files. If that was interrupted, it renames the others.
  - C(clean) removes what was unpacked and is no longer needed.
options:
  step:
    description: What to do.
    type: str
    choices: [check, prepare, finish, clean]
    required: true
  folder:
    description: The folder of the volume.
    type: path
    required: true
  user:
    description: The Unix user of the service.
    type: str
    required: true
  archive:
    description: The result of the lookup C(tandem.platform.volume_archive).
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Check the volume
  tandem.platform.volume_import:
    step: check
    folder: /srv/shop-uploads
    user: svc-shop
    archive: "{{ lookup('tandem.platform.volume_archive', 'uploads.tar') }}"
"""

RETURN = r"""
found:
  description: The volume before this step, C(empty), C(interrupted) or C(imported).
  type: str
  returned: except for C(clean)
staging:
  description: The folder into which to unpack the archive.
  type: str
  returned: except for C(clean)
"""

SPEC = {
    "step": {"type": "str", "choices": ["check", "prepare", "finish", "clean"], "required": True},
    "folder": {"type": "path", "required": True},
    "user": {"type": "str", "required": True},
    "archive": {"type": "dict", "required": True},
}


def main() -> None:
    """Do one step."""
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    step, archive = module.params["step"], module.params["archive"]
    one = Import(Path(module.params["folder"]).resolve(), archive["checksum"])
    try:
        if step == "clean":
            module.exit_json(changed=not module.check_mode and one.clean())
        found = one.state()
        changed = {"check": False, "prepare": found == EMPTY, "finish": found != IMPORTED}[step]
        if step == "check" and found == EMPTY:
            one.check_space(archive["packed"], archive["unpacked"])
        if changed and not module.check_mode:
            if step == "prepare":
                one.prepare()
            else:
                one.finish(module.params["user"])
    except (Refused, OSError) as error:
        module.fail_json(msg=f"The volume is as it was: {error}")
    module.exit_json(changed=changed, found=found, staging=str(one.staging))


if __name__ == "__main__":
    main()
