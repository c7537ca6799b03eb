# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run a command of a build in a transient unit, with the sandbox of services. Knows nothing of Ansible."""

from __future__ import annotations

import re
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .environment_files import environment_text
from .releases import ROOT

TIMEOUT_SECONDS = 3600
KEPT_BYTES = 256 * 1024  # of the output
HOME = "/tmp"  # noqa: S108  # the unit's own
# Requests come first, and if memory is short, the build ends.
PROPERTIES = (
    *("Nice=10", "CPUWeight=20", "IOWeight=20", "OOMScoreAdjust=1000", "LimitNOFILE=65536", "UMask=0022"),
    *(f"RuntimeMaxSec={TIMEOUT_SECONDS}", f"TemporaryFileSystem={ROOT}/services:ro"),
)
RESULT = "Finished with result: "
STARTED = re.compile(r"\ARunning as unit: .*\n?")
COLORS = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
RESULTS = {
    "oom-kill": "the host has not enough memory for it",
    "timeout": f"it did not end within {TIMEOUT_SECONDS} s",
    "signal": "it was killed, as happens if the host has not enough memory",
}


@dataclass(frozen=True)
class Done:
    """The end of a command's output, and why it failed; `problem` is empty if it did not."""

    output: str
    problem: str = ""


@dataclass(frozen=True)
class BuildSandbox:
    """`settings`: those of all services. The commands see `folder` at `place`, and can write nowhere else.

    `empty`: further folders, which are empty for each command.
    """

    settings: Sequence[str]
    user: str
    folder: Path
    place: str
    network: bool = False
    empty: Sequence[str] = ()

    def run(self, words: Sequence[str], start: str, variables: Mapping[str, str]) -> Done:
        """Run a command in the folder `start`. When it returns, none of its processes is left."""
        with tempfile.NamedTemporaryFile("w", prefix="tandem-build-", dir="/run", encoding="utf-8") as file:
            file.write(environment_text({"HOME": HOME, "LANG": "C.UTF-8", **variables}))
            file.flush()
            properties = [
                *self.settings,
                *PROPERTIES,
                *(f"User={self.user}", f"Group={self.user}", f"EnvironmentFile={file.name}"),
                *(f"WorkingDirectory={start}", f"BindPaths={self.folder}:{self.place}"),
                *(f"TemporaryFileSystem={folder}:mode=1777" for folder in self.empty),
                *(() if self.network else ("PrivateNetwork=yes",)),
            ]
            options = [
                "--wait",
                "--pipe",
                "--collect",
                "--expand-environment=no",
                "--description=Tandem: a build",
            ]
            # systemd-run would look for the program outside of the sandbox.
            command = [
                "systemd-run",
                *options,
                *(f"--property={one}" for one in properties),
                "--",
                "/usr/bin/env",
            ]
            with subprocess.Popen(
                [*command, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
            ) as process:
                end = b""
                while process.stdout and (block := process.stdout.read(KEPT_BYTES)):
                    end = (end + block)[-KEPT_BYTES:]
        return outcome(end.decode("utf-8", "replace"), process.returncode)


def outcome(printed: str, status: int) -> Done:
    """Return the result of a command, from all that systemd-run has printed and its exit status."""
    text = STARTED.sub("", COLORS.sub("", printed))
    output, _, summary = text.rpartition(RESULT) if RESULT in text else (text, "", "")
    return Done(
        output.strip(),
        RESULTS.get(summary.partition("\n")[0], f"it ended with status {status}") if status else "",
    )
