# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up dashboards as Grafana gets them."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils.controller.ansible_internals import read_decrypted
from ..plugin_utils.views.dashboards import for_grafana

DOCUMENTATION = r"""
name: grafana_dashboards
short_description: Dashboards as Grafana gets them
description:
  - Reads files of dashboards. Without Loki, it leaves out the panels that are marked as needing it, dashboards that
    have no others, and the links to these.
options:
  _terms:
    description: For each dashboard, its name and its file on the controller.
    type: list
    elements: list
  loki:
    description: Whether the platform has a Loki.
    type: bool
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
dashboards: "{{ query('tandem.platform.grafana_dashboards', ['own-sales.json', 'files/sales.json'], loki=false) }}"
"""

RETURN = r"""
_raw:
  description: For each dashboard that is left, its name and its content.
  type: list
  elements: list
"""


class LookupModule(LookupBase):
    """The lookup `tandem.platform.grafana_dashboards`."""

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return names and contents."""
        self.set_options(var_options=variables, direct=kwargs)
        paths = {
            name: self.find_file_in_search_path(variables, "files", path) or path for name, path in terms
        }
        try:
            texts = {name: read_decrypted(self._loader, path).decode() for name, path in paths.items()}
            return [list(item) for item in for_grafana(texts, self.get_option("loki")).items()]
        except ValueError as error:
            raise AnsibleError(f"A dashboard can't be read: {error}") from None
