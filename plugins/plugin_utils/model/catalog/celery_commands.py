# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which commands start Celery's scheduler."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import takewhile

# Options of `celery` itself that have a value: what follows them is not the subcommand.
WITH_VALUE = frozenset(
    {"-A", "--app", "-b", "--broker", "--result-backend", "--loader", "--config", "--workdir"}
)
SHELL_OPERATORS = frozenset({"&&", "||", ";", "|", "&"})


def celery_scheduler(command: Sequence[str]) -> str:
    """Return ``beat`` for a command that starts Celery's scheduler, ``worker`` for a worker that contains it."""
    # Also in `sh -c "celery beat"`.
    words = [word for text in command for word in text.split()]
    names = [word.rpartition("/")[2] for word in words]
    if "celery" not in names:
        return ""
    rest = iter(words[names.index("celery") + 1 :])
    for word in rest:
        if word in WITH_VALUE:
            next(rest, None)
        elif not word.startswith("-"):
            if word == "worker" and {"-B", "--beat"} & _until_operator(rest):
                return word
            return word if word == "beat" else ""
    return ""


def _until_operator(words: Iterable[str]) -> set[str]:
    return set(takewhile(lambda word: word not in SHELL_OPERATORS, words))
