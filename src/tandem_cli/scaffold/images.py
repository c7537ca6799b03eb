"""What is known about images: their port, and the folders in which they write."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ALWAYS_WRITABLE
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.dockerfile import Stage, program

# By the name of a base image: its port, and the folders in which it writes.
BASES = {
    "caddy": (80, ("/config", "/data")),
    "httpd": (80, ("/usr/local/apache2/logs",)),
    "nginx": (80, ("/etc/nginx/conf.d", "/var/cache/nginx")),
    "nginx-unprivileged": (8080, ("/etc/nginx/conf.d",)),
    "aspnet": (8080, ()),
}
HTTP_PORTS = (80, 8080, 3000, 8000)  # of several, the first of these
NOT_HTTP = (22, 443)


def http_port(ports: list[int]) -> int | None:
    """Return the port that most likely serves HTTP."""
    return next((port for port in (*HTTP_PORTS, *ports) if port in ports and port not in NOT_HTTP), None)


def exposed(stage: Stage) -> int | None:
    """Return the port on which an image serves HTTP, if its Dockerfile tells."""
    return http_port(list(stage.ports)) or BASES.get(program(stage.base), (None,))[0]


def writable(stage: Stage, folder: Path) -> list[str]:
    """Return the folders in which an image is known to write what may be lost. `folder`: its context."""
    inner = ["log", "tmp"] if re.search(r"gem .rails\b", read_text(folder / "Gemfile")) else []
    inner += [".next"] if ".next" in stage.text else []
    inner += (
        ["bootstrap/cache", "storage/framework", "storage/logs"] if (folder / "artisan").is_file() else []
    )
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
