"""The alert rules, their tests and promtool."""

import pytest

from tools import host_packages


@pytest.fixture(scope="session")
def promtool():
    """The program that checks rules, of the hosts' packages."""
    return str(host_packages.ensure() / "usr/bin/promtool")
