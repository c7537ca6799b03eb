"""Which hosts store logs, who writes to them, and what Promtail reads on which host."""

import pytest

OBSERVERS = {
    "msk-obs1": {"ansible_host": "10.1.0.41", "platform_site": "msk"},
    "spb-obs1": {"ansible_host": "10.2.0.41", "platform_site": "spb"},
}


@pytest.fixture
def logs(case):
    """The view; a case may be changed before."""

    def derived():
        return case.platform_views["logs"]

    return derived


def observe(case, *names):
    for name in names:
        case.hosts[name] = dict(OBSERVERS[name])
        for group in ("all", "platform", "obs"):
            case.groups[group].append(name)


@pytest.fixture
def with_loki(case):
    case.platform["platform_logs"] = {"store": "loki"}


def test_without_observing_hosts_there_is_no_store(logs):
    found = logs()
    assert [found[key] for key in ("victorialogs", "lokis", "writers", "files")] == [[], [], {}, {}]


def test_one_store_per_site(case, logs):
    observe(case, "msk-obs1", "spb-obs1")
    found = logs()
    assert found["victorialogs"] == [
        {"site": "msk", "host": "msk-obs1", "url": "https://msk-obs1:9428"},
        {"site": "spb", "host": "spb-obs1", "url": "https://spb-obs1:9428"},
    ]
    assert found["lokis"] == []


def test_every_host_may_write(case, logs):
    observe(case, "msk-obs1")
    writers = logs()["writers"]
    assert sorted(name for names in writers.values() for name in names) == sorted(case.hosts)
    assert writers["wit"] == ["wit1"]


@pytest.mark.usefixtures("with_loki")
def test_loki_instead_of_victorialogs(case, logs):
    observe(case, "msk-obs1")
    found = logs()
    assert found["lokis"] == [{"site": "msk", "host": "msk-obs1", "url": "https://msk-obs1:3100"}]
    assert found["victorialogs"] == []


def test_of_several_hosts_in_a_site_the_first():
    from ansible_collections.tandem.platform.plugins.plugin_utils.components.logs import log_hosts
    from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.inventory import (
        Host,
        Inventory,
    )

    names = (("a", "msk", "app"), ("b", "msk", "obs"), ("c", "spb", "obs"), ("d", "msk", "obs"))
    hosts = [
        Host(name, site, "10.0.0.1", None, None, f"{name}.example.org", (group,))
        for name, site, group in names
    ]
    assert [host.name for host in log_hosts(Inventory({host.name: host for host in hosts}, {}))] == [
        "b",
        "c",
    ]


def test_every_host_is_read(case, logs):
    observe(case, "msk-obs1")
    assert set(logs()["files"]) == set(case.hosts)


def test_services_have_journals_where_they_run(case, logs):
    observe(case, "msk-obs1")
    files = logs()["files"]
    assert files["msk-app1"] == {"journals": ["digest", "order-mail", "users"], "paths": []}
    for host in ("msk-data1", "wit1", "msk-obs1"):
        assert files[host] == {"journals": [], "paths": []}


def test_edges_have_files(case, logs):
    observe(case, "msk-obs1")
    assert logs()["files"]["msk-edge1"] == {
        "journals": [],
        "paths": [
            {"path": "/var/log/nginx/access.log", "service": "nginx"},
            {"path": "/var/log/nginx/error.log", "service": "nginx"},
        ],
    }


@pytest.mark.parametrize(
    ("url", "used"),
    [
        (None, "https://github.com/VictoriaMetrics/VictoriaLogs/releases/download"),
        ("https://mirror.example.org/logs/", "https://mirror.example.org/logs"),
        ("http://10.0.0.1:8000", "http://10.0.0.1:8000"),
    ],
)
def test_releases_come_from_upstream_or_a_mirror(case, logs, url, used):
    if url:
        case.platform["platform_logs"] = {"releases_url": url}
    assert logs()["releases_url"] == used


@pytest.mark.parametrize(
    "url", ["mirror.example.org", "file:///srv", "https://user:password@mirror.example.org", ""]
)
def test_what_is_not_the_address_of_a_mirror_is_refused(case, url):
    case.platform["platform_logs"] = {"releases_url": url}
    (problem,) = case.problems
    assert problem.where == "platform_logs.releases_url"
