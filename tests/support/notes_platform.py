"""A platform with examples/flask, which a user creates on new hosts of the lab."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from lab import Lab
from tests.support.controller import Controller
from tests.support.playbook import ROOT

NAME = "shop.example.org"
CATALOG = "inventory/group_vars/all/services.yml"


class User(Controller):
    """A controller with the addresses of its hosts."""

    hosts: list[str]

    def new(self, lab: Lab, *hosts: str) -> str:
        """Run `tandem new` for these addresses, go into its folder, and return what it has shown."""
        self.folder = self.home
        shown = self.tandem(
            *(
                "new",
                "shop",
                f"--name={NAME}",
                f"--hosts={' '.join(hosts)}",
                "--no-observability",
                "--app=shop/notes",
            ),
            *(f"--user={lab.env()['ssh']['user']}", "--operators=0.0.0.0/0"),
        ).shown
        self.folder /= "shop"
        return shown


@contextmanager
def installed(lab: Lab, folder: Path, hosts: Sequence[str]) -> Iterator[User]:
    """Return a user who has Tandem and the application, and can log in to these hosts, which get new disks."""
    lab.reset(*hosts, with_packages=True)
    env, user = lab.env(), User(folder / "ann")
    with user:
        user.use_checkout()
        user.hosts = [env["hosts"][host]["address"] for host in hosts]
        user.add_key(env["ssh"]["key"], env["ssh"]["user"], user.hosts)
        shutil.copytree(
            ROOT / "examples/flask", user.home / "shop/notes", ignore=shutil.ignore_patterns("__pycache__")
        )
        yield user


@contextmanager
def created(lab: Lab, folder: Path, hosts: Sequence[str]) -> Iterator[User]:
    """Return such a user after `tandem new` for the first host."""
    with installed(lab, folder, hosts) as user:
        user.new(lab, user.hosts[0])
        yield user


def change(user: Controller, edit: Callable[[dict[str, Any]], object]) -> None:
    """Change the services of the catalog."""
    catalog = yaml.safe_load((user.folder / CATALOG).read_text())
    edit(catalog["services"])
    (user.folder / CATALOG).write_text(yaml.safe_dump(catalog))


def request(lab: Lab, address: str, *options: str) -> str:
    """Send a request for the notes from `world`, and return the body of its response."""
    curl = ["curl", "-sSkf", "--retry", "10", "--resolve", f"{NAME}:443:{address}", *options]
    return lab.run("world", [*curl, f"https://{NAME}/notes/"], check=True, timeout=120).stdout


def notes(lab: Lab, address: str) -> list[str]:
    """Return the notes."""
    return list(json.loads(request(lab, address)))


def moment(lab: Lab, host: str) -> str:
    """Make a backup on a host, and return a time after it."""
    lab.run(
        host, "systemctl reset-failed tandem-backup; systemctl start tandem-backup", timeout=600, check=True
    )
    found = int(time.time()) + 1
    time.sleep(2)
    return time.strftime("%F %T", time.gmtime(found))
