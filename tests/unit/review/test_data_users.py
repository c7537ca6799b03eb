"""Which services use some data, by the files on a host."""

import json

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import redis_status
from ansible_collections.tandem.platform.plugins.module_utils.services import host
from ansible_collections.tandem.platform.plugins.module_utils.services.data_users import COMPONENTS, users
from ansible_collections.tandem.platform.plugins.module_utils.services.environment_files import (
    environment_text,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.output.lists import data_users_text


@pytest.fixture
def deploy(case, tmp_path, monkeypatch):
    """Write the files of the services of the catalog, as on one of their hosts."""
    monkeypatch.setattr(host, "SETTINGS", tmp_path)
    monkeypatch.setattr(redis_status, "STATUS", tmp_path / "status.json")

    def write(**keys):
        case.services = {
            "web": {"app": case.services["users"]["app"], "hosts": "app", "command": ["web"], **keys}
        }
        derivation = case.derive()
        assert derivation.problems == []
        (view,) = next(one["services"] for one in derivation.platform["views"].values() if one["services"])
        (credentials := tmp_path / "web/revisions/1/credentials").mkdir(parents=True)
        for secret in view["secrets"]:
            (credentials / secret["name"]).touch()
        environment = view["default_environment"] | view["environment"]
        credentials.with_name("environment").write_text(environment_text(environment))
        manifest = {
            "revision": "1",
            "volumes": view["volumes"],
            "database": (view["database"] or {}).get("name"),
        }
        (tmp_path / "web/manifest.json").write_text(json.dumps(manifest))

    return write


@pytest.mark.parametrize(
    ("keys", "component"),
    [({"redis": True}, "redis"), ({"valkey": True}, "valkey"), ({"broker": "own"}, "rabbitmq")],
)
def test_a_component(deploy, keys, component):
    deploy(**keys)
    assert users("component") == {component: ["web"]}
    assert [name for name in COMPONENTS if users("component", name)] == [component]


def test_a_redis_elsewhere_is_not_that_of_the_platform(deploy):
    deploy(secrets=[{"name": "redis_password"}], environment={"REDIS_HOST": "redis.example.org"})
    assert users("component") == users("redis") == {}


def test_a_redis_counts_without_its_service(deploy):
    redis_status.STATUS.write_text(json.dumps({"at": 1, "instances": {"blog": {}}}))
    assert users("component", "redis") == {"redis": ["blog"]}


def test_databases_and_writable_volumes(deploy):
    deploy(database={}, redis=True, volumes=["/srv/uploads:/data", "/srv/fonts:/fonts:ro"])
    assert users("database") == users("redis") == {"web": ["web"]}
    assert users("volume") == {"/srv/uploads": ["web"]}


def test_the_text_names_the_hosts_that_were_not_asked():
    hosts = {"a": {"shop": ["shop"]}, "b": {"shop": ["shop", "shop-worker"]}}
    text = data_users_text({"kind": "database", "hosts": hosts, "unreachable": ["c"]})
    assert text == "The database shop is used by shop, shop-worker, on a, b.\nNot asked: c."
