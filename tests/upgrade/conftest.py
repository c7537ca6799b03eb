"""A new lab is deployed by an earlier version, with its own inventory, and then by this one, while users order.

Before the first deployment, the function `configure` of a test file returns further variables of the inventory. Before
the upgrade, its function `store` stores data; the fixture `stored` is what that returned.
"""

from __future__ import annotations

import shutil
import subprocess
import time
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from types import ModuleType
from typing import Any

import pytest
import yaml

from lab import Lab
from tests.support.load import Load
from tests.support.playbook import ROOT, Run
from tests.support.versions import Version, installed_releases, unpack

FOLDER = ROOT / ".cache" / "upgrade"
# The released commits, by the format in which they store data.
FORMATS = {1: "ed14efa", 2: "99bccd7d", 3: "8382da88"}


def pytest_addoption(parser):
    parser.addoption("--deployed", metavar="COMMIT", default=FORMATS[3], help="the earlier version")


def pytest_collection_modifyitems(config, items):
    """Deselect the tests of the formats after that of the earlier version."""
    for number, commit in FORMATS.items():
        command = ["git", "merge-base", "--is-ancestor", config.getoption("--deployed"), commit]
        if subprocess.run(command, cwd=ROOT, check=False).returncode == 0:
            later = [item for item in items if item.get_closest_marker(f"format{number + 1}")]
            config.hook.pytest_deselected(items=later)
            items[:] = [item for item in items if item not in later]


def functions(request, name):
    """The functions with this name in the files of the selected tests, by file."""
    modules = dict.fromkeys(item.module for item in request.session.items)
    return {module: getattr(module, name) for module in modules if hasattr(module, name)}


@dataclass(frozen=True)
class Upgrade:
    """The run of this version, the orders of users meanwhile, and what was stored before, by test file."""

    run: Run
    load: Load
    stored: Mapping[ModuleType, Any]
    new_releases: set[str]


@pytest.fixture(scope="session")
def project(request):
    """The earlier version, which is also the project: its inventory, its catalog and its applications."""
    folder = FOLDER / "project"
    shutil.rmtree(folder, ignore_errors=True)
    unpack(request.config.getoption("--deployed"), folder)
    return folder


@pytest.fixture(scope="session")
def lab(project):
    """New hosts."""
    lab = Lab([project / "inventories/lab/hosts.yml"])
    lab.discard()
    lab.up(with_packages=True)
    return lab


@pytest.fixture(scope="session")
def earlier(request, lab, project):
    """The earlier version, with which the lab is deployed."""
    version = Version(project, project / "inventories/lab")
    version.verify()
    variables = {"services_override": {}}
    with ExitStack() as stack:
        stack.callback(Version(ROOT, version.inventory).publish_packages)
        version.publish_packages()
        for configure in functions(request, "configure").values():
            more = configure(lab, version, stack)
            variables["services_override"] |= more.pop("services_override", {})
            variables |= more
        (version.inventory / "group_vars/all/upgrade.yml").write_text(yaml.safe_dump(variables))
        run = version.play("site", log=FOLDER / "earlier.log")
        print(f"deployed in {run.seconds:.0f} s")
        yield version


@pytest.fixture(scope="session")
def upgrade(request, lab, earlier):
    """Deploy this version under load."""
    stored = {module: store(lab, earlier) for module, store in functions(request, "store").items()}
    Version(ROOT, earlier.inventory).publish_packages()
    before = installed_releases(lab)
    # Browsers wait while a switchover pauses writes; on a slow machine this takes more than the usual 5 s.
    # With more users, two slow cores leave so little to a starting process that systemd gives it up.
    with Load(
        lab, FOLDER / "load.log", seconds=3600, orders=0.2, reads=1, pages=0.2, users=3, patience=15
    ) as load:
        run = Version(ROOT, earlier.inventory).attempt("site", log=FOLDER / "upgrade.log", nice=10)
        time.sleep(5)
        load.stop()
    print(f"upgraded in {run.seconds:.0f} s, {sum(run.changed.values())} changes; {load.summary()}")
    return Upgrade(run, load, stored, installed_releases(lab) - before)


@pytest.fixture(scope="session")
def present(upgrade, earlier):
    """This version, with which the lab is deployed now."""
    assert upgrade.run.rc == 0, upgrade.run.output[-4000:]
    return Version(ROOT, earlier.inventory)


@pytest.fixture
def stored(request, present, upgrade):
    """What the test's file stored before the upgrade."""
    return upgrade.stored[request.module]
