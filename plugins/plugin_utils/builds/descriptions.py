# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Write the description of a release, and what a host has to build of it (module_utils/services/builds.py)."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.services.releases import LAYER
from ..projects.target import NODE
from . import runtimes
from .cache import Cache
from .inputs import Inputs
from .isolation.sandbox import Sandbox
from .node import node_tools
from .node.node_projects import NodeProject, Packages
from .python.dependencies import COMPILERS, Source
from .python.wheel import Wheel, key_of
from .settings import Build
from .static import static_files


@dataclass(frozen=True)
class Content:
    """What a release has before its build. `keys`: of its description; `sources`: of wheels that a host builds."""

    wheels: Sequence[Wheel]
    keys: Mapping[str, Any]
    sources: Sequence[Source] = ()
    packages: Sequence[str] = ()


@dataclass
class _Stage:
    """What only the build commands have, beside the release."""

    commands: list[list[str]]
    packages: list[str]
    variables: dict[str, str]
    wheels: list[Wheel] = field(default_factory=list)
    runtimes: dict[str, Any] = field(default_factory=dict)
    programs: dict[str, str] = field(default_factory=dict)


def node_packages(
    item: Inputs, project: NodeProject, cache: Cache, sandbox: Sandbox, development: bool
) -> Packages:
    """Return the installed packages of an app's project for Node.js."""
    runtime = next(runtime for runtime in item.runtimes if runtime.name == "node")
    version = runtime.version if runtime.key else NODE
    return project.packages(cache, sandbox, item.app.target.machine, version, development)


def write(item: Inputs, content: Content, cache: Cache, sandbox: Sandbox) -> None:
    """Write the description of a release into the cache. Raises the errors of all that it downloads."""
    app, settings = item.app, item.app.settings
    # Beside Python, Node.js is only for the build.
    own = item.runtimes[:1]
    wheels = [*(layer for runtime in own for layer in runtimes.layers(runtime, cache)), *content.wheels]
    further = {
        "runtimes": {runtime.name: runtime.description() for runtime in own},
        "packages": [*content.packages, *("nodejs" for one in own if one.name == "node" and not one.key)],
        "mount_points": settings.mount_points,
        "static_files": dict(settings.static_files),
    }
    description = {
        "service": app.service,
        "id": item.id,
        "python": app.target.python,
        "machine": app.target.machine,
        "wheels": [wheel.as_dict() for wheel in (*wheels, *_added(settings.files, cache))],
        **content.keys,
        **{key: value for key, value in further.items() if value},
    }
    build = settings.build or Build()
    plan: dict[str, Any] = {
        "user": settings.user,
        "sources": [_source(one, build) for one in content.sources],
    }
    plan["release"] = dict(description)
    if commands := _commands(item, description, cache, sandbox):
        output = Wheel(LAYER, "0", LAYER, key_of("build", sandbox.key(item.id))).as_dict()
        plan["commands"] = commands | {"output": output}
        description["wheels"] = [*description["wheels"], output]
    if plan["sources"] or commands:
        cache.write("builds", f"{app.service}-{item.id}", plan)
    else:
        static_files.pack(description, cache)
    cache.write("releases", f"{app.service}-{item.id}", description)


def _added(files: Mapping[str, str], cache: Cache) -> list[Wheel]:
    """Return the layer with the files that the catalog adds."""
    with tempfile.TemporaryDirectory(prefix="tandem-files-") as place:
        for name, path in files.items():
            Path(place, name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, Path(place, name))
        return [cache.add_layer(Path(place), files)] if files else []


def _source(source: Source, build: Build) -> dict[str, Any]:
    return {
        "wheel": source.wheel.as_dict(),
        "archive": source.archive.as_dict(),
        "backends": [wheel.as_dict() for wheel in source.backends],
        "packages": [*source.packages, *build.packages],
    }


def _commands(item: Inputs, description: Mapping[str, Any], cache: Cache, sandbox: Sandbox) -> dict[str, Any]:
    """Return what a host needs for the build commands; nothing if there are none."""
    settings = item.app.settings
    build = settings.build or Build()
    stage = _Stage(
        [list(words) for words in item.commands], [*description.get("packages", ()), *build.packages], {}
    )
    if item.node and not item.projects:
        _compile(item, node_packages(item, item.node, cache, sandbox, False), stage)
    if not stage.commands and not build.check:
        return {}
    _add_node(item, stage, cache, sandbox)
    further = [wheel.as_dict() for wheel in stage.wheels]
    return {
        "release": {
            **description,
            "wheels": [
                *description["wheels"],
                *(wheel for wheel in further if wheel not in description["wheels"]),
            ],
            "runtimes": {**description.get("runtimes", {}), **stage.runtimes},
            "programs": {**stage.programs, **description.get("programs", {})},
        },
        "commands": stage.commands,
        "check": build.check,
        "network": build.network,
        "packages": stage.packages,
        "folder": settings.working_dir,
        "folders": list(settings.folders),
        "variables": {**stage.variables, **settings.variables, **build.environment},
        "keeps_packages": not item.projects,
    }


def _compile(item: Inputs, packages: Packages, stage: _Stage) -> None:
    """Begin with the commands that compile native modules; installation scripts, which would do it, never run."""
    if packages.not_compiled:
        stage.commands[:0] = [
            ["node-gyp", "rebuild", f"--directory={path}"] for path in packages.not_compiled
        ]
        stage.packages += [*COMPILERS, *(() if item.runtimes[0].key else ("libnode-dev",))]


def _add_node(item: Inputs, stage: _Stage, cache: Cache, sandbox: Sandbox) -> None:
    """Add Node.js, its tools, and all packages of the project, also those for development."""
    runtime = next((runtime for runtime in item.runtimes if runtime.name == "node"), None)
    if runtime is None:
        return
    stage.wheels += runtimes.layers(runtime, cache)
    stage.runtimes["node"] = runtime.description()
    stage.packages += [] if runtime.key else ["nodejs"]
    tools = {"npm": node_tools.of_npm()}
    if item.node:
        packages = node_packages(item, item.node, cache, sandbox, True)
        stage.wheels.append(packages.layer)
        stage.programs |= packages.programs
        tools |= (
            {"pnpm": node_tools.of_pnpm(item.node.pnpm, item.app.target.machine)} if item.node.pnpm else {}
        )
    for name, tool in tools.items():
        stage.wheels.append(tool.layer(cache))
        stage.runtimes[name] = tool.description(cache)
    prefix = Path(runtime.description()["programs"]["node"]).parents[1]
    stage.variables |= {"npm_config_nodedir": str(prefix), "npm_config_update_notifier": "false"}
    stage.variables |= item.node.variables if item.node else {}
