# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up the key of a package repository by its fingerprint."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..plugin_utils.controller.user_cache import user_cache
from ..plugin_utils.upstream.download import DownloadError
from ..plugin_utils.upstream.repository_keys import WrongKey, fetch

DOCUMENTATION = r"""
name: repository_key
short_description: The key of a package repository, by its fingerprint
description:
  - Downloads a file with OpenPGP keys in text form, and returns only the one with the fingerprint.
  - If the download fails, it warns and returns the key of the last download.
options:
  _terms:
    description: The address of the file.
    required: true
  fingerprint:
    description: 40 hexadecimal digits, in upper case.
    type: str
    required: true
  required:
    description: With C(false), it warns and returns an empty text if it gets no key. A wrong key is still an error.
    type: bool
    default: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
key: "{{ lookup('tandem.platform.repository_key', 'https://apt.example.org/gpg.key', fingerprint=expected) }}"
"""

RETURN = r"""
_raw:
  description: The key in text form.
  type: list
  elements: str
"""


class LookupModule(LookupBase):
    """The lookup `tandem.platform.repository_key`."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the key."""
        self.set_options(var_options=variables, direct=kwargs)
        try:
            key, warning = fetch(terms[0], self.get_option("fingerprint"), user_cache() / "keys")
        except (DownloadError, OSError) as error:
            key, warning = "", f"{error}. Next: deploy again when this machine reaches that address"
            if self.get_option("required"):
                raise AnsibleError(warning) from None
        except WrongKey as error:
            raise AnsibleError(
                f"The key at {terms[0]} is not trusted: {error}. Next: only if its owner has announced a new key, "
                "write that fingerprint into the inventory (docs/how-to/dashboards.md#grafana)"
            ) from None
        if warning:
            Display().warning(warning)
        return [key]
