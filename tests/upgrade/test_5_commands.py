"""The commands that the earlier documentation shows still run, in check mode."""

import re
import shlex

import pytest

from tests.support.documented_commands import REFUSED, arguments
from tests.support.playbook import ROOT

RELEASED = ROOT / "tests/unit/promises/released"
# Other tests keep dead letters until later, and have let the earlier log store crash some minutes ago.
EXPECTED = re.compile(
    r"alert (DeadLetters|LogsNotDelivered|UnitRestartsOften .*tandem-victoria-logs\.service)"
)


def commands():
    """Each documented playbook and verb, with the most options."""
    found = {}
    for file in RELEASED.glob("*/commands.txt"):
        for line in file.read_text().splitlines():
            program, *words = arguments(re.sub(r" -i inventory| --check", "", line))
            if program == "ansible-playbook":
                command = shlex.join(words).replace("follow=60", "follow=1")
                key = (words[0], *re.findall(r"verb=\w+", command))
                found[key] = max(found.get(key, ""), command, key=len)
    return found.values()


@pytest.mark.parametrize("command", commands(), ids=str)
def test_documented_command(present, command):
    name, *options = shlex.split(command.removeprefix("tandem.platform."))
    run = present.attempt(name, "--check", *options)
    if name == "status" and run.rc:
        problems = re.findall(
            r"^ +- (.+)", run.output.partition("Problems:\n")[2].partition("TASK [")[0], re.MULTILINE
        )
        assert problems and all(EXPECTED.match(line) for line in problems), run.output[-3000:]
        return
    refusal = next(
        (text for start, text in REFUSED.items() if command.startswith(f"tandem.platform.{start}")), ""
    )
    assert (run.rc != 0) == bool(refusal) and refusal in run.output, run.output[-3000:]
