#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of `tandem.platform.secret_restore`; its action plugin runs on the controller alone."""

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_restore
short_description: Restore the secret store from the disk of a host, or from the S3 store of the backups
description:
  - Runs on the controller alone. Use it with C(run_once).
  - Writes the secrets of an encrypted copy into C(platform_secrets_dir), which must have none. The platform keeps its
    id and its recovery key.
options:
  key_file:
    description: File with the recovery key.
    type: path
    required: true
  path:
    description: The file C(secrets.vault), its folder, or where the disk of a host is mounted.
    type: path
  s3:
    description:
      - The view C(backup_copy) of a host with backups, from M(tandem.platform.derive). The newest copy that the key
        opens is used, also a deleted or overwritten one.
    type: dict
  s3_key_file:
    description: File with the secret part of the access key, which becomes that of the platform. Instead of I(path).
    type: path
  at:
    description: Use no copy that the S3 store has received after this time, in UTC.
    type: str
    default: ""
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Restore the secret store
  tandem.platform.secret_restore:
    key_file: /run/user/1000/key
    path: /mnt
  run_once: true
"""

RETURN = r"""
lines:
  description: What was restored, for people.
  type: list
  elements: str
  returned: success
"""
