"""What was deployed, to which release a rollback returns, and how long it stays."""

import json
import re
import subprocess
import time

import pytest
from ansible_collections.tandem.platform.plugins.filter.release_table import release_table
from ansible_collections.tandem.platform.plugins.module_utils.services import history
from ansible_collections.tandem.platform.plugins.plugin_utils.builds import deployer
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.rollbacks import (
    RollbackError,
    active,
    batch,
    notice,
    select,
)


def install(root, release, service="users"):
    folder = root / "services" / service / "releases" / release
    folder.mkdir(parents=True)
    (folder / "RELEASE").write_text(json.dumps({"service": service, "id": release, "scripts": {}}))


def deploy(root, moment, release, rejected=()):
    """Record a deployment as `tandem.platform.instances` does."""
    run = {"time": moment, "by": "alice@laptop", "commits": {"users": f"c-{release}"}, "rejected": {}}
    run["rejected"] = {"users": list(rejected)} if rejected else {}
    services = [
        {"name": "users", "release": release, "release_of": "users"},
        {"name": "users-relay", "release": release, "release_of": "users"},
    ]
    history.record_all(services, run, root)


@pytest.fixture
def host(tmp_path):
    """A host on which release b replaced a, which replaced old."""
    for moment, release in enumerate(["old", "aaa", "bbb"], start=1):
        install(tmp_path, release)
        deploy(tmp_path, moment, release)
    return tmp_path


def seen(root, deployed):
    return {"deployed": deployed, **history.summary("users", root)}


def test_only_another_release_is_recorded_and_parts_are_not(host):
    deploy(host, 9, "bbb")
    assert [item["release"] for item in history.read("users", host)] == ["old", "aaa", "bbb"]
    assert history.read("users-relay", host) == []


def test_the_list_of_deployments_is_limited(tmp_path):
    for moment in range(history.KEPT + 5):
        deploy(tmp_path, moment, f"r{moment}")
    found = history.read("users", tmp_path)
    assert (len(found), found[-1]["release"]) == (history.KEPT, f"r{history.KEPT + 4}")


def test_a_rollback_returns_to_the_release_before(host):
    target = select("users", "", {"app1": seen(host, "bbb")})
    assert (target.release, target.commit, target.rejected) == ("aaa", "c-aaa", ["bbb"])
    assert target.description == {"service": "users", "id": "aaa", "scripts": {}}


def test_a_second_rollback_goes_further_back_and_rejects_both(host):
    deploy(host, 4, "aaa", rejected=["bbb"])
    target = select("users", "", {"app1": seen(host, "aaa")})
    assert (target.release, target.rejected) == ("old", ["aaa", "bbb"])


def test_a_rollback_can_be_undone(host):
    deploy(host, 4, "aaa", rejected=["bbb"])
    assert select("users", "bb", {"app1": seen(host, "aaa")}).rejected == ["aaa"]


def test_a_release_that_failed_to_deploy_is_left(host):
    """Its migration failed: it is configured on the hosts, but was not recorded."""
    install(host, "ccc")
    assert select("users", "", {"app1": seen(host, "ccc")}).release == "bbb"


def test_a_release_that_did_not_start_is_skipped_until_it_starts(host):
    """One host noticed it; the code was corrected, and deployed as release ccc."""
    other = seen(host, "ccc")
    history.mark_failed("users", host)
    install(host, "ccc")
    deploy(host, 4, "ccc")
    hosts = {"app1": seen(host, "ccc"), "app2": other | {"installed": seen(host, "ccc")["installed"]}}
    assert select("users", "", hosts).release == "aaa"
    assert release_table({name: {"users": found} for name, found in hosts.items()})[2].endswith(
        "did not start"
    )
    deploy(host, 5, "bbb")
    deploy(host, 6, "ccc")
    assert select("users", "", {"app1": seen(host, "ccc")}).release == "bbb"


@pytest.mark.parametrize(
    ("entry", "hosts"),
    [
        ({"port": 5000, "instances": 2}, "100%"),
        ({"port": 5000, "instances": 1}, "1"),
        ({"port": None, "instances": 1}, "100%"),
        ({"port": 5000, "instances": 4, "autoscale": {"min": 1}}, "1"),
    ],
)
def test_all_hosts_restart_at_once_only_if_each_continues_to_serve(entry, hosts):
    assert batch({"autoscale": None, **entry}) == hosts


def test_releases_without_a_record_are_found(tmp_path):
    install(tmp_path, "aaa")
    install(tmp_path, "bbb")
    assert select("users", "", {"app1": seen(tmp_path, "bbb")}).release == "aaa"


def test_every_host_needs_the_release(host, tmp_path):
    other = {"deployed": "bbb", "deployments": [], "installed": {"bbb": {}, "old": {}}}
    assert select("users", "", {"app1": seen(host, "bbb"), "app2": other}).release == "old"
    with pytest.raises(RollbackError, match=r"aaa is not a release that all its hosts have.*: old"):
        select("users", "aaa", {"app1": seen(host, "bbb"), "app2": other})


def test_without_an_earlier_release_nothing_is_selected(tmp_path):
    install(tmp_path, "aaa")
    with pytest.raises(RollbackError, match=r"no earlier release.*none"):
        select("users", "", {"app1": seen(tmp_path, "aaa")})


def test_a_rollback_is_active_until_something_else_is_deployed(host, tmp_path):
    assert active([history.last_deployments(host)]) == {}
    deploy(host, 4, "aaa", rejected=["bbb"])
    missed_it = {"users": {"time": 3, "release": "bbb", "rejected": []}}
    (found,) = active([missed_it, history.last_deployments(host)]).values()
    assert (found["release"], found["rejected"], found["description"]["id"]) == ("aaa", ["bbb"], "aaa")
    assert "alice@laptop rolled it back on 1970-01-01" in notice("users", found)
    later = {"users": {"time": 5, "release": "ccc", "rejected": []}}
    assert active([history.last_deployments(host), later]) == {}


def test_the_table_shows_what_can_be_deployed_again(host):
    deploy(host, 4, "aaa", rejected=["bbb"])
    lines = release_table({"app1": {"users": seen(host, "aaa")}})
    assert lines[0].split()[:2] == ["SERVICE", "RELEASE"]
    assert [line.split()[1] for line in lines[1:]] == ["aaa", "bbb", "aaa", "old"]
    assert lines[1].endswith("alice@laptop  c-aaa   deployed")
    assert lines[2].endswith("rolled back") and lines[4].endswith("available")


def test_the_table_shows_the_age_of_images(host):
    found = seen(host, "bbb")
    found["installed"]["bbb"] = {"image": {"created": int(time.time()) - 93 * 86400}}
    found["installed"]["aaa"] = {"image": {"created": 0}}
    text = "\n".join(release_table({"app1": {"users": found}}))
    assert re.search(r"deployed, image of \d{4}-\d\d-\d\d, 93 days old$", text, re.MULTILINE)
    assert text.count("image of") == 1


def test_commits_are_those_of_the_folders(tmp_path):
    git = ["git", "-C", str(tmp_path), "-c", "user.name=x", "-c", "user.email=x@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    (tmp_path / "app").mkdir()
    (tmp_path / "app/file").write_text("1")
    subprocess.run([*git, "add", "."], check=True)
    subprocess.run([*git, "commit", "-qm", "x"], check=True)
    clean = deployer.commits({"users": tmp_path / "app"})["users"]
    assert len(clean) == 10
    (tmp_path / "app/file").write_text("2")
    assert deployer.commits({"users": tmp_path / "app"}) == {"users": f"{clean}-dirty"}


def test_pipelines_deploy_as_the_person_who_started_them(monkeypatch):
    monkeypatch.setenv("GITHUB_ACTOR", "alice")
    assert deployer.deployer().startswith("alice@")


def test_a_history_that_a_power_loss_has_left_empty_does_not_stop_deployments(tmp_path):
    (tmp_path / "services/shop").mkdir(parents=True)
    (tmp_path / "services/shop/history").touch()
    assert history.last_deployments(tmp_path) == {}
