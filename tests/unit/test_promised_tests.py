"""Each promise of the README and of the guarantees is in tests/suites/promises.yml, with tests that exist."""

import re

import pytest
import yaml

from tests.suites.table import ROOT

SECTIONS = yaml.safe_load((ROOT / "tests/suites/promises.yml").read_text())
GUARANTEES = "docs/explanation/guarantees.md"
# docs/contributing/measurements.md has their commands.
ONLY_FIGURES = {"Not tested", "Time of commands", "Memory and processor", "Throughput"}

each_section = pytest.mark.parametrize("entry", SECTIONS, ids=lambda entry: entry["section"])


def sections(page):
    return dict(re.findall(r"(?ms)^## ([^\n]+)\n(.*?)(?=^## |\Z)", (ROOT / page).read_text()))


def statements(text):
    """The sentences and rows of a section, without what introduces a table."""
    lines = re.sub(r"(?m)^.*\n\|---.*|^.*:$", "", text).splitlines()
    return [line.lstrip("|-* ") for line in lines if line]


def test_every_section_of_the_guarantees_is_listed():
    listed = {entry["section"] for entry in SECTIONS if entry["page"] == GUARANTEES}
    assert set(sections(GUARANTEES)) == listed | ONLY_FIGURES


@each_section
def test_the_table_has_what_the_page_says(entry):
    said = statements(sections(entry["page"])[entry["section"]])
    listed = (*entry["promises"], *entry.get("remarks", ()))
    assert [line for line in said if not line.startswith(listed)] == []
    assert [start for start in listed if not any(line.startswith(start) for line in said)] == []


@each_section
def test_the_tests_exist(entry):
    for promise, proof in entry["promises"].items():
        assert proof and set(proof) <= {"tests", "measured", "untested"}, promise
        for test in proof.get("tests", ()):
            file, name = test.split("::")
            assert f"def {name}(" in (ROOT / file).read_text(), test
