"""One installation, from the wheel or from a Git URL, has the command, the collection and the examples."""

import os
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

from tests.support.controller import Controller, clone

MOST_BYTES = 150_000_000


@pytest.fixture(params=["wheel", "git"])
def user(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("u")
    with Controller(folder / "ann") as user:
        if request.param == "wheel":
            user.install_wheel(folder / "dist")
        else:
            user.install(clone(folder / "tandem"))
        yield user


def test_an_example_is_ready_to_deploy(user):
    installation = Path(user.program("tandem")).parents[1]
    size = sum(
        Path(place, name).lstat().st_size for place, _, names in os.walk(installation) for name in names
    )
    print(f"{size / 1e6:.0f} MB")
    assert size <= MOST_BYTES
    assert user.tandem("--version").shown.startswith(f"tandem {collection_version()}\n")
    answers = ("--name", "shop.example.org", "--hosts", "127.0.0.11")  # `tandem new` tries to log in
    assert "The inventory is valid" in user.tandem("new", "shop", "--example", "flask", *answers).shown
    user.folder = user.home / "shop"
    assert "notes:app" in user.tandem("config", "catalog").shown
    assert "primary" in user.tandem("docs", "PostgresNoPrimary").shown
