"""Versions of Tandem that deploy the same project: an inventory, a catalog and applications."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab import Lab
from tests.support.hosts import EDGES
from tests.support.playbook import ROOT, Run, playbook


@dataclass(frozen=True)
class Version:
    """The command and the collection of a checkout, and the inventory that they deploy."""

    checkout: Path
    inventory: Path

    @property
    def environment(self) -> dict[str, str]:
        """The variables with which programs use this version."""
        return {
            **os.environ,
            "ANSIBLE_CONFIG": str(self.checkout / "ansible.cfg"),
            "ANSIBLE_INVENTORY": str(self.inventory),
            "PYTHONPATH": f"{self.checkout}/src:{self.checkout}/collections",
        }

    def play(self, name: str, *options: str, log: Path | None = None, nice: int = 0) -> Run:
        """Run a playbook of the collection, or a file; it must succeed."""
        run = self.attempt(name, *options, log=log, nice=nice)
        assert run.rc == 0, run.output[-4000:]
        return run

    def attempt(self, name: str, *options: str, log: Path | None = None, nice: int = 0) -> Run:
        """Run a playbook of the collection, or a file."""
        name = name if "/" in name else f"tandem.platform.{name}"
        return playbook(
            name, *options, inventory=str(self.inventory), log=log, project=self.checkout, nice=nice
        )

    def tandem(self, *words: str, input: str = "") -> str:
        """Run the command in the folder of the inventory; return its output. It must succeed."""
        command = [sys.executable, "-m", "tandem_cli", *words]
        done = subprocess.run(
            command,
            cwd=self.inventory,
            env=self.environment,
            input=input,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
        return done.stdout

    def publish_packages(self) -> None:
        """Let the lab's repository have the packages of this version."""
        subprocess.run([sys.executable, "-m", "packages"], cwd=self.checkout, check=True)

    def verify(self) -> None:
        """Fail if programs would use the command or the collection of another checkout."""
        command = [sys.executable, "-c", "import tandem_cli; print(tandem_cli.__file__)"]
        collections = ["ansible-galaxy", "collection", "list", "tandem.platform", "--format=json"]
        options: dict[str, Any] = {"cwd": self.checkout, "env": self.environment, "text": True}
        file = subprocess.check_output(command, **options).strip()
        folder, *_ = json.loads(subprocess.check_output(collections, **options))
        assert Path(file).is_relative_to(self.checkout / "src"), file
        assert Path(folder).parent == self.checkout / "collections", folder


def installed_releases(lab: Lab) -> set[str]:
    """Return the folders of all releases on the hosts with services."""
    command = ["bash", "-c", "ls -d /opt/tandem/services/*/releases/*"]
    return {folder for host in EDGES for folder in lab.run(host, command, check=True).stdout.split()}


def unpack(commit: str, folder: Path) -> None:
    """Write the files of a commit into a new folder. Its version names the commit, as that of an installation does."""
    folder.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    git = ["git", "log", "-1", "--date=format-local:%Y%m%d%H%M%S", "--format=.%cd+g%h", commit]
    ending = subprocess.check_output(git, cwd=ROOT, env={**os.environ, "TZ": "UTC"}, text=True).strip()
    galaxy = folder / "galaxy.yml"
    galaxy.write_text(re.sub(r"(?m)^(version: \S+-dev)$", rf"\1{ending}", galaxy.read_text()))
