"""The steps of each action. Their order makes an interruption after any of them safe."""

from __future__ import annotations

from collections.abc import Callable

from . import rules
from .local import Local
from .rules import Action, Place, Row


def act(action: Action, place: Place, row: Row | None, local: Local, commit: Callable[[Row], bool]) -> bool:
    """Do an action, and return whether it is done. `commit` replaces `row`, and returns whether it has.

    Raises OSError, and what `commit` raises.
    """
    if action is Action.FOLLOW:
        local.follow(row.holder if row else "")
        return True
    if action is Action.CONFIRM and not local.require_replica():
        return False
    if action is Action.HAND_OVER:
        if not local.pause():
            return False
        local.follow(place.peer)
    new = rules.next_row(action, place, row, local.notes)
    if not commit(new):
        return False
    local.note(rules.after_commit(place, new))
    if action is Action.LEAD:
        local.lead()
    return True
