"""Static sites: what the edges get, that nothing else does, and which entries are refused."""

import pytest

from tests.unit.derive.conftest import PROJECT

SITE = {"app": "site", "static": True, "routes": ["/"], "hostnames": ["docs.example.org"]}


@pytest.fixture
def site(case):
    case.files |= {f"{PROJECT}/site": None, f"{PROJECT}/site/index.html": ""}
    case.services["docs"] = dict(SITE)
    return case


def refused(case, **changes):
    case.services["docs"] |= changes
    return {problem.where.removeprefix("services."): problem.fix for problem in case.problems}


def test_only_edges_have_it(site):
    before = {name: entry for name, entry in site.services.items() if name != "docs"}
    found = site.platform_views
    site.services = before
    without = site.platform_views
    for host, views in found["views"].items():
        others = {"nginx", "certificates"} if "edge" in host else set()
        assert {key for key in views if views[key] != without["views"][host][key]} == others
    assert found["secrets"] == without["secrets"] and found["metrics"] == without["metrics"]
    assert found["apps"][-1]["source_kind"] == "site"
    assert found["smoke_requests"][-1]["name"] == "docs.example.org"


def test_its_release_knows_the_files_of_all_services(site):
    site.files |= {f"{PROJECT}/prod.env": "A=1", f"{PROJECT}/users.sql": "SELECT 1;"}
    site.services["users"] |= {"env_file": "prod.env", "volumes": ["/srv/users/uploads:/srv/uploads"]}
    site.services["users"]["database"] = {"init": ["users.sql"], "migrate": ["psql", "-f", "schema.sql"]}
    site.services["docs"]["strict_files"] = True
    found = {app["service"]: app["settings"]["private"] for app in site.platform_views["apps"]}
    assert found["docs"]["strict"] and not found["users"]["strict"]
    assert found["docs"]["folder"] == PROJECT and found["docs"]["store"] == site.platform_views["secrets_dir"]
    for key, name in (("files", "prod.env"), ("init", "users.sql"), ("moved", "uploads")):
        assert f"{PROJECT}/{name}" in found["docs"][key]
    assert "users_owner" in found["docs"]["owners"] and "schema.sql" in found["users"]["words"]


def test_locations(site):
    site.services["docs"]["redirect_from"] = ["www.example.org"]
    site.services["users"] |= {"hostnames": ["docs.example.org"], "routes": ["/api"]}
    nginx = site.platform_views["views"]["msk-edge1"]["nginx"]
    hosts = {host["name"]: host["locations"] for host in nginx["virtual_hosts"]}
    service = {"cached": None, "max_bytes": None}
    assert hosts["docs.example.org"] == [
        {"match": "/", "cached": None, "site": {"name": "docs", "has_static": True}},
        {"match": "= /api", **service},
        {"match": "/api/", **service},
    ]
    (redirected,) = hosts["www.example.org"]
    assert redirected["redirect"] == "https://docs.example.org$request_uri"


def test_name_servers_ask_only_for_services_with_hosts(site):
    site.platform["platform_dns"] = {"zones": ["example.org"]}
    checks = site.platform_views["views"]["msk-edge1"]["haproxy"]["router"]["site_checks"]["names"]
    assert [check["services"] for check in checks if check["name"] == "docs.example.org"] == [[]]


@pytest.mark.parametrize(
    ("changes", "where", "fix"),
    [
        ({"port": 5900}, "docs.port", "remove port"),
        ({"command": ["serve"]}, "docs.command", "remove command"),
        ({"wsgi": "a:b"}, "docs.wsgi", "remove wsgi"),
        ({"hosts": "app"}, "docs.hosts", "the edges serve"),
        ({"environment": {"A": "b"}}, "docs.environment", ".env"),
        ({"canary": {}}, "docs.canary", "remove canary"),
        ({"ingress": "haproxy"}, "docs.ingress", "NGINX"),
        ({"routes": []}, "docs", "add routes"),
        ({"app": "users==1"}, "docs.app", "name the folder"),
        ({"app": "apps/users"}, "docs.app", "index.html"),
        ({"app": "nowhere"}, "docs.app", "create it"),
    ],
)
def test_what_has_no_meaning_is_refused(site, changes, where, fix):
    problems = refused(site, **changes)
    assert list(problems) == [where] and fix in problems[where]


@pytest.mark.parametrize("lock", ["package-lock.json", "pnpm-lock.yaml"])
def test_a_project_needs_its_lock(site, lock):
    site.files[f"{PROJECT}/site/package.json"] = '{"scripts": {"build": "vite build"}}'
    assert "npm install --package-lock-only" in refused(site)["docs.app"]
    site.files[f"{PROJECT}/site/{lock}"] = "{}"
    assert site.problems == []


def test_no_other_entry_can_use_it(site):
    site.services["worker"] = {"part_of": "docs", "command": ["work"]}
    site.services["users"]["calls"] = ["docs"]
    assert set(refused(site)) == {"worker.part_of", "users.calls[0]"}
