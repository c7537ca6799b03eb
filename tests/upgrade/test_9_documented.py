"""A platform with the documentation's examples and further keys, and an encrypted secret store, is upgraded."""

import json
import os
import shutil
from pathlib import Path

import pytest

from tests.support.cluster import primary, psql
from tests.support.playbook import ROOT
from tests.support.shop import Browser
from tests.support.versions import Version, installed_releases
from tests.upgrade.test_6_messages import wait

FILES = Path(__file__).parent / "documented"
TASKS = 20


@pytest.fixture(scope="module")
def inventory(lab, project, tmp_path_factory):
    """New hosts, and an inventory for them; its secrets are encrypted with ansible-vault."""
    lab.reset(with_packages=True)
    folder = project / "inventories/documented"
    variables = folder / "group_vars/all"
    variables.mkdir(parents=True)
    shutil.copy(project / "inventories/lab/hosts.yml", folder)
    for file in (project / "inventories/lab/group_vars/all/connection.yml", *FILES.iterdir()):
        shutil.copy(file, variables)
    password = tmp_path_factory.mktemp("vault") / "password"
    password.write_text("a password for the store")
    os.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = str(password)
    yield folder
    del os.environ["ANSIBLE_VAULT_PASSWORD_FILE"]


@pytest.fixture(scope="module")
def present(lab, project, inventory):
    """This version, after the earlier one has deployed and users have stored data."""
    earlier = Version(project, inventory)
    run = earlier.play("site")
    print(f"deployed in {run.seconds:.0f} s")
    for path in ("/notes/", "/guestbook/"):
        assert site(lab, inventory).ask("POST", path, {"text": "precious"}).status == 201
    earlier.tandem("stop", "tasks")
    earlier.tandem("run", "tasks", "tasks", "send", "0", str(TASKS))
    version, before = Version(ROOT, inventory), installed_releases(lab)
    run = version.play("site")
    print(f"upgraded in {run.seconds:.0f} s")
    assert installed_releases(lab) == before
    return version


def site(lab, inventory, name="shop.example.org"):
    """A browser that trusts the platform's certificates."""
    browser = Browser(lab, lab.env()["edges"][0], name)
    browser.trust((inventory / ".secrets/ca/ca.pem").read_text())
    return browser


@pytest.mark.parametrize("path", ["/notes/", "/guestbook/"])
def test_stored_texts_are_shown(lab, present, path):
    assert "precious" in json.loads(site(lab, present.inventory).ask("GET", path).text)


def test_a_name_of_its_own_and_its_redirect(lab, present):
    wiki = site(lab, present.inventory, "wiki.example.org")
    assert wiki.ask("GET", "/app/a").json()["path"] == "/a"
    assert site(lab, present.inventory, "www.wiki.example.org").ask("GET", "/app/a").status == 308


def test_waiting_tasks_are_done(lab, present):
    """They waited in the service's own virtual host."""
    count = "select count(*) from numbers"
    wait(lambda: psql(lab, primary(lab), count, "tasks") == str(TASKS), 60)


def test_a_second_run_changes_nothing(present):
    again = present.play("site")
    assert again.hosts_changed == {}, again.changed_tasks()
