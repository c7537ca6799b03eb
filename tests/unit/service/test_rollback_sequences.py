"""In any order of deployments, rollbacks and cleanups, a rollback returns to the last good release, and finds it."""

import json
import os
import random
import tarfile
from contextlib import contextmanager
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from ansible_collections.tandem.platform.plugins.action.static_files import for_rollbacks
from ansible_collections.tandem.platform.plugins.filter.release_table import release_table
from ansible_collections.tandem.platform.plugins.module_utils.edge import static_sets
from ansible_collections.tandem.platform.plugins.module_utils.services import cleanup, history, host, releases
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.rollbacks import (
    RollbackError,
    active,
    select,
)


class NoProcesses:
    """The managers of a host on which nothing runs."""

    def __init__(self, folder):
        self.systemd = SimpleNamespace(name="systemd", folder=folder)

    def __iter__(self):
        return iter(())

    def instances(self, _, wanted):
        return dict.fromkeys(wanted, SimpleNamespace(instances=[]))


class Platform:
    """Does with the service `web` what the playbooks do. Hosts in `down` miss it."""

    def __init__(self, folder, hosts=1, keep=3):
        self.folder, self.keep, self.time, self.down = folder, keep, 0, set()
        self.names = [f"app{number}" for number in range(hosts)]

    @contextmanager
    def on(self, name):
        root = self.folder / name
        with patch.object(host, "SETTINGS", root / "etc"), patch.object(releases, "ROOT", root):
            yield root

    def each(self, function):
        found = {}
        for name in self.names:
            if name not in self.down:
                with self.on(name) as root:
                    found[name] = function(root)
        return found

    def place(self, release, rejected=(), fault=""):
        self.time += 1
        manifest = {"name": "web", "release": release, "revision": f"r{self.time}"}
        run = {"time": self.time, "by": "ann", "commits": {}, "rejected": {"web": list(rejected)}}

        def place(root):
            description = root / "services/web/releases" / release / "RELEASE"
            if not description.exists():
                description.parent.mkdir(parents=True)
                description.write_text(json.dumps({"id": release, "scripts": {}}))
                os.utime(description, (self.time, self.time))
            (root / "etc/web").mkdir(parents=True, exist_ok=True)
            (root / "etc/web/manifest.json").write_text(json.dumps(manifest))
            if fault != "migration":
                history.record_all([manifest], run, root)
            if fault == "start":
                history.mark_failed("web", root)

        self.each(place)

    def deploy_all(self, code):
        """`tandem deploy`; returns the release that runs."""
        held = active(self.each(history.last_deployments).values()).get("web")
        if held and code in held["rejected"]:
            self.place(code := held["release"], held["rejected"])
        else:
            self.place(code)
        self.clean()
        return code

    def clean(self):
        overviews = self.each(history.overview)

        def clean(root):
            others = [found for name, found in overviews.items() if name != root.name]
            cleanup.remove_unused(cleanup.unused(["web"], NoProcesses(root), self.keep, others), None)

        self.each(clean)

    def status(self):
        return self.each(
            lambda root: {"deployed": host.manifest("web")["release"], **history.summary("web", root)}
        )

    def target(self):
        try:
            return select("web", "", self.status()).release
        except RollbackError:
            return None

    def roll_back(self, wanted=""):
        target = select("web", wanted, self.status())
        self.place(target.release, target.rejected)
        return target.release

    def everywhere(self):
        return set.intersection(*map(set, self.each(lambda root: releases.installed("web", root)).values()))


@pytest.fixture(autouse=True)
def no_waiting_for_disks(monkeypatch):
    monkeypatch.setattr(os, "fsync", lambda _: None)


def test_three_rejected_releases_stay_rejected_and_do_not_displace_the_good_one(tmp_path):
    platform = Platform(tmp_path)
    platform.deploy_all("a")
    for release in "bcd":
        platform.place(release)
        assert platform.roll_back() == "a"
    platform.place("e")
    platform.deploy_all("e")
    table = release_table({name: {"web": found} for name, found in platform.status().items()})
    assert [line.split()[1] for line in table if line.endswith("rolled back")] == ["d", "c", "b"]
    assert platform.roll_back() == "a"


def test_a_host_that_missed_the_rollback_keeps_the_good_release(tmp_path):
    platform = Platform(tmp_path, hosts=2, keep=0)
    platform.place("a")
    platform.place("b")
    platform.down = {"app1"}
    platform.roll_back()
    platform.down = set()
    platform.deploy_all("c")
    assert platform.roll_back() == "a"


@pytest.mark.parametrize("missed", ["deployment", "rollback"])
def test_hosts_with_different_releases_return_to_the_earlier_of_them(tmp_path, missed):
    platform = Platform(tmp_path, hosts=2)
    for release in "za":
        platform.place(release)
    platform.down = {"app1"} if missed == "deployment" else set()
    platform.place("b")
    platform.down = {"app1"}
    if missed == "rollback":
        platform.roll_back()
    platform.down = set()
    assert platform.roll_back() == "a"
    assert platform.deploy_all("b") == "a"


def test_a_controller_whose_clock_is_behind_rejects_a_release_too(tmp_path):
    platform = Platform(tmp_path, hosts=2)
    platform.place("a")
    platform.time = 600
    platform.place("b")
    platform.time = 300
    platform.roll_back()
    platform.time = 900
    platform.place("c")
    assert platform.roll_back() == "a"


def test_an_edge_keeps_the_files_of_the_release_to_return_to(tmp_path):
    platform, edge = Platform(tmp_path), tmp_path / "edge"
    edge.mkdir()
    tarfile.open(tmp_path / "web.tar", "w").close()
    with tarfile.open(tmp_path / "bundle", "w") as bundle:
        bundle.add(tmp_path / "web.tar", "web.tar")

    def changes(release):
        found = platform.each(history.overview)
        hostvars = {"edge": {}} | {name: {"host_state": {"releases": one}} for name, one in found.items()}
        wanted = {"web": release}
        return static_sets.plan(wanted, (), 3, edge, needed=for_rollbacks(wanted, hostvars, 3))

    for release in "abcdef":
        with patch.object(static_sets.subprocess, "run"):
            static_sets.apply(changes(release), tmp_path / "bundle", edge)
        platform.deploy_all(release)
        assert changes(release) == []
        if release != "a":
            assert static_sets.has("web", platform.roll_back(), edge)
    assert not static_sets.has("web", "b", edge)


@pytest.mark.parametrize("seed", range(12))
def test_random_sequences(tmp_path, monkeypatch, seed):
    """`good`: what has run and was not rolled back since, the last one first."""
    chance = random.Random(seed)
    monkeypatch.setattr(history, "KEPT", chance.choice([4, 100]))
    platform = Platform(tmp_path, hosts=chance.choice([1, 2]), keep=chance.choice([0, 1, 3]))
    code = present = platform.deploy_all("first.")
    good, steps = [present], []
    kinds = (
        "good",
        "bad",
        "bad",
        "start",
        "migration",
        "same",
        "earlier code",
        "rollback",
        "named",
        "cleanup",
    )
    for number in range(40):
        steps.append(step := chance.choice(kinds))
        before, leaves = present, False
        if step in ("good", "bad", "start", "migration"):
            present = code = f"{number}."
            platform.place(code, fault=step)
        elif step == "earlier code":
            present = code = chance.choice(sorted(platform.everywhere()))
            platform.place(code)
        elif (
            step == "same" and present in good
        ):  # also with another configuration: each run has a new revision
            present = platform.deploy_all(code)
        elif step == "named":
            present, leaves = platform.roll_back(chance.choice(sorted(platform.everywhere()))), True
        elif step == "cleanup":
            target = platform.target()
            platform.clean()
            assert platform.target() == target, steps
            assert len(platform.everywhere()) <= 1 + platform.keep + max(platform.keep, 1)
        if step in ("good", "bad", "earlier code", "named") or (step == "same" and present != before):
            good = [present, *(name for name in good if name != present and not (leaves and name == before))]
        expected = next((name for name in good if name != present and name in platform.everywhere()), None)
        assert platform.target() == expected, steps
        if step in ("bad", "rollback") and expected:
            good = [expected, *(name for name in good if name not in (present, expected))]
            present = platform.roll_back()
