"""From a recipe to a program."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from packages import places, toolchains
from packages.console import follow
from packages.errors import PackagesError
from packages.recipes import Patch, Recipe, sources


def build(recipe: Recipe, architecture: str) -> Path:
    """Build the recipe's program in the work folder and return it. Raises PackagesError."""
    folder = places.work() / recipe.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    go = toolchains.go(architecture)
    # A copy: nothing is ever written into the checkout.
    for file in sources(recipe):
        shutil.copy(file, folder / file.name)
    env = os.environ | {
        "GOTOOLCHAIN": "local",
        "GOFLAGS": "-trimpath -buildvcs=false",
        "CGO_ENABLED": "0",
    }
    # Go verifies the modules when it copies them, and then builds with these copies.
    follow(f"{recipe.name}: fetching modules", [go, "mod", "vendor"], folder / "build.log", env, folder)
    for patch in recipe.patches:
        apply(patch, folder / "vendor")
    result = folder / recipe.name
    flags = f"-s -w -X {recipe.version_variable}={recipe.name}-v{recipe.version}"
    command: list[str | Path] = [
        go,
        "build",
        "-mod=vendor",
        "-v",
        "-ldflags",
        flags,
        "-o",
        result,
        recipe.program,
    ]
    follow(f"{recipe.name}: compiling", command, folder / "build.log", env, folder)
    return result


def apply(patch: Patch, modules: Path) -> None:
    """Correct a file in a folder of modules. Raises PackagesError if the patch does not fit."""
    file = modules / patch.file
    text = file.read_text(encoding="utf-8") if file.exists() else ""
    if text.count(patch.old) != 1:
        raise PackagesError(
            f"the patch of {patch.file} does not fit",
            "if this version is corrected, remove it from the recipe",
        )
    file.write_text(text.replace(patch.old, patch.new), encoding="utf-8")
