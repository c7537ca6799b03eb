# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Packages that Tandem downloads when a release needs them. None of them has dependencies.

gunicorn serves applications whose lock lacks it, pip builds wheels on hosts, and py-rattler installs runtimes.
"""

from __future__ import annotations

from pathlib import Path

from ...projects.requirements_lock import Lock, parse_lock
from ...projects.target import Target

LOCK = Path(__file__).with_name("own-requirements.lock")


def locked(name: str) -> Lock:
    """Return a lock with one of them."""
    lock = parse_lock(LOCK.read_text(encoding="utf-8"), Target(), LOCK.parent)
    return Lock(tuple(pin for pin in lock.pins if pin.name == name), ())
