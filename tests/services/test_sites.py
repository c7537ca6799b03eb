"""A static site on the edges: deployed with the platform, replaced alone under load, and removed."""

import json
import shutil
import threading

import pytest

from tests.support.hosts import EDGES
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

NAME = "docs.tandem.test"
SITE = ROOT / "tests/e2e/apps/site"
ASSET = "/app.3f2a9c1b.js"


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """A copy of the site, which the tests change."""
    return shutil.copytree(SITE, tmp_path_factory.mktemp("site") / "site")


@pytest.fixture(scope="module")
def entries(folder, logs):
    """Deploy the site; the last test removes it."""
    entry = {"app": str(folder), "static": True, "hostnames": [NAME], "routes": ["/"]}
    found = json.dumps({"services_override": {"docs": entry}})
    early = playbook(
        "playbooks/deploy.yml", "-e", found, "-e", "service=docs", log=logs / "site-too-early.log"
    )
    assert early.rc != 0 and "new on this edge" in early.output, early.output[-4000:]
    run = playbook("site.yml", "-e", found, log=logs / "site-added.log")
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", "-e", found, log=logs / "site-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    return found


@pytest.fixture
def readers(lab, browser, entries):
    """A client for each edge."""
    clients = [browser(edge) for edge in lab.env()["edges"]]
    for client in clients:
        client.name = NAME
    return clients


def test_every_edge_serves_it(readers):
    for client in readers:
        assert "Start" in client.ask("GET", "/").text
        assert client.ask("GET", "/guide").headers["location"] == f"https://{NAME}/guide/"
        missing = client.ask("GET", "/nothing")
        assert missing.status == 404 and "Missing" in missing.text


def test_a_new_release_replaces_it_without_a_failed_request(readers, folder, entries):
    """Deleted pages disappear, and scripts stay for open pages."""
    statuses, stop = set(), threading.Event()

    def read():
        while not stop.is_set():
            statuses.add(readers[0].ask("GET", "/").status)

    (folder / "index.html").write_text("<!doctype html><title>Site</title><p>Second</p>\n")
    (folder / "guide/index.html").unlink()
    (folder / ASSET[1:]).unlink()
    reader = threading.Thread(target=read)
    reader.start()
    try:
        run = playbook("playbooks/deploy.yml", "-e", entries, "-e", "service=docs")
    finally:
        stop.set()
        reader.join()
    assert run.rc == 0, run.output[-4000:]
    assert statuses == {200}
    for client in readers:
        assert "Second" in client.ask("GET", "/").text
        assert client.ask("GET", "/guide/").status == 404
        assert client.ask("GET", ASSET).status == 200


def test_commands_for_processes_name_the_fix(entries):
    listed = playbook("playbooks/service.yml", "-e", entries, "-e", "verb=ps")
    assert listed.rc == 0 and "Static sites, which have no instances: docs" in listed.output
    for name, options in (
        ("service", ["verb=restart"]),
        ("rollback", []),
        ("run", ["command=ls"]),
    ):
        variables = [word for item in ("service=docs", *options) for word in ("-e", item)]
        run = playbook(f"playbooks/{name}.yml", "-e", entries, *variables)
        assert run.rc != 0 and "docs is a static site" in run.output, run.output[-4000:]


def test_a_removed_site_leaves_nothing(lab, readers, logs):
    run = playbook("site.yml", log=logs / "site-removed.log")
    assert run.rc == 0, run.output[-4000:]
    for client in readers:
        assert client.ask("GET", "/").status != 200
    for host in EDGES:
        left = lab.run(host, ["ls", "/var/lib/tandem/sites", "/var/lib/tandem/static-sets"]).stdout
        assert "docs" not in left
