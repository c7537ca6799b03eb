"""A renamed service keeps its database, its secrets and its Unix user. Provided secrets are never generated."""

import json

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import cleanup, host
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies.previews import (
    Original,
    Preview,
    Previews,
    entries,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import service_secrets, signing_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError, Store

PROVIDED = {"name": "payment_key", "kind": "provided"}


def views(platform):
    return {view["name"]: view for view in platform["views"]["msk-app1"]["services"]}


def data_of(view):
    paths = [secret["path"] for secret in view["secrets"] if secret["name"] != "internal_token"]
    return view["user"], view["wsgi"], view["database"] and view["database"]["name"], paths


@pytest.fixture
def users(case):
    case.services["users"]["secrets"].append(PROVIDED)
    case.services["worker"] = {"part_of": "users", "command": ["work"], "same_user": True}
    case.services["order-mail"] |= {"calls": [], "depends_on": []}
    case.platform["platform_gateway"] = {
        "tokens": {"keys_of": "users/jwt_key", "issuer": "a", "audience": "b"}
    }
    return case


def rename(case):
    case.services["people"] = case.services.pop("users") | {"renamed_from": "users"}
    case.services["worker"]["part_of"] = "people"
    case.services["order-mail"]["secrets"][0]["public_of"] = "people/jwt_key"
    case.platform["platform_gateway"]["tokens"]["keys_of"] = "people/jwt_key"


def test_everything_that_leads_to_data_stays(users):
    before = users.platform_views
    rename(users)
    after = users.platform_views
    for old, new in (("users", "people"), ("worker", "worker"), ("order-mail", "order-mail")):
        assert data_of(views(after)[new]) == data_of(views(before)[old])
    new_secrets = [secret["name"] for secret in after["secrets"] if secret not in before["secrets"]]
    assert new_secrets == ["services/people/internal_token"]
    assert signing_keys.secret_name("people/jwt_key", after["services"]) == "services/users/jwt_key"
    for name in ("people", "worker", "users"):
        assert (
            service_secrets.secret_name(after["services"], name, "payment_key")
            == "services/users/payment_key"
        )


@pytest.mark.parametrize(
    ("name", "first", "problem"),
    [
        ("digest", "users", "users would have the same secrets and Unix user"),
        ("digest", "../users", "is no name of a service"),
        ("digest", "postgres", "belongs to Postgres"),
        ("worker", "helper", "is for services"),
    ],
)
def test_a_first_name_that_is_not_its_own_is_refused(users, name, first, problem):
    users.services[name]["renamed_from"] = first
    assert problem in str(users.problems)


def test_a_preview_has_nothing_of_the_first_name_and_no_provided_secret(users):
    rename(users)
    preview = Preview("pr-a-1a2b3c", "people", "a", "a", 20000, 0, "ann", first_version=1)
    made = entries(preview, Original(users.services, ()), Previews(wildcard="*.pr.example.org")).entries
    assert "renamed_from" not in str(made)
    assert (made[preview.name]["wsgi"], made[preview.name]["secrets"][-1]) == (
        "users.wsgi:app",
        "payment_key",
    )


def test_a_provided_secret_is_never_generated(users, tmp_path):
    store, name = (
        Store(tmp_path, lambda plain: plain, lambda path: path.read_bytes()),
        "services/users/payment_key",
    )
    assert {"name": name, "kind": "provided"} in users.platform_views["secrets"]
    with pytest.raises(SecretError, match="tandem secrets set users payment_key"):
        store.get(name, "provided")
    store.put(name, "dummy\n")
    assert store.get(name, "provided") == "dummy"


def test_only_former_services_that_are_in_the_way_are_removed_first(tmp_path, monkeypatch):
    monkeypatch.setattr(host, "SETTINGS", tmp_path)
    store = {
        "name": "store",
        "user": "svc-shop",
        "port": 6000,
        "instances": 2,
        "database": "shop",
        "volumes": ["/a:/b"],
    }
    deployed = [
        store,
        {**store, "name": "shop", "port": 5000},
        {"name": "shop-worker", "user": "svc-shop-worker", "release_of": "shop", "port": None},
        {"name": "blog", "user": "svc-blog", "port": 6001, "instances": 1},
        {"name": "wiki", "user": "svc-wiki", "port": 6002, "instances": 1},
        {"name": "store-worker", "user": "svc-shop", "release_of": "store", "port": None},
    ]
    for manifest in deployed:
        (tmp_path / manifest["name"]).mkdir()
        (tmp_path / manifest["name"] / "manifest.json").write_text(json.dumps(manifest))
    assert cleanup.replaced([store]) == ["blog", "shop", "shop-worker"]
    # Nobody is told to remove what the renamed service uses.
    assert cleanup.kept("shop", deployed[1], cleanup._needed("shop")) == []
