"""What `tandem new` finds in the projects that people have."""

import json
import zipfile
from pathlib import Path

import pytest

from tandem_cli.scaffold.application import NotLocked, NotReady
from tandem_cli.scaffold.projects import read_application
from tandem_cli.scaffold.python_entries import UVICORN, drivers

ROOT = Path(__file__).resolve().parents[3]
FLASK = "from flask import Flask\napp = Flask(__name__)\n"
FACTORY = "import flask\ndef create_app(config=None):\n    app = flask.Flask(__name__)\n    return app\n"
GUARDED = FACTORY + "if __name__ == '__main__':\n    app = create_app()\n    app.run()\n"
FASTAPI = "import fastapi\napp = fastapi.FastAPI()\n"
DJANGO = "import os\nos.environ.setdefault('DJANGO_SETTINGS_MODULE', 'mysite.settings')\n"
DATABASE = "DATABASES = {'default': dj_database_url.config()}\n"


@pytest.fixture
def project(tmp_path):
    """Write files into a folder, and return it."""

    def write(files):
        for name, text in files.items():
            path = tmp_path / "My App" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return tmp_path / "My App"

    return write


def python(files, *packages, scripts="", build=""):
    """Return the files of a project in Python with these packages in its lock."""
    lock = "".join(f"{package}==1.0 \\\n    --hash=sha256:00\n" for package in packages)
    about = f'[project]\nname = "Web_Shop"\n[project.scripts]\n{scripts}\n{build}\n'
    return files | {"pyproject.toml": about, "requirements.lock": lock}


@pytest.mark.parametrize(
    ("name", "keys"),
    [
        ("flask", {"wsgi": "notes:app", "database": {"local_port": True, "migrate": ["notes-migrate"]}}),
        (
            "django",
            {
                "wsgi": "guestbook.wsgi:app",
                "database": {"local_port": True, "migrate": ["guestbook", "migrate", "--noinput"]},
                "secrets": ["secret_key"],
            },
        ),
        (
            "fastapi",
            {
                "command": ["uvicorn", "media.web:app", "--port", "${PORT}", *UVICORN],
                "database": {"local_port": True, "migrate": ["media"]},
                "broker": "own",
            },
        ),
        ("node", {"node": 20, "command": ["node", "server.js"]}),
    ],
)
def test_the_examples(name, keys):
    found = read_application(ROOT / "examples" / name)
    assert ({key: found.keys[key] for key in keys}, found.health()) == (keys, {})


@pytest.mark.parametrize(
    ("files", "wsgi"),
    [
        ({"app.py": FLASK}, "app:app"),
        ({"main.py": FLASK, "tests/app.py": FLASK, "venv/pyvenv.cfg": "", "venv/app.py": FLASK}, "main:app"),
        ({"src/shop/__init__.py": GUARDED, "setup.py": ""}, "shop:create_app()"),
        (
            {"shop/__init__.py": FACTORY, "run.py": "from shop import create_app\napp = create_app()"},
            "run:app",
        ),
        ({"shop/web.py": FLASK.replace("app =", "api ="), "broken.py": "print 1"}, "shop.web:api"),
        ({"wsgi.py": "from shop import application", "shop.py": "application = make()"}, "wsgi:application"),
        (
            {"shop/app.py": FACTORY.replace("=None", ""), "shop/wsgi.py": "app = create_app(1)"},
            "shop.wsgi:app",
        ),
    ],
)
def test_applications_in_python(project, files, wsgi):
    found = read_application(project(python(files, "flask", "gunicorn", build="[tool.setuptools]")))
    assert (found.name, found.keys, found.health()) == (
        "web-shop",
        {"python": "3.13", "wsgi": wsgi},
        {"health": "tcp"},
    )


def test_a_project_for_django_without_console_scripts(project):
    files = {"manage.py": DJANGO, "mysite/settings.py": DATABASE}
    files |= {
        f"mysite/{name}.py": f"{DJANGO}application = get_{name}_application()" for name in ("asgi", "wsgi")
    }
    found = read_application(project(python(files, "django", "gunicorn", "psycopg", "uvicorn")))
    assert found.keys["wsgi"] == "mysite.wsgi:application"
    assert found.keys["database"]["migrate"] == ["manage.py", "migrate", "--noinput"]


@pytest.mark.parametrize(
    ("code", "target"),
    [
        (FASTAPI, ["app.main:app"]),
        (FASTAPI + "chat = socketio.ASGIApp(socketio.AsyncServer(), app)\n", ["app.main:chat"]),
        ("def make():\n    return FastAPI()\n", ["--factory", "app.main:make"]),
    ],
)
def test_asgi_applications_run_with_uvicorn(project, code, target):
    found = read_application(project(python({"app/main.py": code}, "fastapi", "uvicorn", "asyncpg")))
    assert found.keys == {
        "python": "3.13",
        "command": ["uvicorn", *target, "--port", "${PORT}", *UVICORN],
        "database": {"local_port": True},
    }


@pytest.mark.parametrize(
    ("packages", "begin"),
    [(("channels", "gunicorn", "uvicorn"), "uvicorn"), (("channels", "daphne"), "daphne")],
)
def test_django_channels_run_with_their_asgi_application(project, packages, begin):
    files = {
        "manage.py": DJANGO,
        "mysite/settings.py": DATABASE,
        "mysite/wsgi.py": "application = get_wsgi_application()",
    }
    files["mysite/asgi.py"] = "application = ProtocolTypeRouter({'http': get_asgi_application()})"
    command = read_application(project(python(files, "django", "psycopg", *packages))).keys["command"]
    assert command[0] == begin
    assert "mysite.asgi:application" in command


@pytest.mark.parametrize(
    ("files", "command"),
    [
        (
            {"requirements.txt": "flask\n", "app.py": FLASK, "package.json": "{}"},
            "uv pip compile --universal --generate-hashes --python-version 3.13 "
            "'{}/requirements.txt' -o '{}/requirements.lock'",
        ),
        (
            {"requirements/production.txt": "fastapi\nuvicorn[standard]\n", "main.py": FASTAPI},
            "uv pip compile --universal --generate-hashes --python-version 3.13 "
            "'{}/requirements/production.txt' -o '{}/requirements.lock'",
        ),
        (
            {
                "pyproject.toml": "[project]\ndependencies = ['flask', 'gunicorn']",
                "uv.lock": "",
                "app.py": FLASK,
            },
            "uv export --project '{}' --frozen --no-dev --no-emit-project -o '{}/requirements.lock'",
        ),
        (
            {
                "pyproject.toml": "[tool.poetry.dependencies]\nflask = '^3'\ngunicorn = '*'",
                "poetry.lock": "",
                "app.py": FLASK,
            },
            "uvx --with poetry-plugin-export poetry --project '{}' export -o '{}/requirements.lock'",
        ),
        (
            {"Pipfile": "[packages]\nflask = '*'\ngunicorn = '*'", "app.py": FLASK},
            "PIPENV_PIPFILE='{}'/Pipfile uvx pipenv lock && PIPENV_PIPFILE='{}'/Pipfile uvx pipenv requirements "
            "--hash > '{}/requirements.lock'",
        ),
        (
            {
                "pyproject.toml": "\ufeff[project]\r\nname = 'x'\r\ndependencies = ['flask', 'gunicorn']\r\n",
                "app.py": FLASK,
            },
            "uv pip compile --universal --generate-hashes --python-version 3.13 "
            "'{}/pyproject.toml' -o '{}/requirements.lock'",
        ),
    ],
)
def test_a_project_without_a_lock_gets_the_command_of_its_tool(project, files, command):
    folder = project(files)
    with pytest.raises(NotLocked) as error:
        read_application(folder)
    assert error.value.command == command.replace("{}", str(folder))


def test_a_lock_in_requirements_txt_is_used(project):
    lock = "flask==3.1 --hash=sha256:00\ngunicorn==23 --hash=sha256:00\n"
    assert read_application(project({"app.py": FLASK, "requirements.txt": lock})).keys["wsgi"] == "app:app"


def test_a_worker_has_neither_port_nor_route(project):
    found = read_application(project(python({"bot.py": ""}, scripts='bot = "bot:main"')))
    assert (found.keys, found.is_web, found.health()) == ({"python": "3.13", "command": ["bot"]}, False, {})


def test_variables_that_the_code_needs(project):
    code = FLASK + (
        "import os\napp.secret_key = os.environ.get('SECRET_KEY', 'dev')\nclass Mail:\n    host = os.environ['MAIL']\n"
        "port = os.environ['PORT']\nif 0:\n    os.environ['NO']\ndef f():\n    return os.environ['LATER']\n"
    )
    found = read_application(project(python({"app.py": code}, "flask", "gunicorn")))
    assert found.keys["secrets"] == ["secret_key"]
    assert found.keys["environment"] == {"SECRET_KEY": "${secret:secret_key}"}
    assert found.open == ["the code needs MAIL: add it to environment"]


@pytest.mark.parametrize(
    ("files", "steps"),
    [
        (
            {"pyproject.toml": "[project]\ndependencies = ['flask']", "uv.lock": "", "app.py": FLASK},
            ["Lock its packages: uv export "],
        ),
        (
            {
                "requirements.txt": "gunicorn\nflask\ngit+ssh://git@example.org/me/rules.git@v1\n",
                "app.py": FLASK,
            },
            ["Lock its packages: uv pip compile "],
        ),
        (python({"app.py": FASTAPI}, "fastapi", "gunicorn"), ["Add to the dependencies in ", "Lock "]),
        (python({"a.py": ""}, "gunicorn"), ["Create its web application as `app` in a module wsgi.py"]),
        ({"pyproject.toml": "["}, ["Correct "]),
        ({"package.json": "{}"}, ["Create "]),
        ({"package.json": "{}", "yarn.lock": ""}, ["Deploy it as an image"]),
        ({"package.json": "{}", "bun.lock": ""}, ["Deploy it as an image"]),
        (
            {"go.mod": "module example.org/shop/v2", "cmd/web/main.go": "", "build": "#!/bin/sh"},
            ["Build it: "],
        ),
        ({"manage.py": ""}, ["Write the packages that it needs into "]),
        # To read its dependencies, uv runs setup.py.
        ({"setup.py": "requires = ['flask', 'gunicorn']", "app.py": FLASK}, ["Lock its packages: uv pip "]),
        ({"notes.txt": ""}, ["Name a folder with "]),
        ({"api/requirements.txt": "", "web/package.json": "{}"}, ["Name one of these folders: "]),
        ({"app.py": FLASK}, ["Write the packages that it needs into "]),
    ],
)
def test_what_is_missing_is_named_with_its_next_step(project, files, steps):
    folder = project(files)
    with pytest.raises(NotReady) as error:
        read_application(folder)
    found = error.value.steps
    assert len(found) == len(steps)
    assert all(text.startswith(start) for text, start in zip(found, steps, strict=True)), found


@pytest.mark.parametrize(
    ("package", "lock", "keys"),
    [
        ({"main": "index.js"}, {}, {"command": ["node", "app.js"]}),
        (
            {"scripts": {"start": "MODE=a serve -p $PORT"}, "dependencies": {"pg": "8"}},
            {"node_modules/next": {"bin": {"next": "x"}}},
            {
                "command": ["serve", "-p", "${PORT}"],
                "database": {"local_port": True},
                "environment": {"NODE_ENV": "production", "MODE": "a"},
            },
        ),
    ],
)
def test_projects_for_node_js(project, package, lock, keys):
    files = {"package.json": json.dumps({"name": "@me/web"} | package), "app.js": ""}
    found = read_application(project(files | {"package-lock.json": json.dumps({"packages": lock})}))
    assert (found.name, found.keys) == ("web", {"node": 20, "environment": {"NODE_ENV": "production"}} | keys)


@pytest.mark.parametrize(
    ("start", "command"),
    [
        ("next start -p ${PORT:-3000}", ["next", "start", "-p", "${PORT}", "--hostname", "127.0.0.1"]),
        ("node app.js $MODE", ["sh", "-c", "exec node app.js $MODE"]),
        ("./bin/www", ["sh", "-c", "exec ./bin/www"]),
        ("cross-env NODE_ENV=production node .", ["node", "."]),
        ("exec node --env-file=.env app.js", ["node", "app.js"]),
        ("npm run build && node app.js", ["node", "app.js"]),
    ],
)
def test_start_scripts_for_node_js(project, start, command):
    lock = {"packages": {"node_modules/next": {"bin": {"next": "x"}}}}
    package = "\ufeff" + json.dumps({"scripts": {"start": start, "build": "x"}})
    files = {"package.json": package, "package-lock.json": json.dumps(lock), "app.js": ""}
    assert read_application(project(files)).keys["command"] == command


def test_a_program_for_development_is_marked(project):
    package = {"scripts": {"start": "nodemon app.js"}, "devDependencies": {"nodemon": "3"}}
    found = read_application(project({"package.json": json.dumps(package), "package-lock.json": "{}"}))
    assert found.open == ["releases are without devDependencies: write a command without nodemon"]


@pytest.mark.parametrize(
    "files",
    [
        {"index.html": ""},
        {"package.json": '{"scripts": {"build": "vite build", "dev": "vite"}}', "package-lock.json": "{}"},
        {
            "package.json": '{"scripts": {"build": "react-scripts build", "start": "react-scripts start"}}',
            "package-lock.json": "{}",
        },
    ],
)
def test_a_site_needs_no_process(project, files):
    found = read_application(project(files))
    assert (found.keys, found.health()) == ({"static": True}, {})


def test_a_project_without_a_program_is_no_service(project):
    with pytest.raises(NotReady, match="script `start`"):
        read_application(project({"package.json": "{}", "package-lock.json": "{}"}))


def test_a_member_of_an_npm_workspace_is_installed_with_the_workspace(project):
    root = project(
        {
            "package.json": '{"workspaces": ["packages/*"]}',
            "package-lock.json": "{}",
            "packages/web/package.json": '{"name": "@me/web", "scripts": {"start": "node server.js"}}',
            "packages/web/server.js": "",
        }
    )
    found = read_application(root / "packages/web")
    assert (found.path, found.name) == (root, "web")
    assert (found.keys["working_dir"], found.keys["command"]) == ("packages/web", ["node", "server.js"])


def test_a_program_in_go_after_its_build(project):
    folder = project({"go.mod": "module example.org/checksum/v2\n", "main.go": ""})
    (folder / "checksum").write_bytes(b"\x7fELF\0/health/ready\0DATABASE_URL\0")
    found = read_application(folder)
    assert (found.path, found.name, found.health()) == (folder / "checksum", "checksum", {})
    assert found.keys == {"command": ["checksum"], "database": {"local_port": True}}


def test_a_wheel(tmp_path):
    wheel = tmp_path / "my_shop-1.0-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr("my_shop/wsgi.py", FLASK)
        archive.writestr("my_shop-1.0.dist-info/METADATA", "Requires-Dist: flask\n")
        archive.writestr(
            "my_shop-1.0.dist-info/entry_points.txt", "[console_scripts]\nshop-migrate = my_shop:m\n"
        )
    with pytest.raises(NotReady, match="Lock its dependencies"):
        read_application(wheel)
    Path(f"{wheel}.lock").write_text("gunicorn==1.0\npsycopg2==1.0\n")
    found = read_application(wheel)
    assert (found.name, found.keys) == (
        "my-shop",
        {"wsgi": "my_shop.wsgi:app", "database": {"local_port": True, "migrate": ["shop-migrate"]}},
    )


@pytest.mark.parametrize(
    ("packages", "missing"),
    [
        ("django", ["psycopg2-binary"]),
        ("django psycopg2", []),
        ("flask-sqlalchemy", ["psycopg2-binary", "psycopg", "psycopg-binary"]),
        ("sqlalchemy psycopg2-binary", ["psycopg", "psycopg-binary"]),
        ("sqlmodel psycopg", []),
        ("sqlalchemy asyncpg", []),
    ],
)
def test_sqlalchemy_has_the_driver_of_its_version(packages, missing):
    code = 'create_engine(os.environ["DATABASE_URL"])'
    assert drivers(set(packages.split()), code) == missing
    assert "psycopg" not in drivers(
        set(packages.split()), code.replace("os.environ", '"postgresql+psycopg2:" + os.environ')
    )


RAILS = {
    "Dockerfile": "FROM ruby AS base\nWORKDIR /rails\nFROM base AS build\nEXPOSE 1\nFROM base\nEXPOSE 80\n",
    "Gemfile": 'gem "rails", "~> 8.0"\ngem "pg"\n',
    "config/routes.rb": 'get "up" => "rails/health#show"',
    "config/database.yml": "test:\n  a:\nproduction:\n  primary: &p\n    pool: 1\n  cache:\n    <<: *p\n  queue:\n",
    "package.json": "{}",
}


@pytest.mark.parametrize(
    ("files", "keys"),
    [
        (
            RAILS,
            {
                "container_port": 80,
                "health": "/up",
                "secrets": ["secret_key_base"],
                "environment": {"SECRET_KEY_BASE": "${secret:secret_key_base}"},
                "volumes": ["/srv/@SERVICE@-rails-storage:/rails/storage:rw,backup"],
                "writable": ["/rails/log", "/rails/tmp"],
                "database": {"local_port": True, "as_owner": True, "others": ["cache", "queue"]}
                | {"migrate": ["./bin/rails", "db:prepare"]},
            },
        ),
        (
            {"Dockerfile": "FROM x", "mix.exs": "", "config/runtime.exs": 'env!("DATABASE_URL")'},
            {"database": {"local_port": True, "tls": False, "as_owner": True}},
        ),
        (
            {"Dockerfile": 'ARG B=nginx\nFROM $B:1\n# EXPOSE 1\nVOLUME ["/tmp", \\\n "/data"]', "main.c": ""},
            {
                "container_port": 80,
                "writable": ["/etc/nginx/conf.d", "/var/cache/nginx"],
                "volumes": ["/srv/@SERVICE@-data:/data:rw,backup"],
            },
        ),
    ],
)
def test_a_folder_with_a_dockerfile(project, files, keys):
    found = read_application(project(files))
    assert (found.name, found.source, found.keys) == ("my-app", "image", keys)


def test_python_is_packed_without_its_dockerfile(project):
    files = python({"app.py": FLASK, "Dockerfile": "FROM python"}, "flask", "gunicorn")
    found = read_application(project(files))
    assert found.source == "app"
    assert "its Dockerfile is not used" in found.open[0]
    assert read_application(project(files) / "Dockerfile").source == "image"
