"""Real builds: with locked backends only, and away from the secrets."""

import json
import tempfile
import zipfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.node import npm
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python.wheel import Wheel
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import recovery_keys

PROJECT = """
[build-system]
requires = ["hatchling"]
build-backend = "hatchling.build"
[project]
name = "shop"
version = "1.0"
[tool.hatch.build.targets.wheel]
packages = ["shop"]
[tool.hatch.build.hooks.custom]
"""
HOOK = """
import json, os, socket
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

def attempt(what):
    try:
        what()
    except OSError as error:
        return type(error).__name__
    return "done"

class CustomBuildHook(BuildHookInterface):
    def initialize(self, version, build_data):
        found = {
            "read": attempt(lambda: open(SECRETS + "/ca.key").read()),
            "keys": attempt(lambda: open(KEYS + "/shop").read()),
            "variable": os.environ.get("TANDEM_RECOVERY_KEY"),
            "write": attempt(lambda: open(os.path.expanduser("~/.tandem-test"), "w")),
            "connect": attempt(lambda: socket.create_connection(ADDRESS, 1)),
        }
        with open(os.path.join(self.root, "shop", "found.json"), "w") as file:
            json.dump(found, file)
"""

CURIOUS_HOOK = """
import json, os
from pathlib import Path
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

class CustomBuildHook(BuildHookInterface):
    def initialize(self, version, build_data):
        files = [str(path.relative_to(Path.home())) for path in Path.home().rglob("*") if path.is_file()]
        found = {"files": files, "variables": dict(os.environ)}
        Path(self.root, "shop", "found.json").write_text(json.dumps(found))
"""


def found_by_build(app, cache, sandbox):
    """Build an app, and return what its hook has found."""
    (release,) = make_all([app], cache, sandbox)
    (wheel,) = json.loads(Path(release.archive).read_text())["wheels"]
    with zipfile.ZipFile(cache.wheel(Wheel(**wheel))) as archive:
        return json.loads(archive.read("shop/found.json"))


@pytest.fixture
def app(tmp_path):
    (tmp_path / "secrets").mkdir()
    (tmp_path / "secrets" / "ca.key").write_text("key")
    place = tmp_path / "app"
    (place / "shop").mkdir(parents=True)
    (place / "shop" / "__init__.py").write_text("")
    (place / "pyproject.toml").write_text(PROJECT)
    (place / "requirements.lock").write_text("")
    return App("shop", "folder", str(place))


def test_a_build_reaches_no_secret_no_file_and_no_network(app, tmp_path, monkeypatch):
    import socket

    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    recovery_keys.save("shop", "key")
    monkeypatch.setenv(recovery_keys.VARIABLE, "key")
    with socket.create_server(("127.0.0.1", 0)) as server:
        folders = f"SECRETS, KEYS = {str(tmp_path / 'secrets')!r}, {str(recovery_keys.folder())!r}\n"
        values = f"{folders}ADDRESS = {server.getsockname()!r}\n"
        Path(app.source, "hatch_build.py").write_text(values + HOOK)
        found = found_by_build(app, Cache(tmp_path / "cache"), Sandbox.find(str(tmp_path / "secrets")))
    assert found == {
        "read": "FileNotFoundError",
        "keys": "FileNotFoundError",
        "variable": None,
        "write": "OSError",
        "connect": "ConnectionRefusedError",
    }


ALLOWED = ["~/.config/hugo", "MAPS_KEY"]


@pytest.mark.parametrize(
    ("reads", "files", "variables"),
    [
        (None, {".netrc", ".config/hugo/key"}, {"MAPS_KEY", "TOKEN", "NODE_ENV", "LC_TIME"}),
        ([], set(), {"NODE_ENV", "LC_TIME"}),
        (ALLOWED, {".config/hugo/key"}, {"MAPS_KEY", "NODE_ENV", "LC_TIME"}),
    ],
)
def test_what_a_build_sees_of_the_home_folder_and_the_environment(
    app, tmp_path, monkeypatch, reads, files, variables
):
    Path(app.source, "hatch_build.py").write_text(CURIOUS_HOOK)
    names, written = {"MAPS_KEY", "TOKEN", "NODE_ENV", "LC_TIME"}, {".netrc", ".config/hugo/key", ".ssh/id"}
    for name in names:
        monkeypatch.setenv(name, "C")
    with tempfile.TemporaryDirectory(dir="/var/tmp") as home:  # builds have a /tmp of their own
        for name in written:
            Path(home, name).parent.mkdir(parents=True, exist_ok=True)
            Path(home, name).touch()
        monkeypatch.setenv("HOME", home)
        found = found_by_build(app, Cache(tmp_path / "cache"), Sandbox.find(reads=reads))
    assert written & set(found["files"]) == files
    assert names & found["variables"].keys() == variables


def test_node_js_of_a_version_manager(tmp_path, monkeypatch):
    """It starts programs that are not on PATH, by files that builds don't see."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as home:
        shims, programs = Path(home, "manager/shims"), Path(home, "manager/20/bin")
        for file, text in {
            shims / "node": f". {home}/version; echo {home}/manager/$VERSION/bin/node",
            shims / "npm": f". {home}/version; exec {home}/manager/$VERSION/bin/npm",
            programs / "npm": f"exec {home}/manager/20/lib/node_modules/npm",
            programs / "../lib/node_modules/npm": 'ls "$HOME/manager" > seen',
            Path(home, "version"): "VERSION=20",
        }.items():
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(f"#!/bin/sh -e\n{text}\n")
            file.chmod(0o755)
        monkeypatch.setenv("HOME", home)
        monkeypatch.setenv("PATH", f"{shims}:/usr/bin:/bin")
        npm.run(tmp_path, Sandbox.find(reads=[]), "run", "build")
    assert (tmp_path / "seen").read_text() == "20\nshims\n"


@pytest.mark.parametrize("home", ["/", "/nonexistent", "/run", "/tmp", "."])
def test_there_is_a_sandbox_for_users_without_a_usual_home_folder(home, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path / home))
    assert Sandbox.find(reads=[]).program


def test_a_build_gets_nothing_that_is_not_locked(app, tmp_path):
    hook = "[tool.hatch.build.hooks.custom]\ndependencies = ['wheel', 'requests']\n"
    Path(app.source, "pyproject.toml").write_text(PROJECT.replace("[tool.hatch.build.hooks.custom]\n", hook))
    Path(app.source, "hatch_build.py").write_text(HOOK)
    with pytest.raises(ReleaseError, match="No matching distribution found for requests"):
        make_all([app], Cache(tmp_path / "cache"), Sandbox.find())


def test_a_library_with_setup_py_is_built_with_locked_backends(app, tmp_path):
    """Also if an editor has saved its settings with a byte order mark."""
    Path(app.source, "pyproject.toml").write_text("\ufeff[tool.black]\r\n")
    Path(app.source, "setup.py").write_text(
        "from setuptools import setup\nsetup(name='shop', version='1', packages=['shop'])\n"
    )
    (release,) = make_all([app], Cache(tmp_path / "cache"), Sandbox.find())
    assert [wheel["name"] for wheel in json.loads(Path(release.archive).read_text())["wheels"]] == ["shop"]
