"""What is built, and when it is built again."""

import dataclasses
import re

import pytest

from packages import recipes
from packages.building import apply
from packages.errors import PackagesError
from packages.recipes import RECIPES_BY_NAME, Patch, key, sources


def test_a_changed_recipe_has_another_key(recipe):
    same = dataclasses.replace(recipe)
    assert key(same, "amd64") == key(recipe, "amd64")
    others = [
        dataclasses.replace(recipe, version="1.52.3"),
        dataclasses.replace(recipe, user=None),
        dataclasses.replace(recipe, depends=()),
    ]
    assert len({key(each, "amd64") for each in [recipe, *others]}) == 4
    assert key(recipe, "arm64") != key(recipe, "amd64")


def test_a_changed_module_file_gives_another_key(recipe, monkeypatch, tmp_path):
    monkeypatch.setattr(recipes, "RECIPES", tmp_path)
    (tmp_path / recipe.source).mkdir()
    (tmp_path / recipe.source / "go.sum").write_text("one")
    before = key(recipe, "amd64")
    (tmp_path / recipe.source / "notes.txt").write_text("not a source")
    assert key(recipe, "amd64") == before
    (tmp_path / recipe.source / "go.sum").write_text("two")
    assert key(recipe, "amd64") != before


def test_a_changed_packaging_gives_another_key(recipe, monkeypatch):
    before = key(recipe, "amd64")
    monkeypatch.setattr(recipes, "FORMAT", recipes.FORMAT + 1)
    assert key(recipe, "amd64") != before


@pytest.mark.parametrize("name", RECIPES_BY_NAME)
def test_modules_are_pinned_to_the_version_of_the_package(name):
    recipe = RECIPES_BY_NAME[name]
    files = {file.name: file.read_text() for file in sources(recipe)}
    assert set(files) == {"go.mod", "go.sum", "tools.go"}
    module = recipe.program.partition("/app/")[0]
    assert re.search(rf"{module} v{re.escape(recipe.version)}$", files["go.mod"], re.MULTILINE)
    assert f'"{recipe.program}"' in files["tools.go"]
    assert f"{module} v{recipe.version} h1:" in files["go.sum"]


def test_only_permissive_licences():
    assert {recipe.license for recipe in RECIPES_BY_NAME.values()} <= {"Apache-2.0", "BSD-3-Clause", "MIT"}


def test_the_role_installs_the_version_that_is_built(root):
    text = (root / "roles" / "victorialogs" / "defaults" / "main.yml").read_text()
    assert f"victorialogs_version: {RECIPES_BY_NAME['victoria-logs'].version}\n" in text
    text = (root / "roles" / "victorialogs" / "vars" / "main.yml").read_text()
    assert f"victoria-logs={RECIPES_BY_NAME['victoria-logs'].package_version}" in text


def test_a_patch_that_does_not_fit_stops_the_build(tmp_path):
    (tmp_path / "a.go").write_text("a <= b")
    patch = Patch("a.go", "<=", "<")
    apply(patch, tmp_path)
    assert (tmp_path / "a.go").read_text() == "a < b"
    with pytest.raises(PackagesError, match="does not fit"):
        apply(patch, tmp_path)
