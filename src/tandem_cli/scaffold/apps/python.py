"""Projects in Python: how they start, and which packages their lock needs for that."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import reader
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources import folders
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import asked_versions, layout
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import lock_commands as locks
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps import deciding, django, node, node_locks, processes, shell, stores, variables
from tandem_cli.scaffold.apps.application import NO_COMMAND, Application
from tandem_cli.scaffold.apps.project import NotLocked, NotReady, python_requirements
from tandem_cli.scaffold.apps.python_code import Code, calls, skipped_calls
from tandem_cli.scaffold.catalog import label
from tandem_cli.scaffold.signs import describe

# Longer than a proxy keeps an idle connection; and streams end before systemd kills the process.
UVICORN = "--timeout-keep-alive 90 --timeout-graceful-shutdown 25"
# By program, the option for its port.
SERVERS = dict.fromkeys(("gunicorn", "hypercorn"), "--bind 127.0.0.1:$PORT")
SERVERS |= dict.fromkeys(("uvicorn", "daphne", "granian", "fastapi", "waitress-serve"), "--port $PORT")
SERVERS["streamlit"] = "--server.port $PORT"
SERVER_PACKAGES = ("daphne", "gunicorn", "hypercorn", "uvicorn")
# Options of gunicorn that `wsgi` replaces.
REPLACED = re.compile(
    r" (-[bwt]|--bind|--workers|--threads|--timeout|--chdir|--pythonpath|--log-(?:file|level)|--\w+-logfile"
    r"|--worker-tmp-dir|--max-requests(?:-jitter)?|--forwarded-allow-ips)[= ]?(\S+)| (?=--preload\b)\S+"
)
LIBPQ = {"psycopg", "psycopg2", "psycopg2-binary"}
DRIVERS = LIBPQ | {"asyncpg", "pg8000"}
# A build backend would leave these out.
BESIDE_PACKAGES = ("alembic.ini", "manage.py", "migrations", "prestart.sh", "Procfile")


def is_started(app: Application) -> bool:
    """Return whether another platform starts a program in Python for a project."""
    lines = " ".join(line.text for line in (*app.declared("web"), *app.declared("process")))
    return re.search(rf"\b(python3?|celery|{'|'.join(SERVERS)}) ", lines) is not None


def decide(app: Application, code: Code, groups: Sequence[str] | None) -> Application:
    """Complete the application in a folder. `groups`: of dependencies, for a new lock. Raises `NotReady`."""
    project, folder, read = app.project, app.path, reader(app.path)
    try:
        built = folders.read_project(folder)
    except folders.SourceError as error:
        raise NotReady(f"Correct {error}") from None
    about = built.settings.get("project") or built.settings.get("tool", {}).get("poetry", {})
    app.name = label(str(about.get("name", app.name)), "app")
    for library in built.local:  # its dependencies in other folders
        project.text += "".join(map(read_text, library.resolve().glob("[!.]*/*/*.py")))
    app.set("python", *asked_versions.python(read) or (asked_versions.PYTHONS[0], "Debian's"))
    # A package has the applications in its folders, but not those in modules at the top.
    inside = [one for one in code.servers if not project.glob(f"{one.module}.py")]
    is_beside = code.servers and not inside and any("." in name for name in code.modules)
    if built.is_package and (is_beside or project.glob(*BESIDE_PACKAGES) or code.base not in (".", "src")):
        app.set("package", False, "its package would lack files that the commands need")
    elif built.is_package:
        code = code._replace(servers=inside or code.servers)
    missing = describe_code(app, code, {key: str(value) for key, value in about.get("scripts", {}).items()})
    names = [path.name for path in folder.iterdir()]
    command = locks.lock_command(str(folder), names, read, app.keys["python"], missing, groups)
    if not (folder / locks.lock_file(names, read)).exists() or groups is not None:
        raise _not_locked(app, command, groups)
    if missing:
        step = f"Add that to its dependencies (or use --group), then run: {command}"
        app.todo(f"its lock lacks {', '.join(missing)}. {step}")
    for name in (*layout.PYTHON_FILES, "package.json"):
        app.use("manifest", name)
    if project.scripts.keys() & {"heroku-postbuild", "build"}:
        _add_bundler(app)
    return deciding.finish(app)


def _not_locked(app: Application, command: str, groups: Sequence[str] | None) -> NotReady:
    listed = python_requirements(app.path)
    if not listed.strip() and not app.project.glob("requirements.txt"):
        return NotReady(f"Write the packages that it needs into {app.path}/requirements.txt")
    if groups and not re.search(r" --(group|extras?|with|categories) (?!poetry-)", command):
        return NotReady("Leave out --group: a list of requirements has no groups. Add the packages to it")
    # Git may need the user's keys, and setup.py is code of the project.
    needs_user = "git+" in listed or "setup.py" in command or command.startswith("cd ")
    if needs_user and "uv pip compile" in command:
        return NotReady(f"Lock its packages: {command}")
    return NotLocked(app.path, command)


def _add_bundler(app: Application) -> None:
    try:
        tool = node_locks.package_manager(app.project)
    except NotReady:
        way = "npx pnpm@10 import" if app.project.glob("yarn.lock") else "npm install --package-lock-only"
        app.todo(f"package.json needs a lock: run  {way}  there, remove this entry, and add it again")
    else:
        app.set("node", *node_locks.version(app.project))
        node.add_build(app, tool)
    if (row := node.framework(app.project)) and row.kind == "server":
        app.todo(f"package.json has {row.name}, whose server is not started. It needs an entry of its own")


def describe_code(app: Application, code: Code, scripts: dict[str, str]) -> list[str]:
    """Set the keys that follow from the code, and return the packages that it lacks. `scripts`: console scripts."""
    project, packages, app.language = app.project, app.project.packages["python"], "python"
    migrations = [name for name, target in scripts.items() if re.search(r"migrate(=|$)", f"{name}={target}")]
    app.is_web = bool(app.take("server") or code.servers or app.declared("web"))
    if app.is_web and not _start_by_line(app, code):
        _start_by_code(app, code)
    processes.add_declared(app)
    if not app.keys.keys() & {"command", "wsgi"}:
        guesses = [[name] for name in scripts if name not in migrations]
        guesses += [["python", name] for name in project.glob("main.py", "bot.py", "app.py", "run.py")]
        app.set("command", guesses[0] if guesses else NO_COMMAND, "a guess")
        app.todo("no web application was found. Check `command`; a server also needs `port` and `routes`")
    if migrations and not app.get("database.migrate"):
        app.add("database.migrate", migrations[-1], "its console script")
    if "django" in packages and (settings := django.read_settings(code)):
        # A release with manage.py is the project's folder, and has no console scripts.
        program = django.manager({} if project.glob(app.inside("manage.py")) else scripts, code.modules)
        django.decide(app, settings, program)
    else:
        _add_database(app, packages)
        if "django" in packages and "manage" in code.modules:
            app.todo("its settings were not found: set DJANGO_SETTINGS_MODULE, `database` and `migrate`")
        has_key = "flask" in packages and re.search("(?i)secret_key", project.text)
        if has_key and not variables.like(app, r"(\w+_)?SECRET(_KEY)?"):
            app.todo("who knows Flask's SECRET_KEY can forge sessions: let the code read it from a variable")
    needed = [word for word in app.get("command") or () if word in SERVER_PACKAGES]
    if app.get("database.local_port") and not packages.keys() & DRIVERS:
        needed.append("psycopg2-binary")
    return [name for name in needed if name not in packages]


def _start_by_line(app: Application, code: Code) -> bool:
    """Start the server by the declared line, unless that is for development or hides it. Returns whether it does."""
    if not (line := app.web_line()):
        return False
    *before, last = processes.steps(app, line.text) or [line.text]
    last = re.sub(r"python3? -m (?=uvicorn|gunicorn|streamlit)", "", last)
    program = next((name for name in SERVERS if f" {name} " in f" {last} "), "")
    before = processes.sorted_out(app, before, source := describe(line.place))
    is_for_development = processes.FOR_DEVELOPMENT.search(last)
    if not code.servers or (program and not is_for_development):
        _start_declared(app, before, shell.with_port(last), program, app.use(*line.place))
        return True
    say = app.note if not before and (is_for_development or re.match(r"python3? \S+$", last)) else app.todo
    say(f"a server for production replaces {source}. Add what else this does: {line.text}", *line.place)
    return False


def _start_by_code(app: Application, code: Code) -> None:
    is_installed = code.base == "src" and app.project.glob("pyproject.toml", "setup.py")
    if code.base != "." and not is_installed:
        app.set("working_dir", code.base, "its imports begin there")
    if code.servers:
        _serve(app, code)
        return
    row, sources = app.take("server")[0], app.project.sources
    files = [name for name in sources if re.search(row.code, sources[name])]
    main = min(files, key=lambda name: (name.count("/"), not re.search("app|main|Home", name)))
    processes.start(app, (row.command or "python @MAIN@").replace("@MAIN@", shlex.quote(main)), row.name)
    variables.check_port(app)


def _start_declared(app: Application, before: list[str], last: str, program: str, source: str) -> None:
    """Set `wsgi` if the line only starts gunicorn with options that the platform has, otherwise `command`."""
    words = shell.command_of(REPLACED.sub("", last))[1]
    if before or program != "gunicorn" or words[:-1] != [program]:
        if "${PORT}" not in last and program:
            last = shell.with_port(f"{last} {SERVERS[program]}")
        processes.set_command(app, app, [*before, last], source)
        app.use(f"{program}.conf.py")
        variables.check_port(app)
        return
    processes.set_command(app, app, [REPLACED.sub("", last)], source)
    target = app.keys.pop("command")[-1]
    app.set("wsgi", target if ":" in target else f"{target}:application", source)
    for found in REPLACED.finditer(last):
        if found[1] in ("--chdir", "--pythonpath"):
            app.set("working_dir", found[2].strip("'\"").removeprefix("./"), source)
        elif found[1] in ("-t", "--timeout") and found[2].isdigit() and 30 < int(found[2]) <= 86400:
            app.set("requests.idle_timeout", f"{found[2]}s", f"{source}: --timeout")
        else:
            app.note(f"{source}: the platform's settings for gunicorn replace{found[0]}")


def _serve(app: Application, code: Code) -> None:
    """Start the likeliest application. In Django, only that for ASGI has the websockets of Channels."""
    packages = app.project.packages["python"]
    has_channels = "channels" in packages
    fitting = [one for one in code.servers if "django" in packages and one.is_asgi == has_channels]
    target, is_asgi = found = (fitting or code.servers)[0]
    module, source = code.modules[found.module], f"the application in {found.module}"
    if skipped := ", ".join(skipped_calls(module)):
        app.todo(f"a server imports {found.module}, so what it calls only as a script never runs: {skipped}")
    if "gevent" in packages and "patch_all" in calls(module):
        processes.start(app, f"gunicorn '{target}' --worker-class gevent {SERVERS['gunicorn']}", source)
    elif not is_asgi:
        app.set("wsgi", target, source)
    elif "daphne" in packages and "uvicorn" not in packages:
        processes.start(app, f"daphne --proxy-headers --port $PORT '{target}'", source)
    else:
        factory = "--factory " if target.endswith("()") else ""
        processes.start(app, f"uvicorn {factory}{target.removesuffix('()')} --port $PORT {UVICORN}", source)


def _add_database(app: Application, packages: dict[str, str]) -> None:
    """Add Postgres, with an address for the locked driver. SQLAlchemy takes psycopg since 2.1, and psycopg2 before."""
    drivers, scheme = {name.removesuffix("-binary") for name in packages.keys() & DRIVERS} or {"psycopg2"}, ""
    has_sqlalchemy = any("sqlalchemy" in name or name == "sqlmodel" for name in packages)
    usual = "psycopg2" if re.match(r"1\.|2\.0\.", packages.get("sqlalchemy", "")) else "psycopg"
    if has_sqlalchemy and "asyncpg" in drivers and "create_async_engine" in app.project.text:
        scheme = "postgresql+asyncpg"
    elif has_sqlalchemy and usual not in drivers and "+psycopg" not in app.project.text:
        scheme = f"postgresql+{max(drivers)}"
    can_use = has_sqlalchemy or not app.project.frameworks("python", "other database", "sqlite")
    stores.add_database(app, can_use, scheme, is_libpq=drivers <= LIBPQ)
