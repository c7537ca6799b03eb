"""Record what Tandem promises to users of a released version: `python -m tests.unit.promises.record COMMIT`.

The files are in the repository, because a clone for tests may lack the history. Three are written to `released/COMMIT`:

- `surface.json`: what users can write, without what is internal (`surface.py`)
- `platforms.json`: the inventories and catalogs of the examples and the documentation that this version accepts
- `commands.txt`: the documented commands
"""

from __future__ import annotations

import dataclasses
import json
import os
import re
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[3]
RELEASED = Path(__file__).parent / "released"
INVENTORIES = ("example/three-hosts", "example/full", "lab", "lab-full")
BLOCK = re.compile(r"^( *)```(?P<language>\w*)\n(?P<text>.*?)^ *```", re.MULTILINE | re.DOTALL)
# It ends before a comment, a redirection, a pipe or a colon, unless they are in quotes.
COMMAND = re.compile(
    r"""(tandem [a-z]|ansible-playbook tandem\.platform\.)('[^']*'|"[^"]*"|(?!\s+[#<>|&]|: )[^'"])*"""
)
# For entries that show only some keys, and for anchors that are defined elsewhere.
REST = {"app": "apps/example", "hosts": "app", "port": 5900}
ANCHORS = "x-web: &web {hosts: app, restart: always}\n"

# What this documentation describes in words, or in examples that are not complete.
OTHERS = {
    "autoscale": """
  products:
    port: 5010
    autoscale: {min: 1, max: 4, metric: request_rate, per_instance: 50}
""",
    "hostnames": """
  shop: {port: 5010, routes: [/]}
  weather: {port: 5020, routes: [/], hostnames: [weather.example.org], redirect_from: [www.example.org]}
""",
    "keys of platform_postgres before it had parameters": """
platform_postgres: {max_connections: 200, shared_buffers: 256MB, work_mem: 8MB}
""",
}


def main(commit: str) -> None:
    """Read a version in a worktree of its own, with its own collection and command."""
    with tempfile.TemporaryDirectory() as folder:
        checkout = Path(folder, "project")
        subprocess.run(["git", "worktree", "add", "--detach", checkout, commit], cwd=ROOT, check=True)
        try:
            # No path of this machine gets into the files.
            environment = {
                "PATH": os.environ["PATH"],
                "HOME": str(checkout / "home"),
                "LANG": "C.UTF-8",
                "ANSIBLE_COLLECTIONS_PATH": f"{checkout}/collections",
                "PYTHONPATH": f"{checkout}/collections:{checkout}/src:{ROOT}",
            }
            subprocess.run(
                [sys.executable, "-P", "-m", __spec__.name, "--here", commit],
                cwd=checkout,
                env=environment,
                check=True,
            )
        finally:
            subprocess.run(["git", "worktree", "remove", "--force", checkout], cwd=ROOT, check=True)


def write(folder: Path) -> None:
    """Write the files of the version in the present folder."""
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader([])  # before the first import from the collection
    from tests.unit.promises.commands import accepts
    from tests.unit.promises.platforms import received, whole
    from tests.unit.promises.surface import promised, surface

    folder.mkdir(parents=True, exist_ok=True)
    here = Path.cwd()
    platforms = {f"inventories/{name}": inventory(here / "inventories" / name) for name in INVENTORIES}
    platforms |= dict(examples(here, platforms))
    for item in platforms.values():
        item["received"] = received(whole(item, platforms)) if item.get("services") else {}
    commands = {command for command in documented_commands(here) if accepts(command)}
    for name, text in (
        ("surface.json", lines(promised(surface(here), released_names(), manual(here)))),
        ("platforms.json", lines(platforms)),
        ("commands.txt", "".join(f"{command}\n" for command in sorted(commands))),
    ):
        (folder / name).write_text(text.replace(str(here), "/project"))


def released_names() -> set[str]:
    """Return the items of all recorded versions."""
    return {name for path in RELEASED.glob("*/surface.json") for name in json.loads(path.read_text())}


def manual(here: Path) -> str:
    """Return the text of the manual, without the pages for contributors."""
    pages = (path for path in (here / "docs").rglob("*.md") if path.parent.name != "contributing")
    return "\n".join(path.read_text() for path in pages)


def lines(items: dict[str, Any]) -> str:
    """Return JSON with a line for each item, so that differences are readable."""
    return (
        "{\n" + ",\n".join(f"{json.dumps(key)}: {json.dumps(item)}" for key, item in items.items()) + "\n}\n"
    )


def inventory(path: Path) -> dict[str, Any]:
    """Return an inventory as plain data, as the action `derive` reads it."""
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.template import Templar
    from ansible.vars.hostvars import HostVars
    from ansible.vars.manager import VariableManager
    from ansible_collections.tandem.platform.plugins.action.derive import read_inputs
    from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Report

    loader, report = DataLoader(), Report()
    hosts = InventoryManager(loader, [str(path)])
    variables = {
        "groups": hosts.get_groups_dict(),
        "hostvars": HostVars(hosts, VariableManager(loader, hosts), loader),
    }
    inputs = read_inputs(variables, Templar(loader), report)
    assert not report.problems, report.problems
    return dataclasses.asdict(inputs)


def documents(here: Path) -> list[Path]:
    """Return the pages for users."""
    return [
        here / "README.md",
        *sorted((here / "docs").rglob("*.md")),
        *sorted((here / "examples").rglob("*.md")),
    ]


def examples(here: Path, known: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each example of the documentation within the first inventory in which it is valid."""
    from tests.unit.promises.platforms import derived, whole

    found = dict(OTHERS)
    for path in documents(here):
        text = path.read_text()
        for block in BLOCK.finditer(text):
            if block["language"] == "yaml":
                found[f"{path.relative_to(here)}:{text[: block.start()].count(chr(10)) + 1}"] = block["text"]
    for where, text in found.items():
        if not (variables := read(text)):
            continue
        candidates = [item for name in known for item in with_example(name, known[name], variables)]
        valid = [item for item in candidates if not derived(whole(item, known)).problems]
        if valid:
            yield where, valid[0]
        else:
            print(f"{where} is left out: {derived(whole(candidates[0], known)).problems[0]}")


def read(text: str) -> dict[str, Any]:
    """Return the variables of an example: whole ones, or entries of the catalog; none if it is for another file."""
    data = yaml.safe_load((ANCHORS if "*web" in text and "&web" not in text else "") + textwrap.dedent(text))
    if isinstance(data, list):
        return {"platform_apt_repositories": data} if "uris" in data[0] else {}
    variables = {
        key: value for key, value in data.items() if key == "services" or key.startswith("platform_")
    }
    if variables:
        return variables
    # Keys of one entry are indented by four spaces.
    return {"services": {"example": data} if text.startswith(" " * 4) else data}


def with_example(name: str, platform: dict[str, Any], variables: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield an example in an inventory: without its services, merged with them, or instead of some."""
    text = json.dumps({key: value for key, value in variables.items() if key != "services"})
    example = {"inventory": name, "platform": json.loads(text.replace("{{ inventory_dir }}", "/project"))}
    entries = variables.get("services")
    if entries is None:
        yield example
        return
    full = {
        key: entry if key.startswith("x-") or "part_of" in entry else completed(entry)
        for key, entry in entries.items()
    }
    yield example | {"services": full}
    yield example | {"override": entries}
    yield example | {"services": {**platform["services"], **full}}


def completed(entry: dict[str, Any]) -> dict[str, Any]:
    """Return an entry with the keys that it needs."""
    rest = {"routes": ["/example/"]} if entry.keys() & {"static_files", "uploads"} else {}
    rest |= {key: value for key, value in REST.items() if key != "app" or "image" not in entry}
    return entry if entry.get("static") else rest | entry


def documented_commands(here: Path) -> Iterator[str]:
    """Yield the commands of code blocks and of code in sentences."""
    for path in documents(here):
        text = path.read_text()
        found = [line.strip() for block in BLOCK.finditer(text) for line in block["text"].splitlines()]
        found += re.findall(r"`([^`\n]+)`", text)
        yield from (command[0].strip() for line in found if (command := COMMAND.match(line)))


if __name__ == "__main__":
    if sys.argv[1] == "--here":
        write(RELEASED / sys.argv[2])
    else:
        main(sys.argv[1])
