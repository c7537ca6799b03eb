"""One installation, from the wheel or from a Git URL, has the command, the collection and the examples."""

import os
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

from tests.support.code_blocks import code_blocks
from tests.support.controller import CLONE, Controller, clone

MOST_BYTES = 150_000_000
CONSOLE_BYTES = 50_000_000
PAGES = """
from tandem_cli.console import boards, server
guard = server.Guard()
client = server.create_app(None, guard).test_client()
print(*(client.get(f"/{guard.token}/{path}").status_code for path in ("", "static/main.js", "plotly.js")))
print(len(boards.load([])))
"""


@pytest.fixture
def user(tmp_path_factory):
    """A computer with an installation from the wheel, whose SSH reaches no host."""
    folder = tmp_path_factory.mktemp("u")
    with Controller(folder / "ann") as user:
        (user.home / ".ssh/config").write_text("ProxyCommand false\n")
        user.install_wheel(folder / "dist")
        yield user


def size(user):
    installation = Path(user.program("tandem")).parents[1]
    found = sum(
        Path(place, name).lstat().st_size for place, _, names in os.walk(installation) for name in names
    )
    print(f"{found / 1e6:.0f} MB")
    return found


def test_the_extra_adds_the_console(tmp_path_factory):
    folder = tmp_path_factory.mktemp("u")
    install = code_blocks("docs/how-to/console.md", "See the platform in a browser")[0].splitlines()[0]
    with Controller(folder / "ann") as user:
        user.run("bash", "-ec", install.replace(CLONE, str(clone(folder / "tandem"))))
        assert size(user) <= MOST_BYTES + CONSOLE_BYTES
        assert "There is no inventory here" in user.tandem("console", check=False).shown
        assert user.run(user.program("python"), "-c", PAGES).shown.split() == ["200", "200", "200", "9"]


def test_an_example_is_ready_to_deploy(user):
    assert size(user) <= MOST_BYTES
    assert "tandem-platform[console]" in user.tandem("console", check=False).shown
    assert user.tandem("--version").shown.startswith(f"tandem {collection_version()}\n")
    answers = ("--name", "shop.example.org", "--hosts", "127.0.0.11")
    assert "The inventory is valid" in user.tandem("new", "shop", "--example", "flask", *answers).shown
    user.folder = user.home / "shop"
    assert "notes:app" in user.tandem("config", "catalog").shown
    assert "primary" in user.tandem("docs", "PostgresNoPrimary").shown
