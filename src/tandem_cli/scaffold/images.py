"""Read a folder with a Dockerfile, whose application is in no language that releases know."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ALWAYS_WRITABLE

from tandem_cli.scaffold.application import SERVICE, Application, label, source_files, source_text
from tandem_cli.scaffold.dockerfile import Stage, program, read_stage

DOCKERFILE = "Dockerfile"
# Projects in other languages can have files of npm, too, for their pages.
OTHER_LANGUAGES = ("Gemfile", "build.gradle", "build.gradle.kts", "composer.json", "mix.exs", "pom.xml")
# Where other languages read the address of the database.
SETTINGS = ("*.exs", "*.php", "*.rb", "*.yml", "*.properties", ".env.example")
SETTINGS_FOLDERS = (".", "config", "src/main/resources")
# By the name of a base image: its port, and the folders in which it writes.
BASES = {
    "caddy": (80, ("/config", "/data")),
    "httpd": (80, ("/usr/local/apache2/logs",)),
    "nginx": (80, ("/etc/nginx/conf.d", "/var/cache/nginx")),
    "nginx-unprivileged": (8080, ("/etc/nginx/conf.d",)),
    "aspnet": (8080, ()),
}
HTTP_PORTS = (80, 8080, 3000, 8000)  # of several, the first of these
RAILS_PORT = 3000
NOT_HTTP = (22, 443)


def is_image(folder: Path) -> bool:
    """Return whether a folder has a Dockerfile, and a project that only this can build."""
    return (folder / DOCKERFILE).is_file() and any((folder / name).exists() for name in OTHER_LANGUAGES)


def http_port(ports: list[int]) -> int | None:
    """Return the port that most likely serves HTTP."""
    return next((port for port in (*HTTP_PORTS, *ports) if port in ports and port not in NOT_HTTP), None)


def exposed(stage: Stage) -> int | None:
    """Return the port on which an image serves HTTP, if its Dockerfile tells."""
    return http_port(list(stage.ports)) or BASES.get(program(stage.base), (None,))[0]


def writable(stage: Stage, folder: Path) -> list[str]:
    """Return the folders in which an image is known to write what may be lost. `folder`: its context."""
    inner = ["log", "tmp"] if has_gem(folder, "rails") else []
    inner += [".next"] if ".next" in stage.text else []
    inner += ["bootstrap/cache", "storage"] if (folder / "artisan").is_file() else []
    return [
        *BASES.get(program(stage.base), (0, ()))[1],
        *(posixpath.join(stage.folder, name) for name in inner),
    ]


def stored(stage: Stage) -> list[str]:
    """Return the volumes of an image that keep data."""
    return [
        path
        for path in dict.fromkeys(stage.volumes)
        if not f"{path}/".startswith(tuple(f"{one}/" for one in ALWAYS_WRITABLE))
    ]


def volume_folder(service: str, name: str) -> str:
    """Return the folder on the hosts for a volume of a service."""
    return f"/srv/{service}-{label(name, 'data', 60)}"


def read_image(folder: Path) -> Application:
    """Return the application in a folder with a Dockerfile."""
    files = [
        file
        for place in SETTINGS_FOLDERS
        for pattern in SETTINGS
        for file in sorted((folder / place).glob(pattern))
    ]
    text, stage = source_text([*source_files(folder), *files]), read_stage(folder / DOCKERFILE)
    targets, undecided = stored(stage), []
    keys: dict[str, Any] = {"container_port": exposed(stage), "writable": writable(stage, folder)}
    if has_gem(folder, "rails"):
        keys |= {"container_port": exposed(stage) or RAILS_PORT, **_rails(folder)}
        targets.append(posixpath.join(stage.folder, "storage"))
        if (folder / "config/credentials.yml.enc").exists():
            undecided.append(
                "if it reads its credentials: add the secret {name: master_key, kind: provided} as RAILS_MASTER_KEY"
            )
    elif "DATABASE_URL" in text:
        keys["database"] = {"local_port": True, "tls": False, "as_owner": True}
    keys["volumes"] = [
        f"{volume_folder(SERVICE, target)}:{target}:rw,backup" for target in dict.fromkeys(targets)
    ]
    if not keys["container_port"]:
        undecided.append("its Dockerfile has no EXPOSE: add container_port, unless it listens on $PORT")
    keys = {key: value for key, value in keys.items() if value}
    return Application(
        label(folder.resolve().name, "app"), folder, keys, text, source="image", open=undecided
    )


def _rails(folder: Path) -> dict[str, Any]:
    keys: dict[str, Any] = {"health": "/up"} if "rails/health" in _text(folder / "config/routes.rb") else {}
    if has_gem(folder, "pg"):
        production = _text(folder / "config/database.yml").partition("\nproduction:")[2]
        others = re.findall(r"(?m)^  (?!primary|variables)([a-z]\w*):\s*$", re.split(r"\n\w", production)[0])
        keys["database"] = {"local_port": True, "as_owner": True, "migrate": ["./bin/rails", "db:prepare"]}
        keys["database"] |= {"others": others} if others else {}
    return keys | {
        "secrets": ["secret_key_base"],
        "environment": {"SECRET_KEY_BASE": "${secret:secret_key_base}"},
    }


def has_gem(folder: Path, name: str) -> bool:
    """Return whether the project in a folder needs a gem."""
    return re.search(rf"""(?m)^\s*gem\s+["']{name}["']""", _text(folder / "Gemfile")) is not None


def _text(file: Path) -> str:
    return source_text([file]) if file.is_file() else ""
