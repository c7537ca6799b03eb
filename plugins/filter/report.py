# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The result of a playbook that only reads, as text or as a document."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output import backups, lists, services

DOCUMENTATION = r"""
name: report
short_description: The result of a playbook that only reads, as text or as a document
description:
  - Returns text for people, or a mapping that the callback P(tandem.platform.progress#callback) prints as JSON.
    Its keys are in C(docs/reference/status.md).
positional: kind, output_format
options:
  _input:
    description:
      - For V(instances), V(releases) and V(backups), C(hosts) with the results of M(tandem.platform.service_status) or
        M(tandem.platform.platform_status) by host, and the list C(unreachable). The first two need the list
        C(static_sites), too.
      - For V(previews), C(platform.previews). For V(api_clients), C(platform).
      - For V(dead_letters), by host the results of M(tandem.platform.service_command) in a loop over the consumers.
      - For V(data_users), C(kind), C(hosts) with the C(users) of M(tandem.platform.data_users) by host, and
        C(unreachable).
    type: raw
    required: true
  kind:
    description: What is reported. V(dead_letters) has only a document, and V(data_users) only a text.
    type: str
    choices: [instances, releases, backups, previews, api_clients, dead_letters, data_users]
    required: true
  output_format:
    description: V(json) for the document.
    type: str
    default: text
author:
  - The Tandem authors
"""

EXAMPLES = r"""
previews: "{{ platform.previews | tandem.platform.report('previews', 'json') }}"
"""

RETURN = r"""
_value:
  description: Text, lines of text, or a mapping.
  type: raw
"""

TEXTS: dict[str, Callable[[Any], Any]] = {
    "instances": services.instances_text,
    "releases": services.releases_text,
    "backups": backups.hosts_text,
    "previews": lists.previews_text,
    "api_clients": lists.api_clients_text,
    "data_users": lists.data_users_text,
}
DOCUMENTS: dict[str, Callable[[Any], Any]] = {
    "instances": services.instances_document,
    "releases": services.releases_document,
    "backups": backups.document,
    "previews": lists.previews_document,
    "api_clients": lists.api_clients_document,
    "dead_letters": lists.dead_letters_document,
}


def report(found: Any, kind: str, output_format: str = "text") -> Any:
    """Return the text or the document."""
    return (DOCUMENTS if output_format == "json" else TEXTS)[kind](found)


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"report": report}
