# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The channel: one connection and one process per host and run, through which tasks run the collection's modules.

Without it, each module starts `ssh`, sudo and Python, and compiles Ansible's libraries.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import multiprocessing
import os
import shlex
import socket
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.utils.display import Display

from ..controller import ansible_internals

PLUGINS = Path(__file__).resolve().parents[2]
PACKAGE = "ansible_collections.tandem.platform.plugins"
PYTHON = "/usr/bin/python3"
BOOT = "import json,sys;text,place=json.loads(sys.stdin.buffer.readline());exec(text);serve(place)"
CODE_FOLDER = "/run/tandem-code"
# The first attempt fails if `ssh` has to ask for something, such as a passphrase.
ATTEMPTS = 2


class Channel:
    """The channel to the host of an action. It is opened by the first request of a run."""

    def __init__(self, action: Any, host: str) -> None:
        self._connection, self._address = action._connection, action._play_context.remote_addr
        self._host = host
        name = hashlib.sha256(host.encode()).hexdigest()[:16]
        # Ansible makes this folder for each run, only for its user, and removes it afterwards.
        self._place = Path(constants.DEFAULT_LOCAL_TMP, f"channel-{name}")

    @property
    def is_possible(self) -> bool:
        """Whether the action runs as root over SSH, without passwords."""
        connection, become = self._connection, self._connection.become
        if os.environ.get("TANDEM_CHANNEL") == "off" or connection.transport != "ssh":
            return False
        if any(connection.get_option(key) for key in ("password", "private_key", "pkcs11_provider")):
            return False
        if become is None or become.name != "sudo" or become.get_option("become_pass"):
            return False
        return bool(become.get_option("become_user") == "root")

    def ask(self, calls: Sequence[dict[str, Any]]) -> list[dict[str, Any]] | None:
        """Run modules, and return `rc`, `stdout` and `stderr` of each; None if the channel can't be opened.

        A call has `module`, `arguments`, and optionally `bundle`, the content of a file in Base64. Raises
        `AnsibleConnectionFailure` if the connection ends after the request was sent.
        """
        with self._connected() or self._opened() or contextlib.nullcontext() as relay:
            if relay is None:
                return None
            Display().vvv(
                f"CHANNEL: {' '.join(call['module'].rpartition('.')[2] for call in calls)}", self._host
            )
            line = b""
            with contextlib.suppress(OSError):
                relay.sendall(json.dumps(calls).encode() + b"\n")
                line = relay.makefile("rb").readline()
        if not line.endswith(b"\n"):
            said = self._place.with_suffix(".log").read_text(errors="replace").strip()
            raise AnsibleConnectionFailure(
                f"The connection to the host has ended during the task. {said}".strip()
            )
        return list(json.loads(line))

    def start(self) -> None:
        """Begin to open the channel, unless a task has done so. If this fails, the first request tries again."""
        if not self._place.exists():
            with contextlib.suppress(OSError):
                self._start_relay()

    def close(self) -> None:
        """End the process on the host, if there is one."""
        if relay := self._connected():
            with relay:
                relay.sendall(b"\n")
                relay.recv(1)

    def _connected(self) -> socket.socket | None:
        """Return a connection to a relay that waits for a request."""
        relay = socket.socket(socket.AF_UNIX)
        with contextlib.suppress(OSError):
            # The whole path can be too long for a socket.
            with contextlib.chdir(self._place.parent):
                relay.connect(self._place.name)
            if relay.recv(1):
                return relay
        relay.close()
        return None

    def _opened(self) -> socket.socket | None:
        """Start a relay, and return a connection to it."""
        with self._place.with_suffix(".failures").open("a") as failures:
            # Tasks of several hosts can be delegated to one.
            fcntl.lockf(failures, fcntl.LOCK_EX)
            if (relay := self._connected()) or failures.seek(0, os.SEEK_END) >= ATTEMPTS:
                return relay
            with contextlib.suppress(OSError):
                self._start_relay()
            if not (relay := self._connected()):
                failures.write("\n")
            return relay

    def _start_relay(self) -> None:
        self._place.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as listener, self._place.with_suffix(".log").open("w") as log:
            with contextlib.chdir(self._place.parent):
                listener.bind(self._place.name)
            listener.listen()
            settings = {
                "listener": listener.fileno(),
                "place": str(self._place),
                "playbook": (multiprocessing.parent_process() or multiprocessing.current_process()).pid,
                "command": self.command(),
                "files": code_files(),
                "code_folder": os.environ.get("TANDEM_CODE_FOLDER", CODE_FOLDER),
            }
            relay: Any = subprocess.Popen(
                [sys.executable, "-IS", Path(__file__).with_name("relay.py")],
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                pass_fds=[listener.fileno()],
                start_new_session=True,
            )
        with relay.stdin:
            relay.stdin.write(json.dumps(settings).encode())

    def command(self, boot: str = BOOT) -> list[str]:
        """Return `ssh` with the command that starts the server as root."""
        connection, remote = self._connection, shlex.join([PYTHON, "-I", "-c", boot])
        if connection.get_option("remote_user") != "root":
            remote = connection.become.build_become_command(remote, connection._shell)
        connection.set_option("verbosity", 0)
        host = connection.get_option("host") or self._address
        return ansible_internals.ssh_words(connection, "-T", "-oBatchMode=yes", host, remote)


def code_files() -> dict[str, str]:
    """Return the paths of the modules and of all that they can import, by their names on the host."""
    own = [path for kind in ("modules", "module_utils") for path in (PLUGINS / kind).rglob("*.py")]
    return {
        **ansible_internals.module_libraries(),
        "ansible_internals.py": ansible_internals.__file__,
        **{f"{PACKAGE.replace('.', '/')}/{path.relative_to(PLUGINS)}": str(path) for path in own},
    }
