# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Set up Ansible for the playbooks of the collection, which so need no ansible.cfg.

Ansible loads the plugins beside a playbook without a setting.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from ansible.plugins.callback import CallbackBase
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals

DEFAULTS = {
    # Ansible warns about the Python that it has found, and a section with a warning gets no record.
    "INTERPRETER_PYTHON": "auto_silent",
    # Plays exclude groups that exist only in some runs, such as `unreachable`.
    "HOST_PATTERN_MISMATCH": "ignore",
    # In seconds. Looking for results more often takes processor time from the tasks.
    "DEFAULT_INTERNAL_POLL_INTERVAL": 0.01,
}


class CallbackModule(CallbackBase):
    """Replaces some defaults of Ansible before the first play. What users have set stays."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "tandem_defaults"

    def __init__(self) -> None:
        super().__init__()
        ansible_internals.use_bytecode()
        for name, value in DEFAULTS.items():
            ansible_internals.set_default(name, value)
