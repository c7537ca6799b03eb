"""Projects for Node.js, as the generators of the usual frameworks write them, and as people do."""

import json

import pytest

from tandem_cli.scaffold import locks
from tandem_cli.scaffold.apps.project import NotLocked, NotReady
from tests.support.projects import write
from tests.unit.cli.apps.conftest import SERVER, npm

NEXT = npm("next", scripts={"build": "next build", "start": "next start"})
SVELTE = npm(
    development=["@sveltejs/kit", "vite"], scripts={"build": "vite build", "preview": "vite preview"}
)
ROUTER = npm(
    "@react-router/serve",
    development=["@react-router/dev"],
    scripts={"build": "x", "start": "react-router-serve a"},
)
APP = {"server.js": SERVER}
PG = {"db.js": "postgres(process.env.DATABASE_URL)"}


@pytest.mark.parametrize(
    ("files", "command"),
    [
        (NEXT | {"next.config.js": "// output: 'export'"}, "next start --hostname 127.0.0.1"),
        (npm("nuxt", scripts={"build": "nuxt build", "start": "nuxt dev"}), "node .output/server/index.mjs"),
        (SVELTE | {"vite.config.ts": "import adapter from '@sveltejs/adapter-node'"}, "node build"),
        (npm("astro", "@astrojs/node", scripts={"build": "astro build"}), "node dist/server/entry.mjs"),
        (npm("express", scripts={"start": "node ./bin/www"}) | {"bin/www": SERVER}, "node ./bin/www"),
        (ROUTER, "react-router-serve a"),
        (
            npm("@nestjs/core", scripts={"start": "nest start", "start:prod": "node dist/main"}) | APP,
            "node dist/main",
        ),
        (
            npm("express", "vite", scripts={"build": "vite build"}) | APP | {"index.html": ""},
            "node server.js",
        ),
    ],
)
def test_servers(read, files, command):
    read(files).has(command=command.split(), static=None).asks()


@pytest.mark.parametrize(
    "files",
    [
        {"index.html": ""},
        {"Staticfile": "root: pages", "pages/index.html": ""},
        NEXT | {"next.config.ts": "export default {output: 'export'}"},
        npm("nuxt", scripts={"build": "nuxt generate"}),
        SVELTE | {"svelte.config.js": "import adapter from '@sveltejs/adapter-static'"},
        npm("astro", scripts={"build": "astro build", "start": "astro dev"}),
        ROUTER | {"react-router.config.ts": "export default {ssr: false}"},
        npm("vite", scripts={"build": "vite build"}) | {"index.html": "", "Procfile": "web: npx serve dist"},
        npm("react-scripts", scripts={"build": "react-scripts build", "start": "react-scripts start"}),
    ],
)
def test_sites(read, files):
    read(files).has(static=True, hosts=None, port=None, routes=["/"]).asks()


@pytest.mark.parametrize(
    ("files", "todo"),
    [
        (npm(scripts={"build": "unknown"}), "write its `command`"),
        (SVELTE, "sveltekit-adapter"),
        (npm(scripts={"start": "node app.js"}) | {"app.js": "listen(3000)"}, "must listen on $PORT"),
        (npm(development=["tsx"], scripts={"start": "tsx server.js"}) | APP, "move tsx"),
        (npm(scripts={"start": "bun server.js"}) | APP, "has no bun"),
        (npm(scripts={"start:worker": "node work.js"}) | APP, "start:worker"),
        (npm(scripts={"build": "yarn css"}) | APP, "builds have no yarn"),
        (npm(packageManager="yarn@1") | APP | {"yarn.lock": ""}, "yarn.lock"),
        ({"package.json": "{}", "pnpm-lock.yaml": "lockfileVersion: '6.0'"} | APP, "pnpm@9"),
        (
            npm() | APP | {"Dockerfile": "FROM node\nRUN apt-get install -y curl ffmpeg"},
            "it installs ffmpeg (see",
        ),
    ],
)
def test_a_doubt_is_a_todo(read, files, todo):
    read(files).has(static=None).asks(todo)


def test_a_site_is_not_built_with_the_addresses_of_a_developer(read):
    files = {"index.html": "", "src/a.js": "import.meta.env.VITE_API", ".env": "VITE_API=http://localhost:1"}
    read(npm("vite", scripts={"build": "vite build"}), files).asks("VITE_API")
    read({".env.production": "VITE_API=/api"}).asks()


def test_a_server_with_a_page_is_no_site(read):
    read(npm(), APP, {"index.html": ""}).has(command=["node", "server.js"])


def test_a_site_says_what_it_does_not_run(read):
    read(npm("vite", scripts={"build": "vite build"}), {"index.html": "", "api/mail.js": ""}).asks(
        "api/mail.js"
    )


@pytest.mark.parametrize(
    ("start", "command"),
    [
        ("next start -p ${PORT:-3000}", ["next", "start", "-p", "${PORT}", "--hostname", "127.0.0.1"]),
        ("node app.js --port 3000", ["node", "app.js", "--port", "${PORT}"]),
        ("node app.js $MODE", ["sh", "-c", "exec node app.js $MODE"]),
        ("./bin/www", ["sh", "-c", "exec ./bin/www"]),
        ("cross-env NODE_ENV=production npm run serve", ["node", "."]),
        ("dotenv -e .env -- node --env-file=.env app.js", ["node", "app.js"]),
        ("npm run build && nodemon app.js", ["node", "app.js"]),
        ("node wait.js && node app.js", ["sh", "-c", "node wait.js && exec node app.js"]),
    ],
)
def test_start_scripts(read, start, command):
    files = npm(scripts={"start": start, "build": "x", "serve": "node ."})
    read(files, APP, {"package.json": "\ufeff" + files["package.json"]}).has(command=command).asks()


@pytest.mark.parametrize(
    "scripts",
    [
        {"prestart": "node migrate.js", "start": "node server.js"},
        {"start": "npm run up && node server.js", "up": "node migrate.js"},
    ],
)
def test_a_migration_before_a_server_runs_once(read, scripts):
    read(npm(scripts=scripts), APP).has(
        command=["node", "server.js"], database={"migrate": ["node", "migrate.js"]}
    )


def test_a_port_in_another_variable(read):
    found = read(npm(), {"server.js": "listen(process.env.MY_SHOP_PORT ?? 80)"}).asks()
    found.has(command=["/usr/bin/env", "MY_SHOP_PORT=${PORT}", "node", "server.js"])


def test_a_bot_answers_no_requests(read):
    read(npm("discord.js"), {"index.js": ""}).has(port=None, connects=["internet"]).asks()


def test_the_database_of_drizzle(read):
    found = read(npm("postgres", development=["drizzle-kit"]), APP, PG, {"drizzle/meta/_journal.json": ""})
    found.has(database={"local_port": True, "tls": False, "migrate": ["drizzle-kit", "migrate"]})
    found.asks("move drizzle-kit")


def test_prisma_generates_its_client(read):
    schema = {
        "prisma/schema.prisma": 'provider = "postgresql"\nurl = env("DATABASE_URL")',
        "prisma/migrations/a": "",
    }
    found = read(npm("prisma", scripts={"build": "tsc"}), APP, schema).asks()
    found.has(build={"commands": [["prisma", "generate"], ["npm", "run", "build"]], "network": True})
    assert found.keys["database"]["migrate"] == ["prisma", "migrate", "deploy"]


def test_clients_alone_give_no_server(read):
    read(npm("pg", "redis", "better-sqlite3"), APP).has(database=None, redis=None).asks("SQLite")


def test_the_version_fits_the_lock(read):
    packages = {
        "a": {"engines": {"node": ">=22"}},
        "b": {"engines": {"node": "0.10"}},
        "c": {"engines": ["old"]},
    }
    read(npm(), APP, {"package-lock.json": json.dumps({"packages": packages})}).has(node=24)
    read({"mise.toml": "[tools]\nnode = '26'"}).has(node=26)
    read({".nvmrc": "22"}).has(node=22)
    read({".nvmrc": "14"}).has(node=18).asks("Node.js 14")


def test_the_build_of_heroku(read):
    files = npm(scripts={"heroku-postbuild": "cd client && npm install && npm run build"})
    found = read(files, APP, {"client/package.json": "{}"}).asks()
    found.has(build={"commands": [["npm", "run", "heroku-postbuild"]], "network": True})


def test_a_workspace_leads_to_its_application(read):
    root = npm(workspaces=["*/*"], scripts={"build": "turbo build", "start": "cd apps/web && npm start"})
    members = {"apps/web/package.json": NEXT["package.json"], "packages/ui/package.json": "{}"}
    build = [["npm", "--prefix", "../..", "--if-present", "run", "build"]]
    for path in ("", "apps/web"):
        found = read(root, members, path=path).has(app="../My Shop", working_dir="apps/web").asks()
        found.has(writable=["apps/web/.next/cache"], build={"commands": build})
    read({"apps/admin/package.json": NEXT["package.json"]}).asks("apps/admin")


def test_a_site_in_a_workspace_is_built_by_its_owner(read):
    site = {"site/package.json": npm("astro", scripts={"build": "astro build"})["package.json"]}
    with pytest.raises(NotReady, match="workspace"):
        read(npm(workspaces=["site"]), site, path="site")
    read({"site/dist/index.html": ""}, path="site/dist").has(static=True)


def test_yarn_takes_the_dockerfile_or_is_imported(read):
    with pytest.raises(NotLocked):
        read({"package.json": "{}", "yarn.lock": ""}, APP)
    read({"Dockerfile": "FROM node\nEXPOSE 3000"}).has(image="../My Shop", container_port=3000).asks()


def test_pnpm_gets_the_versions_of_bun(tmp_path, monkeypatch):
    def copy(folder, *_):
        (folder / "pnpm-lock.yaml").write_text((folder / "yarn.lock").read_text())

    monkeypatch.setattr(locks.npm, "import_lock", copy)
    monkeypatch.setattr(locks.node_tools.Tool, "program", lambda *_: None)
    lock = '{"packages": {"@a/b": ["@a/b@1.2.3", "", {}], "own": ["own@workspace:own"],}}'
    locks.import_lock(write(tmp_path, {"package.json": "{}", "bun.lock": lock}), tmp_path / "secrets")
    assert (
        tmp_path / "pnpm-lock.yaml"
    ).read_text() == '# yarn lockfile v1\n\n"@a/b@1.2.3":\n  version "1.2.3"\n'
    assert not (tmp_path / "yarn.lock").exists()
