"""Images from packages, with the habits of real ones: fixed ports, entrypoints, migrations at the start."""

from __future__ import annotations

import tarfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support import image_base, images
from tests.support.playbook import ROOT

APPS = ROOT / "tests/e2e/apps/habits"
PLAIN = ROOT / "tests/e2e/apps/images"
# The packages in the lowest layer of SCRIPTS, and of APPLICATIONS.
SMALL = (
    "ca-certificates",
    "gosu",
    "nginx",
    "php-cli",
    "php-fpm",
    "php-pgsql",
    "ruby",
    "ruby-pg",
    "ruby-webrick",
)
LARGE = (
    *(
        "ca-certificates",
        "default-jre-headless",
        "elixir",
        "erlang-p1-pgsql",
        "libjemalloc2",
        "miniflux",
        "nodejs",
    ),
    *("puma", "ruby-activerecord", "ruby-pg", "ruby-rackup", "ruby-railties", "tzdata"),
)
NEXT = """export NEXT_TELEMETRY_DISABLED=1
npm install --no-audit --no-fund && npx next build
mkdir root && mv .next/standalone root/app && mv .next/static root/app/.next/static
"""
SPRING = "mvn --quiet --batch-mode -Dmaven.test.skip package; mkdir root; mv target/notes-1.jar root/app.jar"
PATH = "PATH=/usr/local/bin:/usr/sbin:/usr/bin"
UPLOADS, VOLUME = "/srv/rails", "/srv/ruby"
OWNER = {"local_port": True, "as_owner": True, "pool": 2}


@dataclass(frozen=True)
class Kind:
    """The layer of the application, the image's configuration, and the keys of its entry."""

    layer: Callable[[], bytes]
    config: Mapping[str, Any]
    entry: Mapping[str, Any]


def _files(folder: Path, place: str) -> dict[str, bytes]:
    return {
        f"{place}/{path.relative_to(folder)}": path.read_bytes()
        for path in folder.rglob("*")
        if path.is_file()
    }


def _rails() -> bytes:
    return images.layer({**_files(APPS / "rails", "rails"), "rails/storage/uploads": images.FOLDER})


def _fpm() -> bytes:
    files = {
        "var/www/storage/framework/views": images.FOLDER,
        "run/php": images.FOLDER,
        "var/www/static/a.css": "a {}",
    }
    links = [
        images.member(f"var/log/nginx/{name}.log", tarfile.SYMTYPE, linkname=target)
        for name, target in (("access", "/dev/stdout"), ("error", "/dev/stderr"))
    ]
    return images.layer({**_files(APPS / "fpm", "var/www"), **files}, links)


SCRIPTS = {
    "ruby": Kind(
        lambda: images.layer(_files(PLAIN / "ruby", "app")),
        {"Cmd": ["ruby", "app.rb"], "WorkingDir": "/app", "StopSignal": "SIGTERM", "User": "www-data"},
        {
            "health": "tcp",
            "database": {"pool": 2, "migrate": ["ruby", "app.rb", "migrate"]},
            "writable": ["/app/tmp"],
            "volumes": [f"{VOLUME}:/app/storage"],
        },
    ),
    "php": Kind(
        lambda: images.layer(_files(PLAIN / "php", "app")),
        {"Cmd": ["/bin/sh", "-c", "php -S 127.0.0.1:$PORT index.php"], "WorkingDir": "/app"},
        {
            "autoscale": {"min": 1, "max": 2, "metric": "request_rate", "per_instance": 5},
            "health": "tcp",
            "database": {"pool": 2, "migrate": ["php", "index.php", "migrate"]},
            "environment": {"PHP_CLI_SERVER_WORKERS": "4"},
        },
    ),
    "fpm": Kind(
        _fpm,
        {"Entrypoint": ["/var/www/entrypoint"], "Env": [PATH], "StopSignal": "SIGQUIT", "User": "www-data"},
        {
            "instances": 2,
            "container_port": 80,
            "health": "/",
            "writable": ["/var/lib/nginx", "/var/www/storage"],
            "files": {"/etc/fpm/added.php": str(APPS / "fpm/index.php")},
            "database": OWNER | {"tls": False},
            "environment": {
                f"DB_{name}": f"${{database:{part}}}"
                for name, part in (
                    *(("HOST", "host"), ("PORT", "port"), ("DATABASE", "name")),
                    *(("USERNAME", "user"), ("PASSWORD", "password")),
                )
            },
        },
    ),
}
APPLICATIONS = {
    "rails": Kind(
        _rails,
        {
            "Entrypoint": ["/rails/bin/docker-entrypoint"],
            "Cmd": ["./bin/rails", "server"],
            "Env": [PATH, "RAILS_ENV=production", "LD_PRELOAD=libjemalloc.so.2"],
            "WorkingDir": "/rails",
            "User": "1000:1000",
        },
        {
            "instances": 2,
            "container_port": 3000,
            "health": "/up",
            "secrets": ["secret_key_base"],
            "environment": {"SECRET_KEY_BASE": "${secret:secret_key_base}"},
            "writable": ["/rails/log", "/rails/tmp"],
            "volumes": [f"{UPLOADS}:/rails/storage"],
            "database": OWNER
            | {"others": ["cache", "queue", "cable"], "migrate": ["./bin/rails", "db:prepare"]},
        },
    ),
    "next": Kind(
        lambda: image_base.built(APPS / "next", NEXT),
        {
            "Cmd": ["node", "server.js"],
            "Env": [PATH, "PORT=3000", "HOSTNAME=0.0.0.0", "NEXT_TELEMETRY_DISABLED=1"],
            "WorkingDir": "/app",
        },
        {
            "instances": 2,
            "container_port": 3000,
            "health": "tcp",
            "writable": ["/app/.next"],
            "isolated": True,
        },
    ),
    "spring": Kind(
        lambda: image_base.built(APPS / "spring", SPRING),
        {"Entrypoint": ["java", "-jar", "/app.jar"], "Env": [PATH], "Volumes": {"/tmp": {}}},
        {
            "instances": 2,
            "container_port": 8080,
            "health": "/",
            "database": OWNER,
            "environment": {
                "SPRING_DATASOURCE_URL": "${database:jdbc_url}",
                "JAVA_TOOL_OPTIONS": "-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
            },
        },
    ),
    "elixir": Kind(
        lambda: images.layer(_files(PLAIN / "elixir", "app")),
        {"Cmd": ["iex"], "WorkingDir": "/app", "Env": ["LANG=C.UTF-8"]},
        {
            "command": ["elixir", "app.exs"],
            "health": "tcp",
            "database": {"pool": 2, "local_port": True, "migrate": ["elixir", "app.exs", "migrate"]},
        },
    ),
    "miniflux": Kind(
        lambda: images.layer({}),
        {"Cmd": ["/usr/bin/miniflux"], "Env": ["LISTEN_ADDR=0.0.0.0:8080"], "User": "65534"},
        {
            "instances": 2,
            "container_port": 8080,
            "health": "/healthcheck",
            "database": OWNER | {"tls": False},
            "secrets": ["admin"],
            "environment": {
                **{"RUN_MIGRATIONS": "1", "DATABASE_MAX_CONNS": "2", "DISABLE_SCHEDULER_SERVICE": "1"},
                **{"CREATE_ADMIN": "1", "ADMIN_USERNAME": "admin", "ADMIN_PASSWORD": "${secret:admin}"},
            },
        },
    ),
}
