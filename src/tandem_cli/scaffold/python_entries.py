"""The catalog entry that follows from the source code of a project in Python."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold import django_projects, variables
from tandem_cli.scaffold.application import SERVICE, Application, NotReady, source_files, source_text
from tandem_cli.scaffold.processes import Processes, command_of, one_command, read_processes
from tandem_cli.scaffold.python_code import Found, Modules, applications, import_root, read_modules

SERVERS = {False: "gunicorn", True: "uvicorn"}  # for WSGI and ASGI
# Longer than a proxy keeps an idle connection; and streams end before systemd kills the process.
UVICORN = ("--timeout-keep-alive", "90", "--timeout-graceful-shutdown", "25")
LIBPQ = {"psycopg", "psycopg2", "psycopg2-binary"}
OTHER_DRIVERS = {"asyncpg", "pg8000"}  # they accept only one host
GUNICORN_OPTION = re.compile(r"--(?:chdir|pythonpath)[= ](\S+)")
HEALTH = re.compile(r"""@app\.(?:get|route)\(\s*["'](/(?:health[\w/-]*|up))["']""")
# How other tools start a project's workers.
DAEMON = re.compile(r"(?m)^(?:attach-daemon|command) *= *(?:python3? +)?(?:\./)?(manage\.py [^%\n]+)$")
QUEUES = ("celery", "django-q2", "dramatiq", "huey", "procrastinate", "rq")
REDIS_CLIENTS = {"arq", "channels-redis", "channels_redis", "django-redis", "django-rq", "rq"}
CLIENT = re.compile(r"(?m)^\s*(?:import|from) (aiohttp|django\.core\.mail|httpx|pycurl|requests|smtplib)\b")
PRESTART = ("prestart.sh", "scripts/prestart.sh")


@dataclass
class Code:
    """A project's source code. `base`: the folder in which its imports begin; `scripts`: its console scripts."""

    folder: Path
    base: Path
    modules: Modules
    text: str
    packages: set[str]
    scripts: Mapping[str, str]

    @classmethod
    def read(
        cls, folder: Path, declared: Iterable[Path], scripts: Mapping[str, str], local: Iterable[Path] = ()
    ) -> Code:
        """Read it. `declared`: files with the names of its packages; `local`: folders that are built with it."""
        files = source_files(folder)
        text = source_text([*files, *(file for path in local for file in source_files(path))])
        source = folder / "src"
        base = source if source.is_dir() and not (source / "__init__.py").exists() else folder
        modules = read_modules(files, base)
        for found in applications(modules)[:1]:
            module = found.target.partition(":")[0]
            settings = django_projects.NAMED.search(ast.unparse(modules[module]))
            if root := import_root(modules, module, *([settings[1]] if settings else [])):
                base = base / root.replace(".", "/")
                modules = read_modules(files, base)
        names = set(re.findall(r"[a-z][a-z0-9._-]*", "\n".join(map(with_included, declared)).lower()))
        return cls(folder, base, modules, text, names, scripts)


def with_included(file: Path, depth: int = 0) -> str:
    """Return the text of a list of packages, and of those that it includes with -r."""
    text = read_text(file)
    included = re.findall(r"(?m)^-r\s*(\S+)", text) if depth < 5 else []
    return "\n".join([text, *(with_included(file.parent / name, depth + 1) for name in included)])


def describe(name: str, path: Path, code: Code) -> tuple[Application, list[str]]:
    """Return the application that source code has, and the packages that it lacks. Raises `NotReady`."""
    processes, servers = read_processes(code.folder), applications(code.modules)
    keys, missing = start(code, processes, servers)
    module = servers[0].target.partition(":")[0] if servers else ""
    settings = django_projects.read_settings(code.modules, module) if "django" in code.packages else None
    found = variables.environment(settings.trees if settings else code.modules.values())
    found.values |= keys.pop("environment", {})
    files, migrate = {}, migrations(code, keys)
    if settings:
        inner = keys.get("working_dir", "")
        # A release with manage.py is the project's folder, and has no console scripts.
        scripts = {} if (code.folder / inner / "manage.py").is_file() else code.scripts
        program = django_projects.manager(scripts, code.modules)
        more, files[django_projects.FILE] = django_projects.entry(settings, program, code.base, inner, found)
        keys |= django_projects.health(settings, code.modules) | more
        migrate = migrate or [program, "migrate", "--noinput"]
    elif (page := HEALTH.search(code.text)) and "health/ready" not in code.text:
        keys["health"] = page[1]
    known = {words[1] for words in keys.get("build", {}).get("commands", [])}
    if further := [one_command([step]) for step in processes.build if not known & set(step.split())]:
        keys.setdefault("build", {}).setdefault("commands", []).extend(further)
    migrate = one_command(processes.release) if processes.release else migrate
    uses_database = "DATABASE_URL" in code.text or settings or found.has_database
    if uses_database or migrate or code.packages & (LIBPQ | OTHER_DRIVERS):
        missing += drivers(code.packages, code.text) if uses_database else []
        keys["database"] = {"local_port": True, **({"migrate": migrate} if migrate else {})}
    if re.search(r"\bBROKER_URL\b", code.text):
        keys["broker"] = "own"
    if found.has_redis or code.packages & REDIS_CLIENTS:
        keys["redis"] = True
        # For the command `rq`.
        found.values |= {"RQ_REDIS_URL": "${REDIS_URL}"} if "rq" in code.packages else {}
    is_web = bool(servers or processes.web)
    undecided = [
        *open_questions(code, processes),
        *(f"the code needs {one}: add it to environment" for one in found.unknown),
    ]
    application = Application(
        name, path, keys | found.keys(), code.text, is_web, "app", processes.parts(), undecided, files
    )
    return application, missing


def start(code: Code, processes: Processes, servers: list[Found]) -> tuple[dict[str, Any], list[str]]:
    """Return the keys that start the main process, and its server if the packages lack it. Raises `NotReady`."""
    inner = code.base.relative_to(code.folder).as_posix()
    place = {} if inner in (".", "src") else {"working_dir": inner}
    environment, words = command_of(processes.web) if processes.web else ({}, [""])
    own: dict[str, Any] = {"environment": environment} if environment else {}
    targets = [
        word for word in words if re.fullmatch(r"[\w.]+(:\w+(\(\))?|\.wsgi)", word) and not word[0].isdigit()
    ]
    has_workers = any(re.match(r"-k|--worker-class", word) for word in words)
    if words[0] == "gunicorn" and targets and not has_workers:
        chosen = GUNICORN_OPTION.search(processes.web)
        wsgi = targets[0] if ":" in targets[0] else f"{targets[0]}:application"
        return own | ({"working_dir": chosen[1]} if chosen else {}) | {"wsgi": wsgi}, []
    if words[0] == "gunicorn" and not any(re.match(r"-b|--bind", word) for word in words):
        words += ["--bind", "127.0.0.1:${PORT}"]
    if processes.web and "uwsgi" not in processes.web:
        return own | {"command": words}, []
    if servers:
        keys, missing = web_application(servers, code.packages)
        return place | keys, missing
    commands = [[name] for name in code.scripts if not _is_migration(name, code.scripts[name])]
    if processes.others:
        commands = [command_of(processes.others.pop(next(iter(processes.others))))[1]]
    if len(commands) != 1:
        raise NotReady(
            "Create its web application as `app` in a module wsgi.py, or name its command in a Procfile; none was "
            "found. Or write its entry into services.yml by hand, with `wsgi` or `command`"
        )
    return {"command": commands[0]}, []


def _is_migration(script: str, target: str) -> bool:
    return script.endswith("migrate") or target.endswith(":migrate")


def migrations(code: Code, keys: Mapping[str, Any]) -> list[str]:
    """Return the command that migrates the database, if the project has one that is not Django's."""
    if own := [name for name, target in code.scripts.items() if _is_migration(name, target)]:
        return own[-1:]
    place = code.folder / keys.get("working_dir", "")
    if script := next((name for name in PRESTART if (place / name).is_file()), None):
        return ["bash", script]
    if "flask-migrate" in code.packages and (place / "migrations").is_dir() and "wsgi" in keys:
        return ["flask", "--app", keys["wsgi"], "db", "upgrade"]
    return ["alembic", "upgrade", "head"] if (place / "alembic.ini").is_file() else []


def open_questions(code: Code, processes: Processes) -> list[str]:
    """Return what a project may need beside its entry."""
    files = sorted(
        path
        for end in ("ini", "conf")
        for folder in ("", "*/")
        for path in code.folder.glob(f"{folder}*.{end}")
    )
    lines = dict.fromkeys(line.strip() for line in DAEMON.findall(source_text(filter(Path.is_file, files))))
    found = [
        f"it may need a worker: add an entry with  part_of: {SERVICE}  and  command: [{', '.join(line.split())}]"
        for line in lines
    ]
    if not found and (queue := next((name for name in QUEUES if name in code.packages), None)):
        found = [f"it uses {queue}: add its worker as an entry with  part_of: {SERVICE}  and its command"]
    clients = [
        f"it uses {name}: if it connects to other servers, add  connects: [internet]"
        for name in CLIENT.findall(code.text)[:1]
    ]
    return [*(() if processes.others else found), *clients]


def drivers(packages: set[str], text: str) -> list[str]:
    """Return the drivers for Postgres that a project lacks; `text` is its code.

    For `DATABASE_URL`, SQLAlchemy needs psycopg since 2.1, and psycopg2 before.
    """
    missing = [] if packages & (LIBPQ | OTHER_DRIVERS) else ["psycopg2-binary"]
    has_sqlalchemy = any("sqlalchemy" in name or name == "sqlmodel" for name in packages)
    by_default = "DATABASE_URL" in text and "+psycopg2" not in text
    if has_sqlalchemy and by_default and not packages & (OTHER_DRIVERS | {"psycopg"}):
        missing += ["psycopg", "psycopg-binary"]
    return missing


def web_application(found: list[Found], packages: set[str]) -> tuple[dict[str, Any], list[str]]:
    """Return the key that starts the likeliest application, and its server if `packages` lack it."""
    servers = packages | {SERVERS[False]} | ({SERVERS[True]} if packages & {"channels", "daphne"} else set())
    known = [one for one in found if SERVERS[one.is_asgi] in servers]
    # Only the ASGI application of a project with Channels has its websockets.
    target, is_asgi = next(
        (one for one in known if one.is_asgi and "channels" in packages), (known or found)[0]
    )
    if not is_asgi:
        return {"wsgi": target}, []
    if "daphne" in packages and SERVERS[True] not in packages:
        return {"command": ["daphne", "--proxy-headers", "--port", "${PORT}", target]}, []
    factory = ["--factory"] if target.endswith("()") else []
    command = ["uvicorn", *factory, target.removesuffix("()"), "--port", "${PORT}", *UVICORN]
    return {"command": command}, [] if SERVERS[True] in packages else [SERVERS[True]]
