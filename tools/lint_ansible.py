"""Run ansible-lint, with one syntax check for all playbooks and roles. Usage: `python -m tools.lint_ansible [OPTIONS]`

By itself, ansible-lint starts ansible-playbook for each of them, which takes minutes. If the common check fails, it
still does so, and names the files. All rules apply as they are.
"""

from __future__ import annotations

import json
import subprocess
import tempfile
from collections.abc import Callable
from unittest import mock

from ansiblelint.__main__ import _run_cli_entrypoint
from ansiblelint.errors import MatchError
from ansiblelint.file_utils import Lintable
from ansiblelint.runner import Runner

check_each = Runner._map_syntax_check_workers


def are_valid(files: list[Lintable], environment: dict[str, str]) -> bool:
    """Return whether ansible-playbook accepts the syntax of all these playbooks and roles."""
    playbooks = [str(file.path) for file in files if file.kind == "playbook"]
    imports = [{"import_role": {"name": str(file.path)}} for file in files if file.kind == "role"]
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as roles:
        json.dump([{"hosts": "localhost", "tasks": imports}], roles)
        roles.flush()
        command = ["ansible-playbook", "--syntax-check", *playbooks, roles.name]
        done = subprocess.run(command, env=environment, input="", capture_output=True, check=False)
    return done.returncode == 0


def check_together(
    runner: Runner, check: Callable[[Lintable], list[MatchError]], files: list[Lintable]
) -> list[list[MatchError]]:
    """Return the syntax errors of the files."""
    return [] if are_valid(files, runner.app.runtime.environ) else check_each(runner, check, files)


if __name__ == "__main__":
    with mock.patch.object(Runner, "_map_syntax_check_workers", check_together):
        _run_cli_entrypoint()
