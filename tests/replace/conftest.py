"""Hosts are updated, replaced and restored while notes are written."""

from __future__ import annotations

from itertools import count
from pathlib import Path

import pytest

from tests.support import playbook
from tests.support.faults import wait_whole


@pytest.fixture(autouse=True)
def whole(lab):
    wait_whole(lab)


@pytest.fixture
def play(logs, request):
    """Run a playbook with variables; it must succeed."""
    number = count(1)

    def run(name, *variables):
        options = [word for variable in variables for word in ("-e", variable)]
        log = logs / f"{request.node.name}-{next(number)}-{Path(name).stem}.log"
        return playbook.play(name, *options, log=log, nice=10)

    return run
