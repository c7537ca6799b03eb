"""Static sites through the real NGINX: which file an address has, for how long, and what a new release changes."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.unit.derive.conftest import PROJECT, Case
from tests.unit.edge.test_connections import render
from tools import host_packages

ROOT = Path(__file__).resolve().parents[3]
FOLDER = "/run/sites"
DOCS, SHOP, BLOG = "docs.example.org", "shop.example.org", "blog.example.org"
SERVICES = {
    "docs": {"hostnames": [DOCS], "redirect_from": ["www.example.org"], "routes": ["/"]},
    "panel": {"routes": ["/panel"]},
    "blog": {"hostnames": [BLOG], "routes": ["/blog/"]},
}
API = {"app": "apps/users", "hosts": "app", "port": 5000, "hostnames": [DOCS], "routes": ["/api/"]}
OPEN, CLOSED = "open.example.org", "closed.example.org"
# The requests come from the address of the edge.
COPIES = {
    "api-open": {"port": 5100, "hostnames": [OPEN], "allow_from": ["10.1.0.0/24"]},
    "api-closed": {"port": 5200, "hostnames": [CLOSED], "allow_from": []},
}
HASHED, WORD, DATE = "app.3f2a9c1b.js", "app-Settings.js", "news-20241224.js"
FIRST = {
    "index.html": "start 1",
    "404.html": "nothing 1",
    "old.html": "old",
    "old.pdf": "old",
    HASHED: "one",
    WORD: "word",
    DATE: "date",
    "module.mjs": "m",
    "guide/index.html": "guide",
    "guide/first steps.html": "steps",
    "empty/a.txt": "a",
    "static/js/main.js": "main",
    "api/hidden-by-the-service.html": "x",
}
SECOND = {"index.html": "start 2", "404.html": "nothing 2", WORD: "word 2"}
PANEL = {"index.html": "panel", "assets/a.css": "css", "about.html": "about", "long.html": "word " * 1000}
GZIP = {"Accept-Encoding": "gzip"}
REQUESTS = [
    *([DOCS, f"/{name}"] for name in ("", "old.html", "old", "old.pdf", HASHED, WORD, DATE, "module.mjs")),
    *(
        [DOCS, path]
        for path in ("/guide", "/guide/", "/guide/first%20steps.html", "/guide/nothing", "/empty/")
    ),
    *(
        [DOCS, path]
        for path in ("/static/js/main.js", "/static/api/x.css", "/static/none.js", "/api/x", "/app.html")
    ),
    *([DOCS, path] for path in ("/.git/config", "/now/index.html")),
    [DOCS, "/", "POST"],
    ["www.example.org", "/guide/?a=b"],
    *([SHOP, path] for path in ("/panel", "/panel?a=b", "/panel/", "/panel/assets/a.css", "/panel/about")),
    *([SHOP, path] for path in ("/panel/users/7", "/panel/none.js", "/panelled", "/panel/.env")),
    [SHOP, "/panel/long.html", "GET", GZIP],
    *([BLOG, path] for path in ("/blog/", "/blog", "/")),
    *([name, f"/static/{copy}/x.css"] for name in (DOCS, SHOP, OPEN, CLOSED) for copy in ("api", *COPIES)),
    [SHOP, "/static/api/..//api%2dopen/x.css"],
    *([name, path] for name in (OPEN, CLOSED) for path in ("/api/x", "/.well-known/tandem/edge")),
]


@pytest.fixture(scope="module")
def results(tmp_path_factory):
    folder = tmp_path_factory.mktemp("sites")
    case = Case()
    case.files |= {f"{PROJECT}/site": None, f"{PROJECT}/site/index.html": ""}
    case.services = {name: {"app": "site", "static": True} | entry for name, entry in SERVICES.items()}
    case.services["api"] = API
    case.services |= {name: API | {"copy_of": "api"} | entry for name, entry in COPIES.items()}
    site = case.platform_views["views"]["msk-edge1"]["nginx"] | {"address6": None}
    tls = {"certificate": f"{FOLDER}/edge.pem", "key": f"{FOLDER}/edge.key"}
    (folder / "nginx.conf").write_text(render("nginx", "nginx.conf.j2", nginx_site=site, nginx_tls=tls))
    others = {"panel": PANEL, "blog": {"index.html": "blog"}}
    assets = {name: {"x.css": name} for name in ("api", *COPIES)}
    releases = [[{"docs": files, **others}, assets] for files in (FIRST, SECOND)]
    (folder / "plan.json").write_text(json.dumps({"releases": releases, "requests": REQUESTS}))
    command = [
        *("bwrap", "--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"),
        *("--dev", "/dev", "--proc", "/proc", "--unshare-net", "--unshare-pid", "--cap-add", "ALL"),
        *("--die-with-parent", "--clearenv", "--setenv", "PATH", "/run/bin:/usr/sbin:/usr/bin"),
        *("--symlink", "/usr/bin/true", "/run/bin/sync"),  # nothing here has to last
        *("--bind", str(folder), FOLDER),
        *("--ro-bind", str(ROOT / "plugins/module_utils/edge"), "/run/library/edge"),
        *("--ro-bind", str(Path(__file__).with_name("site_host.py")), "/run/site_host.py"),
        *("python3", "-B", "/run/site_host.py", FOLDER),
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, done.stderr[-4000:]
    return json.loads(done.stdout)


def answer(results, release, *request):
    """Return status, text and headers; `release` is 1 or 2."""
    return results[release - 1][json.dumps(request)]


def test_pages_and_files(results):
    found = {path: answer(results, 1, DOCS, path)[:2] for path in ("/", "/old", "/guide/", "/old.pdf")}
    assert found == {
        "/": [200, "start 1"],
        "/old": [200, "old"],
        "/guide/": [200, "guide"],
        "/old.pdf": [200, "old"],
    }
    assert answer(results, 1, DOCS, "/guide/first%20steps.html")[:2] == [200, "steps"]
    assert answer(results, 1, DOCS, "/module.mjs")[2]["content-type"] == "text/javascript"
    assert answer(results, 1, DOCS, "/", "POST")[0] == 405


def test_browsers_ask_whether_a_file_has_changed(results):
    """Except for names with a hexadecimal hash; words and dates are none."""
    for path in ("/", "/old.html", f"/{WORD}", f"/{DATE}"):
        headers = answer(results, 1, DOCS, path)[2]
        assert headers["cache-control"] == "no-cache" and headers["etag"]
    assert results[2] == 304
    assert "immutable" in answer(results, 1, DOCS, f"/{HASHED}")[2]["cache-control"]


def test_addresses_of_folders_end_with_a_slash(results):
    """Otherwise, relative links would lead elsewhere."""
    status, _, headers = answer(results, 1, DOCS, "/guide")
    assert (status, headers["location"]) == (301, f"https://{DOCS}/guide/")
    status, _, headers = answer(results, 1, SHOP, "/panel?a=b")
    assert (status, headers["location"]) == (308, "/panel/?a=b")


@pytest.mark.parametrize(
    "path", ["/guide/nothing", "/empty/", "/.git/config", "/app.html", "/now/index.html"]
)
def test_a_site_has_its_own_page_for_errors(results, path):
    status, text, headers = answer(results, 1, DOCS, path)
    assert (status, text, headers["cache-control"]) == (404, "nothing 1", "no-cache")


def test_an_application_shows_its_addresses_itself(results):
    assert answer(results, 1, SHOP, "/panel/users/7")[:2] == [200, "panel"]
    for path in ("/panel/none.js", "/panel/.env", "/panelled"):
        assert answer(results, 1, SHOP, path)[:2] == [404, "edge 404"]


def test_a_new_release_replaces_pages_and_keeps_what_open_pages_load(results):
    assert answer(results, 2, DOCS, "/")[1] == "start 2"
    assert answer(results, 2, DOCS, f"/{WORD}")[1] == "word 2"
    for path in ("/old.html", "/old", "/old.pdf", "/guide", "/guide/"):
        assert answer(results, 2, DOCS, path)[:2] == [404, "nothing 2"]
    assert answer(results, 2, DOCS, f"/{HASHED}")[:2] == [200, "one"]


def test_services_and_sites_share_a_host_name(results):
    """Here, the service does not run. Its static files have the same path as a folder of the site."""
    assert answer(results, 1, DOCS, "/api/x")[0] == 503
    assert answer(results, 1, DOCS, "/static/api/x.css")[1] == "api"
    assert answer(results, 1, DOCS, "/static/js/main.js")[1] == "main"
    assert answer(results, 1, DOCS, "/static/none.js")[:2] == [404, "nothing 1"]


def test_files_of_a_copy_are_served_only_at_its_own_names(results):
    """Otherwise, a page of a branch would run with the sessions of production."""
    found = {name: answer(results, 1, name, "/static/api-open/x.css")[0] for name in (OPEN, DOCS, SHOP)}
    assert found == {OPEN: 200, DOCS: 404, SHOP: 404}
    assert answer(results, 1, SHOP, "/static/api/..//api%2dopen/x.css")[0] == 404
    assert answer(results, 1, SHOP, "/static/api/x.css")[1] == "api"


def test_only_allowed_networks_reach_a_name(results):
    assert answer(results, 1, OPEN, "/api/x")[0] == 503
    for path in ("/api/x", "/static/api-closed/x.css"):
        assert answer(results, 1, CLOSED, path)[:2] == [403, "page 403"]
    assert answer(results, 1, CLOSED, "/.well-known/tandem/edge")[0] == 200


def test_other_host_names(results):
    status, _, headers = answer(results, 1, "www.example.org", "/guide/?a=b")
    assert (status, headers["location"]) == (308, f"https://{DOCS}/guide/?a=b")
    assert answer(results, 1, BLOG, "/blog/")[1] == "blog"
    assert answer(results, 1, BLOG, "/")[0] == 404


def test_text_is_compressed(results):
    headers = answer(results, 1, SHOP, "/panel/long.html", "GET", GZIP)[2]
    assert headers["content-encoding"] == "gzip"
