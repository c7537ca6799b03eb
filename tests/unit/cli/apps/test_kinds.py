"""The kind of a project, images and programs, and the steps for what can't be deployed yet."""

import pytest

from tandem_cli.scaffold.apps.project import NotReady
from tandem_cli.scaffold.apps.reading import read_application
from tandem_cli.scaffold.catalog import label
from tests.support.projects import write
from tests.unit.cli.apps.conftest import FLASK, locked, npm

PAGES = npm("vite", scripts={"build": "vite build"})
RAILS = {
    "Dockerfile": "FROM ruby AS base\nWORKDIR /rails\nFROM base AS build\nEXPOSE 1\nFROM base\nEXPOSE 80\n",
    "Gemfile": 'gem "rails", "~> 8.0"\ngem "pg"\n',
    "config/routes.rb": 'get "up" => "rails/health#show"',
    "config/database.yml": "test:\n  a:\nproduction:\n  primary: &p\n    pool: 1\n  cache:\n    <<: *p\n  queue:\n",
}
GO = {"go.mod": "module example.org/shop/v2\n"}


@pytest.mark.parametrize(
    ("files", "step"),
    [
        (PAGES | {"Gemfile": "", "bin/rails": ""}, "Ruby on Rails.*generate dockerfile"),
        (PAGES | {"composer.json": "", "public/index.html": ""}, "PHP.*\n *FROM php"),
        ({"index.php": "", "index.html": ""}, "PHP"),
        ({"pom.xml": "", "Procfile": "web: java -jar a.jar"}, "Java.*mvn package"),
        ({"Shop.csproj": "<TargetFramework>net8.0<"}, r"(?s)aspnet:8.0.*Shop.dll"),
        ({"mix.exs": "", "lib/shop_web.ex": ""}, "mix deps.get && mix phx.gen.release"),
        ({"mix.exs": ""}, "local.rebar --force"),
        ({"Gemfile": "ruby '3.1.2'"}, r'(?s)FROM ruby:3.1.2\n.*"puma"'),
        ({"Gemfile": "ruby file: '.ruby-version'", ".ruby-version": "ruby-3.3.6"}, r"FROM ruby:3.3.6\n"),
        ({"build.gradle.kts": ""}, "without -plain"),
        ({"Cargo.toml": ""}, "cargo build"),
        ({"_config.yml": "", "index.html": "", "Gemfile": ""}, "jekyll build"),
        (
            PAGES | GO | {"a.go": "package a", "examples/base/main.go": "package main"},
            "-o shop ./examples/base$",
        ),
        (GO | {"cmd/a/main.go": "package main", "cmd/web/main.go": "package main"}, "./cmd/web$"),
        (
            {"requirements.txt": "git+ssh://git@example.org/me/a.git", "app.py": FLASK},
            "Lock its packages: uv pip",
        ),
        ({"pyproject.toml": "[", "app.py": FLASK}, "Correct "),
        ({"package.json": "[]"}, "Correct "),
        ({"package.json": "{}"}, "npm install --package-lock-only"),
        ({"package.json": "{}", "bun.lockb": ""}, "--save-text-lockfile"),
        ({"package.json": '{"workspaces": ["a"]}', "yarn.lock": ""}, r'packages: \["a"\]'),
        ({"manage.py": ""}, "Write the packages that it needs into "),
        ({"app.py": FLASK}, "Write the packages that it needs into "),
        ({"notes.txt": ""}, "Write a Dockerfile into .* or name a program"),
        ({"api/requirements.txt": "", "web/package.json": "{}"}, "Name one of these folders: .*api, .*web"),
    ],
)
def test_what_is_missing_is_named_with_its_next_step(tmp_path, files, step):
    with pytest.raises(NotReady, match=step) as error:
        read_application(write(tmp_path, files))
    assert error.type is NotReady


def test_rails(read):
    found = read(RAILS, PAGES).has(container_port=80, health="/up", secrets=["secret_key_base"]).asks()
    found.has(
        volumes=["/srv/my-shop/storage:/rails/storage:rw,backup"], writable=["/rails/log", "/rails/tmp"]
    )
    migrate = {"migrate": ["sh", "-c", "exec ./bin/rails db:prepare"], "others": ["cache", "queue"]}
    found.has(database={"local_port": True, "as_owner": True} | migrate)


def test_the_procfile_of_an_image(read):
    files = {
        "Gemfile": RAILS["Gemfile"] + 'gem "sidekiq"',
        "Procfile": "jobs: bundle exec sidekiq\nrelease: rake migrate",
    }
    found = read(RAILS, files).has(redis=True).asks()
    assert found.keys["database"]["migrate"] == ["rake", "migrate"]
    assert found.entries["my-shop-jobs"]["command"] == ["bundle", "exec", "sidekiq"]


def test_laravel_keeps_its_uploads(read):
    files = {
        "artisan": "",
        "composer.json": "{}",
        ".env.example": "APP_KEY=\nDB_CONNECTION=pgsql\nDB_HOST=127.0.0.1",
    }
    found = read(files, {"Dockerfile": "FROM php\nWORKDIR /app\nEXPOSE 80"}).asks()
    found.has(volumes=["/srv/my-shop/storage:/app/storage:rw,backup"], writable=["/app/bootstrap/cache"])
    assert {"APP_KEY": "${secret:app_key}", "DB_CONNECTION": "pgsql"}.items() <= found.keys[
        "environment"
    ].items()


def test_any_dockerfile(read):
    found = read(
        {"Dockerfile": 'ARG B=nginx\nFROM $B:1\n# EXPOSE 1\nVOLUME ["/tmp", \\\n "/data"]', "main.c": ""}
    )
    found.has(container_port=80, writable=["/etc/nginx/conf.d", "/var/cache/nginx"]).asks()
    found.has(volumes=["/srv/my-shop/data:/data:rw,backup"])
    read({"Dockerfile": "FROM a"}).asks("no EXPOSE")
    read({"Dockerfile": "FROM a\nENV SUPPORT=off"}).asks("no EXPOSE")
    read({"Dockerfile": "FROM php:8-fpm\nEXPOSE 9000"}).asks("php-fpm speaks no HTTP")


def test_volumes_with_one_name_get_folders_of_their_own(read):
    volumes = read({"Dockerfile": "FROM a\nEXPOSE 80\nVOLUME /a/b /a-b /a_b"}).keys["volumes"]
    assert len({volume.partition(":")[0] for volume in volumes}) == 3


def test_the_folder_of_a_site_is_named_if_an_image_is_taken(read):
    read({"Dockerfile": "FROM a\nEXPOSE 80", "Staticfile": "root: pages"}).asks("Staticfile")


def test_the_command_of_an_image_wins_over_that_for_a_buildpack(read):
    read({"Dockerfile": "FROM a\nEXPOSE 80\nCMD b", "Procfile": "web: bin/b -p $PORT"}).has(
        command=None
    ).asks()
    read({"Dockerfile": "FROM a\nEXPOSE 80"}).has(
        container_port=None, command=["sh", "-c", "exec bin/b -p ${PORT}"]
    )


def test_an_image_may_lack_the_tool_for_its_migrations(read):
    files = {"Dockerfile": "FROM a\nEXPOSE 80", "alembic.ini": "", "a.py": "os.environ['DATABASE_URL']"}
    found = read(files, locked("psycopg"), path="Dockerfile").asks("alembic upgrade head")
    assert "migrate" not in found.keys["database"]


def test_python_is_packed_without_its_dockerfile(read):
    found = (
        read({"app.py": FLASK, "Dockerfile": "FROM python\nEXPOSE 80"}, locked("flask"))
        .has(image=None)
        .asks()
    )
    assert "Dockerfile is not used" in found.notes
    read(path="Dockerfile").has(image="../My Shop")


def test_a_program_in_go_after_its_build(read):
    source = {
        "main.go": 'import "github.com/lib/pq"\nos.Getenv("PORT"); os.Getenv("DATABASE_URL") // postgres'
    }
    found = read(GO, source, {"shop": "\x7fELF"}).has(app="../My Shop/shop", command=["shop"]).asks()
    found.has(database={"local_port": True, "tls": False, "as_owner": True})


def test_only_gin_reads_the_port_when_it_runs(read):
    read(GO, {"main.go": "command.Run()", "shop": "\x7fELF"}).asks("$PORT")
    read({"go.mod": "module shop\nrequire github.com/gin-gonic/gin v1.10.0"}).asks()


def test_a_jar(read):
    found = read({"shop-1.0.jar": "PK"}, path="shop-1.0.jar").has(jit=True).asks("${PORT}")
    assert found.entries["shop"]["command"][-2:] == ["-jar", "shop-1.0.jar"]


def test_names_keep_their_digits():
    assert [label(name, "x") for name in ("shop1", "shop2", "2nd shop")] == ["shop1", "shop2", "nd-shop"]
    assert label("Büro", "x") == "buro"
