"""Every test is in a suite, changes select suites, and only a pass of committed code is recorded."""

import subprocess

import pytest

from tests.suites.__main__ import NEW_LAB, NEW_VERSION, choose, run
from tests.suites.record import FILE, Passed, Record
from tests.suites.table import PRODUCT, ROOT, SUITES, Needs, Suite

NGINX = Suite("nginx", ("test", "nginx"), ("molecule/nginx/",), ("nginx",), Needs.SHOP)
DNS = Suite("dns", ("test", "dns"), (), ("dns",), Needs.SHOP)


def git(folder, *words):
    command = ["git", "-c", "user.name=Ann", "-c", "user.email=ann@example.org", *words]
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout


@pytest.fixture
def record(tmp_path):
    for name in (FILE, "roles/nginx/main.yml", "roles/dns/main.yml"):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(f"# {name}\n")
    for words in (["init"], ["add", "."], ["commit", "-m", "First"]):
        git(tmp_path, *words)
    return Record(tmp_path)


def succeed(command, needs):
    return True


def test_every_test_is_in_a_suite():
    optional = [suite for suite in SUITES if not suite.in_ci]
    left_out = []
    for path in ROOT.glob("tests/**/test_*.py"):
        name = str(path.relative_to(ROOT))
        in_ci = name.startswith("tests/unit/") or (
            path.parent.name == "e2e" and "mark.full" not in path.read_text()
        )
        if not (in_ci or path.parent.name == "roles" or any(name.startswith(one.paths) for one in optional)):
            left_out.append(name)
    assert left_out == []
    assert len({suite.name for suite in SUITES}) == len(SUITES)


def test_the_table_and_the_record_name_what_exists():
    files = git(ROOT, "ls-files").splitlines()
    product = "\n".join(name for name in files if name.startswith(PRODUCT))
    assert {word for suite in SUITES for word in suite.words if word not in product} == set()
    assert {
        path for suite in SUITES for path in suite.paths if not any(f.startswith(path) for f in files)
    } == set()
    targets = {line.partition(":")[0] for line in (ROOT / "Makefile").read_text().splitlines()}
    assert {suite.command[1] for suite in SUITES if suite.command[0] == "make"} <= targets
    assert set(Record(ROOT).read()) <= {suite.name for suite in SUITES}


@pytest.mark.parametrize(
    ("path", "selected", "other"),
    [
        ("roles/nginx/tasks/main.yml", {"role-nginx", "acme", "cdn"}, {"faults", "apps", "role-dns"}),
        (
            "plugins/plugin_utils/secrets/shared.py",
            {"upgrade-ed14efa", "e2e-two-controllers"},
            {"role-nginx"},
        ),
        ("sdk/src/tandem_common/events.py", {"apps", "e2e"}, {"kills"}),
        ("tests/faults/test_removed_wal.py", {"faults-removed-wal"}, {"faults", "faults-redis"}),
        ("tests/replace/conftest.py", {"replace-updates", "replace-all-nodes"}, {"faults"}),
        ("tests/replace/test_6_all_nodes.py", {"replace-all-nodes", "replace-redis"}, {"replace-host"}),
        ("tests/faults/results.py", {"faults", "faults-redis"}, {"replace-redis"}),
        ("roles/nginx/README.md", set(), {"role-nginx", "e2e"}),
    ],
)
def test_paths_select_suites(path, selected, other):
    names = {suite.name for suite in SUITES if suite.covers(path)}
    assert selected <= names and not other & names


def test_a_suite_is_due_until_it_passes_and_after_a_change(record, tmp_path):
    assert record.due(NGINX) and record.due(DNS)
    assert run([NGINX, DNS], record, call=succeed) == {"nginx": "passed", "dns": "passed"}
    assert (record.due(NGINX), record.due(DNS)) == ("", "")
    (tmp_path / "roles/nginx/new.yml").touch()
    assert (record.due(NGINX), record.due(DNS)) == ("roles/nginx/new.yml", "")
    git(tmp_path, "mv", "roles/dns/main.yml", "roles/main.yml")
    git(tmp_path, "commit", "-m", "Move")
    assert record.due(DNS) == "roles/dns/main.yml"


def test_a_pass_with_uncommitted_changes_is_not_recorded(record, tmp_path):
    (tmp_path / "roles/nginx/main.yml").write_text("changed")
    run([NGINX, DNS], record, call=succeed)
    assert list(record.read()) == ["dns"]


def test_a_failure_names_a_commit_during_the_run(record, tmp_path, capsys):
    def fail(command, needs):
        if command == DNS.command:
            git(tmp_path, "commit", "--allow-empty", "-m", "Meanwhile")
        return command in NEW_LAB

    assert run([NGINX, DNS], record, call=fail) == {"nginx": "failed", "dns": "failed"}
    output = capsys.readouterr().out
    assert f"dns: {NEW_VERSION}" in output and f"nginx: {NEW_VERSION}" not in output


def test_a_suite_is_due_if_the_clone_lacks_its_commit(record):
    record.write("dns", Passed("0123456789", "2026-01-01", 1))
    assert "0123456789" in record.due(DNS)


@pytest.mark.parametrize(
    ("failing", "results", "labs"),
    [
        (None, ["passed", "passed"], 1),
        (NGINX.command, ["failed", "passed"], 2),
        (NEW_LAB[-1], ["no lab", "no lab"], 2),
    ],
)
def test_suites_share_a_lab_until_one_fails(record, failing, results, labs):
    commands = []
    found = run([NGINX, DNS], record, call=lambda command, _: commands.append(command) or command != failing)
    assert list(found.values()) == results
    assert commands.count(NEW_LAB[-1]) == labs
    assert set(record.read()) == {name for name, result in found.items() if result == "passed"}


@pytest.mark.parametrize(("first", "labs"), [("replace-standby", 1), ("replace-restore", 2)])
def test_a_lab_that_has_lost_orders_is_not_used_again(record, first, labs):
    commands = []
    suites = choose([first, "e2e-faults"], record, only_due=False)
    run(suites, record, call=lambda command, _: commands.append(command) or True)
    assert commands.count(NEW_LAB[-1]) == labs


def test_no_suite_starts_after_the_time(record):
    assert run([DNS], record, minutes=-1, call=succeed) == {"dns": "not started"}


def test_the_suite_that_passed_longest_ago_is_first(record):
    record.write("e2e-weather", Passed(record.head(), "2026-02-01", 1))
    record.write("cdn", Passed(record.head(), "2026-01-01", 1))
    names = [suite.name for suite in choose([], record, only_due=False)]
    assert names.index("lint") < names.index("e2e-rollback") < names.index("cdn") < names.index("e2e-weather")
    assert set(names) == {suite.name for suite in SUITES} - {"vm"}
    assert {suite.name for suite in choose([], record, only_due=True)} == set(names) - {"e2e-weather", "cdn"}
