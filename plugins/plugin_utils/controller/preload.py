# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Load once what every task needs.

Ansible starts a process for each task and host. It inherits what the playbook's own process has loaded, and would load
the rest itself, each time.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import gc

from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import filter_loader
from ansible.template import Templar, trust_as_template

# Loads all filters and tests, and has Jinja compile its regular expressions.
TEMPLATE = (
    "{% for item in [{'a': 1}] %}{{ item.a is defined and [item] | map(attribute='a') | first }}{% endfor %}"
)


def load_common() -> None:
    """Render a template with the most common parts, and load the filters of the collection."""
    Templar(DataLoader()).template(trust_as_template(TEMPLATE))
    # Ansible loads all of them when it looks for one, which takes some tenths of a second.
    filter_loader.get("tandem.platform.for_each")


def keep_memory_shared() -> None:
    """Exempt all present objects from garbage collection, which would copy their memory in each process."""
    gc.freeze()
