"""Projects in Python other than Django."""

import zipfile
from pathlib import Path

import pytest

from tandem_cli.scaffold.apps.project import NotLocked, NotReady
from tandem_cli.scaffold.apps.python import UVICORN
from tandem_cli.scaffold.apps.reading import read_application
from tests.support.projects import write
from tests.unit.cli.apps.conftest import FLASK, derived, locked, npm, result_of

ROOT = Path(__file__).resolve().parents[4]
FACTORY = "import flask\ndef create_app(config=None):\n    app = flask.Flask(__name__)\n    return app\n"
GUARDED = FACTORY + "if __name__ == '__main__':\n    app = create_app()\n    app.run()\n"
FASTAPI = "import fastapi\napp = fastapi.FastAPI()\n"
CREATED = "from shop import create_app\napp = create_app()"
PACKAGE = {"pyproject.toml": "[project]\nname = 'shop'\n[tool.setuptools]\n"}


@pytest.mark.parametrize(
    ("name", "keys"),
    [
        ("flask", {"wsgi": "notes:app", "database": {"local_port": True, "migrate": ["notes-migrate"]}}),
        ("django", {"wsgi": "guestbook.wsgi:app", "secrets": ["secret_key"]}),
        ("channels", {"broker": "own"}),
        ("node", {"node": 20, "command": ["node", "server.js"]}),
    ],
)
def test_the_examples_need_no_decision(tmp_path, name, keys):
    result_of(ROOT / "examples" / name, tmp_path).has(**keys, health=None).asks()


@pytest.mark.parametrize(
    ("files", "wsgi"),
    [
        ({"app.py": FLASK}, "app:app"),
        ({"main.py": FLASK, "tests/app.py": FLASK, "env/pyvenv.cfg": "", "env/app.py": FLASK}, "main:app"),
        ({"src/shop/__init__.py": GUARDED, "setup.py": ""}, "shop:create_app()"),
        ({"shop/__init__.py": FACTORY, "run.py": CREATED}, "run:app"),
        ({"shop/web.py": FLASK.replace("app =", "api ="), "broken.py": "print 1"}, "shop.web:api"),
        ({"wsgi.py": "from shop import application", "shop.py": "application = make()"}, "wsgi:application"),
        (
            {"shop/app.py": FACTORY.replace("=None", ""), "shop/wsgi.py": "app = create_app(1)"},
            "shop.wsgi:app",
        ),
        (
            {"shop/__init__.py": FACTORY, "celery_worker.py": CREATED, "wsgi.py": "board = create_app()"},
            "wsgi:board",
        ),
        (PACKAGE | {"shop/__init__.py": FACTORY, "wsgi.py": CREATED}, "shop:create_app()"),
    ],
)
def test_the_application_is_found(read, files, wsgi):
    read(files, locked("flask")).has(wsgi=wsgi, health="tcp", package=None).asks()


def test_a_module_beside_the_package_needs_the_whole_folder(read):
    read(PACKAGE, {"shop/models.py": "", "wsgi.py": FLASK}, locked("flask")).has(
        wsgi="wsgi:app", package=False
    )


def test_imports_that_begin_below_the_requirements(read):
    files = {"api/app.py": "import models\n" + FLASK, "api/models.py": ""}
    read(files, locked("flask")).has(working_dir="api", wsgi="app:app")


@pytest.mark.parametrize(
    ("code", "target"),
    [
        (FASTAPI, ["app.main:app"]),
        (FASTAPI + "chat = socketio.ASGIApp(socketio.AsyncServer(), app)\n", ["app.main:chat"]),
        ("def make():\n    return FastAPI()\n", ["--factory", "app.main:make"]),
        ("app, route = fast_app()\n", ["app.main:app"]),
    ],
)
def test_asgi_applications_run_with_uvicorn(read, code, target):
    command = ["uvicorn", *target, "--port", "${PORT}", *UVICORN.split()]
    read({"app/main.py": code}, locked("fastapi", "uvicorn")).has(command=command, database=None).asks()


def test_servers_without_such_an_application(read):
    found = read({"board.py": "import streamlit"}, locked("streamlit")).asks()
    assert found.keys["command"][:5] == ["streamlit", "run", "board.py", "--server.port", "${PORT}"]


def test_a_patched_application_gets_the_worker_of_gevent(read):
    found = read({"wsgi.py": "monkey.patch_all()\n" + FLASK}, locked("flask", "gevent"))
    assert "gevent" in found.asks("lacks gunicorn").keys["command"]


def test_a_project_without_a_server_is_a_doubt(read):
    found = read({"bot.py": ""}, locked("aiogram")).asks("no web application was found")
    found.has(command=["python", "bot.py"], port=None, connects=["internet"])


@pytest.mark.parametrize(
    ("packages", "scheme"),
    [
        ("sqlalchemy==1.4 psycopg2", None),
        ("sqlalchemy==2.1.0 psycopg", None),
        ("sqlalchemy==2.1.0 psycopg2-binary", "postgresql+psycopg2"),
        ("sqlalchemy==2.0.40 psycopg", "postgresql+psycopg"),
        ("sqlalchemy==2.0.40 asyncpg", "postgresql+asyncpg"),
    ],
)
def test_the_address_fits_the_locked_driver(read, packages, scheme):
    found = read(
        {"app.py": FLASK + "create_engine(os.environ['DATABASE_URL'])"}, locked(*packages.split())
    ).asks()
    address = found.keys.get("environment", {}).get("DATABASE_URL")
    assert (address and address.partition(":")[0], found.keys["database"].get("tls")) == (
        scheme,
        scheme and False,
    )


def test_a_driver_that_the_lock_lacks_is_a_todo(read):
    read({"app.py": FLASK + "os.getenv('DATABASE_URL')"}, locked("flask")).asks("lacks psycopg2-binary")


@pytest.mark.parametrize(
    ("files", "migrate"),
    [
        ({"alembic.ini": ""}, ["alembic", "upgrade", "head"]),
        ({"migrations/env.py": ""}, ["flask", "--app", "app:app", "db", "upgrade"]),
        ({"alembic.ini": "", "scripts/prestart.sh": ""}, ["bash", "scripts/prestart.sh"]),
    ],
)
def test_migrations(read, files, migrate):
    found = read({"app.py": FLASK + "os.environ['DATABASE_URL']"}, files, locked("flask-migrate", "psycopg"))
    found.has(database={"local_port": True, "migrate": migrate}).asks()


def test_a_constant_key_of_flask_is_replaced_or_named(read):
    files = {"app.py": FLASK + "app.config['SECRET_KEY'] = 'public'\n"}
    read(files, locked("flask")).asks("SECRET_KEY")
    files["app.py"] += "app.config.from_prefixed_env()"
    read(files).has(environment={"FLASK_SECRET_KEY": "${secret:secret_key}"}).asks()


def test_pages_are_built_with_npm_or_named(read):
    files = {"app.py": FLASK, "package.json": '{"scripts": {"build": "x"}}', "yarn.lock": ""}
    read(files, locked("flask")).has(build=None).asks("pnpm@10 import")
    read({"pnpm-lock.yaml": ""}).has(node=20, build={"commands": [["pnpm", "run", "build"]]}).asks()


def test_what_gunicorn_would_skip_is_named(read):
    read(
        {"app.py": FLASK + "if __name__ == '__main__':\n    init_db()\n    app.run()"}, locked("flask")
    ).asks("init_db")
    read({"app.py": FLASK, "Dockerfile": 'FROM python\nCMD ["python", "start.py"]'}).asks("start.py")


def test_a_front_end_in_a_folder_is_named(read):
    read({"app.py": FLASK, "ui/package.json": "{}"}, locked("flask")).asks("--app: ui")


def test_tools_in_python_do_not_hide_a_server_for_node_js(read):
    read(npm("express"), {"server.js": "", "requirements.txt": "mkdocs"}).has(python=None, node=20)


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
def test_a_project_without_a_lock_gets_the_command_of_its_tool(tmp_path, files, command):
    folder = write(tmp_path / "My App", files)
    with pytest.raises(NotLocked) as error:
        read_application(folder)
    assert error.value.command == command.replace("{}", str(folder))


@pytest.mark.parametrize(
    ("groups", "options"),
    [
        (None, "--no-dev --no-emit-project --group postgres -o"),
        (["s3", "docs"], "--no-dev --no-emit-project --extra s3 --group docs -o"),
        (["dev"], "--frozen --no-emit-project --group dev -o"),
    ],
)
def test_groups_of_dependencies(tmp_path, groups, options):
    settings = "[project]\noptional-dependencies.s3 = []\n[dependency-groups]\npostgres = []\ndocs = []\n"
    with pytest.raises(NotLocked) as error:
        read_application(
            write(tmp_path, {"app.py": FLASK, "pyproject.toml": settings, "uv.lock": ""}), groups
        )
    assert options in error.value.command


def test_a_list_of_requirements_has_no_groups(tmp_path):
    with pytest.raises(NotReady, match="Leave out --group"):
        read_application(write(tmp_path, {"app.py": FLASK, "requirements.txt": "flask"}), ["prod"])


def test_a_lock_in_requirements_txt_is_used(read):
    read({"app.py": FLASK, "requirements.txt": "flask==3.1 --hash=sha256:00\n"}).has(wsgi="app:app").asks()


def test_a_package_of_an_index(tmp_path):
    with pytest.raises(NotLocked, match=r"printf .* datasette==0.65.1 . uv pip compile"):
        read_application(Path("datasette==0.65.1"), platform=tmp_path)
    write(tmp_path, {"datasette==0.65.1.lock": "datasette==0.65.1"})
    found = result_of(Path("datasette==0.65.1"), tmp_path).has(app="datasette==0.65.1", command=["datasette"])
    assert derived(found.asks("${PORT}"), tmp_path).problems == []


def test_a_wheel(tmp_path):
    wheel = tmp_path / "my_shop-1.0-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr("my_shop/wsgi.py", FLASK + "os.environ['DATABASE_URL']")
        archive.writestr("my_shop-1.0.dist-info/METADATA", "Requires-Dist: flask\n")
        archive.writestr(
            "my_shop-1.0.dist-info/entry_points.txt", "[console_scripts]\nshop-migrate = my_shop:m\n"
        )
    with pytest.raises(NotReady, match=r"Lock its dependencies.*psycopg2-binary"):
        read_application(wheel)
    Path(f"{wheel}.lock").write_text("gunicorn==1.0\npsycopg2==1.0\n")
    found = result_of(wheel, tmp_path).asks()
    found.has(wsgi="my_shop.wsgi:app", database={"local_port": True, "migrate": ["shop-migrate"]})


@pytest.mark.parametrize(("version", "count"), [("9", 0), ("10", 1)])
def test_an_exported_lock_that_is_old_is_named(read, tmp_path, version, count):
    found = read(
        {"app.py": FLASK, "uv.lock": f'[[package]]\nname = "flask"\nversion = "{version}"'}, locked("flask")
    )
    warnings = derived(found, tmp_path / "platform").warnings
    assert sum("uv.lock has another version of flask" in text for text in warnings) == count
