"""The screen, and what counts as a problem."""

import copy
import json
from dataclasses import asdict, replace
from datetime import UTC, datetime

import pytest
from ansible_collections.tandem.platform.plugins.filter.status_report import FilterModule
from ansible_collections.tandem.platform.plugins.module_utils.postgres import cluster
from ansible_collections.tandem.platform.plugins.plugin_utils.output import status_report

NOW = datetime(2030, 1, 1, tzinfo=UTC)
PLATFORM = status_report.Platform(
    "shop", {"msk-app1": "msk", "spb-app1": "spb", "msk-data1": "msk", "wit1": "wit"}, ["DeadMansSwitch"]
)

SOUND = [{"label": "F", "type": "full", "stop": 990_000, "size": 2_000_000, "stored": 500}]


def service(running=2, wanted=2, drained=0, outdated=0):
    return {"running": running, "wanted": wanted, "drained": drained, "outdated": outdated}


def quiet(**more):
    return {"services": {}, "certificates": {}, "failed_units": [], "errors": {}, **more}


def monitor(primary=None, standby=None):
    """Return what the module finds out of a primary and a standby with these differences."""
    first = cluster.Node(1, "msk-data1", "a", 5432, "primary", "primary", 1, 50, True, 0.5)
    second = replace(first, id=2, name="spb-data1", reported="secondary", goal="secondary")
    nodes = [replace(second, **standby or {}), replace(first, **primary or {})]
    leading = cluster.leader(nodes)
    return {
        "primary": leading and leading.name,
        "members": [asdict(node) for node in nodes],
        "problems": cluster.problems(nodes, [node.name for node in nodes]),
        "marker": None,
    }


def at(state):
    return {"reported": state, "goal": state}


WELL = {
    "msk-app1": quiet(
        services={"orders": service(), "users": service(1, 1)},
        certificates={"haproxy": "2032-01-01 00:00:00Z"},
    ),
    "spb-app1": quiet(
        security_updates={"missing": 0, "age": 60},
        services={"orders": service()},
        certificates={"haproxy": "2031-01-01 00:00:00Z"},
    ),
    "msk-data1": quiet(
        outboxes={"orders": {"rows": 3, "seconds": 0.4}, "users": {"rows": 0, "seconds": 0.0}},
        broker={"members": ["a", "b", "c"], "running": ["a", "b", "c"]},
    ),
    "wit1": quiet(
        monitor=monitor(),
        backups={
            "now": 1_000_000,
            "running": False,
            "backups": SOUND,
            "verified": {"label": "F", "at": 992_800, "ok": True, "problem": "", "rows": 12, "seconds": 3.0},
        },
        copies={
            "now": 1_000_000,
            "secrets": {"stop": 10_000, "stored": 40_000, "current": True},
            "volumes": {
                "msk-app1": {
                    "count": 3,
                    "stop": 990_000,
                    "stored": 2_000_000,
                    "verified": {"at": 992_800, "ok": True, "problem": "", "seconds": 3.0},
                }
            },
        },
        alerts=[{"name": "DeadMansSwitch", "severity": "none", "summary": "It works"}],
    ),
}


@pytest.fixture
def found():
    return copy.deepcopy(WELL)


def made(found, away=None):
    return status_report.report(found, away or {}, PLATFORM, NOW)


def test_a_platform_that_is_well(found):
    report = made(found)
    assert report.problems == []
    assert (
        "\n".join(report.lines)
        == """\
shop is well (2030-01-01 00:00:00 UTC)

hosts         4 of 4 answer
database      primary msk-data1; standby spb-data1 is in sync
outboxes      the oldest event waits 0.4 s (orders), 3 in all
broker        3 of 3 nodes run, with a quorum
services                  msk      spb
              orders      2/2      2/2
              users       1/1
certificates  the first of 2 ends in 365 days (haproxy of spb-app1)
backups       wit1: 2.8 h old; F verified 2.0 h ago: 12 rows
              wit1: volumes of msk-app1: 2.8 h old
failed units  none
updates       no security updates are missing
alerts        none fire"""
    )


def test_security_updates_are_listed_and_no_problem(found):
    found["msk-app1"]["security_updates"] = {"missing": 3, "age": 60}
    found["wit1"]["security_updates"] = {"missing": 0, "age": 8 * 86400}
    report = made(found)
    assert report.problems == []
    assert "updates       security updates for msk-app1 (3); `tandem updates` installs them" in report.lines
    assert "              package lists of wit1 are older than 7 days" in report.lines
    for status in found.values():
        status.pop("security_updates", None)
    assert "updates       not known" in made(found).lines


def change(path, value):
    def apply(found):
        *folders, last = path
        place = found
        for folder in folders:
            place = place[folder]
        place[last] = value

    return apply


COPY = {
    "bucket": "shop",
    "now": 1_000_000,
    "copied": 999_000,
    "size": 5_000_000,
    "versions": True,
    "verified": {},
}


@pytest.mark.parametrize(
    ("apply", "problem"),
    [
        (
            change(("wit1", "backup_copy"), COPY | {"copied": 0, "since": 1_000_000 - 7 * 3600}),
            "backups: the copy of wit1 in shop is 7 h old",
        ),
        (
            change(("wit1", "backup_copy"), COPY | {"verified": {"at": 0, "ok": False, "problem": "torn"}}),
            "backups: the check of the copy of wit1 failed: torn",
        ),
        (
            change(("wit1", "backup_copy"), COPY | {"versions": False}),
            "backups: the bucket shop keeps no versions (docs/how-to/backups.md#copy-in-an-s3-store)",
        ),
        (
            change(("wit1", "backup_copy"), COPY | {"refused": "shop/lab/wit1 belongs to another platform"}),
            "backups: shop/lab/wit1 belongs to another platform",
        ),
        (
            change(("wit1", "backups", "backups"), []),
            "backups: wit1 has none",
        ),
        (
            change(("wit1", "backups", "backups"), [*SOUND, {**SOUND[0], "damaged": True}]),
            "backups: one on wit1 has damaged pages; see docs/runbooks/BackupDamaged.md",
        ),
        (
            change(("wit1", "backups", "now"), 990_000 + 31 * 3600),
            "backups: the newest one on wit1 is 31 h old",
        ),
        (
            change(("wit1", "backups", "verified"), {"at": 0, "label": "F", "ok": False, "problem": "torn"}),
            "backups: the verification on wit1 failed: torn",
        ),
        (
            change(("wit1", "copies", "secrets", "current"), False),
            "backups: wit1 lacks the present secret store. Next: tandem deploy",
        ),
        (
            change(("wit1", "copies", "volumes", "msk-app1", "count"), 0),
            "backups: there are none of the volumes of msk-app1 on wit1",
        ),
        (
            change(("wit1", "copies", "volumes", "msk-app1", "stop"), 1_000_000 - 31 * 3600),
            "backups: the newest one of the volumes of msk-app1 on wit1 is 31 h old",
        ),
        (
            change(("wit1", "copies", "volumes", "msk-app1", "verified"), {"ok": False, "problem": "torn"}),
            "backups: the verification of the volumes of msk-app1 on wit1 failed: torn",
        ),
        (
            change(("msk-app1", "services", "orders"), service(1)),
            "orders on msk-app1: 1 of 2 instances run. Next: tandem logs orders",
        ),
        (
            change(("msk-app1", "services", "users"), service(1, 1, 1)),
            "users on msk-app1: 1 instance drained. Next: tandem restart users",
        ),
        (
            change(("msk-app1", "services", "users"), service(1, 1, 0, 1)),
            "users on msk-app1: 1 instance out of date. Next: tandem deploy",
        ),
        (
            change(("msk-app1", "certificates", "haproxy"), "2030-01-11 00:00:00Z"),
            "certificate haproxy of msk-app1 ends in 10 days. Next: tandem deploy",
        ),
        (
            change(("msk-app1", "certificates", "haproxy"), "2029-12-31 00:00:00Z"),
            "certificate haproxy of msk-app1 has ended. Next: tandem deploy",
        ),
        (
            change(("msk-app1", "failed_units"), ["x.service"]),
            "unit x.service on msk-app1 has failed. Next: journalctl -u x.service on msk-app1",
        ),
        (
            change(("msk-app1", "failed_units"), ["users@1.service"]),
            "unit users@1.service on msk-app1 has failed. Next: tandem logs users",
        ),
        (change(("msk-app1", "booting"), True), "msk-app1 has not finished booting"),
        (
            change(("msk-app1", "errors"), {"services": "no bus"}),
            "services of msk-app1 can't be found out: no bus",
        ),
        (
            change(("msk-data1", "outboxes", "orders"), {"rows": 1, "seconds": 61.0}),
            "outbox of orders: 1 event, the oldest since 61 s. Next: tandem ps, to see whether its relay runs",
        ),
        (
            change(("msk-data1", "broker"), {"members": ["a", "b", "c"], "running": ["a", "c"]}),
            "broker: b does not run (docs/runbooks/RabbitmqNodeDown.md)",
        ),
        (
            change(("msk-data1", "broker"), None),
            "broker: no node is available (docs/runbooks/RabbitmqNoMajority.md)",
        ),
        (
            change(("wit1", "monitor"), monitor(standby={"health": 0})),
            "database: spb-data1 does not answer the failover monitor (docs/runbooks/PostgresOneNodeOnly.md)",
        ),
        (
            change(("wit1", "monitor", "marker"), {"standby": "spb-data1", "seconds": 9.0}),
            "database: it runs on one copy for 9 s (docs/explanation/stall-guard.md)",
        ),
        (
            change(("wit1", "monitor"), None),
            "the primary database is not known: the failover monitor is not available. "
            "Next: start its host; if that is lost, tandem db replace-monitor HOST",
        ),
        (
            change(("wit1", "alerts"), [{"name": "HostDown", "severity": "page", "summary": "gone"}]),
            "alert HostDown (page): gone",
        ),
    ],
)
def test_each_problem_is_said(found, apply, problem):
    apply(found)
    report = made(found)
    assert report.problems == [problem]
    assert report.lines[0].startswith("shop has 1 problem (")
    assert report.lines[-2:] == ["Problems:", f"- {problem}"]


def test_a_bucket_that_may_not_protect_the_copy_is_no_problem(found):
    found["wit1"]["backup_copy"] = COPY | {"versions": None, "notice": "it is not known"}
    report = made(found)
    assert report.problems == []
    assert [line for line in report.lines if "copy in shop" in line and line.endswith("; it is not known")]


def test_dead_hosts_are_a_problem_and_the_rest_is_told(found):
    del found["wit1"], found["msk-data1"]
    report = made(found, {"wit1": "no route", "msk-data1": "timed out"})
    assert "hosts         2 of 4 answer" in report.lines
    assert "wit1 does not answer: no route" in report.problems
    assert "alerts        no Alertmanager is available" in report.lines
    assert "outboxes      not known" in report.lines
    assert len(report.problems) == 4


def test_nobody_answers():
    assert made({}, {"a": "dead"}).problems[0] == "a does not answer: dead"


def test_the_larger_part_of_a_broken_cluster_counts(found):
    found["msk-app1"]["broker"] = {"members": ["a", "b", "c"], "running": ["c"]}
    assert made(found).problems == []
    found["msk-data1"]["broker"] = {"members": ["a", "b", "c"], "running": ["a"]}
    assert "broker        1 of 3 nodes run, WITHOUT A QUORUM" in made(found).lines


def test_an_alert_of_two_alertmanagers_is_one(found):
    alert = {"name": "HostDown", "severity": "page", "summary": "gone"}
    found["wit1"]["alerts"] = [alert]
    found["msk-app1"]["alerts"] = [alert]
    assert made(found).problems == ["alert HostDown (page): gone"]


@pytest.mark.parametrize(
    ("primary", "standby", "line"),
    [
        (
            at("wait_primary"),
            at("catchingup"),
            "without a standby; standby spb-data1 is catching up with the primary",
        ),
        (
            {},
            {"priority": 0, "quorum": False},
            "primary msk-data1; standby spb-data1 can't become the primary",
        ),
        ({}, {"priority": 10}, "standby spb-data1 has other settings for failovers"),
        ({}, {"health": -1}, "standby spb-data1 has not been checked"),
        ({}, at("maintenance"), "standby spb-data1 is in maintenance"),
        (at("demoted"), {"goal": "prepare_promotion"}, "NO PRIMARY; standby spb-data1 is changing its role"),
        (at("single"), {}, "primary msk-data1; standby spb-data1"),
    ],
)
def test_the_database_is_described_in_words(found, primary, standby, line):
    found["wit1"]["monitor"] = monitor(primary, standby)
    report = made(found)
    assert line in report.lines[3] and "is in sync" not in report.lines[3]
    assert report.problems and all(problem.startswith("database: ") for problem in report.problems)
    assert not [word for word in ("health", "priority", "quorum True", "wait_") if word in str(report.lines)]


def derived(**more):
    return {
        "name": "shop",
        "hosts": {name: {"site": site, "classes": ["app"]} for name, site in PLATFORM.sites.items()},
        "guarantee": "Two datacenters and a witness.",
        "rabbitmq": {"nodes": [{"host": "msk-data1"}]},
        "services": {"orders": {"publishes": ["order.created"]}},
        "idle_components": [],
        **more,
    }


def test_what_a_platform_lacks_is_left_out(found):
    del found["msk-data1"], found["wit1"]["alerts"]
    status = FilterModule().filters()["status_report"]
    headings = {"outboxes", "broker", "alerts"}
    assert headings <= {line.split(" ")[0] for line in status(found, derived())["lines"]}
    small = derived(
        rabbitmq={"nodes": []}, services={"a": {"publishes": []}}, idle_components=["alertmanager"]
    )
    answer = status(found, small)
    assert not headings & {line.split(" ")[0] for line in answer["lines"]}
    assert (answer["document"]["broker"], answer["document"]["alerts"]) == (None, None)


def test_the_document(found):
    del found["spb-app1"]
    platform = replace(PLATFORM, groups={"spb-app1": ["edge", "app"]})
    document = json.loads(
        json.dumps(status_report.report(found, {"spb-app1": "no route"}, platform, NOW).document)
    )
    assert (document["name"], document["time"]) == ("shop", "2030-01-01T00:00:00Z")
    assert document["problems"] == ["spb-app1 does not answer: no route"]
    assert [host["answers"] for host in document["hosts"]] == [True, False, True, True]
    away = {
        "name": "spb-app1",
        "site": "spb",
        "groups": ["edge", "app"],
        "answers": False,
        "reason": "no route",
    }
    assert document["hosts"][1] == away
    assert document["database"] == {
        "available": True,
        "primary": "msk-data1",
        "nodes": [
            {"name": "msk-data1", "role": "primary", "state": "ok"},
            {"name": "spb-data1", "role": "standby", "state": "ok"},
        ],
    }
    assert document["broker"]["quorum"] and document["broker"]["nodes"][0] == {"name": "a", "running": True}
    assert document["services"][0] == {
        "name": "orders",
        **service(),
        "hosts": [{"host": "msk-app1", **service()}],
    }
    assert document["alerts"] == {"available": True, "firing": []}
    (backups,) = document["backups"]
    assert (backups["host"], backups["database"]["backups"][0]["time"]) == ("wit1", "1970-01-12T11:00:00Z")


def test_the_document_has_the_same_keys_if_nobody_answers(found):
    assert made({}, {"wit1": "dead"}).document.keys() == made(found).document.keys()


def test_a_missing_log_store_is_no_problem(found):
    found["msk-app1"]["log_store"], found["spb-app1"]["log_store"] = False, True
    report = made(found)
    assert report.problems == []
    (line,) = (line for line in report.lines if line.startswith("logs "))
    assert "VictoriaLogs is not installed on msk-app1; `tandem deploy` installs it" in line


def test_maintenance_is_shown_and_is_no_problem():
    def report(**state):
        return status_report.report({"msk-app1": quiet(maintenance=state)}, {}, PLATFORM, NOW)

    without, some = report(all=False, services=[]), report(all=False, services=["web"])
    assert "maintenance   msk-app1: web; `tandem maintenance off` ends it" in some.lines
    assert (some.problems, without.document["maintenance"]) == (without.problems, {})
