"""Django projects, and the settings file that they get."""

import sys

import pytest

from tests.unit.cli.apps.conftest import locked, npm, result_of

WSGI = "os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'site1.settings.dev')\napplication = get_wsgi_application()"
BASE = """
INSTALLED_APPS = ["django.contrib.staticfiles"]
SECRET_KEY = "of the repository"
DEBUG = True
STATIC_URL = "assets/"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3"}}
"""
PARTS = {f"DB_{key}": key for key in ("HOST", "PORT", "NAME", "USER", "PASSWORD")}
OWN_PARTS = (
    "[os.getenv('MY_DB_HOST'), os.getenv('MY_DB_NAME'), os.getenv('MY_DB_USER'), os.getenv('MY_DB_PASSWORD')]"
)


@pytest.fixture
def django(read):
    def found(settings="", *files):
        modules = {
            "base": BASE + settings,
            "dev": "from .base import *\nenv('OF_DEV')",
            "production": "from .base import *",
        }
        own = {f"site1/settings/{name}.py": text for name, text in modules.items()}
        return read(
            {"manage.py": "", "site1/wsgi.py": WSGI}, own, locked("django", "psycopg", "redis"), *files
        )

    return found


@pytest.fixture
def settings_of(tmp_path, monkeypatch):
    """Run the settings file, as Django would."""

    def run(result):
        monkeypatch.syspath_prepend(tmp_path / "My Shop")
        for name, value in {"SECRET_KEY": "generated", **PARTS}.items():
            monkeypatch.setenv(name, value)
        found = {"__file__": "/release/tandem_settings.py"}
        exec(result.files["settings/my-shop.py"], found)
        return found

    yield run
    for name in [name for name in sys.modules if name.startswith("site1")]:
        del sys.modules[name]


def test_django_gets_neither_debug_nor_the_key_of_its_repository(django, settings_of):
    found = django().has(wsgi="site1.wsgi:application").asks()
    settings = settings_of(found)
    assert (settings["DEBUG"], settings["SECRET_KEY"]) == (False, "generated")
    assert settings["DATABASES"]["default"]["ENGINE"].endswith("postgresql")
    assert settings["STATIC_ROOT"] == f"/release/{found.keys['static_files']['/assets/']}"
    assert "from site1.settings.production import *" in found.files["settings/my-shop.py"]
    assert found.keys["environment"].keys() == {*PARTS, "SECRET_KEY", "DJANGO_SETTINGS_MODULE"}
    assert found.keys["database"]["migrate"] == ["manage.py", "migrate", "--noinput"]


def test_settings_that_nothing_names_are_found(django):
    found = django("", {"site1/wsgi.py": "application = get_wsgi_application()"}).asks()
    assert "from site1.settings.production import *" in found.files["settings/my-shop.py"]


def test_a_second_database_stays_and_is_named(django, settings_of):
    found = django("DATABASES = {'default': {}, 'archive': {}}").asks("archive")
    assert settings_of(found)["DATABASES"].keys() == {"default", "archive"}


def test_static_files_of_another_host_are_served_here(django, settings_of):
    found = django("STATIC_URL = f'https://{DEBUG}/s/'").has(static_files={"/static/": "static_root"})
    assert settings_of(found)["STATIC_URL"] == "/static/"


def test_a_cache_in_the_database_gets_its_table(django):
    migrate = django("CACHES = {'a': 'django.core.cache.backends.db.DatabaseCache'}").keys["database"][
        "migrate"
    ]
    assert migrate[2] == "python manage.py migrate --noinput && python manage.py createcachetable"


@pytest.mark.parametrize(
    ("settings", "variables"),
    [
        ("SECRET_KEY = envsecret('APP_KEY', 'x')", {"APP_KEY": "${secret:app_key}"}),
        ("DEBUG = envbool('DEBUG', 'True')", {"DEBUG": "False"}),
        ("DEBUG = os.getenv('DEBUG')", {"DEBUG": None}),
        ("ROOT = os.getenv('SITE_URL', 'http://localhost:8000')", {"SITE_URL": "https://shop.example.org"}),
        ("P = os.getenv('ADMIN_PASSWORD', 'changeme')", {"ADMIN_PASSWORD": "${secret:admin_password}"}),
        (
            f"if os.getenv('MY_DB_ENGINE') == 'postgres':\n    {OWN_PARTS}",
            {"MY_DB_ENGINE": "postgres", "MY_DB_HOST": "${database:host}", "DB_HOST": None},
        ),
        (OWN_PARTS, {"DB_HOST": "${database:host}"}),  # its engine is SQLite
        ("if 'DATABASE_URL' in os.environ:\n    DATABASES = dj_database_url.config()", {"DB_HOST": None}),
        ("os.getenv('QUEUE', 'redis://localhost:6379/2')", {"QUEUE": "${REDIS_URL}/2"}),
    ],
)
def test_the_variables_that_settings_read(django, settings, variables):
    found = django(settings).asks().keys["environment"]
    assert {name: found.get(name) for name in variables} == variables


def test_uploads_and_data_get_volumes(django):
    found = django("MEDIA_ROOT = BASE_DIR / 'm'\nMEDIA_URL = '/m/'\nQUEUE = BASE_DIR / 'data' / 'q'")
    volumes = [f"/srv/my-shop/{name}:{name}:rw,backup" for name in ("data", "media")]
    found.has(volumes=volumes, uploads={"/m/": "media"}, update_order=None).asks()


def test_two_processes_may_share_uploads(django):
    django("MEDIA_ROOT = BASE_DIR / 'm'").has(update_order="start-first")


def test_folders_in_a_volume_that_the_settings_name_are_created(django):
    found = django("ICON_FOLDER = os.path.join(BASE_DIR, 'data', 'icons')\nA_DIR = BASE_DIR / 'data/a.db'")
    found.has(volumes=["/srv/my-shop/data:data:rw,backup", "/srv/my-shop/data/icons:data/icons:rw"])


def test_documents_of_wagtail_are_not_public(django):
    found = django("MEDIA_ROOT = 'm'\nMEDIA_URL = '/m/'\nINSTALLED_APPS += ['wagtail.documents']").keys
    assert "/m/images/" in found["uploads"]
    assert not {"media", "media/documents"} & set(found["uploads"].values())


def test_uploads_behind_a_view_are_not_public(django):
    urls = {"site1/urls.py": "path('m/<name>', login_required(download))"}
    django("MEDIA_ROOT = 'm'\nMEDIA_URL = '/m/'", urls).has(uploads=None).asks()


def test_styles_and_translations_are_built_before_they_are_collected(django):
    files = {".nvmrc": "22", "locale/de/LC_MESSAGES/django.po": ""}
    found = django("COMPRESS_OFFLINE = True", npm(scripts={"build": "x"}), files).has(node=22).keys["build"]
    assert [words[1] for words in found["commands"]] == [
        "run",
        "compilemessages",
        "collectstatic",
        "compress",
    ]
    assert found["packages"] == ["gettext"]


@pytest.mark.parametrize(("packages", "begin"), [(["uvicorn"], "uvicorn"), (["daphne"], "daphne")])
def test_channels_run_with_their_asgi_application(django, packages, begin):
    files = {"site1/asgi.py": "application = ProtocolTypeRouter({'http': get_asgi_application()})"}
    django("", files, locked("django", "psycopg", *packages)).has(wsgi="site1.wsgi:application")
    command = django("", locked("django", "psycopg", "channels", *packages)).keys["command"]
    assert command[0] == begin and "site1.asgi:application" in command


def test_a_second_service_needs_a_name_of_its_own(django, tmp_path):
    django()
    others = {"first": result_of(tmp_path / "My Shop", tmp_path).keys | {"port": 5230}}
    found = result_of(tmp_path / "My Shop", tmp_path, others).asks(
        "its links must", "static_files: {/assets/"
    )
    found.has(port=5300, routes=["/my-shop/"], strip_prefix=True, static_files=None)
    found = result_of(tmp_path / "My Shop", tmp_path, others, "wiki.example.org").asks()
    found.has(hostnames=["wiki.example.org"], routes=["/"], static_files={"/assets/": "static_root"})
    result_of(tmp_path / "My Shop", tmp_path, {}, "shop.example.org").has(hostnames=None)
