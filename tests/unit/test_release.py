"""Versions tell commits apart, and a release needs suites that have passed."""

import itertools
import subprocess

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import (
    collection_version,
    for_python,
    is_older,
)
from packaging.version import Version

from tests.suites.record import FILE, Passed, Record
from tests.suites.table import SUITES
from tools import release
from tools.release import git

ORDER = ["0.2.0", "0.4.0-dev.20261230000000+gf1", "0.4.0-dev.20270101000000+ga1", "0.4.0", "0.10.0-dev"]
version_of = collection_version.__wrapped__


@pytest.mark.parametrize(("first", "second"), list(itertools.combinations(ORDER, 2)))
def test_the_order_of_versions(first, second):
    assert is_older(first, second) and not is_older(second, first)
    assert Version(for_python(first)) < Version(for_python(second))


@pytest.mark.parametrize("other", ["0.3.0", "0.3.0-dev"])
def test_a_version_of_an_unknown_commit_is_not_refused(other):
    stamped = "0.3.0-dev.20261230000000+gf1"
    assert not is_older(stamped, other) and not is_older(other, stamped)


def commit(root):
    git(root, "add", "--all")
    git(root, "commit", "--quiet", "--allow-empty", "--message=Change")


@pytest.fixture
def checkout(tmp_path):
    """A repository in which all suites but `vm` have passed."""
    git(tmp_path, "init", "--quiet")
    git(tmp_path, "config", "user.name", "Ann")
    git(tmp_path, "config", "user.email", "ann@example.org")
    (tmp_path / "galaxy.yml").write_text("name: platform\nversion: 1.2.0-dev\n")
    (tmp_path / "CHANGELOG.md").write_text("# Changelog\n\n## 1.2.0 (unreleased)\n\n- A change.\n")
    (tmp_path / FILE).parent.mkdir(parents=True)
    (tmp_path / FILE).touch()
    commit(tmp_path)
    record = Record(tmp_path)
    passed = Passed(record.head(), "2026-01-31", 1, 0.5)
    for suite in (suite for suite in SUITES if suite.name != "vm"):
        record.write(suite.name, passed)
    commit(tmp_path)
    return tmp_path


def test_each_commit_has_its_version(checkout, monkeypatch):
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2099-01-31T23:59:59+03:00")
    before = version_of(checkout)
    commit(checkout)
    assert version_of(checkout) == f"1.2.0-dev.20990131205959+g{Record(checkout).head()}"
    assert is_older(before, version_of(checkout))


def test_a_copy_inside_a_project_does_not_take_its_commit(checkout):
    (checkout / "copy").mkdir()
    (checkout / "copy/galaxy.yml").write_text("version: 1.2.0-dev\n")
    assert version_of(checkout / "copy") == "1.2.0-dev"


def test_a_release(checkout):
    built = []
    assert (
        release.release(checkout, lambda root, version: built.append((version, version_of(root)))) == "v1.2.0"
    )
    assert built == [("1.2.0", "1.2.0")]
    assert git(checkout, "show", "v1.2.0:galaxy.yml").endswith("version: 1.2.0")
    assert "unreleased" not in git(checkout, "show", "v1.2.0:CHANGELOG.md")
    assert version_of(checkout).startswith("1.3.0-dev.")
    assert "## 1.3.0 (unreleased)\n\n## 1.2.0 (20" in git(checkout, "show", "HEAD:CHANGELOG.md")


def test_no_release_with_changes_or_a_suite_that_is_due(checkout):
    (checkout / "roles/haproxy").mkdir(parents=True)
    (checkout / "roles/haproxy/new.yml").touch()
    with pytest.raises(release.NotReady, match="commit them"):
        release.release(checkout)
    commit(checkout)
    with pytest.raises(release.NotReady, match="role-haproxy"):
        release.release(checkout)


def test_a_failed_build_leaves_nothing(checkout):
    def fail(*_):
        raise subprocess.CalledProcessError(1, "build")

    with pytest.raises(subprocess.CalledProcessError):
        release.release(checkout, fail)
    assert git(checkout, "status", "--porcelain") == git(checkout, "tag") == ""
