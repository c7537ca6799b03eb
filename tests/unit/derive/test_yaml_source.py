"""Values that YAML changes reach the process as they are written, read with Ansible's own loader."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.tandem.platform.plugins.plugin_utils.model.plain import Plainer
from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Problem, Report, text_of

CATALOG = """\
---
x-env: &common {START: 12:30}
other: 3.10
services:
  web:
    port: 5000
    environment:
      <<: *common
      VERSION: 3.10
      MODE: 022
      COUNTRY: NO
      PHONE: +4930123
      DAY: 2026-01-02 03:04:05
      DEBUG: true
      FAR: {far}
      QUOTED: "1.10"
      NOTHING:
      LINES: |
        a
        b
"""
EXPECTED = {
    "START": "12:30",
    "VERSION": "3.10",
    "MODE": "022",
    "COUNTRY": "NO",
    "PHONE": "+4930123",
    "DAY": "2026-01-02 03:04:05",
    "DEBUG": "true",
    "FAR": "1_0.50",
    "QUOTED": "1.10",
    "NOTHING": None,
    "LINES": "a\nb\n",
}


def read(path):
    loaded = DataLoader().load_from_file(str(path), trusted_as_template=True)
    report = Report()
    # Ansible returns the variable itself, with its place.
    plainer = Plainer(lambda value: loaded["other"] if value == "{{ other }}" else value, ValueError, report)
    return plainer.plain("services", loaded["services"]), report


@pytest.fixture
def catalog(tmp_path):
    path = tmp_path / "services.yml"
    path.write_text(CATALOG.replace("{far}", "1_0.50"))
    return path


@pytest.mark.parametrize(("start", "end"), [("", "\n"), ("\ufeff", "\r\n")])
def test_values_stay_as_they_are_written(catalog, start, end):
    catalog.write_bytes((start + catalog.read_text().replace("\n", end)).encode())
    services, report = read(catalog)
    assert services["web"] == {"port": 5000, "environment": EXPECTED}
    (notice,) = report.warnings
    assert notice.startswith("services.web.environment.COUNTRY: YAML reads this word as true or false")


def test_the_text_of_another_variable_is_kept(catalog):
    catalog.write_text(CATALOG.replace("{far}", '"{{ other }}"'))
    assert read(catalog)[0]["web"]["environment"]["FAR"] == "3.10"


def test_a_text_that_is_lost_is_named(catalog, monkeypatch):
    loaded = DataLoader().load_from_file(str(catalog))
    catalog.write_text("$ANSIBLE_VAULT;1.1;AES256\n00\n")
    report = Report()
    services = Plainer(lambda value: value, ValueError, report).plain("services", loaded["services"])
    assert services["web"]["environment"]["VERSION"] == 3.1
    assert {notice.partition(": ")[0].rpartition(".")[2] for notice in report.warnings} == {
        *("VERSION", "COUNTRY", "DAY", "DEBUG", "FAR"),
    }
    assert all('Next: put it in quotes, as in "3.10"' in notice for notice in report.warnings)


def test_problems_name_file_and_line(catalog, monkeypatch):
    monkeypatch.chdir(catalog.parent)
    _, report = read(catalog)
    problems = [
        Problem("services.web.port", "a", "b"),
        Problem("services.web.hosts[0]", "a", "b"),
        Problem("x", "a", "b"),
    ]
    assert text_of(problems, report.places).splitlines()[1:] == [
        *("1. services.web.hosts[0]: a", "    fix: b", "    in: services.yml:5"),
        *("2. services.web.port: a", "    fix: b", "    in: services.yml:6"),
        *("3. x: a", "    fix: b"),
    ]
