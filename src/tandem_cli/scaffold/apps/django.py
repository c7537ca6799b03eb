"""What a Django project needs on the platform. A settings file adds it, so the project stays as it is."""

from __future__ import annotations

import ast
import re
from collections.abc import Mapping
from dataclasses import dataclass

from tandem_cli.scaffold.apps import python_code, stores, variables
from tandem_cli.scaffold.apps.application import SERVICE, Application
from tandem_cli.scaffold.apps.python_code import Code, Modules, bound, calls, statements
from tandem_cli.scaffold.apps.reads import COMPUTED, in_python
from tandem_cli.scaffold.images import is_below

PRODUCTION = ("production", "prod", "live", "heroku")
MODULE = "tandem_settings"
FILE = f"settings/{SERVICE}.py"
STATIC_ROOT, MEDIA_ROOT = "static_root", "media"
# Folders that the settings name, and the repository does not have.
DATA = re.compile(r"_(?:DIR|ROOT)(?:, | / )'(data|storage|uploads|var)[/']")
INSIDE = re.compile(rf"(?m)_(?:DIR|FOLDER|ROOT) = .*{DATA.pattern}(?:, '| / ')?([\w-]+)'\)?$")
# Wagtail checks who may read a document.
OF_WAGTAIL = ("avatar_images", "images", "original_images")
SETTINGS = """\
# The settings of {service} on the platform. Each release gets this file; take secrets from variables.
import os

from {module} import *

DEBUG = False
SECRET_KEY = os.environ["{secret}"]
ALLOWED_HOSTS = ["*"]  # the edges forward only requests for the platform's names
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = True
# The edges redirect to HTTPS and send Strict-Transport-Security; secrets have 32 random characters.
SILENCED_SYSTEM_CHECKS = list(globals().get("SILENCED_SYSTEM_CHECKS", []))
SILENCED_SYSTEM_CHECKS += ["security.W004", "security.W008", "security.W009"]
"""
FOLDER = '{name} = os.path.join(os.path.dirname(__file__), "{folder}")\n'
DATABASES = """\
DATABASES = {
    **globals().get("DATABASES", {}),
    "default": {
        "ATOMIC_REQUESTS": globals().get("DATABASES", {}).get("default", {}).get("ATOMIC_REQUESTS", False),
        "ENGINE": "django.db.backends.postgresql",
        **{key: os.environ[f"DB_{key}"] for key in ("HOST", "PORT", "NAME", "USER", "PASSWORD")},
    },
}
"""
POSTGRES = 'INSTALLED_APPS = [*INSTALLED_APPS, "django.contrib.postgres"]\n'
LOGGING = """\
# Without DEBUG, Django would only mail exceptions.
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
}
"""


@dataclass(frozen=True)
class Settings:
    """The module with the settings for production, and its code after that of the modules that it extends."""

    module: str
    trees: list[ast.Module]

    @property
    def text(self) -> str:
        """Its code, without comments and with single quotes."""
        return "\n".join(map(ast.unparse, self.trees))

    def value(self, name: str) -> list[ast.AST]:
        """Return the statements that set a setting, in the last module that does."""
        found = ([it for it in statements(tree.body) if name in bound(it)] for tree in reversed(self.trees))
        return next(filter(None, found), [])

    def constant(self, name: str) -> str:
        """Return a setting that is a plain text, or the default of its variable; an empty text for others."""
        nodes = self.value(name)[-1:]
        value = getattr(next(iter(nodes), None), "value", None)
        defaults = (read.value for node in nodes for read in in_python("", node) if read.value != COMPUTED)
        text = value.value if isinstance(value, ast.Constant) else next(defaults, "")
        return text if isinstance(text, str) else ""


def read_settings(code: Code) -> Settings | None:
    """Return the settings for production: those that the application or manage.py names, or others beside them."""
    modules, starts = code.modules, [*(one.module for one in code.servers[:1]), "manage"]
    text = "\n".join(ast.unparse(modules[name]) for name in starts if name in modules)
    named = (name for name in python_code.SETTINGS.findall(text) if name in modules)
    with_apps = (name for name in modules if Settings(name, [modules[name]]).value("INSTALLED_APPS"))
    first = next(named, "") or next(with_apps, "")
    places, joints = (first, first.rpartition(".")[0]), (".", "_", ".settings_")
    beside = (place + joint + name for name in PRODUCTION for place in places for joint in joints)
    module = next((name for name in (*beside, first) if name in modules), None)
    return Settings(module, _extended(module, modules, ())) if module else None


def _extended(module: str, modules: Modules, asking: tuple[str, ...]) -> list[ast.Module]:
    """Return the modules from which one imports `*`, and itself. `asking`: those that import it."""
    found, parts = [], module.split(".")
    is_package = any(name.startswith(f"{module}.") for name in modules)
    for node in statements(modules[module].body):
        if isinstance(node, ast.ImportFrom) and node.names[0].name == "*":
            above = parts[: len(parts) + is_package - node.level] if node.level else []
            name = ".".join([*above, *filter(None, [node.module])])
            if name in modules and name not in asking:
                found += _extended(name, modules, (*asking, module))
    return [*found, modules[module]]


def manager(scripts: Mapping[str, str], modules: Modules) -> str:
    """Return the program for Django's commands."""
    for name, target in scripts.items():
        module = modules.get(target.partition(":")[0])
        if module and "execute_from_command_line" in calls(module):
            return name
    return "manage.py" if "manage" in modules else "django-admin"


def decide(app: Application, settings: Settings, program: str) -> None:
    """Set the keys of a Django project, and write its settings file. `program` runs Django's commands."""
    reads = [read.name for node in settings.value("SECRET_KEY") for read in in_python("", node)]
    key = reads[0] if reads else "SECRET_KEY"
    app.set(f"environment.{key}", variables.secret(key), "Django's key")
    app.set("environment.DJANGO_SETTINGS_MODULE", MODULE, f"it extends {settings.module}")
    app.set("files", {f"{MODULE}.py": FILE}, "Django's settings for the platform")
    text = SETTINGS.format(service=SERVICE, module=settings.module, secret=key) + _database(app, settings)
    # Its search needs it as soon as the database is Postgres.
    if "'wagtail.search'" in settings.text and "django.contrib.postgres" not in settings.text:
        text += POSTGRES
    _add_migrations(app, settings, program)
    text += _static_files(app, settings, program) + _media(app, settings)
    app.set("build.check", [program, "check", "--deploy"], "Django")
    app.files[FILE] = text + ("" if settings.value("LOGGING") else LOGGING)


def _add_migrations(app: Application, settings: Settings, program: str) -> None:
    """Add the steps that the project does not declare. With several, a shell starts them."""
    own = str(app.get("database.migrate") or "")
    needs_table = "DatabaseCache" in settings.text and "createcachetable" not in own
    start = f"python {program}" if program.endswith(".py") and (own or needs_table) else program
    if not re.search(r"migrate\b", own):
        app.add("database.migrate", f"{start} migrate --noinput", "Django", first=True)
    if needs_table:
        app.add("database.migrate", f"{start} createcachetable", "Django")


def _database(app: Application, settings: Settings) -> str:
    """Add the database, and return its settings, unless the project's own lead there for sure."""
    stores.add_database(app, can_use=True, is_libpq=True)
    stores.postgres(app, "Django needs one", has_tls=True)
    code = "\n".join(map(ast.unparse, settings.value("DATABASES")))
    values = [getattr(node, "value", None) for node in settings.value("DATABASES")]
    names = {ast.unparse(key) for one in values if isinstance(one, ast.Dict) for key in one.keys if key}
    if others := ", ".join(sorted(names - {"'default'"})):
        app.todo(f"its settings have further databases: {others}. Add them to database.others, and to {FILE}")
    if "gis.db.backends" in settings.text or ("backends.mysql" in code and "postgres" not in code):
        app.todo(f"its database is not plain Postgres: check DATABASES in {FILE}, and database.extensions")
    if re.search(r"DATABASE_URL|DATABASE_DSN|dj_database_url|env\.(dj_)?db", settings.text):
        if "'postgres://'" in settings.text and "'postgresql://'" not in settings.text:
            app.set("environment.DATABASE_URL", f"postgres{stores.URL}", "the settings expect this form")
        return ""
    given = str(app.get("environment"))
    is_postgres = "postgres" in given or (re.search("postg(res|is)", code) and "sqlite" not in settings.text)
    if is_postgres and all(f"database:{part}" in given for part in ("host", "name", "user", "password")):
        return ""
    for part in stores.PARTS:
        app.set(f"environment.DB_{part.upper()}", f"${{database:{part}}}", f"for {FILE}")
    return DATABASES


def _static_files(app: Application, settings: Settings, program: str) -> str:
    """Add the build of translations and static files, and return their settings."""
    text, commands, url = "", [], settings.constant("STATIC_URL")
    catalogs = app.project.glob(*(f"{'*/' * depth}locale/*/LC_MESSAGES/*.po" for depth in range(4)))
    if any(not (app.project.folder / name).with_suffix(".mo").exists() for name in catalogs):
        commands.append(["compilemessages"])
        app.add("build.packages", "gettext", "for its translations")
    if "django.contrib.staticfiles" in settings.text:
        if "//" in url or not url.strip("/"):
            url, text = "/static/", 'STATIC_URL = "/static/"\n'
        name = "STATIC_ROOT = COMPRESS_ROOT" if settings.value("COMPRESS_ROOT") else "STATIC_ROOT"
        text += FOLDER.format(name=name, folder=STATIC_ROOT)
        commands.append(["collectstatic", "--noinput"])
        if settings.value("COMPRESS_OFFLINE"):
            commands.append(["compress"])
        app.set("static_files", {f"/{url.strip('/')}/": STATIC_ROOT}, "STATIC_URL")
    for words in (words for words in commands if words[0] not in str(app.get("build.commands"))):
        app.add("build.commands", [program, *words], "Django")
    return text


def _media(app: Application, settings: Settings) -> str:
    """Add the volumes for uploads and data, and return their settings."""
    names = {*DATA.findall(settings.text), *map("/".join, INSIDE.findall(settings.text))}
    for name in (name for name in map(app.inside, sorted(names)) if not app.project.glob(f"{name}/[!.]*.*")):
        mode = "rw" if is_below(name, app.folders) else "rw,backup"  # the outer one has the backup
        app.add("volumes", f"/srv/{SERVICE}/{name}:{name}:{mode}", "folders that the settings name")
    if not settings.value("MEDIA_ROOT"):
        return ""
    if not app.get("volumes"):
        app.set("update_order", "start-first", "two processes can share uploads during a release")
    app.add("volumes", f"/srv/{SERVICE}/{MEDIA_ROOT}:{MEDIA_ROOT}:rw,backup", "MEDIA_ROOT")
    for one in variables.like(app, "MEDIA_ROOT"):
        variables.give(app, one, MEDIA_ROOT if one.is_needed else "")
    path = "" if "//" in (url := settings.constant("MEDIA_URL")) else url.strip("/")
    view = rf"""path\(\s*r?["']\^?{re.escape(path or "media")}/(?!.*\bserve\b)"""
    is_guarded = re.search(view, app.project.text)
    if path and not is_guarded:
        public = OF_WAGTAIL if "wagtail.documents" in settings.text else ("",)
        served = {f"/{path}/{name}/".replace("//", "/"): f"{MEDIA_ROOT}/{name}".strip("/") for name in public}
        app.set("uploads", served, "MEDIA_URL; everybody can read these files")
    elif settings.value("MEDIA_URL") and not is_guarded:
        app.todo("nothing serves MEDIA_URL. If everybody may read the files, add  uploads: {/media/: media}")
    return FOLDER.format(name="MEDIA_ROOT", folder=MEDIA_ROOT)
