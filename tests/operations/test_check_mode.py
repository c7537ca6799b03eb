"""The playbooks of docs/reference/playbooks.md that make changes work in check mode, as they are written there."""

import re
import shlex

import pytest

from tests.support.cluster import standby
from tests.support.commands import documented, playbook_of
from tests.support.documented_commands import REFUSED, arguments
from tests.support.playbook import playbook

pytestmark = [pytest.mark.lab("small", keeps=True), pytest.mark.independent]

READING = re.compile(r"\.(api_clients|backups|config|doctor|secrets|status)\b|verb=(ps|logs)")
# Other suites run the first two in check mode. The others need the shop: tests/upgrade/test_5_commands.py runs them.
ELSEWHERE = {"site", "restore_database", "dead_letters", "rabbitmq_restart", "rotate_signing_key"}
SERVICES = re.compile(r"\b(orders,products|orders|users)\b")
COMMANDS = sorted(
    command
    for command in documented()
    if not READING.search(command) and playbook_of(command).stem not in ELSEWHERE
)


@pytest.mark.parametrize("command", COMMANDS)
def test_documented_command(lab, command):
    words = arguments(re.sub(r"\bNODE\b", standby(lab), command))
    refusal = next(
        (text for start, text in REFUSED.items() if shlex.join(words).startswith(f"tandem.platform.{start}")),
        "",
    )
    run = playbook(*(SERVICES.sub("notes", word) for word in words), "--check")
    assert (run.rc != 0) == bool(refusal) and SERVICES.sub("notes", refusal) in run.output, run.output[-3000:]
