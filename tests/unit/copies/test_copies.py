"""A copy of a service never acts for the original."""

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.key import declared
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service import Service
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import earlier_previews
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import entries as copies

CATALOG = yaml.safe_load("""
shop:
  app: shop
  hosts: app
  instances: 4
  port: 5000
  routes: [/]
  redirect_from: [www.shop.example.org]
  calls: [payments, products]
  bucket: uploads
  publishes: [order.created]
  database: {name: orders, pool: 5, migrate: [shop, migrate]}
  environment:
    ALLOWED_HOSTS: shop.example.org
    CURRENCY: RUB
    DJANGO_SETTINGS_MODULE: shop.settings
    EMAIL_USE_TLS: "true"
    PUBLIC_URL: https://shop.example.org/start
    SECRET_KEY: kept for sessions
    SMTP_HOST: mail
    STATIC_URL: /static/
    STRIPE: sk_live_51HxxxxxxxxxxxxxxxxxxO
    ERP: https://erp.example.org
    CACHE: ${CACHE_URL}
    HOST: 0.0.0.0
  env_file: shop.env
  secrets: [cart_key, {name: jwt, kind: ec-p256}, {name: jwt_public, public_of: shop/jwt}]
  volumes: ["/srv/branding:/branding:ro", "/srv/uploads:/uploads:rw,backup"]
  depends_on: [postgres, products]
shop-worker: {part_of: shop, command: [shop, work], calls: [shop], secrets: [], volumes: []}
shop-admin: {part_of: shop, port: 5010, routes: [/admin/], environment: {API_TOKEN: abc}}
shop-mail: {part_of: shop, command: [shop, consume], consumes: [order.created]}
shop-nightly: {part_of: shop, command: [shop, report], schedule: daily}
shop-relay: {part_of: shop, command: [shop, relay]}
products: {app: products, hosts: app, port: 5100}
payments: {app: payments, hosts: app, port: 5200}
""")


def target(**changes):
    given = {
        "name": "shop-staging",
        "hostname": "staging.shop.example.org",
        "port": 6000,
        "folder": lambda path: f"{path}-staging",
        "calls": {"products": ("products-staging", 6100)},
        "public_names": ["shop.example.org"],
    }
    return copies.Target(**given | changes)


@pytest.fixture
def made():
    return copies.copied("shop", CATALOG, target())


def test_a_copy_has_everything_of_its_own(made):
    entry = made.entries["shop-staging"]
    environment = entry.pop("environment")
    assert entry == {
        "app": "shop",
        "hosts": "app",
        "copy_of": "shop",
        "isolated": True,
        "port": 6000,
        "wsgi": "shop.wsgi:app",
        "routes": ["/"],
        "hostnames": ["staging.shop.example.org"],
        "calls": ["products-staging"],
        "database": {"pool": 5, "migrate": ["shop", "migrate"]},
        "secrets": [
            "cart_key",
            {"name": "jwt", "kind": "ec-p256"},
            {"name": "jwt_public", "public_of": "shop-staging/jwt"},
            "secret_key",
            "stripe",
        ],
        "volumes": ["/srv/branding:/branding:ro", "/srv/uploads-staging:/uploads"],
        "depends_on": ["postgres"],
    }
    assert environment == {
        "ALLOWED_HOSTS": "staging.shop.example.org",
        "CURRENCY": "RUB",
        "DJANGO_SETTINGS_MODULE": "shop.settings",
        "EMAIL_USE_TLS": "true",
        "PUBLIC_URL": "https://staging.shop.example.org/start",
        "SECRET_KEY": "${secret:secret_key}",
        "STATIC_URL": "/static/",
        "STRIPE": "${secret:stripe}",
        "CACHE": "${CACHE_URL}",
        "HOST": "0.0.0.0",
        "PAYMENTS_URL": "http://payments.invalid",
        "PRODUCTS_URL": "http://127.0.0.2:6100",
    }
    assert made.unset == {"shop-staging": ["SMTP_HOST", "ERP"]}


def test_only_processes_that_respond_to_users_are_copied(made):
    assert list(made.entries) == ["shop-staging", "shop-staging-worker", "shop-staging-admin"]
    assert made.without == {
        "shop-mail": "consumes events",
        "shop-nightly": "is a timer",
        "shop-relay": "sends events",
    }


def test_parts_call_the_copy_and_have_the_secrets_of_their_variables(made):
    worker, admin = made.entries["shop-staging-worker"], made.entries["shop-staging-admin"]
    assert worker["calls"] == ["shop-staging"]
    assert worker["environment"] == {"SHOP_URL": "http://127.0.0.2:6000"}
    assert (worker["secrets"], worker["volumes"]) == (["secret_key", "stripe"], [])
    assert (admin["port"], admin["hostnames"]) == (6002, ["staging.shop.example.org"])
    assert admin["secrets"] == [*made.entries["shop-staging"]["secrets"], "api_token"]


@pytest.mark.parametrize(
    ("variable", "value", "leads"),
    [
        ("GREETING", "Hello, see you at 10.30", False),
        ("LOCALE", "ru_RU.UTF-8", False),
        ("VERSION", "1.2.3.4-rc", False),
        ("LIST", "a.b, c", False),
        ("DATABASE_HOST", "legacy", True),
        ("CONTACT", "info@example.org", True),
        ("ERP", "10.0.0.9:80", True),
        ("ERP", "erp.internal", True),
        ("ERP", "erp.example.org.", True),
        ("ERP", "{{ erp }}", True),
        ("BIND_ADDRESS", "127.0.0.1", False),
        ("ALLOWED_HOSTS", "*", False),
        ("ERP", "localhost.example.org", True),
        ("ERP", "xstaging.example.org", True),
        ("ERP", "staging.example.org.evil.net", True),
        ("CALLBACK", "https://staging.example.org/done", False),
    ],
)
def test_what_leads_to_other_systems(variable, value, leads):
    assert earlier_previews.leads_out(variable, value, "staging.example.org") is leads


def test_each_key_of_the_catalog_is_decided():
    class Extended(Service):
        nice: int = 0

    assert declared(Service).keys() == Service.model_fields.keys()
    with pytest.raises(TypeError, match=r"add Key.* of nice"):
        declared(Extended)


@pytest.mark.parametrize(
    ("name", "message"),
    [("shop-worker", "copy shop$"), ("other", "no service other"), ("job", "does nothing by itself")],
)
def test_what_can_not_be_copied(name, message):
    entries = CATALOG | {"job": {"app": "job", "schedule": "daily"}}
    with pytest.raises(copies.NotPossible, match=message):
        copies.copied(name, entries, target())


def test_names_are_short_and_different():
    assert copies.short_name("order-processing", "staging") == "order-proces-staging"
    entries = {"a": {"app": "a"}} | {f"a-long-name-of-part-{n}": {"part_of": "a"} for n in range(3)}
    made = copies.copied("a", entries, target(name="a-new-copy"))
    assert list(made.entries) == [
        "a-new-copy",
        "a-new-copy-long-name-of-pa",
        "a-new-copy-long-name-of-2",
        "a-new-copy-long-name-of-3",
    ]
