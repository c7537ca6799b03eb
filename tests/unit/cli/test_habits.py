"""What `tandem new` makes of the habits of projects that were not written for the platform."""

import json

import pytest
import yaml

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.application import NotLocked, label
from tandem_cli.scaffold.projects import read_application
from tests.support.projects import write

FLASK = "from flask import Flask\napp = Flask(__name__)\n"
WSGI = "os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'site1.settings.dev')\napplication = get_wsgi_application()"
BASE = """
INSTALLED_APPS = ["django.contrib.staticfiles"]
SECRET_KEY = "of the repository"
DEBUG = True
STATIC_URL = "assets/"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3"}}
"""


@pytest.fixture
def read(tmp_path):
    def found(files, *packages):
        lock = {"requirements.lock": "".join(f"{name}==1\n" for name in packages)} if packages else {}
        return read_application(write(tmp_path / "shop", files | lock))

    return found


@pytest.fixture
def django(read):
    def found(settings="", **files):
        modules = {
            "base": BASE + settings,
            "dev": "from .base import *\nX = env('OF_DEV')",
            "production": "from .base import *",
        }
        own = {f"site1/settings/{name}.py": text for name, text in modules.items()}
        return read({"manage.py": "", "site1/wsgi.py": WSGI, **own, **files}, "django", "psycopg")

    return found


def settings_of(application, tmp_path, monkeypatch, **variables):
    """Run the settings file, as Django would."""
    monkeypatch.syspath_prepend(tmp_path / "shop")
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    found = {"__file__": "/release/tandem_settings.py"}
    exec(application.files["settings/@SERVICE@.py"], found)
    return found


def test_django_gets_neither_debug_nor_the_key_of_its_repository(django, tmp_path, monkeypatch):
    found = django()
    database = {f"DB_{key}": key for key in ("HOST", "PORT", "NAME", "USER", "PASSWORD")}
    settings = settings_of(found, tmp_path, monkeypatch, SECRET_KEY="generated", **database)
    assert (settings["DEBUG"], settings["SECRET_KEY"]) == (False, "generated")
    assert settings["DATABASES"]["default"]["ENGINE"].endswith("postgresql")
    assert settings["STATIC_ROOT"] == f"/release/{found.keys['static_files']['/assets/']}"
    assert "from site1.settings.production import *" in found.files["settings/@SERVICE@.py"]
    assert found.keys["environment"].keys() == {*database, "SECRET_KEY", "DJANGO_SETTINGS_MODULE"}
    assert found.keys["build"]["check"] == ["manage.py", "check", "--deploy"]
    assert found.open == []


@pytest.mark.parametrize(
    ("settings", "variables"),
    [
        ("SECRET_KEY = envsecret('APP_KEY', 'x')", {"APP_KEY": "${secret:app_key}"}),
        ("DEBUG = envbool('DEBUG', 'True')", {"DEBUG": "False"}),
        ("DEBUG = os.getenv('DEBUG')", {"DEBUG": None}),
        ("ROOT = os.getenv('SITE_URL', 'http://localhost:8000')", {"SITE_URL": "https://@PUBLIC_NAME@"}),
        ("P = os.getenv('ADMIN_PASSWORD', 'changeme')", {"ADMIN_PASSWORD": "${secret:admin_password}"}),
        ("K = os.getenv('STRIPE_SECRET_KEY', 'x')", {"STRIPE_SECRET_KEY": None}),
        (
            "if os.getenv('MY_DB') == 'postgres':\n    H, U = os.getenv('MY_DB_HOST'), os.getenv('MY_DB_USER')",
            {
                "MY_DB": "postgres",
                "MY_DB_HOST": "${database:host}",
                "MY_DB_USER": "${database:user}",
                "DB_HOST": None,
            },
        ),
        ("if 'DATABASE_URL' in os.environ:\n    DATABASES = dj_database_url.config()", {"DB_HOST": None}),
    ],
)
def test_the_variables_that_settings_read(django, settings, variables):
    found = django(settings).keys["environment"]
    assert {name: found.get(name) for name in variables} == variables


@pytest.mark.parametrize(
    ("code", "variables"),
    [
        ("os.environ['REDIS_URL']", {}),
        ("os.getenv('CACHE_REDIS_HOST')", {"CACHE_REDIS_HOST": "${REDIS_HOST}"}),
        ("os.getenv('QUEUE', 'redis://localhost:6379/2')", {"QUEUE": "${REDIS_URL}/2"}),
    ],
)
def test_a_project_that_reads_the_address_of_redis_gets_one(django, code, variables):
    found = django(f"ADDRESS = {code}").keys
    assert found["redis"] is True
    assert {name: value for name, value in found["environment"].items() if "REDIS" in value} == variables


def test_uploads_and_data_get_volumes(django):
    found = django("MEDIA_ROOT = BASE_DIR / 'm'\nMEDIA_URL = '/m/'\nQUEUE = BASE_DIR / 'data' / 'q'").keys
    assert found["volumes"] == [f"/srv/@SERVICE@/{name}:{name}:rw,backup" for name in ("data", "media")]
    assert found["uploads"] == {"/m/": "media"}
    assert "update_order" not in found


def test_two_processes_may_share_uploads(django):
    assert django("MEDIA_ROOT = BASE_DIR / 'm'").keys["update_order"] == "start-first"


def test_folders_in_a_volume_that_the_settings_name_are_created(django):
    found = django(
        "ICON_FOLDER = os.path.join(BASE_DIR, 'data', 'icons')\nA_DIR = BASE_DIR / 'data/a.db'"
    ).keys
    assert found["volumes"] == [
        "/srv/@SERVICE@/data:data:rw,backup",
        "/srv/@SERVICE@/data/icons:data/icons:rw",
    ]


def test_a_client_of_other_servers_is_marked(read):
    assert "connects: [internet]" in read({"app.py": "import httpx\n" + FLASK}, "flask").open[0]


def test_documents_of_wagtail_are_not_public(django):
    found = django("MEDIA_ROOT = 'm'\nMEDIA_URL = '/m/'\nINSTALLED_APPS += ['wagtail.documents']").keys
    assert "/m/images/" in found["uploads"]
    assert not {"media", "media/documents"} & set(found["uploads"].values())


def test_styles_and_translations_are_built_before_they_are_collected(django):
    files = {"package.json": '{"scripts": {"build": "x"}}', "package-lock.json": "{}", ".nvmrc": "22"}
    found = django("COMPRESS_OFFLINE = True", **files, **{"locale/de/LC_MESSAGES/django.po": ""}).keys
    assert [words[1] for words in found["build"]["commands"]] == [
        "run",
        "compilemessages",
        "collectstatic",
        "compress",
    ]
    assert (found["node"], found["build"]["packages"]) == (22, ["gettext"])


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_a_procfile(read, tmp_path, line_end):
    lines = [
        "\ufeffweb: python prepare.py; gunicorn shop.wsgi --log-file -",
        "# old: nothing",
        "release: ./manage.py migrate && python manage.py compilemessages",
        "worker: QUEUE=mail celery -A shop worker",
        "beat: celery -A shop beat",
    ]
    found = read({"Procfile": line_end.join(lines)}, "celery")
    entries = yaml.safe_load(catalog.new_entry(found, {}, tmp_path))
    assert entries["shop"]["wsgi"] == "shop.wsgi:application"
    assert entries["shop"]["database"]["migrate"] == ["sh", "-c", "./manage.py migrate && python prepare.py"]
    assert entries["shop"]["build"] == {"commands": [["python", "manage.py", "compilemessages"]]}
    worker = {
        "part_of": "shop",
        "command": ["celery", "-A", "shop", "worker"],
        "environment": {"QUEUE": "mail"},
    }
    assert (entries["shop-worker"], entries["shop-beat"]["run_on"]) == (worker, "one_host")


@pytest.mark.parametrize(
    "scripts",
    [
        {"prestart": "node up.js", "start": "node server.js"},
        {"start": "node up.js && node server.js"},
        {
            "start": "npm run up && npm run build && npm run serve",
            "up": "node up.js",
            "serve": "node server.js",
            "build": "x",
        },
    ],
)
def test_steps_before_a_server_run_once(read, scripts):
    found = read({"package.json": json.dumps({"scripts": scripts}), "pnpm-lock.yaml": ""}).keys
    assert (found["command"], found["database"]["migrate"]) == (["node", "server.js"], ["node", "up.js"])


@pytest.mark.parametrize(
    ("files", "packages", "migrate"),
    [
        ({"alembic.ini": ""}, (), ["alembic", "upgrade", "head"]),
        ({"migrations/env.py": ""}, ("flask-migrate",), ["flask", "--app", "app:app", "db", "upgrade"]),
        ({"alembic.ini": "", "scripts/prestart.sh": ""}, (), ["bash", "scripts/prestart.sh"]),
    ],
)
def test_migrations(read, files, packages, migrate):
    assert read({"app.py": FLASK, **files}, "flask", *packages).keys["database"]["migrate"] == migrate


def test_required_fields_of_pydantic_become_marked_lines(read, tmp_path):
    code = "class S(BaseSettings):\n    title: str\n    SECRET_KEY: str\n    size: int = 1\n"
    entry = catalog.new_entry(read({"app.py": FLASK + code}, "flask"), {}, tmp_path)
    assert "  # TODO: the code needs TITLE" in entry
    assert yaml.safe_load(entry)["shop"]["environment"] == {"SECRET_KEY": "${secret:secret_key}"}


def test_imports_that_begin_below_the_requirements(read):
    found = read({"api/app.py": "import models\n" + FLASK, "api/models.py": ""}, "flask").keys
    assert (found["working_dir"], found["wsgi"]) == ("api", "app:app")


def test_a_second_service_with_the_same_static_path_is_marked(django, tmp_path):
    others = {"first": {"routes": ["/"], "static_files": {"/assets/": "x"}}}
    entry = catalog.new_entry(django(), others, tmp_path)
    assert "static_files" not in yaml.safe_load(entry)["shop"]
    assert "# TODO: another service has the paths" in entry


def test_a_second_service_with_a_name_of_its_own_has_all_paths(django, tmp_path):
    others = {"first": {"routes": ["/"], "static_files": {"/assets/": "x"}}}
    entry = catalog.new_entry(django(), others, tmp_path, hostname="wiki.example.org")
    found = yaml.safe_load(entry)["shop"]
    assert (found["hostnames"], found["routes"]) == (["wiki.example.org"], ["/"])
    assert "/assets/" in found["static_files"] and "another service" not in entry


@pytest.mark.parametrize(
    ("groups", "options"), [(None, " --group postgres -o"), (["s3", "docs"], " --extra s3 --group docs -o")]
)
def test_groups_of_dependencies(tmp_path, groups, options):
    settings = "[project]\noptional-dependencies.s3 = []\n[dependency-groups]\npostgres = []\ndocs = []\n"
    with pytest.raises(NotLocked) as error:
        read_application(
            write(tmp_path, {"app.py": FLASK, "pyproject.toml": settings, "uv.lock": ""}), groups
        )
    assert f"--no-emit-project{options}" in error.value.command


def test_names_keep_their_digits():
    assert [label(name, "x") for name in ("shop1", "shop2", "2nd shop")] == ["shop1", "shop2", "nd-shop"]
