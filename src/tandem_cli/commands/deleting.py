"""Commands that delete data: they show what the hosts say about it before they ask."""

from __future__ import annotations

import sys
from typing import Any, NoReturn

from tandem_cli.commands import common
from tandem_cli.runner.running import execute, run


def delete(playbook: str, question: str, options: dict[str, Any], **variables: Any) -> NoReturn:
    """Run a playbook, and exit. A person first sees its messages from a run in check mode, and is asked."""
    asks = common.has_terminal() and not (options["yes"] or options["check"])
    if asks and (code := execute(playbook, {**options, "check": True}, plays=False, **variables)):
        sys.exit(code)
    common.confirm(question, options)
    run(playbook, options, **variables)
