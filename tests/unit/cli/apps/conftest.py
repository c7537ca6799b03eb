"""Read a project, and validate the entry that `tandem new` would write for it."""

import copy
import json
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import Inputs, derive
from ansible_collections.tandem.platform.plugins.plugin_utils.model.project_files import ControllerFiles

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.apps import writing
from tandem_cli.scaffold.apps.application import SERVICE
from tandem_cli.scaffold.apps.reading import read_application
from tests.support.projects import write
from tests.unit.derive.conftest import GROUPS, HOSTS, PLATFORM

FLASK = "from flask import Flask\napp = Flask(__name__)\n"
SERVER = "require('http').createServer().listen(process.env.PORT)\n"


def locked(*packages):
    """Return a lock with packages such as `flask` and `sqlalchemy==1.4`."""
    return {"requirements.lock": "".join(f"{name}{'==9' * ('=' not in name)}\n" for name in packages)}


def npm(*dependencies, development=(), **package):
    """Return a package.json with its lock."""
    package["dependencies"] = dict.fromkeys(dependencies, "1")
    package["devDependencies"] = dict.fromkeys(development, "1")
    return {"package.json": json.dumps(package), "package-lock.json": "{}"}


@dataclass
class Result:
    text: str
    entries: dict
    notes: str
    files: dict

    @property
    def keys(self):
        return next(iter(self.entries.values()))

    @property
    def todos(self):
        return [line.partition("# TODO: ")[2] for line in self.text.splitlines() if "# TODO: " in line]

    def has(self, **keys):
        assert {key: self.keys.get(key) for key in keys} == keys
        return self

    def asks(self, *texts):
        """Assert that there is one TODO for each text, and no other one."""
        assert len(self.todos) == len(texts) and all(text in str(self.todos) for text in texts), self.todos
        return self


def result_of(path, folder, known=None, hostname=""):
    app = read_application(path, platform=folder)
    text = writing.new_entry(app, catalog.Platform(folder, "shop.example.org", known or {}), hostname)
    entries = catalog.read(catalog.add("services:\n", text.replace("!unsafe ", "")))
    files = {writing.filled(name, {SERVICE: app.name}): one for name, one in app.files.items()}
    return Result(text, entries, "\n".join(one.text for one in app.remarks if not one.is_todo), files)


def derived(result, folder):
    write(folder, result.files)
    platform = copy.deepcopy(PLATFORM) | {"platform_project_dir": str(folder)}
    platform["platform_postgres"].pop("parameters")
    inputs = Inputs(platform, result.entries, {}, GROUPS | {"app": GROUPS["edge"]}, HOSTS)
    return derive(inputs, ControllerFiles(lambda path: Path(path).read_text()))


@pytest.fixture
def read(tmp_path):
    """Write the files of a project, and return what is made of it. Its entry must be valid."""

    def found(*files, path=""):
        project = write(tmp_path / "My Shop", {name: text for one in files for name, text in one.items()})
        result = result_of(project / path, tmp_path / "platform")
        assert derived(result, tmp_path / "platform").problems == []
        return result

    return found
