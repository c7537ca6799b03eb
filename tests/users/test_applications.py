"""Projects run as their generators write them, and with the habits of real ones, on a bare host."""

import json
import os
import re
import shutil
import subprocess
import sys
from urllib.parse import urlencode

import pytest

from tests.support import gallery, projects
from tests.support.controller import first_platform
from tests.support.gallery import YEAR, browser, change
from tests.support.hosts import EDGES

pytestmark = pytest.mark.full

HOST = EDGES[0]
WAGTAIL, NEXT, NEST, PNPM = "wagtail==7.4", "create-next-app@16.4.3", "@nestjs/cli@12.0.15", "pnpm@10.34.10"
QUIET = {"NEXT_TELEMETRY_DISABLED": "1", "DO_NOT_TRACK": "1"}
FONT_HOSTS = ("fonts.googleapis.com", "fonts.gstatic.com")
FAILING = """
import os

if "CAUSE" in os.environ:
    raise LookupError(os.environ["CAUSE"])

def app(request, start):
    start(os.environ["STATUS"], [])
    return []
"""
FONTS = """
import http.server, ssl, sys

CSS = b'''/* latin */
@font-face {
  font-family: 'Geist';
  src: url(https://fonts.gstatic.com/s/a.woff2) format('woff2');
}
'''

class Fonts(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b"wOF2 of the stand-in" if self.path.endswith(".woff2") else CSS
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

server = http.server.ThreadingHTTPServer((sys.argv[1], 443), Fonts)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/run/fonts/server.pem", "/run/fonts/server.key")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
CERTIFICATES = f"""
mkdir -p /run/fonts && cd /run/fonts
new="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
$new -subj /CN=stand-in -keyout ca.key -out ca.pem
$new -subj /CN=fonts -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key \\
  -addext basicConstraints=CA:FALSE -addext subjectAltName={",".join(f"DNS:{name}" for name in FONT_HOSTS)}
cat ca.pem
"""


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A computer with an inventory for a bare host, without services."""
    with first_platform(lab, tmp_path_factory.mktemp("a")) as user:
        yield user


def generate(user, *command):
    subprocess.run(command, cwd=user.home, env=os.environ | QUIET, stdin=subprocess.DEVNULL, check=True)


def add(user, name, folder=None):
    """Add a project of the home folder under a host name of its own, and return this name."""
    hostname = f"{name}.example.org"
    print(user.tandem("new", ".", "--app", f"../{folder or name}", "--hostname", hostname).shown)
    return hostname


def deploy(user, *arguments, check=True):
    run = user.tandem("deploy", *arguments, check=check)
    print(f"{run.seconds:.0f} s")
    return run


def words(run):
    return " ".join(run.shown.split())


# -- a project of our own ------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def deployed(user):
    gallery.add(user, user.folder, python="3.14", compiled=True)
    predicted = deploy(user, "--check")
    return predicted, deploy(user)


def test_a_project_from_heroku_gets_its_python_and_its_extensions(lab, user, deployed):
    predicted, _ = deployed
    client = browser(lab, user)
    assert client.ask("GET", "/").json() == {
        "python": "3.14",
        "rhyme": "in C",
        "releases": 1,
        "settings": "of the inventory",
    }
    gallery.check_static_files(client)
    gallery.check_uploads(client)
    assert "the release is without uwsgi" in words(predicted)
    assert re.search(
        r"deployed, python 3\.14\.\d+ of \d{4}-\d\d-\d\d, \d+ days? old", user.tandem("releases").shown
    )
    program = "import ssl, zoneinfo; trusted = ssl.create_default_context().get_ca_certs(); "
    program += "print(len(trusted) > 100, zoneinfo.ZoneInfo('Asia/Tokyo'))"
    assert "True Asia/Tokyo" in user.tandem("run", "gallery", "python", "-c", program).shown


def test_a_controller_without_a_cache_builds_nothing_again(user, deployed):
    shutil.rmtree(user.home / ".cache/tandem")
    for arguments in (["--check"], []):
        run = deploy(user, *arguments)
        assert not run.hosts_changed, run.changed_tasks()


def test_a_rollback_returns_to_the_earlier_static_files(lab, user, deployed):
    client = browser(lab, user)
    change(user.folder, lambda services: services["gallery"]["environment"].update(THEME="light"))
    deploy(user, "gallery")
    assert client.ask("GET", "/static/build.json").json()["variables"]["THEME"] == "light"
    user.tandem("rollback", "gallery")
    assert client.ask("GET", "/static/build.json").json()["variables"]["THEME"] == "dark"
    assert client.ask("GET", "/").json()["releases"] == 2


def test_a_failed_migration_shows_its_exception(lab, user, deployed):
    change(user.folder, lambda services: services["gallery"]["environment"].update(BROKEN="1"))
    run = deploy(user, "gallery", check=False)
    change(user.folder, lambda services: services["gallery"]["environment"].pop("BROKEN"))
    assert run.rc and "LookupError: the gallery lacks its frames" in run.shown
    assert browser(lab, user).ask("GET", "/").status == 200


def test_all_services_that_do_not_start_or_do_not_answer_are_named(user, deployed):
    projects.write(user.home / "failing", {"requirements.lock": "", "app.py": FAILING})
    entries = {
        name: {"app": "../failing", "hosts": "app", "wsgi": "app:app", "health": "tcp"}
        | {"port": port, "hostnames": [f"{name}.example.org"], "routes": ["/"]}
        for name, port in (("one", 6000), ("two", 6100))
    }

    def deploy_with(**variables):
        for name, entry in entries.items():
            entry["environment"] = variables[name]
        change(user.folder, lambda services: services.update(entries))
        return deploy(user, check=False)

    try:
        run = deploy_with(one={"CAUSE": "the first"}, two={"CAUSE": "the second"})
        assert run.rc and "LookupError: the first" in run.shown and "LookupError: the second" in run.shown
        run = deploy_with(one={"STATUS": "400 No"}, two={"STATUS": "500 No"})
        assert run.rc and re.search(r"two\.example\.org\S* .*500", run.shown), run.shown
        assert re.search(r"one\.example\.org\S* answers 400", words(run)), run.shown
    finally:
        change(user.folder, lambda services: [services.pop(name) for name in entries])
        deploy(user, "--yes")


def test_a_rollback_returns_to_the_good_release_after_three_bad_ones(lab, user):
    entry = {"app": "../letters", "hosts": "app", "wsgi": "app:app", "health": "tcp", "port": 6200}
    entry |= {"hostnames": ["letters.example.org"], "routes": ["/"], "static_files": {"/files/": "public"}}

    def release(letter, *arguments):
        code = f"def app(request, start):\n    start('200 OK', [])\n    return [b'{letter}']\n"
        projects.write(
            user.home / "letters", {"requirements.lock": "", "app.py": code, "public/a.txt": letter}
        )
        deploy(user, *arguments)

    change(user.folder, lambda services: services.update(letters=entry))
    try:
        release("A")
        for letter in "BCD":
            release(letter, "letters")
            user.tandem("rollback", "letters")
        release("E", "letters")
        deploy(user)
        assert user.tandem("releases", "letters").shown.count("rolled back") == 3
        user.tandem("rollback", "letters")
        client = browser(lab, user, "letters.example.org")
        assert [client.ask("GET", path).text for path in ("/", "/files/a.txt")] == ["A", "A"]
    finally:
        change(user.folder, lambda services: services.pop("letters"))
        deploy(user, "--yes")


# -- generated projects --------------------------------------------------------------------------------


def test_wagtail_start(lab, user):
    generate(user, "uvx", "--python", sys.executable, "--from", WAGTAIL, "wagtail", "start", "pages")
    add(user, "pages")
    password = {"DJANGO_SUPERUSER_PASSWORD": "a long enough pass phrase"}
    change(user.folder, lambda services: services["pages"]["environment"].update(password))
    assert "manage.py check --deploy says" in words(deploy(user))
    user.tandem(
        "run", "pages", "manage.py", "createsuperuser", "--noinput", "--username=ann", "--email=a@example.org"
    )
    client = browser(lab, user, "pages.example.org")
    assert "Welcome to your new Wagtail site" in client.ask("GET", "/").text
    assert "DEBUG" not in client.ask("GET", "/missing/").text
    login = client.ask("GET", "/admin/login/")
    style = client.ask("GET", re.search(r'href="(/static/[^"]+\.css)', login.text)[1])
    assert (style.status, style.headers["content-type"]) == (200, "text/css")
    (cookie,) = login.cookies
    fields = {
        "csrfmiddlewaretoken": cookie.partition("=")[2],
        "username": "ann",
        "password": "a long enough pass phrase",
    }
    headers = {
        "Origin": "https://pages.example.org",
        "Cookie": cookie,
        "Content_Type": "application/x-www-form-urlencoded",
    }
    answer = client.ask("POST", "/admin/login/", data=urlencode(fields), **headers)
    assert (answer.status, answer.headers["location"]) == (302, "/admin/")


@pytest.fixture
def fonts(lab, user):
    """A stand-in for Google Fonts on `world`, which the host takes for the real one; its address."""
    address = lab.env()["hosts"]["world"]["address"]
    authority = lab.run("world", ["bash", "-ec", CERTIFICATES], check=True).stdout
    lab.run(
        "world", ["systemd-run", "--unit=fonts", "--collect", "python3", "-c", FONTS, address], check=True
    )
    trust = "cat > /usr/local/share/ca-certificates/fonts.crt; update-ca-certificates"
    lab.run(HOST, ["bash", "-ec", trust], input=authority, check=True)
    names = {"base_etc_hosts_extra": [f"{address} {' '.join(FONT_HOSTS)}"]}
    (user.folder / "inventory/group_vars/all/fonts.yml").write_text(json.dumps(names))
    yield address
    lab.run("world", ["systemctl", "stop", "fonts"], check=True)


def test_create_next_app_with_pnpm(lab, user, fonts):
    tools = ["npx", "--yes", f"--package={PNPM}", f"--package={NEXT}", "--"]
    generate(
        user, *tools, "create-next-app", "next", "--yes", "--use-pnpm", "--skip-install", "--disable-git"
    )
    generate(user, *tools, "pnpm", "install", "--lockfile-only", "--dir", "next")
    name = add(user, "next")
    change(user.folder, lambda services: services["next"]["build"].update(network=False))
    refused = deploy(user, check=False)
    assert refused.rc and "add network: true to `build`" in words(refused), refused.shown

    def allow(services):
        services["next"]["build"]["network"] = True
        services["next"]["connects"] = [f"{fonts}:443"]  # a private address

    change(user.folder, allow)
    deploy(user)
    client = browser(lab, user, name)
    page = client.ask("GET", "/").text
    assert "Create Next App" in page
    font = client.ask("GET", re.search(r"/_next/static/media/[^\"]+\.woff2", page)[0])
    assert (font.text, font.headers["cache-control"]) == ("wOF2 of the stand-in", YEAR)


def test_nest_new(lab, user):
    options = ["--package-manager", "npm", "--skip-install", "--skip-git"]
    generate(user, "npx", "--yes", NEST, "new", "nest", *options)
    generate(user, "npm", "install", "--package-lock-only", "--prefix", "nest")
    name = add(user, "nest")
    deploy(user)
    assert browser(lab, user, name).ask("GET", "/").text == "Hello World!"


def test_a_workspace_of_pnpm_gets_its_node_and_runs_prestart_once(lab, user):
    server = """
        const { count } = require("@shop/counter");
        const answer = { node: process.versions.node.split(".")[0], odd: require("is-odd")(3) };
        answer.processors = require("os").cpus().length > 0;
        require("http").createServer((_, to) => to.end(JSON.stringify({ ...answer, count: count() })))
          .listen(process.env.PORT, "127.0.0.1");
    """
    counter = 'exports.count = () => require("fs").readFileSync("/data/count", "utf8").length'
    scripts = {"prestart": "node count.js", "start": "node server.js"}
    dependencies = {"@shop/counter": "workspace:*", "is-odd": "3.0.1"}
    files = {
        ".nvmrc": "24\n",
        "package.json": "{}",
        "pnpm-workspace.yaml": "packages: ['packages/*']\n",
        "packages/counter/package.json": json.dumps(
            {"name": "@shop/counter", "main": "dist.js", "scripts": {"build": "cp source.js dist.js"}}
        ),
        "packages/counter/source.js": counter,
        "packages/api/package.json": json.dumps(
            {"name": "api", "scripts": scripts, "dependencies": dependencies}
        ),
        "packages/api/count.js": 'require("fs").appendFileSync("/data/count", "x")',
        "packages/api/server.js": server,
    }
    projects.write(user.home / "monorepo", files)
    generate(user, "npx", "--yes", PNPM, "install", "--lockfile-only", "--dir", "monorepo")
    add(user, "api", "monorepo/packages/api")
    change(user.folder, lambda services: services["api"].update(instances=2, volumes=["/srv/api:/data"]))
    deploy(user)
    assert browser(lab, user, "api.example.org").ask("GET", "/").json() == {
        "node": "24",
        "odd": True,
        "processors": True,
        "count": 1,
    }
    run = deploy(user)
    assert not run.hosts_changed, run.changed_tasks()
