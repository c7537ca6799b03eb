"""A preview from before the upgrade keeps its code and its data, gets a new commit, and is removed."""

import json
import shutil
from dataclasses import replace

import pytest

from tests.support.branches import add_branch, commit, git
from tests.support.cluster import primary, psql
from tests.support.shop import visitor

pytestmark = pytest.mark.format2

BRANCH, NAME = "feature/cart", "feature-cart.preview.tandem.test"
OPTIONS = (BRANCH, "--service", "notes")


def configure(lab, earlier, stack):
    app = shutil.copytree(earlier.checkout / "examples/flask", earlier.checkout / "notes")
    commit(app, {})
    add_branch(app, BRANCH, code(earlier, "first"))
    entry = {"app": str(app), "hosts": "app", "port": 6200, "routes": ["/notes/"], "wsgi": "notes:app"}
    return {
        "services_override": {"notes": {**entry, "database": {"migrate": ["notes-migrate"], "pool": 1}}},
        "platform_previews": {"wildcard": "*.preview.tandem.test"},
    }


def code(earlier, text):
    """The example, with this text before the notes."""
    original = (earlier.checkout / "examples/flask/notes.py").read_text()
    return {"notes.py": original.replace("return [text for", f'return ["{text}"] + [text for')}


def ask(lab, *request):
    return replace(visitor(lab, lab.env()["edges"][0]), name=NAME).ask(*request)


def store(lab, earlier):
    earlier.tandem("preview", *OPTIONS)
    assert ask(lab, "POST", "/notes/", {"text": "precious"}).status == 201


def test_it_runs_and_is_listed(lab, present):
    assert json.loads(ask(lab, "GET", "/notes/").text) == ["first", "precious"]
    assert NAME in present.tandem("preview")


def test_a_new_commit_finds_its_data(lab, earlier, present):
    git(earlier.checkout / "notes", "checkout", "-q", BRANCH)
    commit(earlier.checkout / "notes", code(earlier, "second"))
    git(earlier.checkout / "notes", "checkout", "-q", "main")
    present.tandem("preview", *OPTIONS)
    assert json.loads(ask(lab, "GET", "/notes/").text) == ["second", "precious"]


def test_it_is_removed_with_its_database_and_its_secrets(lab, present):
    present.tandem("preview", *OPTIONS, "--remove")
    present.play("site", "--tags=base")
    assert "pr_" not in psql(lab, primary(lab), "select datname from pg_database")
    assert not [path for path in (present.inventory / ".secrets").glob("[!.]*/**/*") if "pr_" in path.name]
