"""Every test is in a suite, changes select suites, labs are shared, and only a pass of committed code is recorded."""

import pytest

from tests.suites import record as records
from tests.suites.__main__ import choose
from tests.suites.labs import LABS
from tests.suites.record import FILE, Passed, Record
from tests.suites.runner import NEW_VERSION, SAVED, Runner, lab_row
from tests.suites.table import EVERY_CHANGE, ROOT, SUITES, Suite

NGINX = Suite("role-nginx", ("test", "nginx"), ("molecule/nginx/",), "small", keeps=True)
DNS = Suite("role-dns", ("test", "dns"), ("molecule/dns/",), "small")


def git(folder, *words):
    return records.git(folder, "-c", "user.name=Ann", "-c", "user.email=ann@example.org", *words)


@pytest.fixture
def record(tmp_path):
    for name in (FILE, "galaxy.yml", "roles/nginx/main.yml", "roles/dns/main.yml"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"# {name}\n")
    for words in (["init"], ["add", "."], ["commit", "-m", "First"]):
        git(tmp_path, *words)
    return Record(tmp_path)


def run(record, suites, failing="", **options):
    """Run suites without a lab. Return their results, and the steps: such as `create small`, or a suite's subject."""
    steps = []

    def call(command, variables):
        steps.append(
            f"{command[-1]} {variables['TANDEM_LAB_KIND']}" if command[:-1] == SAVED else command[-1]
        )
        return steps[-1] != failing

    def is_saved(kind):
        return f"create {kind.name}" in steps and failing != f"create {kind.name}"

    runner = Runner(record, call=call, is_saved=is_saved, **options)
    return [runner.run(suite) for suite in suites], steps


@pytest.fixture(autouse=True)
def quick(monkeypatch, tmp_path):
    monkeypatch.setattr("tests.suites.runner.speed", lambda: 0.5)
    monkeypatch.setattr("tests.suites.runner.OUTPUTS", tmp_path / "outputs")


def test_every_test_is_in_a_suite():
    files = [str(path.relative_to(ROOT)) for path in ROOT.glob("tests/**/test_*.py")]
    covered = ("tests/unit/", "tests/roles/", *(path for suite in SUITES for path in suite.tests))
    assert [name for name in files if not name.startswith(covered)] == []
    assert len({suite.name for suite in SUITES}) == len(SUITES)


def test_the_table_and_the_record_name_what_exists():
    names = {suite.name for suite in SUITES}
    assert {suite.lab for suite in SUITES} <= {"", *LABS}
    assert [path for suite in SUITES for path in suite.tests if not (ROOT / path).exists()] == []
    targets = {line.partition(":")[0] for line in (ROOT / "Makefile").read_text().splitlines()}
    assert {suite.command[1] for suite in SUITES if suite.command[0] == "make"} <= targets
    assert {*Record(ROOT).read(), *EVERY_CHANGE} <= {*names, *map(lab_row, LABS)}


def test_a_change_makes_the_suites_of_its_component_due_until_they_pass(record, tmp_path):
    assert (record.due(NGINX), record.due(DNS)) == ("", "")
    (tmp_path / "roles/nginx/new.yml").touch()
    assert (record.due(NGINX), record.due(DNS)) == ("roles/nginx/new.yml", "")
    git(tmp_path, "add", ".")
    git(tmp_path, "commit", "-m", "Add")
    run(record, [NGINX, DNS])
    git(tmp_path, "mv", "roles/dns/main.yml", "roles/dns/other.yml")
    git(tmp_path, "commit", "-m", "Move")
    assert (record.due(NGINX), record.due(DNS)) == ("", "roles/dns/main.yml and 1 more")


def test_a_release_needs_a_pass_with_its_version(record, tmp_path):
    assert record.due(DNS, release=True)
    run(record, [DNS])
    assert not record.due(DNS, release=True)
    (tmp_path / "galaxy.yml").write_text("version: 2")
    assert record.due(DNS, release=True) and not record.due(DNS)


def test_a_suite_is_due_if_the_clone_lacks_its_commit(record):
    record.write(DNS.name, Passed("0123456789", "2026-01-01", 1, 0.5))
    assert "0123456789" in record.due(DNS)


def test_only_a_whole_pass_of_committed_code_is_recorded(record, tmp_path):
    run(record, [DNS], options=["-k", "one"])
    assert DNS.name not in record.read()
    (tmp_path / "roles/nginx/main.yml").write_text("changed")
    run(record, [DNS])
    assert DNS.name not in record.read()


def test_a_failure_names_a_commit_during_the_run(record, tmp_path, capsys):
    def fail(command, variables):
        if command == DNS.command:
            git(tmp_path, "commit", "--allow-empty", "-m", "Meanwhile")
        return command[:-1] == SAVED

    runner = Runner(record, call=fail, is_saved=lambda kind: True)
    assert [runner.run(NGINX), runner.run(DNS)] == ["failed", "failed"]
    output = capsys.readouterr().out
    assert f"role-dns: {NEW_VERSION}" in output and f"role-nginx: {NEW_VERSION}" not in output


@pytest.mark.parametrize(
    ("suites", "failing", "results", "steps"),
    [
        ([NGINX, DNS], "", ["passed", "passed"], "create small, keep small, nginx, keep small, dns"),
        ([DNS, NGINX], "", ["passed", "passed"], "create small, keep small, dns, restore small, nginx"),
        ([NGINX, DNS], "nginx", ["failed", "passed"], "create small, keep small, nginx, restore small, dns"),
        ([NGINX], "create small", ["no lab"], "create small"),
    ],
)
def test_a_lab_is_shared_only_after_a_suite_that_keeps_it_has_passed(record, suites, failing, results, steps):
    assert run(record, suites, failing) == (results, steps.split(", "))
    passed = {suite.name for suite, result in zip(suites, results, strict=True) if result == "passed"}
    assert set(record.read()) - {lab_row("small")} == passed


def test_a_lab_is_created_after_its_parent(record):
    _, steps = run(record, [Suite("alerts", ("test", "alerts"), lab="small-observed")])
    assert steps == ["create small", "create small-observed", "keep small-observed", "alerts"]
    assert set(record.read()) == {"alerts", lab_row("small"), lab_row("small-observed")}


def test_all_suites_run_by_lab_after_those_for_every_change():
    suites = choose([])
    assert {suite.name for suite in suites} == {suite.name for suite in SUITES} - {"vm"}
    assert {suite.name for suite in suites[: len(EVERY_CHANGE)]} == set(EVERY_CHANGE)
    labs = [suite.lab for suite in suites[len(EVERY_CHANGE) :] if suite.lab]
    assert labs == sorted(labs, key=list(LABS).index)
