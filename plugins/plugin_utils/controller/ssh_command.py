# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The command with which Ansible connects to a host, with all options that it gets."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from ansible import constants

from .ansible_internals import ssh_connection, ssh_words

SSH = frozenset({"ssh", "smart", "ansible.builtin.ssh"})
# With ssh's three attempts, a connection to a host that went away ends after two minutes.
PROBES = "-o ServerAliveInterval=30"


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


def with_probes(variables: Mapping[str, Any]) -> str:
    """Return `ansible_ssh_extra_args` for a host whose connection lacks probes. The first value of an option counts."""
    return f"{ssh_connection(variables).get_option('ssh_extra_args') or ''} {PROBES}".strip()


def as_root(
    connection: Any, words: Sequence[str], terminal: bool, password_on_stdin: bool = False
) -> list[str]:
    """Return the command that runs a program as root on the host of an SSH connection.

    With `password_on_stdin`, sudo reads a password that it needs from the first line of the standard input.
    """
    sudo = "sudo --stdin --prompt=" if password_on_stdin else "sudo"
    # The user of the connection can be root, on hosts without sudo.
    remote = f'$([ "$(id -u)" = 0 ] || echo {sudo}) {shlex.join(words)}'
    return ssh_words(connection, "-tt" if terminal else "-T", connection.host, remote)
