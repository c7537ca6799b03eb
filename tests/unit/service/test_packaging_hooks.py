"""Real builds with the hooks of each locked backend give the wheel that pip gives."""

import zipfile

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python import (
    backend,
    packaging_hooks,
    pip,
)

PROJECT = '[project]\nname = "shop"\nversion = "1.0"\ndescription = ""\n'
SYSTEMS = {
    "none": "",
    "flit": 'requires = ["flit-core"]\nbuild-backend = "flit_core.buildapi"',
    "hatchling": 'requires = ["hatchling"]\nbuild-backend = "hatchling.build"',
    "pdm": 'requires = ["pdm-backend"]\nbuild-backend = "pdm.backend"',
    "poetry": 'requires = ["poetry-core"]\nbuild-backend = "poetry.core.masonry.api"',
    "setuptools": 'requires = ["setuptools"]\nbuild-backend = "setuptools.build_meta"',
}
OWN = 'requires = ["flit-core", "wheel"]\nbuild-backend = "own"\nbackend-path = ["tools"]'


@pytest.fixture(scope="module")
def backends(tmp_path_factory):
    folder = tmp_path_factory.mktemp("backends") / "wheels"
    folder.mkdir()
    pip.download_backends(backend.common_lock(backend.CONTROLLER), folder, Sandbox())
    return folder


@pytest.fixture
def build(backends, tmp_path_factory):
    """Build a project, and return the files of its wheel. `own`: code of a backend in the project."""

    def files(system, own="", builder=packaging_hooks):
        place = tmp_path_factory.mktemp("build")
        for name, text in {
            "source/pyproject.toml": PROJECT + (f"[build-system]\n{system}\n" if system else ""),
            "source/shop/__init__.py": "",
            **({"source/tools/own.py": f"from flit_core.buildapi import *\n{own}"} if own else {}),
            "output/.keep": "",
        }.items():
            (place / name).parent.mkdir(parents=True, exist_ok=True)
            (place / name).write_text(text)
        builder.build(place / "source", place / "output", backends, Sandbox.find(), {})
        (wheel,) = place.glob("output/*.whl")
        with zipfile.ZipFile(wheel) as archive:
            return {name: archive.read(name) for name in archive.namelist()}

    return files


@pytest.mark.parametrize("name", SYSTEMS)
def test_the_wheel_is_that_of_pip(build, monkeypatch, name):
    expected = build(SYSTEMS[name], builder=pip)
    monkeypatch.delattr(pip, "build")
    assert build(SYSTEMS[name]) == expected


def test_a_second_build_does_not_start_pip(build, monkeypatch):
    first = build(SYSTEMS["flit"])
    monkeypatch.delattr(pip, "_command")
    assert build(SYSTEMS["flit"]) == first


def test_a_build_has_its_requirements_also_as_programs_and_can_not_change_them(build):
    own = """
import importlib.util, os, subprocess, sys
subprocess.run(["wheel", "version"], check=True)
subprocess.run([sys.executable, "-m", "wheel", "version"], check=True)
found = [bool(importlib.util.find_spec(name)) for name in ("wheel", "hatchling", "ansible")]
open("shop/found", "w").write(str([*found, os.access(sys.prefix, os.W_OK)]))
"""
    assert build(OWN, own)["shop/found"] == b"[True, False, False, False]"


def test_a_build_does_not_see_the_settings_of_pip(build, monkeypatch):
    monkeypatch.setenv("PIP_INDEX_URL", "https://ann:dummy@127.0.0.1/simple")
    own = "import os\nopen('shop/found', 'w').write(os.environ.get('PIP_INDEX_URL', ''))"
    assert build(OWN, own)["shop/found"] == b""


def test_a_backend_gets_the_further_packages_that_it_asks_for(build):
    own = """
from flit_core import buildapi
def get_requires_for_build_wheel(config_settings=None):
    return ["tomlkit"]
def build_wheel(*arguments, **options):
    import tomlkit
    return buildapi.build_wheel(*arguments, **options)
"""
    assert "shop/__init__.py" in build(OWN, own)


@pytest.mark.parametrize("hook", ["get_requires_for_build_wheel", "build_wheel"])
def test_a_failure_shows_its_cause(build, hook):
    with pytest.raises(pip.PipError) as failure:
        build(OWN, f"def {hook}(*_):\n    raise ValueError('no README')")
    assert str(failure.value) == "the build failed:\nValueError: no README"
