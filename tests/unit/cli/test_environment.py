"""`tandem` in any locale, with another version of the collection, and where something is missing."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

ROOT = Path(__file__).resolve().parents[3]
LOCALE = ("LANG", "LC_ALL", "LC_CTYPE")


@pytest.fixture
def tandem(tmp_path):
    """Run a command in an empty folder, with an empty home folder and no locale, and return its process."""

    def run(*words, **environment):
        kept = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", *LOCALE))}
        home = tmp_path / "home"
        home.mkdir(exist_ok=True)
        return subprocess.run(
            [sys.executable, "-m", "tandem_cli", *words],
            cwd=home,
            env=kept | {"HOME": str(home), "XDG_STATE_HOME": str(home)} | environment,
            capture_output=True,
            encoding="utf-8",
            check=False,
        )

    return run


@pytest.mark.parametrize("locale", [{}, {"LC_ALL": "C"}, {"LANG": "xx_XX.UTF-8"}])
def test_commands_work_in_any_locale(tandem, tmp_path, locale):
    inventory = tmp_path / "inventory.yml"
    inventory.write_text("platform: {hosts: {one: {platform_name: Zürich}}}")
    done = tandem("config", f"-i{inventory}", **locale)
    assert done.returncode == 2, done.stderr
    assert "platform_name: 'Zürich' is not a DNS label" in done.stderr


@pytest.fixture
def collection(tmp_path):
    """Install another version of the collection, and return the path of the collections."""

    def install(version):
        folder = tmp_path / "collections/ansible_collections/tandem/platform"
        folder.mkdir(parents=True)
        (folder / "MANIFEST.json").write_text(json.dumps({"collection_info": {"version": version}}))
        return str(tmp_path / "collections")

    return install


def test_the_version_names_the_commit(tandem):
    done = tandem("--version")
    assert done.stdout.splitlines()[0] == f"tandem {collection_version()}"
    assert str(ROOT) in done.stdout and not done.stderr


def test_another_copy_of_the_collection_is_noticed_and_not_used(tandem, collection, tmp_path):
    path, inventory = collection("0.0.7"), tmp_path / "inventory.yml"
    shown = tandem("--version", ANSIBLE_COLLECTIONS_PATH=path).stderr
    assert (
        f"{path}/ansible_collections/tandem/platform is another copy of tandem.platform, version 0.0.7"
        in shown
    )
    inventory.write_text("platform: {hosts: {one: {platform_name: A}}}")
    done = tandem("status", f"-i{inventory}", ANSIBLE_COLLECTIONS_PATH=path, LC_ALL="C.UTF-8")
    assert "platform_name: 'A' is not a DNS label" in done.stderr


def test_a_missing_inventory_is_an_error(tandem):
    done = tandem("deploy")
    assert done.returncode == 1
    assert "There is no inventory here. Next: cd" in done.stderr
