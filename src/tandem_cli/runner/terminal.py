"""Connect this terminal to a program on a host."""

from __future__ import annotations

import json
import subprocess
import sys
from typing import Any, NoReturn

from tandem_cli.runner.running import execute
from tandem_cli.runner.secret_files import private_file


def connect_terminal(playbook: str, options: dict[str, Any], **variables: Any) -> NoReturn:
    """Let a playbook write the command into the file `terminal`, run that, and exit with its exit code."""
    with private_file() as file:
        code = execute(playbook, options, plays=False, terminal=str(file), **variables)
        connect = json.loads(file.read_text(encoding="utf-8") or "[]")
    if code or options["check"]:
        sys.exit(code)
    sys.exit(subprocess.run(connect, check=False).returncode)
