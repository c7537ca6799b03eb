#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Let NGINX read the folders with the uploads of services."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge.uploads import Folder, UploadsError

DOCUMENTATION = r"""
module: upload_folders
short_description: Let NGINX read the folders with uploads
description:
  - Creates missing folders in volumes, and gives them access control lists with which NGINX reads present and
    future files.
  - NGINX can't read the other files of the volume.
options:
  folders:
    description: Folders with keys C(folder), C(volume) (the folder of the host that has it) and C(user), who owns both.
    type: list
    elements: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Let NGINX read the uploads
  tandem.platform.upload_folders:
    folders: [{user: svc-shop, volume: /srv/shop, folder: /srv/shop/media}]
"""

RETURN = r"""
allowed:
  description: The folders that NGINX could not read before.
  type: list
  elements: str
  returned: always
"""


def main() -> None:
    """Change the folders that NGINX can't read."""
    module = AnsibleModule(
        argument_spec={"folders": {"type": "list", "elements": "dict", "required": True}},
        supports_check_mode=True,
    )
    closed = [folder for item in module.params["folders"] if not (folder := Folder(**item)).is_readable()]
    try:
        for folder in () if module.check_mode else closed:
            folder.allow()
    except UploadsError as error:
        module.fail_json(msg=str(error))
    except KeyError as error:
        module.fail_json(msg=f"A service is not deployed yet ({error}). Next: deploy the whole platform")
    module.exit_json(changed=bool(closed), allowed=[folder.folder for folder in closed])


if __name__ == "__main__":
    main()
