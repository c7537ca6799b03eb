# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""How services run from container images: `RootDirectory=` is the image, and the sandbox is that of all services.

The platform's own programs need the host's Python, which an image does not have. So the host's `/usr` and `/etc` are in
each image, and its programs start with its own loader and libraries. They then run programs of the image.
"""

from __future__ import annotations

import posixpath
from collections.abc import Mapping, Sequence
from pathlib import Path, PurePosixPath
from typing import Any

from ...module_utils.services import layers
from ..builds.images.images import PLAIN_FOLDER

HOST = f"/{layers.HOST}"
# The folder of a machine's libraries in Debian, and the loader in it.
LIBRARIES = {
    "x86_64": ("x86_64-linux-gnu", "ld-linux-x86-64.so.2"),
    "aarch64": ("aarch64-linux-gnu", "ld-linux-aarch64.so.1"),
}
# Isolated from the image's own Python variables.
RUN_MODULE = (
    "import runpy, sys; sys.path.insert(0, '/opt/tandem/lib'); "
    "runpy.run_module(sys.argv.pop(1), run_name='__main__', alter_sys=True)"
)
START = "start_image.py"  # in /opt/tandem/lib
HOOKS, HOOKS_UNIT = "tandem_socket_hooks", "tandem-ports@.service"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def program(words: Sequence[str], image: Mapping[str, Any]) -> list[str]:
    """Return a command whose first word is an absolute path, or a name that is looked for in the image's PATH."""
    first, *others = words
    return [posixpath.normpath(posixpath.join(image["folder"], first)) if "/" in first else first, *others]


def command(view: Mapping[str, Any], image: Mapping[str, Any]) -> list[str]:
    """Return the command of an instance: entrypoint and command, of the entry or else of the image, as in Compose."""
    own = view["image"]["entrypoint"]
    entrypoint = image["entrypoint"] if own is None else own
    # An entrypoint of the entry replaces both of the image.
    return program([*entrypoint, *(view["command"] or (image["command"] if own is None else []))], image)


def host_program(name: str, machine: str) -> list[str]:
    """Return the start of a command that runs a program of the host in an image; `machine`: as `uname -m` prints it."""
    folder, loader = LIBRARIES[machine]
    libraries = f"{HOST}/usr/lib/{folder}"
    return [f"{libraries}/{loader}", "--library-path", f"{libraries}:{libraries}/systemd", f"{HOST}{name}"]


def python(machine: str) -> list[str]:
    """Return the start of a command that runs a module of /opt/tandem/lib in an image."""
    return [*host_program("/usr/bin/python3", machine), "-IBc", RUN_MODULE]


def start(machine: str) -> list[str]:
    """Return the start of each command of a unit: the program that prepares what an image expects."""
    return [*host_program("/usr/bin/python3", machine), "-IBS", f"/opt/tandem/lib/{START}"]


def environment(view: Mapping[str, Any], variables: Mapping[str, str]) -> dict[str, str]:
    """Return the variables of a unit. `START` gives `LD_PRELOAD` its name back."""
    found = {f"TANDEM_{name}" if name == "LD_PRELOAD" else name: value for name, value in variables.items()}
    return found | ({"PORT": str(port)} if (port := container_port(view)) else {})


def container_port(view: Mapping[str, Any]) -> int | None:
    """Return the port on which all instances of a service listen, if it has one."""
    port: int | None = view.get("image", {}).get("container_port")
    return port


def writable(folders: Sequence[str], volumes: Sequence[str]) -> list[str]:
    """Return the folders in memory. Those between one of them and a further mount are, too: root would own them."""
    listed = {"/run", *folders}
    between = {
        str(above)
        for path in (*listed, *volumes)
        for above in PurePosixPath(path).parents
        if any(above.is_relative_to(one) for one in listed)
        and not any(above.is_relative_to(one) for one in volumes)
    }
    return sorted((listed | between) - set(volumes))


def _search_path(path: str) -> str:
    """Return the folders of a PATH that a unit can have."""
    return ":".join(folder for folder in path.split(":") if PLAIN_FOLDER.fullmatch(folder)) or PATH


def unit(view: Mapping[str, Any], image: Mapping[str, Any], machine: str) -> dict[str, Any]:
    """Return what the templates of units need."""
    volumes = [text.split(":") for text in view["volumes"]]
    ports = {
        "name": view["name"].replace("-", r"\x2d"),  # a dash in the name of a slice is a level
        "container": container_port(view),
        "kept": view["image"].get("kept_ports"),
    }
    return {
        "path": _search_path(image["environment"].get("PATH", "")),
        "stop_signal": image["stop_signal"],
        "writable": writable(view["image"]["writable"], [target for _, target, *_ in volumes]),
        "volumes": [target for _, target, *mode in volumes if mode != ["ro"]],
        "ports": ports if ports["container"] else None,
        "host": HOST,
        "start": " ".join(start(machine)),
        "awk": " ".join(host_program("/usr/bin/mawk", machine)),
        "python": " ".join(host_program("/usr/bin/python3", machine)),
    }


def hook_entries(services: Sequence[Mapping[str, Any]], modules: Path, library: str) -> dict[str, list[Any]]:
    """Return the files that attach the socket hooks, where a service needs them. `modules`: the module_utils."""
    if not any(map(container_port, services)):
        return {}
    sources = sorted((modules / "socket_hooks").glob("*.py"))
    files = [{"path": f"{library}/{HOOKS}/{path.name}", "source": str(path)} for path in sources]
    return {
        "directories": [{"path": library}, {"path": f"{library}/{HOOKS}"}],
        "files": [*files, {"path": f"/etc/systemd/system/{HOOKS_UNIT}", "source": HOOKS_UNIT}],
    }
