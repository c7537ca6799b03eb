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

from tests.support import redis
from tests.support.branches import add_branch, commit
from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.playbook import INVENTORY, ROOT, playbook

pytestmark = pytest.mark.lab("small")

NAME = "notes.tandem.test"
CART, OTHER = "feature/Корзина-{{x}}", "fix/$(id)"
REPLACE = "update note set text = 'Note ' || id;"
CONNECT = "import socket; socket.create_connection(('127.0.0.1', 5000))"  # the original
CATALOG = "group_vars/all/services.yml"


class Controller:
    """A folder with the inventory, its secrets and a checkout of the application."""

    def __init__(self, folder: Path, repository: Path):
        self.folder = folder
        shutil.copytree(INVENTORY, folder / "inventory", ignore=shutil.ignore_patterns(".secrets"))
        shutil.copytree(f"{INVENTORY}/.secrets", folder / "secrets")
        subprocess.run(["git", "clone", "-q", repository, folder / "notes"], check=True)
        file = folder / "inventory" / CATALOG
        catalog = yaml.safe_load(file.read_text())
        keys = {"hostnames": [NAME], "routes": ["/notes/"], "instances": 1, "redis": True}
        catalog["services"]["notes"] |= {"app": str(folder / "notes"), **keys}
        file.write_text(yaml.safe_dump(catalog))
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
def team(repository, tmp_path_factory):
    """Two controllers."""
    return [Controller(tmp_path_factory.mktemp(name), repository) for name in ("ann", "bob")]


@pytest.fixture(scope="module")
def ask(lab):
    """Request notes at a name on the first edge; return the status, and the notes."""

    def ask(name, *options, client="world"):
        edge = lab.env()["edges"][0]
        command = ["curl", "-sSk", "--max-time", "20", "--resolve", f"{name}:443:{edge}"]
        url = f"https://{name}/notes/"
        answer = lab.run(client, [*command, "-w", "\n%{http_code}", *options, url]).stdout
        text, _, status = answer.rpartition("\n")
        return int(status), json.loads(text) if text.startswith("[") else text

    return ask


def ask_redis(lab, service, command):
    """Return the reply to a command, with the address and as the user of a service."""
    url = redis.url_of(lab, APP_HOSTS[0], f"pgrep -o -u svc-{service}")
    # valkey-cli takes the empty name for a user.
    words = ["valkey-cli", "-u", url.replace("//:", "//"), *command.split()]
    return lab.run(APP_HOSTS[0], words, user=f"svc-{service}", check=True).stdout.strip()


def databases(lab):
    return psql(lab, primary(lab), "select datname from pg_database").split()


def test_a_copy_has_the_data_without_personal_values(lab, public_name, team, ask):
    ann, _ = team
    body = ["-H", "Content-Type: application/json", "-d", '{"text": "Anna, +7 900 000-00-00"}']
    psql(lab, primary(lab), "truncate note restart identity", "notes")
    assert ask(public_name, *body)[0] == 201
    hook = ann.folder / "replace.sql"
    hook.write_text(REPLACE)
    copy = ("copy", "notes", "staging", "--data", "--hook", str(hook))
    ann.tandem(*copy, "--allow-from", lab.env()["hosts"]["world"]["address"])
    ann.tandem("deploy")
    assert ask(f"staging.{NAME}") == (200, ["Note 1"])
    assert ask(f"staging.{NAME}", client=WITNESS)[0] == 403
    assert ask(NAME) == (200, ["Anna, +7 900 000-00-00"])
    shown = ann.tandem("run", "notes-staging", "python", "-c", f"print('{{{{ 6 * 7 }}}}'); {CONNECT}", code=2)
    assert "ConnectionRefusedError" in shown and "{{ 6 * 7 }}" in shown
    # Again, while both run.
    assert ask(f"staging.{NAME}", *body)[0] == 201
    ann.tandem(*copy)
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


def test_each_has_a_redis_of_its_own(lab):
    names = lab.run(DATA_HOSTS[0], "ls /var/lib/tandem-redis").stdout.split()
    redis.wait_synced(lab)
    assert [ask_redis(lab, name, "INCR visits") for name in names] == ["1"] * 4


def test_a_controller_without_the_branches_keeps_previews_until_they_expire(lab, team, ask):
    ann, bob = team
    before = set(databases(lab))
    ann.tandem("preview", OTHER, "--service", "notes", "--expires", "0.00001")
    subprocess.run(["git", "-C", bob.folder / "notes", "remote", "remove", "origin"], check=True)
    bob.tandem("deploy")
    (gone,) = before - set(databases(lab))
    assert re.fullmatch(r"pr_.*_[0-9a-f]{6}", gone)
    assert ask("fix-id.preview.tandem.test")[0] != 200
    assert ask("feature-x.preview.tandem.test") == (200, ["cart"])
    again = playbook("site.yml", inventory=str(bob.folder / "inventory"))
    assert again.rc == 0 and not again.hosts_changed, again.changed_tasks()


def test_a_removed_preview_leaves_nothing_and_takes_nothing(lab, team, ask):
    _, bob = team
    bob.tandem("preview", CART, "--remove")
    assert ask("feature-x.preview.tandem.test")[0] != 200
    assert not [name for name in databases(lab) if name.startswith("pr_")]
    for host in APP_HOSTS:
        left = "ls -d /etc/tandem/services/pr-* /var/log/journal/*.pr-*; getent passwd | grep svc-pr-"
        assert not lab.run(host, left).stdout
    for host in DATA_HOSTS:
        assert "pr-" not in lab.run(host, "ls /var/lib/tandem-redis /etc/tandem/redis", check=True).stdout
    assert ask(NAME)[0] == ask(f"staging.{NAME}")[0] == 200
    assert [ask_redis(lab, name, "GET visits") for name in ("notes", "notes-staging")] == ["1"] * 2
