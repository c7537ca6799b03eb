# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up files of `database.init`, which need not be text."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils.postgres.dumps import to_text
from ..plugin_utils.controller.ansible_internals import read_decrypted

DOCUMENTATION = r"""
name: init_script
short_description: SQL files and dumps for the module postgres_databases
description:
  - Returns text in UTF-8 as C(ansible.builtin.file) does, and other content as a data URL with base64.
  - Decrypts files of C(ansible-vault).
options:
  _terms:
    description: Paths of files on the controller.
    type: list
    elements: str
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Load a dump
  tandem.platform.postgres_databases:
    databases:
      - {name: users, owner: users_owner, runtime: users, init: [users.dump]}
    passwords: "{{ users_passwords }}"
    scripts:
      users.dump: "{{ lookup('tandem.platform.init_script', 'users.dump') }}"
"""

RETURN = r"""
_raw:
  description: The content of each file.
  type: list
  elements: str
"""


class LookupModule(LookupBase):
    """The lookup `tandem.platform.init_script`."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the content of each file. Raises AnsibleError."""
        return [to_text(self._content(term, variables or {})) for term in terms]

    def _content(self, term: str, variables: dict[str, Any]) -> bytes:
        path = self.find_file_in_search_path(variables, "files", term, ignore_missing=True)
        if not path:
            raise AnsibleError(f"The init script {term} does not exist.")
        return read_decrypted(self._loader, path)
