"""Where a project keeps its data: Postgres, Redis, a broker and folders. A client alone is no reason for a server."""

from __future__ import annotations

import re

from tandem_cli.scaffold.apps.application import SERVICE, Application
from tandem_cli.scaffold.apps.variables import Variable, give, like
from tandem_cli.scaffold.catalog import label
from tandem_cli.scaffold.images import is_below

# Names of variables: with a whole address, with a part of it, and with the choice of a database.
DB = r"(?:DB|DATABASE|PG|POSTGRES|POSTGRESQL|SQL)_?"
ADDRESS = rf"(SQLALCHEMY_)?{DB}(PRISMA_)?(UR[LI]|DSN|CONNECTION_STRING)(_NON_POOLING|_UNPOOLED)?|DIRECT_URL"
PARTS = {"host": "HOST(NAME)?|SERVER", "port": "PORT", "name": "NAME|DATABASE|DB", "user": "USER(NAME)?"}
PARTS["password"] = "PASS(WORD)?"  # noqa: S105  # the ends of names
SWITCH = rf"{DB}(ENGINE|BACKEND|TYPE|CLIENT|CONNECTION|DIALECT|DRIVER|ADAPTER|PROVIDER)?"
POSTGRES = re.compile(r"""["'](postgres(?:ql)?|pgsql|pg)["']""")
URL = "://${database:user}:${database:password}@${database:host}:${database:port}/${database:name}"
# Code that creates its tables.
CREATES = re.compile(
    r"(?m)^[^#/\n]*(\.create_all|migrate\.latest|sequelize\.sync|synchronize: true|AutoMigrate)\b"
)
FOLDER = r"(DATA|UPLOADS?|MEDIA|STORAGE|FILES|LOGS?)_(DIR|DIRECTORY|FOLDER|LOCATION|ROOT)|(DATA|UPLOADS?|STORAGE)_PATH"


def add_database(app: Application, can_use: bool = False, scheme: str = "", is_libpq: bool = False) -> None:
    """Add Postgres if the code reads its address and can talk to it.

    `can_use`: also without a known client. `scheme`: that the address needs. `is_libpq`: the client reads the CA there.
    """
    hosts = like(app, rf"(?!.*TEST)(\w+_)?{DB}({PARTS['host']})")
    prefixes = {re.split(rf"(?<![A-Z]){DB}", one.short)[0] for one in hosts}
    prefix = min(prefixes) if "" in prefixes or len(prefixes) == 1 else "(?!)"  # others are of other servers
    parts = [(part, one) for part, ends in PARTS.items() for one in like(app, f"{prefix}{DB}({ends})")]
    urls, switches = like(app, ADDRESS), like(app, f"({prefix})?{SWITCH}")
    found = [*urls, *(one for _, one in parts)]
    code = "\n".join(map(app.project.read, {read.file: 0 for one in found + switches for read in one.reads}))
    is_named = bool(re.search("(?i)postgres|pgsql", code))
    has_other = app.project.frameworks(app.language, "sqlite", "other database")
    if app.project.frameworks(app.language, "postgres"):
        can_use |= is_named or bool(urls) or not has_other
    elif app.language == "other":  # not all of their clients are known
        can_use |= is_named
    if not found or not can_use:
        return
    postgres(app, f"{found[0].reads[0].file} has its address", is_libpq and not scheme)
    for one in urls:
        own = scheme or "".join(re.findall(r"\Apostgres\w*\+\w+", one.values))
        give(app, one, own + URL if own else "${DATABASE_URL}")
    with_url = {read.file for one in urls for read in one.reads}  # such code takes the parts only without it
    for part, one in parts:
        is_replaced = not one.is_needed and all(read.file in with_url for read in one.reads)
        give(app, one, "" if is_replaced else f"${{database:{part}}}")
    for one in switches:
        _choose_postgres(app, one, code)


def _choose_postgres(app: Application, switch: Variable, code: str) -> None:
    """Set a variable such as DB_ENGINE to the word for Postgres that its example or its code has."""
    word = POSTGRES.search(f"'{switch.values}' {code}")
    if "django.db" in switch.values or (not word and "django.db" in code):
        give(app, switch, "django.db.backends.postgresql")
        return
    give(app, switch, word[1] if word else "postgres")
    if not word or (app.language == "other" and word[1] not in switch.values):
        app.todo(f"{switch.name} must choose Postgres, and the program needs a driver for it")


def postgres(app: Application, source: str, has_tls: bool) -> None:
    """Add the platform's Postgres."""
    app.set("database.local_port", True, source)
    if not has_tls:
        app.set("database.tls", False, "its client may not take the CA from the address; HAProxy encrypts")


def add_redis(app: Application) -> None:
    """Add Redis and the broker, if the code has a client and reads their addresses."""
    needs, clients, values = app.take("needs redis"), app.project.frameworks(app.language, "redis"), []
    for one in like(app, "(?!.*(UPSTASH|TEST|SENTINEL|TLS)).*") if needs or clients else ():
        default = re.findall(r"(?m)^redis://[^/]*(/[1-9]\d*)?(?:/0?)?$", one.values)
        part = re.findall(r"REDIS(?:_\w+)?_(HOST|PASSWORD|PORT|UR[LI])$", one.name)
        if default or part or one.short.startswith("CELERY_BROKER_URL"):
            values.append(f"${{REDIS_{''.join(part).replace('URI', 'URL') or 'URL'}}}{''.join(default[:1])}")
            give(app, one, values[-1])
            app.set("redis", True, app.sources.get("redis", f"the code reads {one.name}"))
    if needs and not values:
        app.set("redis", True, f"for {needs[0].name}")
    if app.get("redis"):
        app.take("redis")
        for one in like(app, "REDIS_ENABLED|USE_REDIS"):
            give(app, one, "true")
    is_fixed = clients and re.search(r"redis://(localhost|127\.0)", app.project.text)
    is_used = values or is_fixed or any(not row.environment for row in needs)
    if is_used and not re.search("URL|PASS", str(values)):
        app.todo("no variable for its Redis was found: add  redis: true  and let it read REDIS_URL")
    if app.signs.get("variable", "BROKER_URL") and not app.signs.is_used("variable", "BROKER_URL"):
        app.set("broker", "own", "the code reads BROKER_URL")


def volume(app: Application, name: str, source: str) -> None:
    """Keep a folder. `name`: as the code names it."""
    target = app.inside(name)
    if not is_below(target, app.folders):
        own = label(target.removeprefix(app.home), "data", 60)
        while f"{SERVICE}/{own}:" in str(app.get("volumes")):
            own += "-2"
        app.add("volumes", f"/srv/{SERVICE}/{own}:{target}:rw,backup", source)


def add_folders(app: Application) -> None:
    """Add volumes for the folders that the project declares or names."""
    for mount in app.declared("volume"):
        if re.fullmatch(r"/(?!etc|opt|usr|run|var/?$)[\w/-]+", mount.text):
            volume(app, mount.text, app.use(*mount.place))
    for name in app.signs.names("folder"):
        app.use("folder", name)
        if name.endswith("logs"):
            app.add("writable", app.inside(name), "the code names this folder for logs")
        else:
            volume(app, name, "the code names a folder whose content is not in the repository")
    for one in like(app, FOLDER):
        if not app.signs.is_used("variable", one.name):
            give(app, one, _folder(app, one))


def _folder(app: Application, variable: Variable) -> str:
    """Return the value of a variable for a folder, and add its volume. Empty if it has a folder without a value."""
    kind, default = variable.short.partition("_")[0].lower(), variable.default
    is_known = not variable.is_needed and any(kind in name for name in app.signs.names("folder"))
    if kind.startswith("log"):
        return "" if is_known else "/tmp"  # noqa: S108  # the service's own
    # A volume would hide the files of the repository.
    is_plain = re.fullmatch(r"(\./)?\w[\w/-]*", default) and len(app.project.glob(f"{default}/*.*")) < 2
    path = default if is_plain else "" if is_known else f"/data/{kind}"
    path = app.get(f"environment.{variable.name}") or path
    if re.fullmatch(r"(/data\b|\./|\w)[\w/-]*", path):
        volume(app, path, f"for {variable.name}")
    return path


def finish(app: Application) -> None:
    """Name the data for which there is no place, and let the service create its tables if nothing else does."""
    has_postgres, where = app.get("database.local_port"), ", ".join(app.folders)
    sqlite, others = app.take("sqlite")[:1], app.take("other database", "postgres")
    files = [*([] if has_postgres else sqlite), *app.take("uploads")]
    fix = f"it has {where}" if where else f'add  volumes: ["/srv/{SERVICE}/data:FOLDER:rw,backup"]'
    if names := ", ".join(row.name for row in files):
        say = app.note if where and (has_postgres or not sqlite) else app.todo
        say(f"it may write files ({names}). Only volumes keep files; {fix}")
    if "uploads" in names:
        app.note("requests can have 1 MiB. For larger uploads, add  requests: {max_size: 100M}")
    unused = [row for row in (*sqlite, *others) if row.kind != "postgres"] if has_postgres else others
    if names := ", ".join(row.name for row in unused):
        say = app.note if has_postgres or sqlite else app.todo
        say(f"these clients get no database: {names}. For Postgres see `database`, for others `connects`")
    if has_postgres and (CREATES.search(app.project.text) or not app.get("database.migrate")):
        app.set("database.as_owner", True, "it may create its tables when it starts")
    schemas = app.project.glob("migrations", "*/migrations", "schema.sql", "*/schema.sql")
    if has_postgres and schemas and not app.get("database.migrate"):
        app.todo(f"unless it applies {schemas[0]} when it starts, write that command as database.migrate")
    if any(folder.startswith("/") for folder in app.folders):
        for _, part in app.parts:
            part.set("same_user", True, "it shares the volumes")
