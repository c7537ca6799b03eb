# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The command with which Ansible connects to a host, with all options that it gets."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible import constants

from .ansible_internals import ssh_connection, ssh_words

SSH = frozenset({"ssh", "smart", "ansible.builtin.ssh"})


def ssh_command(name: str, variables: Mapping[str, Any]) -> list[str] | None:
    """Return the program `ssh`, its options and the host, or None for a host that Ansible reaches otherwise.

    `variables` are those of the host, evaluated. Keys and passwords are not in it.
    """
    if str(variables.get("ansible_connection") or constants.DEFAULT_TRANSPORT) not in SSH:
        return None
    connection = ssh_connection(variables)
    for secret in ("password", "private_key", "pkcs11_provider"):
        connection.set_option(secret, None)
    connection.set_option("verbosity", 0)
    return ssh_words(connection, connection.get_option("host") or name)
