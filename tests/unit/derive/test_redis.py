"""The key `redis`: what services and hosts get, and what is refused."""

import pytest


@pytest.fixture
def shop(case):
    case.services["users"]["redis"] = True
    case.services["worker"] = {"part_of": "users", "command": ["users", "work"]}
    return case


def entry(case, name):
    return next(item for item in case.platform_views["views"]["msk-app1"]["services"] if item["name"] == name)


def ports(case):
    return {item["name"]: item["port"] for item in case.platform_views["redis"]["instances"]}


def test_nothing_runs_without_the_key(case):
    found = case.platform_views
    assert not found["redis"]["hosts"]
    assert "tandem_redis" not in str(found["postgres"])
    assert found["views"]["msk-app1"]["haproxy"]["redis"] is None


def test_a_service_and_its_parts_have_one_address(shop):
    # Deployed services have this port.
    assert ports(shop) == {"users": 26009}
    url = f"redis://:${{secret:redis_password}}@127.0.0.1:{ports(shop)['users']}"
    assert [entry(shop, name)["default_environment"]["REDIS_URL"] for name in ("users", "worker")] == [
        url
    ] * 2
    assert {"name": "redis/users/service", "kind": "random"} in shop.platform_views["secrets"]


def test_only_they_may_connect(shop):
    connections = shop.platform_views["network"]["connections"]
    assert {name for name, text in connections.items() if "redis of users" in text} == {"users", "worker"}


def test_the_data_hosts_open_its_port_and_back_it_up(shop):
    view = shop.platform_views["views"]["msk-data1"]
    assert str(ports(shop)["users"]) in [rule["ports"] for rule in view["firewall"]]
    assert view["restic"]["folders"] == ["/var/lib/tandem-redis/users/backup"]


def test_a_renamed_service_keeps_its_instance(case):
    case.services["jobs"] = {"app": "apps/users", "hosts": "app", "command": ["users"], "redis": True}
    before = case.platform_views["redis"]["instances"]
    case.services["tasks"] = case.services.pop("jobs") | {"renamed_from": "jobs"}
    assert case.platform_views["redis"]["instances"] == before


def test_a_secret_with_the_name_of_its_password_is_refused_only_with_the_key(case):
    case.services["users"]["secrets"] = [*case.services["users"].get("secrets", []), "redis_password"]
    assert not case.derive().problems
    case.services["users"]["redis"] = True
    assert [problem.where for problem in case.derive().problems] == ["services.users.secrets"]


@pytest.mark.parametrize(
    ("name", "value", "where", "fix"),
    [
        ("worker", {"memory": "1G"}, "services.worker.redis", "write it only at users"),
        ("users", {"port": 5432}, "services.users.redis", "redis: {port: 26000}"),
        ("users", {"memory": "1M"}, "services.users.redis.memory", "16M"),
    ],
)
def test_wrong_settings_are_refused(shop, name, value, where, fix):
    shop.services[name]["redis"] = value
    assert [fix in problem.fix for problem in shop.derive().problems if problem.where == where] == [True]
