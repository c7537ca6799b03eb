# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The action of the modules that have none of their own (see meta/runtime.yml)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from ansible.plugins.action import normal

from ..plugin_utils.actions.host_action import HostAction


class ActionModule(HostAction, normal.ActionModule):
    """Ansible's usual action, with the channel."""
