"""Where a project keeps its data: Postgres, Redis, a broker and folders. A client alone is no reason for a server."""

from __future__ import annotations

import re

from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.apps.application import SERVICE, Application
from tandem_cli.scaffold.apps.variables import give, like

DB = r"(?:DB|DATABASE|PG|POSTGRES|POSTGRESQL|SQL)_?"
ADDRESS = rf"(SQLALCHEMY_)?{DB}(PRISMA_)?(UR[LI]|DSN|CONNECTION_STRING)(_NON_POOLING|_UNPOOLED)?|DIRECT_URL"
PARTS = {"host": "HOST(NAME)?|SERVER", "port": "PORT", "name": "NAME|DATABASE|DB", "user": "USER(NAME)?"}
PARTS["password"] = "PASS(WORD)?"  # noqa: S105  # the ends of names
SWITCH = rf"{DB}(ENGINE|BACKEND|TYPE|CLIENT|CONNECTION|DIALECT|DRIVER|ADAPTER|PROVIDER)?"
POSTGRES = re.compile(r"""["'](postgres(?:ql)?|pgsql|pg)["']""")
URL = "://${database:user}:${database:password}@${database:host}:${database:port}/${database:name}"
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
    is_named, has = re.search("(?i)postgres|pgsql", code), app.project.frameworks
    is_only = urls or not has(app.language, "sqlite", "other database")
    has_client = has(app.language, "postgres")
    can_use |= bool(is_named or is_only if has_client else is_named and app.language == "other")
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
        named = POSTGRES.findall(f"'{one.values}' {code}")[:1]
        is_django = "django.db" in one.values or (not named and "django.db" in code)
        give(app, one, "django.db.backends.postgresql" if is_django else [*named, "postgres"][0])
        if not is_django and (not named or (app.language == "other" and named[0] not in one.values)):
            app.todo(f"{one.name} must choose Postgres, and the program needs a driver for it")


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
        app.todo(
            "no variable for the address of its Redis was found: with  redis: true  let it read REDIS_URL"
        )
    if app.signs.get("variable", "BROKER_URL") and not app.signs.is_used("variable", "BROKER_URL"):
        app.set("broker", "own", "the code reads BROKER_URL")


def volume(app: Application, name: str, source: str) -> None:
    """Keep a folder. `name`: as the code names it."""
    target = app.inside(name)
    if not any(f"{target}/".startswith(f"{one.split(':')[1]}/") for one in app.get("volumes") or ()):
        own = label(target.removeprefix(app.home), "data", 60)
        own += "-2" * (f"/{own}:" in str(app.get("volumes")))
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
    for one in (one for one in like(app, FOLDER) if not app.signs.is_used("variable", one.name)):
        kind, given = one.short.partition("_")[0].lower(), app.get(f"environment.{one.name}")
        is_plain = (
            re.fullmatch(r"(\./)?\w[\w/-]*", one.default) and not app.project.glob(f"{one.default}/*.*")[1:]
        )
        is_known = not one.is_needed and any(kind in name for name in app.signs.names("folder"))
        path = given or (one.default if is_plain else "" if is_known else f"/data/{kind}")
        if kind.startswith("log"):
            path = "" if is_known else "/tmp"  # noqa: S108  # the service's own
        elif re.fullmatch(r"(/data\b|\./|\w)[\w/-]*", path):
            volume(app, path, f"for {one.name}")
        give(app, one, path)


def finish(app: Application) -> None:
    """Name the data for which there is no place, and let the service create its tables if nothing else does."""
    has_postgres, volumes = app.get("database.local_port"), app.get("volumes") or ()
    sqlite, others = app.take("sqlite")[:1], app.take("other database", "postgres")
    files = [*([] if has_postgres else sqlite), *app.take("uploads")]
    where = ", ".join(one.split(":")[1] for one in volumes)
    fix = f"it has {where}" if where else f'add  volumes: ["/srv/{SERVICE}/data:FOLDER:rw,backup"]'
    if names := ", ".join(row.name for row in files):
        say = app.note if volumes and (has_postgres or not sqlite) else app.todo
        say(f"it may write files ({names}). Only volumes keep files; {fix}")
    if "uploads" in names:
        app.note("requests can have 1 MiB. For larger uploads, add  requests: {max_size: 100M}")
    unused = [
        row
        for row in (*sqlite, *others)
        if row not in files and not (has_postgres and row.kind == "postgres")
    ]
    if names := ", ".join(row.name for row in unused):
        say = app.note if has_postgres or sqlite else app.todo
        say(f"these clients get no database: {names}. For Postgres see `database`, for others `connects`")
    if has_postgres and (CREATES.search(app.project.text) or not app.get("database.migrate")):
        app.set("database.as_owner", True, "it may create its tables when it starts")
    schemas = app.project.glob("migrations", "*/migrations", "schema.sql", "*/schema.sql")
    if has_postgres and schemas and not app.get("database.migrate"):
        app.todo(f"unless it applies {schemas[0]} when it starts, write that command as database.migrate")
    for _, part in app.parts if ":/" in str(volumes) else ():
        part.set("same_user", True, "it shares the volumes")
