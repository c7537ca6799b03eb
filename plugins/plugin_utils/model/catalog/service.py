# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""One entry of the service catalog: its keys, their types and what each value may be (docs/reference/catalog.md)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Annotated, Any, Literal, NamedTuple

from pydantic import BeforeValidator, Field, field_validator

from ...projects.target import Target
from .. import names
from ..schema import NetworkText, Strict, wrong
from . import schedules
from .autoscaling import MOST_INSTANCES, Autoscale
from .events import Consumes, Event
from .extensions import Extension
from .image_values import InnerFolder
from .key import Key, declared
from .networks import Connects, Networks
from .redis import RedisKey
from .release_values import (
    Build,
    InnerPath,
    NodeVersion,
    PublicFolder,
    PythonVersion,
    ServedFolder,
    not_of_compose,
)
from .requests import Requests
from .values import (
    BACKED_UP,
    DEFAULT_HEALTH,
    HIGHEST_PORT,
    LOWEST_PORT,
    Command,
    DnsName,
    EnvFiles,
    Environment,
    Health,
    Package,
    ProjectPath,
    Restart,
    Route,
    Schedule,
    Seconds,
    Share,
    Size,
    Volume,
    Wsgi,
)

PYTHON = Target.python  # Debian 13's
DEFAULT_THREADS = 8


class Limits(Strict):
    """What one instance may use; nothing is limited that is not named."""

    memory: Annotated[Size | None, Field(description="As in `256M`.")] = None
    cpu: Annotated[Share | None, Field(description="`50%` of one processor; `200%` is two.")] = None
    tasks: Annotated[
        Annotated[int, Field(ge=1)] | None, Field(description="The number of processes and threads.")
    ] = None


class Logging(Strict):
    """How much of a service's log a host keeps: ``max_file`` files of ``max_size``."""

    max_size: Annotated[Size, Field(description="Size of a log file.")] = "32M"
    max_file: Annotated[int, Field(ge=1, description="Number of log files on a host.")] = 5


class Database(Strict):
    """A service's own database, with an owner role (migrations) and a runtime role (the service)."""

    name: Annotated[
        str | None,
        Field(
            description="Its roles are `NAME` (the service) and `NAME_owner` (migrations). Two services can't share "
            "one.",
            json_schema_extra={"x-default": "the service's name, with `_` for `-`"},
        ),
    ] = None
    pool: Annotated[int, Field(ge=1, description="The maximum number of connections of one instance.")] = 5
    local_port: Annotated[
        bool,
        Field(
            description="`true`: `DATABASE_URL` leads to a port of the own host, for clients that accept only one "
            "host; see [Local ports](#local-ports-of-the-databases)."
        ),
    ] = False
    tls: Annotated[
        bool,
        Field(
            description="`false`, with `local_port`: for clients that can't be told about TLS or the platform's CA. "
            "HAProxy on the same host encrypts their connections."
        ),
    ] = True
    as_owner: Annotated[
        bool,
        Field(
            description="`true`: the service acts as the owner, for programs that create their schema when they start. "
            "It can then also drop it."
        ),
    ] = False
    others: Annotated[
        list[str],
        Field(
            default_factory=list,
            description="Further databases with the same roles: `[cache, queue]` gives `NAME_cache` in "
            "`CACHE_DATABASE_URL`, and `NAME_queue` in `QUEUE_DATABASE_URL`. Each has a `pool` of its own.",
        ),
    ]
    extensions: Annotated[
        list[Extension],
        Field(
            default_factory=list,
            description="Extensions of Postgres, as in `[vector, postgis]`; see [Extensions](#extensions).",
        ),
    ]
    migrate: Annotated[
        Command | None,
        Field(
            description="A command that migrates the schema: once per release, as the owner, before the new code "
            "starts."
        ),
    ] = None
    init: Annotated[
        list[ProjectPath],
        Field(
            default_factory=list,
            description="SQL files of the project that run once each, as the owner, each in one transaction; "
            "recorded in the database by file name. Also dumps of `pg_dump`, plain or in the custom format, with or "
            "without gzip; their owners are left out ([details](../how-to/postgres.md#load-a-dump)).",
        ),
    ]
    init_command: Annotated[
        Command | None,
        Field(description="A command that runs once, as the owner, after the first migration."),
    ] = None

    @property
    def other_names(self) -> dict[str, str]:
        """The names of the further databases of a completed entry, by the variables with their addresses."""
        return {f"{other.upper()}_DATABASE_URL": f"{self.name}_{other}" for other in self.others}

    @field_validator("others")
    @classmethod
    def _others(cls, values: list[str]) -> list[str]:
        for number, value in enumerate(values):
            if not names.DATABASE_NAME.fullmatch(value) or value in values[:number]:
                raise wrong(
                    f"{value!r} can't name a further database", "use a-z, 0-9 and _, and each name once"
                )
        return values

    @field_validator("name")
    @classmethod
    def _name(cls, value: str | None) -> str | None:
        if value is None:
            return value
        if not names.DATABASE_NAME.fullmatch(value) or len(value) > names.DATABASE_NAME_LENGTH:
            raise wrong(
                f"{value!r} is not a database name",
                f"use a-z, 0-9 and _, a letter first, at most {names.DATABASE_NAME_LENGTH} characters",
            )
        if names.is_reserved_database(value):
            raise wrong(f"{value!r} belongs to Postgres or the platform", "choose another name")
        return value


class Canary(Strict):
    """How long one instance runs a new release before the others, and how many of its requests may fail meanwhile."""

    seconds: Annotated[int, Field(ge=10, le=600, description="How long to compare, 10 to 600.")] = 60
    failures: Annotated[
        int,
        Field(
            ge=5,
            description="After this number of failed requests, at least 5, the instance gets no more. So a bad "
            "release can fail only as many, and up to a second of requests.",
        ),
    ] = 10


class Secret(Strict):
    """A secret that is generated once and handed over as a credential, or the public half of another one."""

    name: Annotated[
        str,
        Field(
            description="The credential's file name; `a-z`, `0-9` and `_`. `database_password`, `broker_password`, "
            "`valkey_password` and `internal_token…` are reserved.",
            examples=["name: session_key"],
        ),
    ]
    kind: Annotated[
        Literal["random", "ec-p256", "provided"] | None,
        Field(
            description="`random`: 32 characters. `ec-p256`: a private key in PEM form. `provided`: never "
            "generated; [you set it](../how-to/secrets.md#provide-a-secret).",
            json_schema_extra={"x-default": "`random`"},
        ),
    ] = None
    public_of: Annotated[
        str | None,
        Field(
            description="`SERVICE/SECRET`: the public key of an `ec-p256` key in PEM form; during and after a "
            "[rotation](../how-to/secrets.md#rotate-the-key-that-signs-tokens) both public keys, one after the other."
        ),
    ] = None

    @field_validator("name")
    @classmethod
    def _name(cls, value: str) -> str:
        if not names.SECRET_NAME.fullmatch(value):
            raise wrong(f"{value!r} is not a secret's name", "use a-z, 0-9 and _, a letter first")
        if value in {"broker_password", "database_password", "valkey_password"} or value.startswith(
            "internal_token"
        ):
            raise wrong(f"{value!r} is reserved for a credential of the platform", "choose another name")
        return value


def _secret(value: Any) -> Any:
    return {"name": value} if isinstance(value, str) else value


class Service(Strict):
    """One service, or a part of one: what runs where, and what it needs."""

    app: Annotated[
        ProjectPath,
        Key(
            parts="inherited",
            copies="kept",
            affects="process",
            static_sites=True,
            not_with_image="remove one of them: an image has the whole app",
        ),
        Field(
            description="The folder of a [Python project](../how-to/your-app.md) with locked packages, a wheel, "
            "`name==version`, a project for Node.js, or a [program](../how-to/programs.md) as an archive or a file.",
            examples=["app: apps/users"],
            json_schema_extra={"x-default": "required, except for parts and with `image`"},
        ),
    ]
    python: Annotated[
        PythonVersion | None,
        Key(
            parts="inherited",
            copies="kept",
            affects="process",
            needs="release",
            not_with_image="remove it: the image has its own",
        ),
        Field(
            description='The version of Python, as in `"3.14"`; see [Runtimes](../how-to/builds.md#runtimes).',
            json_schema_extra={"x-default": "Debian's"},
        ),
    ] = None
    node: Annotated[
        NodeVersion | None,
        Key(
            parts="inherited",
            copies="kept",
            affects="process",
            needs="release",
            not_with_image="remove it: the image has its own",
        ),
        Field(
            description="The major version of Node.js, as in `24`. With `python`: the build commands get it, and the "
            "packages of the app's `package.json`.",
            json_schema_extra={"x-default": "Debian's"},
        ),
    ] = None
    package: Annotated[
        bool | None,
        Key(
            parts="own",
            copies="kept",
            affects="process",
            needs="release",
            not_with_image="remove it: the image has the whole app",
        ),
        Field(
            description="`false`: the release has the whole folder of a Python project. `true`: only the package that "
            "its build backend makes.",
            json_schema_extra={"x-default": "by its `pyproject.toml`"},
        ),
    ] = None
    working_dir: Annotated[
        InnerPath | None,
        Key(
            parts="inherited",
            copies="kept",
            affects="process",
            not_with_image="set WORKDIR in the Dockerfile",
        ),
        Field(description="The folder of the app in which commands start and Python's imports begin."),
    ] = None
    files: Annotated[
        dict[ServedFolder, ProjectPath],
        Key(parts="own", copies="kept", affects="process", needs="release"),
        Field(
            default_factory=dict,
            description="Files of the inventory's folder that each release gets, by their path in the app or image: "
            "`{shop/local.py: settings/shop.py}`. All services of a host can read them, so they take secrets from "
            "variables.",
        ),
    ]
    strict_files: Annotated[
        bool,
        Key(parts="own", copies="kept", affects="process", needs="release", static_sites=True),
        Field(
            description="`true`: [leave out](../how-to/your-app.md#files-that-are-left-out) the platform's files, and "
            "refuse a site with server code. `false`: a notice."
        ),
    ] = False
    build: Annotated[
        Build | None,
        BeforeValidator(not_of_compose),
        Key(parts="own", copies="kept", affects="process", needs="release"),
        Field(
            description="What runs once for each release, on a host; see [Builds](../how-to/builds.md). With `image`, "
            "the options of its Dockerfile."
        ),
    ] = None
    hosts: Annotated[
        str,
        Key(parts="inherited", copies="kept", affects="platform"),
        Field(
            description="An inventory group, whose hosts are all in group `app`.",
            examples=["hosts: app"],
            json_schema_extra={"x-default": "required, except for parts and static sites"},
        ),
    ]
    manager: Annotated[
        Literal["systemd", "supervisord"],
        Key(parts="own", copies="kept", affects="process"),
        Field(
            description="`systemd` or `supervisord` ([differences](#supervisord)). After a change, the "
            "service moves without a failed request."
        ),
    ] = "systemd"
    restart: Annotated[
        Restart,
        Key(parts="own", copies="kept", affects="process"),
        Field(
            description="`no`, `on-failure`, `on-failure:N` (at most N times in ten minutes), `always`, "
            "`unless-stopped`."
        ),
    ] = "always"
    limits: Annotated[
        Limits,
        Key(parts="inherited", copies="kept", affects="process"),
        Field(
            default_factory=Limits,
            description="What one instance may use; with supervisord, their sum for all instances of a host.",
        ),
    ]
    logging: Annotated[
        Logging,
        Key(parts="inherited", copies="kept", affects="process"),
        Field(default_factory=Logging, description="How much of its log a host keeps."),
    ]
    instances: Annotated[
        int,
        Key(parts="own", copies="left out", affects="platform"),
        Field(ge=1, le=MOST_INSTANCES, description="On each host, up to 64."),
    ] = 1
    update_order: Annotated[
        Literal["start-first", "stop-first"] | None,
        Key(parts="own", copies="kept", affects="platform if set", needs="port"),
        Field(
            description="For a service with a port and one instance. `start-first`: a "
            "[spare instance](../explanation/deployments.md#one-instance) serves while it restarts. `stop-first`: "
            "never two processes on a host, for SQLite or little memory.",
            json_schema_extra={"x-default": "`start-first`; with a writable volume `stop-first`"},
        ),
    ] = None
    autoscale: Annotated[
        Autoscale | None,
        Key(parts="own", copies="left out", affects="platform"),
        Field(
            description="Instead of `instances`: a number that follows the load ([autoscale](../how-to/autoscale.md)). "
            "It needs `manager: systemd`."
        ),
    ] = None
    port: Annotated[
        Annotated[int, Field(ge=LOWEST_PORT, le=HIGHEST_PORT)] | None,
        Key(parts="own", copies="changed", affects="platform"),
        Field(
            description="Instance i listens on `127.0.0.1:(port + i - 1)`. 1024 to 65535. These ranges must not "
            "overlap on the whole platform, nor contain a [port of the platform](ports.md). A service without a port "
            "is a worker, such as a bot that polls: it is healthy while it runs."
        ),
    ] = None
    wsgi: Annotated[
        Wsgi | None,
        Key(
            parts="own",
            copies="kept",
            affects="process",
            needs="port",
            not_with_image="write the command that serves it, as in "
            "[gunicorn, --bind, '127.0.0.1:${PORT}', 'shop:app']",
        ),
        Field(
            description="The application for gunicorn, in services with a port and no command.",
            json_schema_extra={"x-default": "`NAME.wsgi:app`, with `_` for `-`"},
        ),
    ] = None
    threads: Annotated[
        Annotated[int, Field(ge=1, le=512)] | None,
        Key(
            parts="own",
            copies="kept",
            affects="platform",
            not_with_image="remove it: the image's own server decides",
        ),
        Field(
            description="Threads of gunicorn; one process per instance.",
            json_schema_extra={"x-default": f"`{DEFAULT_THREADS}`"},
        ),
    ] = None
    command: Annotated[
        Command | None,
        Key(parts="own", copies="changed", affects="process"),
        Field(
            description="Instead of `wsgi`, and for workers: a list that starts with a console script or program of "
            "the app, with `python`, `node`, `sh`, a file such as `manage.py`, or an absolute path. "
            "`${PORT}` and `${INSTANCE}` stand for the port and the number of the "
            "instance."
        ),
    ] = None
    image: Annotated[
        ProjectPath | None,
        Key(parts="inherited", copies="kept", affects="process"),
        Field(
            description="Instead of `app`: an image with a tag or a digest, as in "
            "`registry.example.org/shop:1.4`; an archive of `docker save`; or a folder with a `Dockerfile` "
            "([images](../how-to/images.md))."
        ),
    ] = None
    container_port: Annotated[
        Annotated[int, Field(ge=1, le=HIGHEST_PORT)] | None,
        Key(parts="own", copies="kept", affects="platform if set", needs="port"),
        Field(
            description="The fixed port on which the program of an image listens, as in `80`. All instances can have "
            "it; see [Ports](../how-to/images.md#ports).",
            json_schema_extra={"x-default": "none: it listens on `$PORT`"},
        ),
    ] = None
    entrypoint: Annotated[
        list[str] | None,
        Key(parts="inherited", copies="changed", affects="process"),
        Field(
            description="Instead of the image's entrypoint and command, as in Compose; `[]` for none.",
            json_schema_extra={"x-default": "the image's"},
        ),
    ] = None
    writable: Annotated[
        list[InnerFolder],
        Key(parts="inherited", copies="kept", affects="process"),
        Field(
            default_factory=list,
            description="Folders in which the program writes: of an image, as in `[/app/tmp]`, or of an app, as in "
            "`[logs]`. What it writes is lost at each start; for data, use `volumes`.",
        ),
    ]
    part_of: Annotated[
        str | None,
        Key(parts="own", copies="changed", affects="platform"),
        Field(description="The service that this entry belongs to; see [Parts](#parts)."),
    ] = None
    renamed_from: Annotated[
        str | None,
        Key(parts="inherited", copies="left out", affects="platform if set"),
        Field(
            description="Its first name, whose database, secrets and volumes it keeps; see [Rename a "
            "service](../how-to/services.md#rename-a-service)."
        ),
    ] = None
    copy_of: Annotated[
        str | None,
        Key(parts="own", copies="changed", affects="process"),
        Field(
            description="The service whose data `tandem copy --data` puts here; see [Staging](../how-to/staging.md)."
        ),
    ] = None
    isolated: Annotated[
        bool,
        Key(parts="own", copies="changed", affects="platform if set"),
        Field(
            description="`true`: it and its parts are [isolated](../how-to/firewall.md#copies-and-previews), whatever "
            "`platform_firewall` says. `tandem copy` writes it."
        ),
    ] = False
    bucket: Annotated[
        str | None,
        Key(parts="inherited", copies="left out", affects="platform"),
        Field(description="A bucket of `platform_buckets` for files; see [Buckets](../how-to/buckets.md)."),
    ] = None
    publishes: Annotated[
        list[Event],
        Key(
            parts="inherited",
            copies="left out",
            affects="platform",
            not_with_image="publish to a virtual host of its own, with broker: own",
        ),
        Field(default_factory=list, description="Events of this service; see [Events](#events)."),
    ]
    consumes: Annotated[
        Consumes,
        Key(parts="own", copies="left out", affects="platform"),
        Field(
            default_factory=dict,
            description="Events that this process consumes, as a list or a mapping; see [Events](#events).",
        ),
    ]
    broker: Annotated[
        Literal["own"] | None,
        Key(parts="inherited", copies="kept", affects="platform"),
        Field(
            description="`own`: a virtual host of its own in RabbitMQ, for Celery, Dramatiq and others; see [Own "
            "virtual host](#own-virtual-host)."
        ),
    ] = None
    redis: Annotated[
        RedisKey,
        Key(parts="inherited", copies="changed", affects="platform"),
        Field(
            description="`true`, or a mapping: it and its parts get a [Redis](../how-to/redis.md) of their own that "
            "keeps its data, for jobs, sessions and channels."
        ),
    ] = None
    valkey: Annotated[
        bool,
        Key(parts="inherited", copies="kept", affects="platform"),
        Field(
            description="`true`: it can store cached copies in the [Valkey](../how-to/valkey.md) of its own site, "
            "under keys that begin with `SERVICE:`."
        ),
    ] = False
    schedule: Annotated[
        Schedule | None,
        Key(parts="own", copies="left out", affects="platform"),
        Field(
            description="systemd's `OnCalendar`, in UTC or with a time zone at its end (`09:00 Europe/Moscow`). It "
            "is validated with the controller's `systemd-analyze`; without that, only common forms are accepted."
        ),
    ] = None
    run_on: Annotated[
        Literal["one_host", "every_host"] | None,
        Key(parts="own", copies="kept", affects="platform"),
        Field(
            description="`one_host`: [only one host](../how-to/single-process.md) of the platform runs it, and another "
            "one takes over if that fails. `every_host`: each host runs it.",
            json_schema_extra={"x-default": "`every_host`; for timers `one_host`"},
        ),
    ] = None
    missed: Annotated[
        Literal["run", "skip"] | None,
        Key(parts="own", copies="left out", affects="process", needs="schedule"),
        Field(
            description="What happens if no host could run it in time: `run` runs it once later.",
            json_schema_extra={"x-default": "`skip`"},
        ),
    ] = None
    timeout: Annotated[
        Seconds | None,
        Key(parts="own", copies="left out", affects="process", needs="schedule"),
        Field(
            description="Maximum duration of a run, with `s`, `min`, `h`, as in `1h 30min`; at most 24 hours.",
            json_schema_extra={"x-default": "`15min`"},
        ),
    ] = None
    routes: Annotated[
        list[Route],
        Key(parts="own", copies="kept", affects="platform", needs="port", static_sites=True),
        Field(
            default_factory=list,
            description="Path prefixes on the edges. `/users/`: all paths below it. `/cart`: this path and all paths "
            "below it. The longest match wins; two services of one ingress and host name can't have the same path. "
            "`/static/` is for [static files](../how-to/static-sites.md#static-files). `internal`, `health` and "
            "`metrics` directly below a route are not public, and no route can contain them.",
        ),
    ]
    static_files: Annotated[
        dict[PublicFolder, InnerPath],
        Key(
            parts="own",
            copies="kept",
            affects="platform if set",
            needs="port",
            not_with_image="remove it: the image's own server gets all requests",
        ),
        Field(
            default_factory=dict,
            description="Folders of the release that the edges serve, by path: `{/static/: staticfiles}`; see [Static "
            "files](../how-to/static-sites.md#static-files).",
        ),
    ]
    uploads: Annotated[
        dict[PublicFolder, ServedFolder],
        Key(parts="own", copies="kept", affects="platform if set", needs="port"),
        Field(
            default_factory=dict,
            description="Folders of volumes that the edges serve to everybody, by path: `{/media/: media}`; see "
            "[Uploads](../how-to/static-sites.md#uploads).",
        ),
    ]
    hostnames: Annotated[
        list[DnsName],
        Key(parts="own", copies="changed", affects="platform", needs="port", static_sites=True),
        Field(
            default_factory=list,
            description="Host names with their own paths, as in `[weather.example.org]`; see [Host "
            "names](#host-names).",
        ),
    ]
    allow_from: Annotated[
        list[NetworkText] | None,
        Key(parts="own", copies="kept", affects="platform if set", static_sites=True),
        Field(
            description="The networks from which users reach its `hostnames`, as in `[192.0.2.0/24]`; `[]` is nobody. "
            "Others get status 403, for all paths of these names. Not with `ingress: haproxy`.",
            json_schema_extra={"x-default": "everyone"},
        ),
    ] = None
    redirect_from: Annotated[
        list[DnsName],
        Key(parts="own", copies="left out", affects="platform", needs="port", static_sites=True),
        Field(
            default_factory=list,
            description="Other host names, as in `[www.example.org]`. The edges redirect their requests to the "
            "service's first host name (status 308).",
        ),
    ]
    strip_prefix: Annotated[
        bool,
        Key(parts="own", copies="kept", affects="platform", needs="port"),
        Field(
            description="`true`: the service receives paths without its route, and the route in the header "
            "`X-Forwarded-Prefix`."
        ),
    ] = False
    ingress: Annotated[
        Literal["nginx", "haproxy"] | None,
        Key(parts="own", copies="kept", affects="platform", needs="port", static_sites=True),
        Field(
            description="What receives the requests of users: `nginx`, or `haproxy` on an address of its own.",
            json_schema_extra={"x-default": "`nginx`"},
        ),
    ] = None
    cache: Annotated[
        list[Route],
        Key(parts="own", copies="kept", affects="platform", needs="port"),
        Field(
            default_factory=list,
            description="Path prefixes below its routes, in the same form, whose responses to GET and HEAD the edges "
            "can [cache](responses.md#the-cache) for all users if they contain `public` and `s-maxage`. The service "
            "receives only path and query of such requests: no cookies, no `Authorization`, no language.",
        ),
    ]
    health: Annotated[
        Health | None,
        Key(parts="own", copies="kept", affects="platform", needs="port"),
        Field(
            description="Path for the health check of the load balancer; it must return 200 when the instance can "
            "process requests. The header `Host` is the first host name at which users reach the service. `tcp`: the "
            "instance only has to accept connections, for programs without such a page.",
            json_schema_extra={"x-default": f"`{DEFAULT_HEALTH}`"},
        ),
    ] = None
    static: Annotated[
        bool,
        Key(
            parts="own",
            copies="kept",
            affects="platform",
            static_sites=True,
            not_with_image="remove static, or name the folder of the site in `app`",
        ),
        Field(
            description="`true`: a static site. The edges serve the files of `app`, or the output of its `npm run "
            "build`, below `routes`; no process runs."
        ),
    ] = False
    requests: Annotated[
        Requests | None,
        Key(parts="own", copies="kept", affects="platform", needs="port"),
        Field(description="Limits for its requests, for uploads, streams, WebSockets and long requests."),
    ] = None
    canary: Annotated[
        Canary | None,
        Key(parts="own", copies="left out", affects="process", needs="port"),
        Field(
            description="`{}` is enough: `tandem deploy SERVICE` first starts a new release on one instance, and "
            "rolls it back if it is [worse than the "
            "others](../how-to/pipeline.md#compare-a-new-release-with-the-earlier-one)."
        ),
    ] = None
    database: Annotated[
        Database | None,
        Key(parts="merged", copies="changed", affects="platform"),
        Field(description="A separate database; see [Database](#database)."),
    ] = None
    calls: Annotated[
        list[str],
        Key(parts="inherited", copies="changed", affects="platform"),
        Field(
            default_factory=list,
            description="Services that it calls. The address of each is in `NAME_URL`, own site first; only hosts of "
            "callers may connect. The caller receives the token for its [internal "
            "operations](../how-to/calls.md#internal-operations).",
        ),
    ]
    connects: Annotated[
        Connects,
        Key(parts="inherited", copies="left out", affects="platform if set"),
        Field(
            default_factory=list,
            description="What it connects to outside the platform: `internet`, and addresses or networks, as in "
            '`[internet, "192.0.2.9:443", "198.51.100.0/24:5432"]`; see [Isolation](../how-to/firewall.md#isolation).',
        ),
    ]
    networks: Annotated[
        Networks,
        Key(parts="own", copies="left out", affects="platform if set"),
        Field(
            default_factory=list,
            description="As in Compose, `[app-net]`: services that share a network call each other, as with `calls`.",
        ),
    ]
    environment: Annotated[
        Environment,
        Key(parts="merged", copies="changed", affects="process"),
        Field(
            default_factory=dict,
            description="Variables, passed as they are written. They take precedence over `env_file`. "
            "`${secret:NAME}` stands for a secret of the service, as in `API_KEY: ${secret:api_key}`; in a URL it is "
            "percent-encoded. For `${database:host}` and others, see [Database](#database).",
        ),
    ]
    env_file: Annotated[
        EnvFiles,
        Key(parts="inherited", copies="left out", affects="process"),
        Field(
            default_factory=list,
            description="Files in the format of Docker Compose's env files, in the project. They can be encrypted with "
            "`ansible-vault`.",
        ),
    ]
    secrets: Annotated[
        list[Annotated[Secret, BeforeValidator(_secret)]],
        Key(parts="inherited", copies="changed", affects="process"),
        Field(
            default_factory=list,
            description="Generated once, passed as systemd credentials (files in `$CREDENTIALS_DIRECTORY`); see "
            "[Secrets](#secrets).",
        ),
    ]
    volumes: Annotated[
        list[Volume],
        Key(parts="inherited", copies="changed", affects="process"),
        Field(
            default_factory=list,
            description="`/host/path:/path:ro` or `:rw` (default). A target such as `media` is in the app's folder. "
            "Targets that would hide files of the host are rejected. With `:rw,backup`, the folder is "
            "[backed up](../how-to/backups.md#volumes) every day.",
        ),
    ]
    same_user: Annotated[
        bool | None,
        Key(parts="own", copies="kept", affects="process"),
        Field(
            description="`true`: a part runs as the Unix user of its service, so that both can use the files of their "
            "volumes. Each of them may then connect to all that the other may.",
            json_schema_extra={"x-default": "`true` with a writable volume in the app's folder"},
        ),
    ] = None
    packages: Annotated[
        list[Package],
        Key(parts="inherited", copies="kept", affects="process", not_with_image="install them in the image"),
        Field(
            default_factory=list,
            description="Debian packages that it needs, as in `[nodejs, ffmpeg]`; see [Packages](#packages).",
        ),
    ]
    jit: Annotated[
        bool,
        Key(parts="inherited", copies="kept", affects="process"),
        Field(
            description="`true` for programs that generate machine code at run time, such as Node.js and Java: they "
            "may have memory that is writable and executable.",
            json_schema_extra={"x-default": "`false`; `true` with `image`, or with `node` alone"},
        ),
    ] = False
    depends_on: Annotated[
        list[str],
        Key(parts="own", copies="changed", affects="process"),
        Field(
            default_factory=list,
            description="`postgres`, `rabbitmq` or services that start and are deployed before this one. No cycles.",
        ),
    ]

    @property
    def ports(self) -> range:
        """Loopback ports of the instances on each host; empty for a worker."""
        return range(self.port, self.port + self.instances) if self.port is not None else range(0)

    @property
    def always(self) -> int:
        """Instances that always run on each host; above them as many as autoscale wants."""
        return self.autoscale.min if self.autoscale is not None else self.instances

    @property
    def serves_wsgi(self) -> bool:
        """Return whether gunicorn runs it: it has a port and no command of its own."""
        return self.port is not None and self.command is None and self.image is None

    @property
    def takes_lease(self) -> bool:
        """Return whether the hosts of this timer take a lease in its own database."""
        return self.schedule is not None and self.run_on == "one_host" and self.database is not None

    @property
    def has_events(self) -> bool:
        """Return whether it publishes or consumes events."""
        return bool(self.publishes or self.consumes)

    @property
    def uses_broker(self) -> bool:
        """Return whether it connects to the broker: for events, or to a virtual host of its own."""
        return self.has_events or self.broker is not None


KEYS = declared(Service)


def keys_with(**properties: object) -> tuple[str, ...]:
    """Return the keys of an entry whose `Key` has these values, in alphabetical order."""
    return tuple(sorted(name for name, key in KEYS.items() if properties.items() <= vars(key).items()))


class Mount(NamedTuple):
    """A volume: the folder of the host, where the service sees it, and whether it may write there."""

    source: str
    target: str
    is_writable: bool

    @property
    def is_in_app(self) -> bool:
        """Whether the target is in the app's folder."""
        return not self.target.startswith("/")


def mounts(service: Service) -> list[Mount]:
    """Return the volumes of an entry."""
    parts = (volume.split(":") for volume in service.volumes)
    return [Mount(source, target, not mode.startswith("ro")) for source, target, mode in parts]


def backed_up(service: Service) -> list[str]:
    """Return the folders of a service's volumes that are backed up."""
    return [volume.partition(":")[0] for volume in service.volumes if volume.endswith(BACKED_UP)]


def default_database(service: str) -> str:
    """Return the name of a service's database when its entry gives none."""
    return service.replace("-", "_")


def completed(name: str, service: Service) -> Service:
    """Return the entry with the defaults that depend on the service's name and on its other keys."""
    first = service.renamed_from or name
    module = first.replace("-", "_")
    changes: dict[str, Any] = {}
    if service.autoscale is not None:
        # Ports, connections and servers in HAProxy are reserved for the maximum.
        changes["instances"] = service.autoscale.max
    if service.serves_wsgi:
        changes["wsgi"] = service.wsgi or f"{module}.wsgi:app"
        changes["threads"] = service.threads or DEFAULT_THREADS
    if service.image is not None and "jit" not in service.model_fields_set:
        changes["jit"] = True  # an image can have any language
    if service.node and not service.python and "jit" not in service.model_fields_set:
        changes["jit"] = True
    if service.port is not None:
        changes["health"] = service.health or DEFAULT_HEALTH
    if service.routes:
        changes["ingress"] = service.ingress or "nginx"
    if service.schedule is not None:
        changes["run_on"] = service.run_on or "one_host"
        changes["missed"] = service.missed or "skip"
        changes["timeout"] = service.timeout or schedules.DEFAULT_TIMEOUT
        changes["restart"] = "no"  # the next run is the schedule's
    if service.database and service.database.name is None:
        changes["database"] = service.database.model_copy(update={"name": default_database(first)})
    return service.model_copy(update=changes)


ARCHIVE = re.compile(r"\.(tar(\.(gz|xz|bz2|zst))?|tgz|txz|zip)$")


def is_site(entry: Any) -> bool:
    """Return whether an entry, as it was written, is a static site."""
    return isinstance(entry, Mapping) and entry.get("static") is True


def source_kind(app: str) -> str:
    """Return what an entry's ``app`` is: ``wheel``, ``archive``, ``requirement`` (name==version) or ``folder``.

    A single program can have any name; so it counts as ``folder``, until its file is read.
    """
    if app.endswith(".whl"):
        return "wheel"
    if ARCHIVE.search(app):
        return "archive"
    return "requirement" if names.REQUIREMENT.fullmatch(app) else "folder"
