# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up an encrypted copy of the whole secret store."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils.secrets import published
from ..plugin_utils.secrets.archive import encrypt, fingerprint, pack
from ..plugin_utils.secrets.private_files import files_of
from ..plugin_utils.secrets.store import SecretError
from .secret import LookupModule as Secrets

# They are issued again when they are missing.
DERIVED = "certificates/"

DOCUMENTATION = r"""
name: secret_archive
short_description: An encrypted copy of the whole secret store
description:
  - Returns all secrets of C(platform_secrets_dir), except the keys of certificates, as one text that
    C(ansible-vault decrypt) turns into a compressed tar archive. The same secrets always result in the same text.
  - Without a term, returns the fingerprint of the secrets that this controller and the hosts had last. The header of
    the copy on the hosts contains it, too.
options:
  _terms:
    description: Name of the secret that encrypts the copy, such as C(pgbackrest/cipher_pass).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Copy the secret store
  tandem.platform.files:
    files:
      - path: /var/lib/x/secrets.vault
        content: "{{ lookup('tandem.platform.secret_archive', 'pgbackrest/cipher_pass') }}"
        mode: "0600"
        secret: true
"""

RETURN = r"""
_raw:
  description: The encrypted copy, or the fingerprint.
  type: list
  elements: str
"""


class LookupModule(Secrets):
    """The lookup `tandem.platform.secret_archive`."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the copy for each key."""
        self.set_options(var_options=variables, direct=kwargs)
        store = self.store(variables or {})
        if not terms and (shared := published.read(store.directory)).fingerprint:
            return [shared.fingerprint]
        try:
            keys = [store.get(str(term)) for term in terms]
            files = files_of(store.directory).items()
            archive = pack({name: path.read_bytes() for name, path in files if not name.startswith(DERIVED)})
        except (OSError, SecretError) as error:
            raise AnsibleError(str(error)) from None
        return [encrypt(archive, key) for key in keys] or [fingerprint(archive)]
