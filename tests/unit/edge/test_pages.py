"""Maintenance of single services, and the project's own pages, through the real NGINX."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.own_files import PAGES

from tests.unit.derive.conftest import PROJECT, Case
from tests.unit.edge.test_connections import render
from tools import host_packages

ROOT = Path(__file__).resolve().parents[3]
ROLE = yaml.safe_load((ROOT / "roles/nginx/vars/main.yml").read_text())
FOLDER = "/run/pages"
SHOP, ADMIN, DOCS = "shop.example.org", "admin.example.org", "docs.example.org"
WEB = {"app": "apps/users", "hosts": "app"}
SERVICES = {
    "front": WEB | {"port": 5000, "routes": ["/", "/users/help/"]},
    "users": WEB | {"port": 5010, "routes": ["/users/", "/a.b"], "cache": ["/users/faces/"]},
    "admin": WEB | {"port": 5020, "hostnames": [ADMIN, "*.admin.example.org"], "routes": ["/"]},
    "docs": {"app": "site", "static": True, "hostnames": [DOCS], "routes": ["/"]},
}
OF_USERS = [
    f"{SHOP}{path}" for path in ("/users/", "/users/me?a=b", "/a.b", "/a.b?c", "/a.b/c", "/users/../x")
]
OF_ADMIN = [f"{ADMIN}/", f"{ADMIN}/users/", f"eu.{ADMIN}/x"]
OF_FRONT = [f"{SHOP}{path}" for path in ("/", "/users", "/users/help/x", "/a.bc", "/axb", "//users/")]
OF_DOCS = [f"{DOCS}/", f"{DOCS}/index.html"]
FORWARDED = OF_USERS + OF_FRONT + OF_ADMIN
CACHED = f"{SHOP}/users/faces/1"
BROWSER = {"Accept": "text/html"}
RUSSIAN = BROWSER | {"Accept-Language": "ru"}
# What Ansible and NGINX could take for templates, as editors on Windows save it.
OWN = {
    "maintenance": '\ufeff<h1>Скоро {{ 1 + 1 }} $host <!--# echo var="request_id" --></h1>\r\n'.encode(),
    "404": "<h1>Nothing</h1>".encode("utf-16"),
    "default": b"<h1>Sorry</h1>",
}
STATES = {
    "none": [],
    **{name: [f"{ROLE['__nginx_maintenance_directory']}/{name}"] for name in SERVICES},
    "all": [ROLE["__nginx_maintenance_file"]],
    "both": [ROLE["__nginx_maintenance_file"], f"{ROLE['__nginx_maintenance_directory']}/users"],
    "ended": [],
}
REQUESTS = [
    *([url] for url in (*FORWARDED, *OF_DOCS, CACHED, f"{SHOP}/.well-known/tandem/edge")),
    *([url, "POST"] for url in (f"{SHOP}/users/", CACHED)),
    *([f"{SHOP}/users/", "GET", headers] for headers in (BROWSER, RUSSIAN)),
    *([url, "GET", BROWSER] for url in (f"{DOCS}/none.js", "unknown.example.org/")),
    [f"{SHOP}/.well-known/tandem/errors/404.en.html"],
]


def run(folder, pages):
    """Return the responses of an edge with these own pages."""
    case = Case()
    case.services = SERVICES
    case.files |= {f"{PROJECT}/site": None, f"{PROJECT}/site/index.html": ""}
    case.files |= {f"{PROJECT}/{name}": page.decode(errors="surrogateescape") for name, page in pages.items()}
    case.platform["platform_error_pages"] = {name: name for name in pages}
    site = case.platform_views["views"]["msk-edge1"]["nginx"] | {"address6": None}
    tls = {"certificate": f"{FOLDER}/edge.pem", "key": f"{FOLDER}/edge.key"}
    (folder / "nginx.conf").write_text(render("nginx", "nginx.conf.j2", nginx_site=site, nginx_tls=tls))
    files = {f"{ROLE['__nginx_own_pages_directory']}/{name}.html": page for name, page in pages.items()}
    files["/var/lib/tandem/sites/docs/now/index.html"] = b"docs"
    for error in ROLE["__nginx_errors"]:
        if error["name"] in ("404", "421", "maintenance"):
            path = f"{ROLE['__nginx_errors_directory']}/{error['name']}"
            files[f"{path}.json"] = render("nginx", "error.json.j2", error=error).encode()
            for language in ("en", "ru"):
                text = render("nginx", "error.html.j2", error=error, language=language)
                files[f"{path}.{language}.html"] = text.encode()
    for name, content in files.items():
        path = folder / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    (folder / "plan.json").write_text(json.dumps({"states": STATES, "requests": REQUESTS}))
    # The hosts have no Ansible; the functions of the module need none.
    shutil.copy(ROOT / "plugins/module_utils/edge/smoke.py", folder)
    command = [
        *("bwrap", "--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"),
        *("--dev", "/dev", "--proc", "/proc", "--unshare-net", "--unshare-pid", "--cap-add", "ALL"),
        *("--die-with-parent", "--clearenv", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *("--bind", str(folder), FOLDER, "--ro-bind", str(folder / "smoke.py"), "/run/library/smoke.py"),
        *("--ro-bind", str(Path(__file__).with_name("pages_host.py")), "/run/pages_host.py"),
        *("python3", "-B", "/run/pages_host.py", FOLDER),
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, done.stderr[-4000:]
    return json.loads(done.stdout)


@pytest.fixture(scope="module")
def plain(tmp_path_factory):
    return run(tmp_path_factory.mktemp("plain"), {})


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    return run(tmp_path_factory.mktemp("own"), OWN)


def answer(results, state, *request):
    """Return status, bytes and headers."""
    status, text, headers = results[state][json.dumps(request)]
    return status, text.encode("latin-1"), headers


@pytest.mark.parametrize(
    ("state", "stopped"),
    [
        *(("none", []), ("users", OF_USERS), ("front", OF_FRONT), ("docs", OF_DOCS)),
        *(("admin", OF_ADMIN), ("all", FORWARDED), ("both", FORWARDED), ("ended", [])),
    ],
)
def test_maintenance_stops_exactly_the_routes_of_a_service(plain, state, stopped):
    urls = (*FORWARDED, *OF_DOCS, f"{SHOP}/.well-known/tandem/edge")
    found = {url: answer(plain, state, url)[0] for url in urls}
    assert found == {url: 503 if url in stopped else 200 for url in urls}


def test_only_the_cache_responds_for_a_service_in_maintenance(plain):
    assert answer(plain, "users", CACHED)[:2] == (200, b"service")
    for url in (CACHED, f"{SHOP}/users/"):
        assert answer(plain, "none", url, "POST")[0] == 200
        status, text, headers = answer(plain, "users", url, "POST")
        assert (status, headers["Retry-After"]) == (503, "120")
        assert "Maintenance" in json.loads(text)["detail"]


def test_requests_of_a_deployment_fail_only_if_the_whole_edge_is_in_maintenance(plain):
    assert plain["none"]["smoke"] == ["200", False]
    assert plain["users"]["smoke"] == ["503 (service in maintenance)", False]
    assert plain["all"]["smoke"] == plain["both"]["smoke"] == ["503 (edge in maintenance mode)", True]


def test_the_page_of_the_role_is_neutral(plain):
    assert b"This site will be back" in answer(plain, "users", f"{SHOP}/users/", "GET", BROWSER)[1]
    assert "Сайт скоро".encode() in answer(plain, "all", f"{SHOP}/users/", "GET", RUSSIAN)[1]


@pytest.mark.parametrize("state", ["users", "all"])
@pytest.mark.parametrize("headers", [BROWSER, RUSSIAN])
def test_an_own_page_is_served_as_it_is(own, state, headers):
    status, text, found = answer(own, state, f"{SHOP}/users/", "GET", headers)
    assert (status, text) == (503, OWN["maintenance"])
    assert (found["Content-Type"], found["Cache-Control"]) == ("text/html; charset=utf-8", "no-store")
    assert (found["Retry-After"], "Content-Security-Policy" in found) == ("120", False)


def test_own_pages_by_status_and_for_all_others(own):
    assert answer(own, "none", f"{DOCS}/none.js", "GET", BROWSER)[:2] == (404, OWN["404"])
    assert answer(own, "none", "unknown.example.org/", "GET", BROWSER)[:2] == (421, OWN["default"])
    assert answer(own, "none", f"{SHOP}/.well-known/tandem/errors/404.en.html")[0] == 404


def test_programs_get_no_own_page(own):
    assert len(json.loads(answer(own, "users", f"{SHOP}/users/")[1])["request_id"]) == 32


def test_the_default_page_is_not_for_maintenance(tmp_path):
    found = run(tmp_path, {"default": OWN["default"]})
    assert b"This site will be back" in answer(found, "users", f"{SHOP}/users/", "GET", BROWSER)[1]
    assert answer(found, "none", f"{DOCS}/none.js", "GET", BROWSER)[:2] == (404, OWN["default"])


def test_nginx_does_not_warn(plain, own):
    assert "[warn]" not in plain["log"] + own["log"]


def test_every_page_of_the_role_can_be_replaced():
    assert {error["name"] for error in ROLE["__nginx_errors"]} == set(PAGES) - {"default"}
