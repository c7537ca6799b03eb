"""A copy for staging with data, and previews of branches: from several controllers, until they expire."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tandem_cli.scaffold import catalog
from tests.support.branches import add_branch, commit
from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import INVENTORY, ROOT, playbook

pytestmark = pytest.mark.full

NAME = "notes.tandem.test"
CART, OTHER = "feature/Корзина-{{x}}", "fix/$(id)"
REPLACE = "update note set text = 'Note ' || id;"
CONNECT = "import socket; socket.create_connection(('127.0.0.1', 6200))"  # the original
CATALOG = "group_vars/all/services.yml"


class Controller:
    """A folder with the inventory, its secrets and a checkout of the application."""

    def __init__(self, folder: Path, repository: Path, **keys):
        self.folder = folder
        shutil.copytree(INVENTORY, folder / "inventory", ignore=shutil.ignore_patterns(".secrets"))
        shutil.copytree(f"{INVENTORY}/.secrets", folder / "secrets")
        subprocess.run(["git", "clone", "-q", repository, folder / "notes"], check=True)
        entry = yaml.safe_load((ROOT / "examples/flask/services.yml").read_text())["services"]["notes"]
        entry |= {"app": str(folder / "notes"), "port": 6200, "hostnames": [NAME], "instances": 1} | keys
        file = folder / "inventory" / CATALOG
        file.write_text(catalog.add(file.read_text(), f"notes: {json.dumps(entry)}\n"))
        variables = {
            "platform_project_dir": str(ROOT),
            "platform_secrets_dir": str(folder / "secrets"),
            "platform_previews": {"wildcard": "*.preview.tandem.test"},
        }
        (folder / "inventory/group_vars/all/zz.yml").write_text(json.dumps(variables))

    def start(self, command, *words):
        """Start a command of `tandem`. The option comes first: `run` passes the last words on."""
        return subprocess.Popen(
            [Path(sys.executable).with_name("tandem"), command, "-i", "inventory", *words],
            cwd=self.folder,
            env={**os.environ, "ANSIBLE_CONFIG": f"{ROOT}/ansible.cfg"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def tandem(self, *words, code=0):
        """Run a command of `tandem`, and return its output."""
        process = self.start(*words)
        output, _ = process.communicate(timeout=900)
        assert process.returncode == code, output[-4000:]
        return output


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    """Return a repository with the example and two branches, each with an answer of its own."""
    folder = tmp_path_factory.mktemp("origin") / "notes"
    shutil.copytree(ROOT / "examples/flask", folder)

    commit(folder, {})
    code = (folder / "notes.py").read_text()
    for branch, text in ((CART, "cart"), (OTHER, "other")):
        add_branch(
            folder, branch, {"notes.py": code.replace("return [text for", f'return ["{text}"] + [text for')}
        )
    return folder


@pytest.fixture(scope="module")
def team(lab, repository, tmp_path_factory, logs):
    """Two controllers; the first one has deployed the application. Afterwards the platform is as it was."""
    ann, bob = (Controller(tmp_path_factory.mktemp(name), repository) for name in ("ann", "bob"))
    ann.tandem("deploy")
    yield ann, bob
    names = [line.split()[0] for line in bob.tandem("preview").splitlines()[1:] if "://" in line]
    assert not names, "each test removes its previews"
    run = playbook("site.yml", log=logs / "copy-removed.log")
    assert run.rc == 0, run.output[-4000:]


@pytest.fixture(scope="module")
def ask(lab):
    """Request notes at a name on the first edge; return the status, and the notes."""

    def ask(name, *options):
        edge = lab.env()["edges"][0]
        command = ["curl", "-sSk", "--max-time", "20", "--resolve", f"{name}:443:{edge}"]
        url = f"https://{name}/notes/"
        answer = lab.run("world", [*command, "-w", "\n%{http_code}", *options, url]).stdout
        text, _, status = answer.rpartition("\n")
        return int(status), json.loads(text) if text.startswith("[") else text

    return ask


def databases(lab):
    return psql(lab, primary(lab), "select datname from pg_database").split()


def test_a_copy_has_the_data_without_personal_values(lab, team, ask):
    ann, _ = team
    body = ["-H", "Content-Type: application/json", "-d", '{"text": "Anna, +7 900 000-00-00"}']
    assert ask(NAME, *body)[0] == 201
    hook = ann.folder / "replace.sql"
    hook.write_text(REPLACE)
    ann.tandem("copy", "notes", "staging", "--data", "--hook", str(hook), "--allow-from", "192.0.2.9")
    ann.tandem("deploy")
    assert ask(f"staging.{NAME}")[0] == 403
    assert "ConnectionRefusedError" in ann.tandem("run", "notes-staging", "python", "-c", CONNECT, code=2)
    assert "{{ 6 * 7 }}" in ann.tandem("run", "notes-staging", "python", "-c", "print('{{ 6 * 7 }}')")
    file = ann.folder / "inventory" / CATALOG
    file.write_text(file.read_text().replace("192.0.2.9/32", "0.0.0.0/0"))
    ann.tandem("deploy")
    assert ask(f"staging.{NAME}") == (200, ["Note 1"])
    assert ask(NAME) == (200, ["Anna, +7 900 000-00-00"])
    # Again, while both run; a hook that fails changes nothing.
    assert ask(f"staging.{NAME}", *body)[0] == 201
    hook.write_text("update note set text = 1 / 0;")
    assert "No copy of the data stays" in ann.tandem(
        "copy", "notes", "staging", "--data", "--hook", str(hook), code=2
    )
    assert ask(f"staging.{NAME}")[1][1:] == ["Anna, +7 900 000-00-00"]
    hook.write_text(REPLACE)
    ann.tandem("copy", "notes", "staging", "--data", "--hook", str(hook))
    assert ask(f"staging.{NAME}") == (200, ["Note 1"])
    assert "tandem_copy" not in databases(lab)


def test_previews_of_two_pipelines_at_the_same_time(team, ask):
    ann, bob = team
    text = (ann.folder / "inventory" / CATALOG).read_text()
    (bob.folder / "inventory" / CATALOG).write_text(text.replace(str(ann.folder), str(bob.folder)))
    running = [
        controller.start("preview", branch, "--service", "notes")
        for controller, branch in ((ann, CART), (bob, OTHER))
    ]
    outputs = [process.communicate(timeout=900)[0] for process in running]
    assert [process.returncode for process in running] == [0, 0], "\n".join(outputs)[-6000:]
    urls = [re.search(r"https://(\S+?)/notes/", output)[1] for output in outputs]
    assert urls == ["feature-x.preview.tandem.test", "fix-id.preview.tandem.test"]
    assert [ask(url) for url in urls] == [(200, ["cart"]), (200, ["other"])]
    listed = bob.tandem("preview")
    assert all(branch in listed for branch in (CART, OTHER))


def test_a_deployment_from_a_controller_without_the_branch_keeps_previews(team, ask):
    _, bob = team
    subprocess.run(["git", "-C", bob.folder / "notes", "remote", "remove", "origin"], check=True)
    run = playbook("site.yml", inventory=str(bob.folder / "inventory"))
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", inventory=str(bob.folder / "inventory"))
    assert not again.hosts_changed, again.changed_tasks()
    assert ask("feature-x.preview.tandem.test") == (200, ["cart"])


def test_a_removed_preview_leaves_nothing_and_takes_nothing(lab, team, ask):
    ann, bob = team
    before = set(databases(lab))
    bob.tandem("preview", CART, "--remove")
    (gone,) = before - set(databases(lab))
    assert re.fullmatch(r"pr_.*_[0-9a-f]{6}", gone)
    assert ask("feature-x.preview.tandem.test")[0] != 200
    assert ask("fix-id.preview.tandem.test") == (200, ["other"])
    assert ask(NAME)[0] == ask(f"staging.{NAME}")[0] == 200
    # An expired one ends with the next deployment.
    ann.tandem("preview", OTHER, "--service", "notes", "--expires", "0.00001")
    ann.tandem("deploy")
    assert not [name for name in databases(lab) if name.startswith("pr_")]
    for host in APP_HOSTS:
        left = "ls -d /etc/tandem/services/pr-* /var/log/journal/*.pr-*; getent passwd | grep svc-pr-"
        assert not lab.run(host, left).stdout
