"""`tandem preview`: any name of a branch reaches the playbook as text."""

import json

import pytest

from tests.unit.cli.conftest import Playbook


def variables():
    return json.loads(Playbook.command[-1].removeprefix("--extra-vars="))


@pytest.mark.parametrize("branch", ["feature/cart", "корзина", "{{x}}", "$(id)", "a'b\"c"])
def test_a_branch_is_deployed_and_removed(run, branch):
    text = branch
    assert run("preview", branch, "--service", "shop", "--expires", "2").exit_code == 0
    assert Playbook.command[4] == "tandem.platform.preview"
    assert variables() == {"branch": text, "service": "shop", "days": 2}
    assert "services" in next(word for word in Playbook.command if word.startswith("--tags="))
    assert run("preview", branch, "--remove").exit_code == 0
    assert variables() == {"branch": text, "remove": True}


def test_without_a_branch_all_are_listed(run):
    assert run("preview").exit_code == 0
    assert Playbook.command[4:] == ["tandem.platform.previews"]


@pytest.mark.parametrize(
    "words", [["--remove"], [""], ["a", "--remove", "--expires", "1"], ["a", "--expires", "0"]]
)
def test_contradictions_are_refused(run, monkeypatch, words):
    monkeypatch.setattr(Playbook, "command", None)
    assert run("preview", *words).exit_code == 2
    assert Playbook.command is None
