"""These run on the lab that is up and deployed, with metrics and logs: `make console`."""

import pytest

from tests.support.cluster import undo_faults
from tests.support.console import chromium, console


@pytest.fixture(scope="session")
def address():
    with console() as found:
        yield found


@pytest.fixture(scope="session")
def page():
    with chromium() as found:
        found.set_default_timeout(60_000)
        yield found


@pytest.fixture(autouse=True)
def healed(lab):
    yield
    undo_faults(lab)
