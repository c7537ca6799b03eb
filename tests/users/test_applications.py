"""Projects run as their generators write them, and the examples as the manual says. One run deploys them all."""

import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlencode

import pytest

from tests.support import projects
from tests.support.code_blocks import code_blocks
from tests.support.controller import CLONE, first_platform
from tests.support.gallery import YEAR, browser, change
from tests.support.hosts import EDGES
from tests.support.playbook import ROOT

pytestmark = pytest.mark.lab("bare")

NAME = "shop.example.org"  # as in the manual
PAGE = "docs/how-to/{}.md"
PASSWORD = "a long enough pass phrase"
HOST = EDGES[0]
WAGTAIL, NEXT, NEST, PNPM = "wagtail==7.4", "create-next-app@16.4.3", "@nestjs/cli@12.0.15", "pnpm@10.34.10"
QUIET = {"NEXT_TELEMETRY_DISABLED": "1", "DO_NOT_TRACK": "1"}
FONT_HOSTS = ("fonts.googleapis.com", "fonts.gstatic.com")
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


def generate(home, *command):
    subprocess.run(command, cwd=home, env=os.environ | QUIET, stdin=subprocess.DEVNULL, check=True)


def wagtail_start(home):
    generate(home, "uvx", "--python", sys.executable, "--from", WAGTAIL, "wagtail", "start", "pages")


def create_next_app(home):
    tools = ["npx", "--yes", f"--package={PNPM}", f"--package={NEXT}", "--"]
    generate(
        home, *tools, "create-next-app", "next", "--yes", "--use-pnpm", "--skip-install", "--disable-git"
    )
    generate(home, *tools, "pnpm", "install", "--lockfile-only", "--dir", "next")


def nest_new(home):
    options = ["--package-manager", "npm", "--skip-install", "--skip-git"]
    generate(home, "npx", "--yes", NEST, "new", "nest", *options)
    generate(home, "npm", "install", "--package-lock-only", "--prefix", "nest")


def write_workspace(home):
    server = """
        const { count } = require("@shop/counter");
        const answer = { node: process.versions.node.split(".")[0], odd: require("is-odd")(3) };
        answer.processors = require("os").cpus().length > 0;
        require("http").createServer((_, to) => to.end(JSON.stringify({ ...answer, count: count() })))
          .listen(process.env.PORT, "127.0.0.1");
    """
    counter = 'exports.count = () => require("fs").readFileSync("/data/count", "utf8").length'
    scripts = {"prestart": "node migrate.js", "start": "node server.js"}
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
        "packages/api/migrate.js": 'require("fs").appendFileSync("/data/count", "x")',
        "packages/api/server.js": server,
    }
    projects.write(home / "monorepo", files)
    generate(home, "npx", "--yes", PNPM, "install", "--lockfile-only", "--dir", "monorepo")


def serve_fonts(lab, user):
    """Start a stand-in for Google Fonts on `world`, which the host takes for the real one. Returns its address."""
    address = lab.env()["hosts"]["world"]["address"]
    authority = lab.run("world", ["bash", "-ec", CERTIFICATES], check=True).stdout
    lab.run(
        "world", ["systemd-run", "--unit=fonts", "--collect", "python3", "-c", FONTS, address], check=True
    )
    trust = "cat > /usr/local/share/ca-certificates/fonts.crt; update-ca-certificates"
    lab.run(HOST, ["bash", "-ec", trust], input=authority, check=True)
    names = {"base_etc_hosts_extra": [f"{address} {' '.join(FONT_HOSTS)}"]}
    (user.folder / "inventory/group_vars/all/fonts.yml").write_text(json.dumps(names))
    return address


def example(page):
    """Return the commands of a page's example: those before `tandem deploy`, and those after it."""
    (commands,) = code_blocks(PAGE.format(page), "Deploy the example")
    before, after = commands.replace(CLONE, str(ROOT)).split("tandem deploy\n")
    return before, after


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A user who has deployed all projects. `deployment` is that run."""
    with first_platform(lab, tmp_path_factory.mktemp("a")) as user:
        with ThreadPoolExecutor() as pool:
            writers = (wagtail_start, create_next_app, nest_new, write_workspace)
            written = [pool.submit(write, user.home) for write in writers]
            # Compiling the standard library takes half a minute.
            user.environment.setdefault("GOCACHE", str(Path.home() / ".cache/go-build"))
            for page in ("flask", "django", "nodejs", "programs"):
                user.follow(example(page)[0])
            for one in written:
                one.result()
        for folder in ("pages", "next", "nest", "monorepo/packages/api"):
            hostname = f"{Path(folder).name}.example.org"
            print(user.tandem("new", ".", "--app", f"../{folder}", "--hostname", hostname).shown)
        fonts = serve_fonts(lab, user)

        def complete(services):
            services["pages"]["environment"]["DJANGO_SUPERUSER_PASSWORD"] = PASSWORD
            services["next"]["build"]["network"] = True
            services["next"]["connects"] = [f"{fonts}:443"]  # a private address
            services["api"].update(instances=2, volumes=["/srv/api:/data"])

        change(user.folder, complete)
        user.deployment = user.tandem("deploy")
        print(user.deployment.shown)
        yield user


def curl(lab, page):
    """Run the last command of a page's example on `world`, and return what it has printed."""
    options = f"--fail --silent --show-error --resolve {NAME}:443:{lab.env()['edges'][0]}"
    done = lab.run("world", f"{example(page)[1].strip()} {options}")
    assert done.returncode == 0, (done.stdout, done.stderr)
    return done.stdout


def log_in(client, admin, password):
    """Log in to the administration at this path as a browser does, and return the status and where it leads."""
    page = f"{admin}login/"
    (cookie,) = client.ask("GET", page).cookies
    token = cookie.partition("=")[2]
    fields = {"csrfmiddlewaretoken": token, "username": "ann", "password": password, "next": admin}
    # Django compares them with the address that the edges forward.
    headers = {
        "Origin": f"https://{client.name}",
        "Referer": f"https://{client.name}{page}",
        "Cookie": cookie,
    }
    kind = "application/x-www-form-urlencoded"
    answer = client.ask("POST", page, data=urlencode(fields), Content_Type=kind, **headers)
    return answer.status, answer.headers.get("location")


# -- the examples of the manual ------------------------------------------------------------------------


def test_flask(lab, user):
    assert json.loads(curl(lab, "flask")) == []


def test_django(lab, user):
    account = {"Username": "ann", "Email": "ann@example.org", "Password:": PASSWORD, "(again)": PASSWORD}
    user.converse(example("django")[1], account)
    client = browser(lab, user, NAME)
    assert client.ask("GET", "/guestbook/static/admin/css/base.css").status == 200
    assert log_in(client, "/guestbook/admin/", PASSWORD) == (302, "/guestbook/admin/")
    assert log_in(client, "/guestbook/admin/", "another one")[0] == 200


def test_a_shell_runs_on_the_terminal(user):
    (command,) = re.findall(r"`(tandem run -t [^`]* shell)`", (ROOT / PAGE.format("django")).read_text())
    program = "import sys; print('terminal:', sys.stdin.isatty(), 6 * 7); sys.exit(3)"
    assert "terminal: True 42" in user.converse(command, {">>> ": program}, code=3)


def test_node_js(lab, user):
    assert json.loads(curl(lab, "nodejs"))["greeting"] == "Hello, Ann!"


def test_go(lab, user):
    assert curl(lab, "programs").strip() == lab.run("world", ["sha256sum", "/etc/hostname"]).stdout.split()[0]


# -- generated projects --------------------------------------------------------------------------------


def test_wagtail_start(lab, user):
    assert "manage.py check --deploy says" in " ".join(user.deployment.shown.split())
    user.tandem(
        "run", "pages", "manage.py", "createsuperuser", "--noinput", "--username=ann", "--email=a@example.org"
    )
    client = browser(lab, user, "pages.example.org")
    assert "Welcome to your new Wagtail site" in client.ask("GET", "/").text
    assert "DEBUG" not in client.ask("GET", "/missing/").text
    login = client.ask("GET", "/admin/login/")
    style = client.ask("GET", re.search(r'href="(/static/[^"]+\.css)', login.text)[1])
    assert (style.status, style.headers["content-type"]) == (200, "text/css")
    assert log_in(client, "/admin/", PASSWORD) == (302, "/admin/")


def test_create_next_app_with_pnpm(lab, user):
    client = browser(lab, user, "next.example.org")
    page = client.ask("GET", "/").text
    assert "Create Next App" in page
    font = client.ask("GET", re.search(r"/_next/static/media/[^\"]+\.woff2", page)[0])
    assert (font.text, font.headers["cache-control"]) == ("wOF2 of the stand-in", YEAR)


def test_nest_new(lab, user):
    assert browser(lab, user, "nest.example.org").ask("GET", "/").text == "Hello World!"


def test_a_workspace_of_pnpm_gets_its_node_and_runs_prestart_once(lab, user):
    expected = {"node": "24", "odd": True, "processors": True, "count": 1}
    assert browser(lab, user, "api.example.org").ask("GET", "/").json() == expected


def test_a_second_deployment_builds_nothing(user):
    run = user.tandem("deploy")
    assert not run.hosts_changed, run.changed_tasks()
