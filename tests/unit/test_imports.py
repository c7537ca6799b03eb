"""Modules can be read in an order in which each one uses only earlier ones; so can packages."""

import ast
from graphlib import TopologicalSorter
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ("plugins/plugin_utils", "plugins/module_utils", "src/tandem_cli", "lab", "sdk/src/tandem_common")


def modules(folder):
    """Return the files of a folder by the names of their modules, as in `tandem_cli.commands`."""
    top = ROOT / folder
    names = {
        path: ".".join([top.name, *path.relative_to(top).with_suffix("").parts]) for path in top.rglob("*.py")
    }
    return {name.removesuffix(".__init__"): path for path, name in names.items()}


def imported(name, path):
    """Yield what a module imports; a name in a package can be a module."""
    package = name.split(".") if path.name == "__init__.py" else name.split(".")[:-1]
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.ImportFrom):
            above = package[: len(package) + 1 - node.level] if node.level else []
            module = ".".join([*above, *([node.module] if node.module else [])])
            yield from (module, *(f"{module}.{one.name}" for one in node.names))
        elif isinstance(node, ast.Import):
            yield from (one.name for one in node.names)


@pytest.mark.parametrize("folder", FOLDERS)
def test_no_circles(folder):
    known = modules(folder)
    uses = {
        name: {one for one in imported(name, path) if one in known} - {name} for name, path in known.items()
    }
    # A module that uses one of its package's runs the package first.
    uses = {name: {one for one in used if not name.startswith(f"{one}.")} for name, used in uses.items()}
    assert len(list(TopologicalSorter(uses).static_order())) == len(known) > 10

    def package(name):
        return name if known[name].name == "__init__.py" else name.rpartition(".")[0]

    packages = {}
    for name, used in uses.items():
        packages.setdefault(package(name), set()).update(package(one) for one in used)
    inner = {
        name: {one for one in used if not f"{name}.".startswith(f"{one}.") and not one.startswith(f"{name}.")}
        for name, used in packages.items()
    }
    list(TopologicalSorter(inner).static_order())


@pytest.mark.parametrize(
    ("package", "allowed"), [("projects", set()), ("model", {"controller", "problems", "projects"})]
)
def test_reading_what_users_write_needs_nothing_that_builds_or_deploys(package, allowed):
    used = {
        one.split(".")[1]
        for name, path in modules("plugins/plugin_utils").items()
        if name.startswith(f"plugin_utils.{package}.")
        for one in imported(name, path)
        if one.startswith("plugin_utils.")
    }
    assert used - {package} == allowed
