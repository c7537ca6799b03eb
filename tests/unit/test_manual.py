"""The form of the manual, and the references to it."""

import re
import subprocess
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.reference import all_keys
from click.testing import CliRunner

from tandem_cli.commands import main, reference
from tests.support.commands import pages
from tests.support.playbook import ROOT

README_BYTES, PROCEDURE_BYTES = 7_000, 8_000
# A change of these restarts services of users, so they keep the paths that they were written with.
ON_HOSTS = re.compile(r"roles/\w+/(files|templates|tasks)/|plugins/module_utils/|dashboards/|sdk/src/")
NOT_CHECKED = ("tests/unit/", "molecule/")  # released versions, and invented paths
IN_A_CHECKOUT = ("whole-system",)  # readers of other pages may have only the command
MENTION = re.compile(r"(?<![\w/])(?:\.\./)*(docs/[\w/-]+\.md)")
CODE = re.compile(r"(?ms)^```.*?^```")


def each_page(*folders):
    found = [path for path in pages() if not folders or path.parent.name in folders]
    return pytest.mark.parametrize("page", found, ids=lambda path: f"{path.parent.name}/{path.stem}")


def docs(key):
    return CliRunner().invoke(main, ["docs", key]).output


def test_the_readme_is_short():
    assert (ROOT / "README.md").stat().st_size <= README_BYTES


@each_page("tutorial", "how-to")
def test_procedures_are_short(page):
    assert page.stat().st_size <= PROCEDURE_BYTES


def test_no_two_pages_have_the_same_name():
    names = [path.stem for path in reference.pages().values()]
    assert sorted(names) == sorted(set(names))


@each_page()
def test_one_sentence_per_line_and_named_columns(page):
    text = CODE.sub("", page.read_text())
    prose = re.sub(r'(?m)^[|#].*|^ *\d+\. |`[^`\n]*`|"[^"\n]*"', "X", text)
    assert re.findall(r".*[.?!]\** [A-Z].*", prose) == []
    assert [head for head in re.findall(r"(?m)^(.*)\n\|---", text) if "| |" in head] == []


@each_page("tutorial", "how-to", "runbooks")
def test_procedures_need_neither_ansible_nor_make(page):
    found = re.findall(r"(?m)(?:^|`)(?:ansible(?:-\w+)?|make)[ `].*", page.read_text())
    assert found == [] or page.stem in IN_A_CHECKOUT


def test_mentioned_pages_exist():
    names = subprocess.check_output(["git", "grep", "-Il", "docs/"], cwd=ROOT, text=True).splitlines()
    missing = [
        f"{name}: {page}"
        for name in names
        if not name.startswith(NOT_CHECKED)
        for page in MENTION.findall((ROOT / name).read_text())
        if not (ROOT / page).is_file() and not (ON_HOSTS.match(name) and docs(page).startswith("# "))
    ]
    assert missing == []


def test_each_program_on_the_hosts_is_described():
    """By its name, or by that of its package."""
    names = subprocess.check_output(["git", "ls-files", "roles/*/files/*"], cwd=ROOT, text=True).splitlines()
    programs = {
        Path(*path.parts[:4]) for path in map(Path, names) if path.suffix in ("", ".py", ".sh", ".erl")
    }
    assert programs
    for program in programs:
        text = (ROOT / program.with_name("README.md")).read_text()
        assert re.search(rf"`{re.escape(program.name)}/?`", text), program


def test_the_files_of_the_tour_exist():
    text = (ROOT / "docs/contributing/tour.md").read_text()
    names = re.findall(r"`((?:src|playbooks|plugins|roles|tests|meta)/[a-z_./0-9]+)`", text)
    assert names
    assert [name for name in names if not (ROOT / name).exists()] == []


def test_the_descriptions_of_keys_lead_to_pages():
    texts = "\n".join(reference.key_text(name, key) for name, key in all_keys().items())
    named = set(re.findall(r"More: tandem docs (\S+)", texts))
    assert "how-to/redis" in named
    assert [name for name in named if not docs(name).startswith("# ")] == []
