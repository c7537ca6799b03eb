"""Nulls in templates: errors and warnings in the collection's own, warnings or nothing in those of users."""

import pytest
from ansible.errors import AnsibleActionFail
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.utils.display import Display
from ansible_collections.tandem.platform.plugins.plugin_utils.actions import rendering

VARIABLES = {"nothing": None, "alias": trust_as_template("{{ nothing }}"), "word": "a"}


@pytest.fixture
def render(monkeypatch, tmp_path):
    """Render a template of the collection, or with `own=False` of somebody else."""
    (tmp_path / "part.j2").write_text(
        "{% macro empty() %}{% endmacro %}{% macro plus(x) %}+{{ x }}{% endmacro %}"
    )

    def run(text, own=True, secret=False):
        monkeypatch.setattr(rendering, "COLLECTION", tmp_path if own else tmp_path / "elsewhere")
        templar = Templar(loader=DataLoader(), variables={})
        return rendering.render(templar, text, f"{tmp_path}/x.j2", [str(tmp_path)], VARIABLES, secret)

    return run


@pytest.fixture
def warnings(monkeypatch):
    """The warnings that users see."""
    found = []
    monkeypatch.setattr(Display, "warning", lambda _, text: found.append(text))
    return found


@pytest.mark.parametrize(
    ("template", "before", "output"),
    [
        ("port {{ 'of ' ~ nothing }}", "of", "port of None"),
        ("{{ ['a', nothing] | join(' ') }}.", "a", "a None."),
    ],
)
def test_null_joined_to_text(render, warnings, template, before, output):
    with pytest.raises(AnsibleActionFail) as refused:
        render(template)
    assert f"x.j2 writes `None` after `{before}`, because a value is null" in str(refused.value)
    assert render(template, own=False) == output
    assert warnings == [str(refused.value)]


@pytest.mark.parametrize(
    ("template", "before", "output"),
    [
        ("first\nport = {{ nothing }}\n", "port =", "first\nport = \n"),
        ("port = {{ alias }}\n", "port =", "port = \n"),
        ("{% import 'part.j2' as part %}x{{ part.plus(nothing) }}", "+", "x+"),
    ],
)
def test_null_left_out(render, warnings, template, before, output):
    """A role's variable may be null on purpose, for example to remove a limit of a unit."""
    assert render(template) == output
    assert len(warnings) == 1
    assert f"x.j2 writes nothing after `{before}`, because a value is null" in warnings[0]
    assert render(template, own=False) == output
    assert len(warnings) == 1


def test_secret_files_are_not_quoted(render, warnings):
    render("password=hunter{{ nothing }}2", secret=True)
    assert len(warnings) == 1
    assert "hunter" not in warnings[0]


@pytest.mark.parametrize(
    ("template", "output"),
    [
        ("x{{ 'a' if nothing }}", "x"),
        ("x{{ nothing or '' }}{{ word ~ 1 }}{{ ['None', 1] | join('-') }}", "xa1None-1"),
        ("x{% if nothing is none and alias is none %}y{% endif %}", "xy"),
        ("{% import 'part.j2' as part %}x{{ part.empty() ~ 'y' }}{{ part.empty() }}", "xy"),
    ],
)
def test_null_as_a_value(render, warnings, template, output):
    assert render(template) == render(template, own=False) == output
    assert warnings == []
