"""What a Django project needs on the platform. A settings file adds it, so the project stays as it is."""

from __future__ import annotations

import ast
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tandem_cli.scaffold.application import SERVICE
from tandem_cli.scaffold.python_code import Modules, bound, calls, statements
from tandem_cli.scaffold.variables import Environment, reads

NAMED = re.compile(r"DJANGO_SETTINGS_MODULE'(?:, |\] = )'([\w.]+)'")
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
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        **{key: os.environ[f"DB_{key}"] for key in ("HOST", "PORT", "NAME", "USER", "PASSWORD")},
    }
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
URL = "postgres://${database:user}:${database:password}@${database:host}:${database:port}/${database:name}"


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
        found = (
            [node for node in statements(tree.body) if name in bound(node)] for tree in reversed(self.trees)
        )
        return next(filter(None, found), [])

    def constant(self, name: str) -> str:
        """Return a setting that is a plain text; an empty one for others."""
        value = getattr(next(iter(self.value(name)[-1:]), None), "value", None)
        return value.value if isinstance(value, ast.Constant) and isinstance(value.value, str) else ""

    def path(self, name: str, default: str) -> str:
        """Return the path of STATIC_URL or MEDIA_URL; empty if it is on another server."""
        url = self.constant(name) or default
        return "" if "//" in url or not url.strip("/") else f"/{url.strip('/')}/"


def read_settings(modules: Modules, start: str) -> Settings | None:
    """Return the settings for production; `start` is the module with the web application."""
    named = (
        NAMED.search(ast.unparse(modules[name])) for name in (start, "manage", *modules) if name in modules
    )
    first = next((found[1] for found in named if found), "")
    places = (first, first.rpartition(".")[0])
    beside = (
        f"{place}{end}{name}" for name in PRODUCTION for place in places for end in (".", "_", ".settings_")
    )
    module = next((name for name in (*beside, first) if name in modules), None)
    return Settings(module, _extended(module, modules, ())) if module else None


def _extended(module: str, modules: Modules, asking: tuple[str, ...]) -> list[ast.Module]:
    found = []
    is_package = any(name.startswith(f"{module}.") for name in modules)
    for node in statements(modules[module].body):
        if isinstance(node, ast.ImportFrom) and node.names[0].name == "*":
            above = (
                module.split(".")[: len(module.split(".")) + is_package - node.level] if node.level else []
            )
            name = ".".join([*above, *filter(None, [node.module])])
            found += (
                _extended(name, modules, (*asking, module)) if name in modules and name not in asking else []
            )
    return [*found, modules[module]]


def manager(scripts: Mapping[str, str], modules: Modules) -> str:
    """Return the program for Django's commands."""
    for name, target in scripts.items():
        module = modules.get(target.partition(":")[0])
        if module and "execute_from_command_line" in calls(module):
            return name
    return "manage.py" if "manage" in modules else "django-admin"


def health(settings: Settings, modules: Modules) -> dict[str, str]:
    """Return the key for a health page among the project's first URLs."""
    urls = modules.get(settings.constant("ROOT_URLCONF"))
    found = urls and re.search(r"path\('\^?(health[\w-]*/?|up/?)\$?', (?!include)", ast.unparse(urls))
    return {"health": f"/{found[1]}"} if found else {}


def entry(
    settings: Settings, program: str, folder: Path, working_dir: str, variables: Environment
) -> tuple[dict[str, Any], str]:
    """Return keys of the catalog entry and the text of the settings file, and complete the variables.

    `folder`: where the imports begin; `working_dir`: its path in the release.
    """
    text = SETTINGS.format(service=SERVICE, module=settings.module, secret=_secret_key(settings, variables))
    text += _database(settings, variables)
    # Its search needs it as soon as the database is Postgres.
    if "'wagtail.search'" in settings.text and "django.contrib.postgres" not in settings.text:
        text += POSTGRES
    variables.values["DJANGO_SETTINGS_MODULE"] = MODULE
    keys: dict[str, Any] = {"files": {f"{MODULE}.py": FILE}}
    commands = []
    if any(
        not path.with_suffix(".mo").exists()
        for path in folder.glob("**/locale/*/LC_MESSAGES/*.po")
        if _is_own(path, folder)
    ):
        commands.append([program, "compilemessages"])
    build: dict[str, Any] = {"packages": ["gettext"]} if commands else {}
    if "django.contrib.staticfiles" in settings.text and (path := settings.path("STATIC_URL", "/static/")):
        is_named = settings.value("COMPRESS_ROOT")
        text += FOLDER.format(
            name="STATIC_ROOT = COMPRESS_ROOT" if is_named else "STATIC_ROOT", folder=STATIC_ROOT
        )
        commands.append([program, "collectstatic", "--noinput"])
        commands += [[program, "compress"]] if settings.value("COMPRESS_OFFLINE") else []
        keys["static_files"] = {path: STATIC_ROOT}
    folders = _data_folders(settings, folder, working_dir)
    if settings.value("MEDIA_ROOT"):
        text += FOLDER.format(name="MEDIA_ROOT", folder=MEDIA_ROOT)
        folders.append(MEDIA_ROOT)
        if path := settings.path("MEDIA_URL", ""):
            public = OF_WAGTAIL if "wagtail.documents" in settings.text else ("",)
            keys["uploads"] = {
                f"{path}{name}/".replace("//", "/"): f"{MEDIA_ROOT}/{name}".strip("/") for name in public
            }
    keys["volumes"] = [
        f"/srv/{SERVICE}/{name}:{name}:{'rw' if name.rpartition('/')[0] in folders else 'rw,backup'}"
        for name in folders
    ]
    if folders == [MEDIA_ROOT]:
        keys["update_order"] = "start-first"
    keys["build"] = {"commands": commands, "check": [program, "check", "--deploy"], **build}
    return {key: value for key, value in keys.items() if value}, text + (
        "" if settings.value("LOGGING") else LOGGING
    )


def _data_folders(settings: Settings, folder: Path, working_dir: str) -> list[str]:
    """Return the paths in the release of the folders into which the project writes, and which it expects to exist."""
    names = {*DATA.findall(settings.text), *map("/".join, INSIDE.findall(settings.text))}
    return sorted(Path(working_dir, name).as_posix() for name in names if not (folder / name).exists())


def _is_own(path: Path, folder: Path) -> bool:
    return not any(
        part.startswith(".") or part in ("site-packages", "docs") for part in path.relative_to(folder).parts
    )


def _secret_key(settings: Settings, variables: Environment) -> str:
    """Return the variable with the key: the project's own, if it has one."""
    name = next((read.name for node in settings.value("SECRET_KEY") for read in reads(node)), "SECRET_KEY")
    variables.generate(name)
    variables.unknown = [other for other in variables.unknown if other != name]
    return name


def _database(settings: Settings, variables: Environment) -> str:
    """Return the settings for the database, unless the project reads them from variables."""
    if variables.has_database:
        return ""
    if re.search(r"DATABASE_URL|DATABASE_DSN|dj_database_url|env\.db\b", settings.text):
        if "'postgres://'" in settings.text and "'postgresql://'" not in settings.text:
            variables.values["DATABASE_URL"] = URL
        return ""
    variables.values |= {
        f"DB_{part.upper()}": f"${{database:{part}}}" for part in ("host", "port", "name", "user", "password")
    }
    return DATABASES
