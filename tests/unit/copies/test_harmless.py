"""New copies and previews keep only what is known to be harmless; earlier ones stay as they are."""

import copy
from dataclasses import asdict

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import Inputs, derive
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.previews import (
    derive_all,
    service_of,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import entries as copies
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import previews

from tests.unit.copies.test_copies import target
from tests.unit.derive.conftest import PROJECT, Table

SHOP = {"app": "shop", "hosts": "app", "port": 5000, "routes": ["/"]}
ASKED, SECRET, SAME = "asked", "secret", "same"
# As the hosts have recorded it before previews were isolated.
EARLIER = {
    "name": "pr-cart-1a2b3c",
    "service": "shop",
    "branch": "cart",
    "label": "cart",
    "port": 29000,
    "expires": 1_800_000_000,
}


def made(parts=(), **keys):
    entries = {"shop": SHOP | keys} | {
        name: {"part_of": "shop", **part} for name, part in dict(parts).items()
    }
    return copies.copied("shop", entries, target())


@pytest.mark.parametrize(
    ("variable", "value", "result"),
    [
        ("SMTP_HOST", "192.0.2.25", ASKED),
        ("LEGACY_DB_HOST", "10.9.0.9", ASKED),
        ("EMAIL_HOST", "localhost", ASKED),
        ("EMAIL_HOST", "0.0.0.0", ASKED),
        ("RELAY", "postfix", ASKED),
        ("S3_BUCKET", "shop-uploads", ASKED),
        ("CHAT", -1001234567890, ASKED),
        ("MAIL_URL", "${SMTP_URL:-smtp://u:pw@mail.example.org}", ASKED),
        ("MAIL_URL", "${A:-${B:-mail}}", ASKED),
        ("MAIL_URL", "smtp://u:${secret:mail}@mail", ASKED),
        ("SEARCH_URL", "http://localhost:9200", ASKED),
        ("HOOK_URL", "https://shop.example.org/?to=https://erp.example.org", ASKED),
        ("HOOK_URL", "https://shop.example.org.example.net/", ASKED),
        ("STATIC_URL", "//cdn.example.org/", ASKED),
        ("SENDMAIL_PATH", "/usr/sbin/sendmail", ASKED),
        ("LOG_LEVEL", "{{ level }}", ASKED),
        ("ALLOWED_HOSTS", "shop.example.org,erp.example.org", ASKED),
        ("SMTP_PASSWORD", 48151623, SECRET),
        ("PIN_PASSWORD", "1234", SECRET),
        ("STRIPE_SECRET_KEY", "${STRIPE:-sk_live_x}", SECRET),
        ("SENDGRID_KEY", "SG.a.b", SECRET),
        ("SUPABASE_SERVICE_ROLE_KEY", "eyJh.eyJp.c2ln", SECRET),
        ("SECRET_KEY", "${secret:key}", SAME),
        ("DB_HOST", "${database:host}", SAME),
        ("CACHE", "${VALKEY_URL}/1", SAME),
        ("WORKERS", "${N:-4}", SAME),
        ("WORKERS", 4, SAME),
        ("RATIO", "0.25", SAME),
        ("USE_TOKEN", True, SAME),
        ("SENTRY_DSN", "", SAME),
        ("TZ", "Europe/Moscow", SAME),
        ("LOG_LEVEL", "${LEVEL:-info}", SAME),
        ("NODE_ENV", "production", SAME),
        ("MEDIA_ROOT", "/data/media", SAME),
        ("ALLOWED_HOSTS", "*", SAME),
        ("ALLOWED_HOSTS", "localhost, shop.example.org", "localhost, staging.shop.example.org"),
        ("HTTP_PORT", 5000, "6000"),
        ("BIND", "0.0.0.0:5000", "0.0.0.0:6000"),
        ("SELF_URL", "http://localhost:5000/api", "http://localhost:6000/api"),
        ("TIMEOUT_MS", 5000, SAME),
    ],
)
def test_variables(variable, value, result):
    found = made(environment={variable: value})
    expected = {ASKED: None, SECRET: f"${{secret:{variable.lower()}}}", SAME: value}.get(result, result)
    assert found.entries["shop-staging"].get("environment", {}).get(variable) == expected
    assert found.unset == ({"shop-staging": [variable]} if result == ASKED else {})


@pytest.mark.parametrize(
    ("command", "result"),
    [
        ("gunicorn shop.wsgi:app --max-requests-jitter=50 -b 0.0.0.0:${PORT}", SAME),
        ("celery -A shop.tasks worker -n one@%h --broker ${BROKER_URL}", SAME),
        ("uvicorn app:app --host 0.0.0.0 --port 5000", "uvicorn app:app --host 0.0.0.0 --port 6000"),
        ("serve --url=https://shop.example.org/", "serve --url=https://staging.shop.example.org/"),
        ("celery -A shop worker -B -l info", "celery -A shop worker -l info"),
        ("celery -b amqp://u:pw@mq worker", "celery -b ? worker"),
        ("serve --smtp-host mail --to a@example.org", "serve --smtp-host ? --to ?"),
        ("serve --password hunter --api-key=x 192.0.2.9", "serve --password ? ? ?"),
    ],
)
def test_commands(command, result):
    expected = [None if word == "?" else word for word in (command if result == SAME else result).split()]
    found = made(command=command.split(), database={"migrate": command.split()})
    entry = found.entries["shop-staging"]
    assert entry["command"] == entry["database"]["migrate"] == expected
    assert found.commands == ({"shop-staging": ["command", "database.migrate"]} if "?" in result else {})


def test_commands_of_a_shell():
    def script(text):
        return made(command=["sh", "-c", text]).entries["shop-staging"]["command"][2]

    assert script("SMTP_PASSWORD='x y' serve") is None
    assert script('serve --token "$TOKEN" -p 5000') == 'serve --token "$TOKEN" -p 6000'
    assert script("celery worker --beat && true") == "celery worker && true"


def test_schedulers_are_left_out():
    parts = {
        "beat": {"command": ["celery", "-A", "shop", "beat"]},
        "bot": {"command": ["bot"], "run_on": "one_host"},
    }
    found = made(parts)
    assert list(found.entries) == ["shop-staging"] and list(found.without) == ["beat", "bot"]


@pytest.fixture
def platform(case):
    """Derive a platform with a shop; `new`: branches that this run deploys."""
    case.services = {"shop": SHOP | {"app": "apps/users", "database": {}, "command": ["serve"]}}
    case.platform["platform_previews"] = {"wildcard": "*.preview.example.org"}
    case.platform.pop("platform_postgres", None)

    def run(*chosen, deployed=()):
        inputs = Inputs(case.platform, copy.deepcopy(case.services), case.override, case.groups, case.hosts)
        apps = {one.name: case.services["shop"].get("app", "apps/users") for one in deployed}
        return derive_all(inputs, [*chosen, *deployed], apps, lambda given: derive(given, Table(case.files)))

    return run


def new(branch="new", known=()):
    return previews.added({one.name: one for one in known}, "shop", branch, 1_800_000_000, "", [])


def isolated(found):
    services = found.platform["views"]["msk-app1"]["isolation"]["services"]
    return [service["user"] for service in services if service.get("isolated")]


def test_an_earlier_preview_stays_as_it_is_with_a_notice(case, platform):
    case.services["shop"]["environment"] = {"THEME": "dark", "ERP": "https://erp.example.org"}
    case.services["beat"] = {"part_of": "shop", "command": ["celery", "beat"], "run_on": "one_host"}
    (earlier,) = previews.known([EARLIER]).values()
    renewed, fresh = new("cart", [earlier]), new()
    found = platform(earlier, fresh)
    services = found.platform["services"]
    assert services[earlier.name]["environment"] == {"THEME": "dark"} and f"{earlier.name}-beat" in services
    assert services[fresh.name]["environment"] == {} and f"{fresh.name}-beat" not in services
    assert isolated(found) == [f"svc-{fresh.name}"]
    (notice,) = (text for text in found.platform["notices"] if "preview" in text or "pr-" in text)
    assert "The preview of cart" in notice and "--remove" in notice
    assert previews.known([asdict(renewed)])[renewed.name].is_isolated


def test_a_renewed_preview_keeps_its_rules():
    (earlier,) = previews.known([EARLIER | {"name": previews.name_of("shop", "cart")}]).values()
    assert not new("cart", [earlier]).is_isolated
    assert new("new", [new()]).is_isolated


def test_an_earlier_copy_stays_as_it_is_with_a_notice(case, platform):
    case.services["shop"]["environment"] = {"SMTP_HOST": "192.0.2.25", "TZ": "UTC"}
    own = {"copy_of": "shop", "port": 6000, "hostnames": ["staging.example.org"]}
    case.services["shop-staging"] = case.services["shop"] | own
    case.services["beat"] = {"part_of": "shop-staging", "command": ["celery", "beat"], "run_on": "one_host"}
    found = platform()
    (notice,) = (text for text in found.warnings if "shop-staging" in text)
    assert all(word in notice for word in ("SMTP_HOST", "beat", "isolated: true", "allow_from"))
    assert "TZ" not in notice and isolated(found) == []
    case.services["shop-staging"]["isolated"] = True
    found = platform()
    assert not [text for text in found.warnings if "shop-staging" in text]
    assert sorted(isolated(found)) == ["svc-beat", "svc-shop-staging"]


def test_a_preview_gets_no_command_that_leads_out(case, platform):
    case.services["mail"] = {"part_of": "shop", "command": ["send", "smtp://mail"]}
    assert platform(deployed=[new()]).platform["previews"]["active"][0]["entries"] == [new().name]
    case.services["shop"]["command"] = ["serve", "--password=hunter"]
    (problem,) = platform(deployed=[new()]).problems
    assert "command" in problem.what and "hunter" not in str(problem)


def test_a_service_that_has_changed_to_an_image(case, platform):
    del case.services["shop"]["app"]
    case.services["shop"]["image"] = f"registry.example.org/shop@sha256:{'0' * 64}"
    found = platform(new())
    assert found.platform["previews"]["active"] == []
    assert "is left out: shop has no `app`" in found.platform["notices"][-1]
    with pytest.raises(previews.NoPreview, match="container image"):
        service_of(found.platform, "", {}, "new", False)


def test_a_static_site_has_previews(case, platform):
    case.files |= {f"{PROJECT}/site": None, f"{PROJECT}/site/index.html": ""}
    case.services["shop"] = {"app": "site", "static": True, "routes": ["/"]}
    assert platform(deployed=[new()]).problems == []


def test_a_new_preview_does_not_restart_postgres(case, platform):
    case.services["shop"]["database"] = {"pool": 15}
    first = new("first")
    second = new("second", [first])
    assert platform(deployed=[first]).platform["postgres"]["connections"]["needed"] <= 100
    (problem,) = platform(first, deployed=[second]).problems
    assert "restart" in problem.what and "max_connections" in problem.fix
    assert not platform(first, deployed=[new("second", [second])]).problems, "it exists already"
    case.platform["platform_postgres"] = {"parameters": {"max_connections": 200}}
    assert not platform(first, deployed=[second]).problems


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({}, "host names"),
        ({"hostnames": ["b.example.org"], "ingress": "haproxy"}, "NGINX"),
        ({"hostnames": ["a.example.org"]}, "differs"),
    ],
)
def test_allow_from_is_refused_where_it_would_not_hold(case, platform, keys, message):
    case.services["shop"] |= {"hostnames": ["a.example.org"], "allow_from": ["192.0.2.0/24"]}
    case.services["other"] = (
        SHOP | {"app": "apps/users", "port": 6000, "routes": ["/b/"], "allow_from": []} | keys
    )
    found = [problem for problem in platform().problems if problem.where == "services.other.allow_from"]
    assert len(found) == 1 and message in found[0].what
