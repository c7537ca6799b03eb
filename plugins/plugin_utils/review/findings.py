# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the review of a deployment finds, and what follows from it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

# notice: the run continues. question: it asks if it can. danger: it needs a confirmation. error: it stops.
Level = Literal["notice", "question", "danger", "error"]
CONFIRM = "To continue anyway: --yes (for ansible-playbook: -e assume_yes=true)"
# The option --yes of other commands than deployments answers only their own question.
CONFIRM_CHANGE = "To continue anyway: -e assume_yes=true"


@dataclass(frozen=True)
class Finding:
    """Something that an operator must know before a deployment, with its fix."""

    level: Level
    text: str


def lines(findings: Iterable[Finding], *levels: Level) -> list[str]:
    """Return the findings of these levels as the lines of a list."""
    return list(
        dict.fromkeys(f"- {found.text}" for level in levels for found in findings if found.level == level)
    )


def needs_confirmation(findings: Iterable[Finding], strict: bool) -> bool:
    """Return whether a run that can't ask has to stop. `strict`: the platform has `platform_confirm_changes`."""
    return any(found.level == "danger" or (strict and found.level == "question") for found in findings)
