"""The collection's archive works without this checkout, and passes the checks of Galaxy."""

import os
import re
import subprocess
from importlib.metadata import version
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

from tools import release

ROOT = Path(__file__).resolve().parents[2]
IMPORTER = "galaxy-importer==0.4.44"


@pytest.fixture(scope="module")
def run(tmp_path_factory):
    """Run a command in a new folder, whose `collections` is the only place for collections: Tandem needs no other."""
    folder = tmp_path_factory.mktemp("archive")
    (folder / "ansible.cfg").write_text(
        "[defaults]\ncollections_path = collections\ncollections_scan_sys_path = false\n"
    )
    # `tandem new` tries to log in to the hosts.
    (folder / "bin").mkdir()
    (folder / "bin/ssh").write_text("#!/bin/sh\nexit 255\n")
    (folder / "bin/ssh").chmod(0o755)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "PATH": f"{folder}/bin:{ROOT}/.venv/bin:{os.environ['PATH']}",
    }

    def call(*command):
        done = subprocess.run(
            command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        assert done.returncode == 0, done.stdout[-4000:]
        return done.stdout

    release.build(ROOT, collection_version(), folder / "dist")
    (archive,) = folder.glob("dist/*.tar.gz")
    return call, str(archive)


def test_the_archive_deploys_an_inventory_elsewhere(run):
    """Validation derives everything from the inventory; the syntax check loads all playbooks and roles."""
    call, archive = run
    call("ansible-galaxy", "collection", "install", "-p", "collections", archive)
    addresses = "127.0.0.11 127.0.0.12 127.0.0.13"
    options = ("--name", "shop.example.org", "--hosts", addresses, "--app", "", "--observability")
    call("tandem", "new", "shop", *options)
    playbooks = [f"tandem.platform.{path.stem}" for path in sorted((ROOT / "playbooks").glob("*.yml"))]
    call("ansible-playbook", "-i", "shop/inventory", "--syntax-check", *playbooks)
    call("ansible-playbook", "-i", "shop/inventory", "tandem.platform.validate")


def test_galaxy_accepts_the_archive(run, tmp_path):
    """The importer ends ansible-lint after 180 s, which two cores miss. `make lint` runs the same profile."""
    call, archive = run
    (tmp_path / "importer.cfg").write_text("[galaxy-importer]\nRUN_ANSIBLE_LINT = False\n")
    tool = ("uv", "tool", "run", "--from", IMPORTER, "--with", f"ansible-core=={version('ansible-core')}")
    output = call(
        "env",
        f"GALAXY_IMPORTER_CONFIG={tmp_path}/importer.cfg",
        *tool,
        "python",
        "-m",
        "galaxy_importer.main",
        archive,
    )
    assert "completed successfully" in output
    assert not re.findall(r"^(?:ERROR|WARNING).*", output, re.MULTILINE), output[-4000:]
