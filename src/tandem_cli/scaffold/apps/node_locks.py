"""The lock and the version of Node.js with which a release installs the packages of a project."""

from __future__ import annotations

import json
import re
import shlex
from contextlib import suppress

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import reader
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import asked_versions, layout
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import NotLocked, NotReady, Project, read_package, section

DEBIAN, OLDEST = int(asked_versions.NODES[0]), min(map(int, asked_versions.NODES))


def version(project: Project) -> tuple[int, str]:
    """Return the major version of Node.js for a project, and where it comes from."""
    asked = asked_versions.node(reader(project.folder))
    if asked and int(asked.version) < OLDEST:
        project.signs.todo(f"{asked.where} names Node.js {asked.version}: check that it runs with {OLDEST}")
        return OLDEST, "the oldest one that Tandem has"
    if asked and asked.where != "package.json":
        return int(asked.version), asked.where
    lock = read_text(project.root / "pnpm-lock.yaml")
    ranges = re.findall(r"(?m)^    engines: \{node: '?([^',}]+).*\n(?!    (?:cpu|os):)", lock)
    with suppress(ValueError, AttributeError, KeyError):
        packages = json.loads(read_text(project.root / "package-lock.json"))["packages"].values()
        ranges += [section(one, "engines").get("node", "") for one in packages if not one.get("optional")]
    newer = [one for one in set(ranges) if int(asked_versions.fitting_node(one) or 0) > DEBIAN]
    fitting = asked_versions.fitting_node(section(project.package, "engines").get("node", ""), *newer)
    if newer and fitting and not (asked and fitting == asked.version):
        return int(fitting), "packages of the lock need it"
    return (int(asked.version), "package.json: engines") if asked else (DEBIAN, "Debian's")


def package_manager(project: Project) -> str:
    """Return npm or pnpm, by the lock that releases install, and name the other locks. Raises `NotReady`."""
    signs, root, locks = project.signs, project.root, project.signs.names("lock")
    if not (usable := [name for name in layout.NODE_LOCKS if name in locks]):
        raise _not_locked(project)
    named = str(read_package(root).get("packageManager")).partition("@")[0]
    lock = usable[-1 if named == "pnpm" else 0]
    tool = str(layout.NODE_LOCKS[lock])
    signs.use("lock", lock)
    # A lock of pnpm beside another one is usually the one that was imported from it.
    say = signs.note if tool == "pnpm" else signs.todo
    for other in (name for name in locks if name != lock and tool != named):
        step = f"If {other} has newer versions, remove {lock}, and run tandem new again"
        say(f"releases install {lock}. {step}", "lock", other)
    if tool == "pnpm" and re.match(r"lockfileVersion: '?[1-6]\.", read_text(root / lock)):
        command = f"npx pnpm@9 install --lockfile-only --dir {shlex.quote(str(root))}"
        signs.todo(f"{lock} is of pnpm 8 or older. Convert it: {command}")
    return tool


def check_tools(app: Application, scripts: str, tool: str) -> None:
    """Add a TODO if the scripts of a build start Yarn or Bun. `tool`: the one that builds have."""
    if found := re.search(r"\b(yarn|bunx?)\s", scripts):
        app.todo(f"builds have no {found[1]}: write {tool} instead in the scripts of the build")


def _not_locked(project: Project) -> NotReady:
    root, locks, place = project.root, project.signs.names("lock"), shlex.quote(str(project.root))
    members, settings = read_package(root).get("workspaces"), root / layout.PNPM_WORKSPACE
    if locks == ["bun.lockb"]:
        command = f"bun install --cwd {place} --save-text-lockfile --lockfile-only"
        return NotReady(f"Save its lock as text: {command}")
    if locks and members and not settings.exists():
        listed = json.dumps(members.get("packages") if isinstance(members, dict) else members)
        return NotReady(f"Write into {settings}, for pnpm:\npackages: {listed}\nlinkWorkspacePackages: true")
    if locks:
        return NotLocked(root)
    if (root / "npm-shrinkwrap.json").exists():
        return NotReady(f"Rename its lock: mv {place}/npm-shrinkwrap.json {place}/package-lock.json")
    if settings.exists():
        return NotReady(f"Create the lock of its packages: pnpm install --lockfile-only --dir {place}")
    return NotReady(f"Create the lock of its packages: npm install --package-lock-only --prefix {place}")
