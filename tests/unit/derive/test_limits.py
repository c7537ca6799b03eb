"""Aliases, nesting and variables have limits. Beyond them, the refusal names the place; without them, these hang."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model import plain
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.env_files import read_env_file
from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Report
from click.testing import CliRunner

from tandem_cli import commands
from tandem_cli.runner import running, yaml_limits

ROOT = Path(__file__).resolve().parents[3]


def levels(first, form):
    """Return YAML in which each line has the one before ten times."""
    lines = (f"a{n}: &a{n} " + form % ", ".join([f"*a{n - 1}"] * 10) for n in range(1, 10))
    return "\n".join([f"a0: &a0 {first}", *lines, "services: {web: {command: *a9}}"])


TOO_LARGE = {
    "aliases": (levels("[x]", "[%s]"), 6, "200000 values"),
    "merges": (levels("{x: 1}", "{<<: [%s]}"), 6, "200000 values"),
    "long text": (levels("x" * 100_000, "[%s]"), 4, "200000 values"),
    "itself": ("a: 1\nservices: &all {web: {command: *all}}", 2, "contains itself"),
    "nesting": ("a: 1\nservices: " + "[" * 100_000 + "]" * 100_000, 2, "100 levels"),
    "nested aliases": (
        "a0: &a0 x\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}]\n" for n in range(200)),
        101,
        "100 levels",
    ),
}


@pytest.mark.parametrize("name", TOO_LARGE)
@pytest.mark.parametrize("file", ["hosts.yml", "group_vars/all/services.yml", "host_vars/node1"])
def test_tandem_refuses_a_file_before_ansible_reads_it(tmp_path, monkeypatch, file, name):
    text, line, cause = TOO_LARGE[name]
    (tmp_path / "shop" / file).parent.mkdir(parents=True)
    (tmp_path / "shop" / file).write_text(text)
    (tmp_path / "ansible.cfg").write_text("[defaults]\ninventory = shop\n")
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("ANSIBLE_INVENTORY", raising=False)
    monkeypatch.delenv("ANSIBLE_CONFIG", raising=False)
    monkeypatch.setattr(running, "new_log", lambda _: pytest.fail("a playbook starts"))
    result = CliRunner().invoke(commands.main, ["config"])
    assert result.exit_code == 1
    assert result.output.startswith(f"shop/{file}:{line}: ") and cause in result.output


def test_large_real_files_and_files_of_other_kinds_pass(tmp_path):
    shared = "x: &x {" + ", ".join(f"NAME_{number}: value" for number in range(100)) + "}\n"
    (tmp_path / "a.yml").write_text(shared + "".join(f"s{number}: {{<<: *x}}\n" for number in range(500)))
    (tmp_path / "hosts").write_text("[app]\nnode1 a=*b\n")
    (tmp_path / "b.yml").write_bytes(b"a: *unknown\nb: \xff")
    assert list(yaml_limits.errors([tmp_path, tmp_path / "missing"])) == []


def test_both_checks_have_the_same_limits():
    assert (yaml_limits.MAX_DEPTH, yaml_limits.MAX_VALUES) == (plain.MAX_DEPTH, plain.MAX_VALUES)


@pytest.mark.parametrize("name", ["aliases", "long text", "itself"])
def test_the_validation_stops_at_the_limit(name):
    report = Report()
    with pytest.raises(plain.TooLarge):
        services = yaml.safe_load(TOO_LARGE[name][0])["services"]
        plain.Plainer(lambda value: value, ValueError, report).plain("services", services)
    assert [problem.where for problem in report.problems] == ["services.web.command"]


def test_a_playbook_names_file_and_line(tmp_path):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(TOO_LARGE["itself"][0])
    (tmp_path / "hosts.yml").write_text(json.dumps({"platform": {"hosts": {"a": None, "b": None}}}))
    done = subprocess.run(
        [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-c",
            "local",
            "-i",
            tmp_path,
            "playbooks/validate.yml",
        ],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": f"{ROOT}/ansible.cfg"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert "services.web.command: has more than 100 levels" in done.stdout
    assert "group_vars/all.yml:2" in done.stdout


def doubling(first):
    return {"A0": first} | {f"A{n + 1}": f"${{A{n}}}${{A{n}}}" for n in range(40)}


def env_text(values):
    return "".join(f"{name}={value}\n" for name, value in values.items())


ENV_FILES = {
    "doubling": (env_text(doubling("12345678")), 15, "128 KiB"),
    "long": ("A=1\nB='" + "é" * 70_000 + "'", 2, "128 KiB"),
    "repeated": ("A=" + "x" * 100_000 + "\nB=" + "$A" * 60_000, 2, "128 KiB"),
    "many": ("A=" + "x" * 100_000 + "\n" + "B=$A\n" * 100_000, 63, "6 MiB"),
    "nested": ("A=" + "${B:-" * 5000 + "}" * 5000, 1, "50 levels"),
    "open": ("A=" + "${" * 60_000, 1, "50 levels"),
}


@pytest.mark.parametrize("name", ENV_FILES)
def test_an_env_file_is_refused_at_its_first_line_beyond_a_limit(name):
    text, line, cause = ENV_FILES[name]
    (problem,) = read_env_file(text).problems
    assert problem.line == line and cause in problem.what


def test_large_env_files_are_read():
    values = {f"A{number}": '"a\nb"' for number in range(20_000)} | {"LONG": "x" * (128 * 1024 - 6)}
    found = read_env_file(env_text(values))
    assert found.problems == [] and found.values == {name: text.strip('"') for name, text in values.items()}


ENVIRONMENTS = {
    "doubling": (doubling("1234567890" * 100), "A8", "128 KiB"),
    "doubling nothing": (doubling(""), "A16", "100000 references"),
    "long": ({"A": "x" * 200_000}, "A", "128 KiB"),
    "nested": ({"A": "${B:-" * 5000 + "}" * 5000}, "A", "50 levels"),
    "chain": ({f"A{n}": f"${{A{n + 1}}}" for n in range(2000)}, "A0", "50 levels"),
}


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_a_variable_of_the_catalog_is_refused(case, name):
    case.services["users"]["environment"], variable, cause = ENVIRONMENTS[name]
    problem = next(one for one in case.problems if one.where.startswith("services.users."))
    assert problem.where == f"services.users.environment.{variable}" and cause in problem.what


def test_a_chain_within_the_limit_is_accepted(case):
    case.services["users"]["environment"] = {f"A{n}": f"${{A{n + 1}}}" for n in range(50)} | {"A50": "end"}
    assert case.problems == []
