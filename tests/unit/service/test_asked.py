"""Which version of Python or Node.js a project gets."""

import json

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import asked_versions


@pytest.mark.parametrize(
    ("files", "version"),
    [
        ({}, None),
        ({"pyproject.toml": "[project]\nrequires-python = '>=3.9'"}, "3.13"),
        ({"pyproject.toml": "[project]\nrequires-python = '>=3.14,<4'"}, "3.14"),
        ({"pyproject.toml": "[project]\nrequires-python = '>=3.11.4,<3.12'"}, "3.11"),
        ({"pyproject.toml": "[project]\nrequires-python = 'new'"}, None),
        ({"pyproject.toml": "[tool.poetry.dependencies]\npython = '~3.12'"}, "3.12"),
        ({"pyproject.toml": "[tool.poetry.dependencies]\npython = '^3.10'"}, "3.13"),
        ({".python-version": "# ours\r\n3.10.14\r\n", "runtime.txt": "python-3.12.1"}, "3.10"),
        ({"runtime.txt": "python-3.12.1"}, "3.12"),
        ({"Pipfile": '[requires]\npython_version = "3.11"'}, "3.11"),
        ({"../.python-version": "3.14", "../uv.lock": "x"}, "3.14"),
        ({"../.python-version": "3.14"}, None),
    ],
)
def test_python(files, version):
    found = asked_versions.python(files.get)
    assert (found and found.version) == version


@pytest.mark.parametrize(
    ("wanted", "version"),
    [
        *(
            (">=18", "20"),
            (">=20.9.0", "20"),
            ("*", "20"),
            ("18 - 22", "20"),
            (">= 22", "24"),
            ("22.x", "22"),
        ),
        *(("^22.12.0 || >=26", "22"), (">=20.20", "24"), ("<20", "18"), ("22.11.0", "22"), ("~24.1", "24")),
    ],
)
def test_engines(wanted, version):
    assert (
        asked_versions.node({"package.json": json.dumps({"engines": {"node": wanted}})}.get).version
        == version
    )


@pytest.mark.parametrize(("text", "version"), [("v22.3.0\r\n", "22"), ("lts/jod", "22"), ("lts/*", "24")])
def test_nvmrc(text, version):
    assert asked_versions.node({".nvmrc": text}.get) == (version, ".nvmrc")
