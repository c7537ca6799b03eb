"""For the suites on a lab: their fixtures, and what follows a failed test."""

import os
import subprocess
from functools import partial
from pathlib import Path

import pytest

from lab import Lab
from tests.suites import saved
from tests.suites.labs import LABS
from tests.suites.table import OUTPUTS, ROOT, name_of
from tests.support.cluster import undo_faults
from tests.support.shop import visitor

FAILED = pytest.StashKey[pytest.Item | None]()


def outputs(path: Path) -> Path:
    """Return the folder for the outputs of a test file's suite."""
    folder = OUTPUTS / os.environ.get("TANDEM_SUITE", name_of(path))
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def write_journals(item):
    """Write the journal of each host to a file, also of those that are off."""
    for host in Lab(quiet=True).env()["hosts"]:
        name = f"{item.originalname}.{host}.journal"
        with (outputs(item.path) / name).open("w") as file:
            command = [ROOT / "lab/lab", "logs", host, "--output=short-precise", "--lines=30000"]
            subprocess.run(command, stdout=file, stderr=subprocess.STDOUT, check=False)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.failed and item.get_closest_marker("lab"):
        item.config.stash[FAILED] = item
        write_journals(item)
    return report


def pytest_runtest_setup(item):
    """A failed test may have damaged the lab. The next one gets the saved lab, or is skipped if it needs more."""
    if (failed := item.config.stash.get(FAILED, None)) is None:
        return
    if failed.path == item.path and not item.get_closest_marker("independent"):
        pytest.skip(f"it builds on {failed.name}, which has failed")
    if kind := os.environ.get("TANDEM_LAB_KIND"):
        saved.restore(LABS[kind])
    item.config.stash[FAILED] = None


@pytest.fixture(autouse=True)
def healed(request):
    """Undo the faults of a test."""
    marker = request.node.get_closest_marker("lab")
    lab = request.getfixturevalue("lab") if marker and marker.args[0] != "none" else None
    yield
    if lab:
        undo_faults(lab)


@pytest.fixture(scope="session")
def lab():
    """The running lab. Some suites make their own."""
    return Lab()


@pytest.fixture(scope="session")
def public_name(lab):
    return lab.env()["public_names"][0]


@pytest.fixture
def browser(lab):
    """Make a browser on `world` for an edge's address, or by DNS with None."""
    return partial(visitor, lab)


@pytest.fixture(scope="module")
def logs(request):
    """Where whole outputs go."""
    return outputs(request.path)
