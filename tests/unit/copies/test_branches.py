"""The code of a preview is that of its branch, whatever is checked out and however it is named."""

import subprocess
import threading
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources import branches
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.branches import BranchError

NAMES = ["feature/cart", "корзина", "$(touch${IFS}hacked)", "{{x}}", "-x", "a;b", "--upload-pack=touch"]


def folder_of(project, branch, place):
    return branches.folder_of(project, branch, place, Sandbox.find(branch=True))


@pytest.fixture
def git(tmp_path):
    """Run git in a repository with the project `shop` and a commit on `main`."""
    folder = tmp_path / "repository"
    (folder / "shop").mkdir(parents=True)

    def run(*words):
        person = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
        done = subprocess.run(
            ["git", "-C", folder, *person, *words], check=True, capture_output=True, text=True
        )
        return done.stdout.strip()

    def commit(text):
        (folder / "shop" / "version").write_text(text)
        run("add", "-A")
        run("commit", "-qm", text)
        return run("rev-parse", "HEAD")

    run("init", "-q", "-b", "main")
    commit("main")
    run.folder, run.commit = folder / "shop", commit
    return run


@pytest.mark.parametrize("name", NAMES)
def test_a_branch_is_checked_out_elsewhere(git, tmp_path, name):
    git("checkout", "-q", "--detach")
    git("update-ref", f"refs/heads/{name}", git.commit("branch"))
    git("checkout", "-q", "main")
    found = folder_of(git.folder, name, tmp_path / "tree")
    assert (found / "version").read_text() == "branch"
    assert (git.folder / "version").read_text() == "main"
    assert not list(tmp_path.rglob("hacked"))


def test_the_present_branch_is_used_with_its_changes(git, tmp_path):
    (git.folder / "version").write_text("changed")
    assert folder_of(git.folder, "main", tmp_path / "tree") == git.folder


def test_a_remote_branch_with_further_commits_is_newer(git, tmp_path):
    git("branch", "cart")
    git("checkout", "-q", "--detach")
    git("update-ref", "refs/remotes/origin/cart", git.commit("pushed"))
    git("checkout", "-q", "main")
    assert (folder_of(git.folder, "cart", tmp_path / "one") / "version").read_text() == "pushed"
    git("checkout", "-q", "cart")
    git.commit("own")
    git("checkout", "-q", "main")
    assert (folder_of(git.folder, "cart", tmp_path / "two") / "version").read_text() == "own"


def test_what_is_missing_is_named(git, tmp_path):
    with pytest.raises(BranchError, match=r"does not have this branch\. Next: git fetch origin"):
        folder_of(git.folder, "other", tmp_path / "tree")
    (tmp_path / "plain").mkdir()
    with pytest.raises(BranchError, match="in no Git repository"):
        folder_of(tmp_path / "plain", "main", tmp_path / "tree")


@pytest.fixture
def server(git, tmp_path, monkeypatch):
    """Serve a clone of the repository as `theme`, and return the address of the server."""
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    git("clone", "-q", "--bare", ".", tmp_path / "served/theme")
    git("-C", tmp_path / "served/theme", "update-server-info")
    with HTTPServer(
        ("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path / "served")
    ) as web:
        threading.Thread(target=web.serve_forever, args=[0.01]).start()
        yield f"http://127.0.0.1:{web.server_port}"
        web.shutdown()


def add_submodules(git, urls):
    """Create the branch `cart` with submodules, by path."""
    first = git("rev-parse", "HEAD")
    git("checkout", "-qb", "cart")
    for path, url in urls.items():
        git("update-index", "--add", "--cacheinfo", f"160000,{first},{path}")
        for key, value in (("path", path), ("url", url)):
            git("config", "-f", ".gitmodules", f"submodule.{path}.{key}", value)
    git("add", ".gitmodules")
    git("commit", "-qm", "submodules")
    git("checkout", "-q", "main")


def test_a_branch_has_its_submodules_and_changes_no_settings(git, server, tmp_path):
    git("remote", "add", "origin", f"{server}/shop")
    add_submodules(git, {"shop/theme": "../theme", "library": f"{server}/theme"})
    settings = git("config", "--local", "--list")
    found = folder_of(git.folder, "cart", tmp_path / "tree")
    assert (found / "theme/shop/version").read_text() == "main"
    assert (found.parent / "library/shop/version").read_text() == "main"
    assert git("config", "--local", "--list") == settings


def test_a_missing_submodule_beside_the_project_stops_nothing(git, server, tmp_path):
    add_submodules(git, {"shop/theme": f"{server}/theme", "manual": f"{server}/gone"})
    assert (folder_of(git.folder, "cart", tmp_path / "tree") / "theme/shop/version").exists()


@pytest.mark.parametrize("url", ["{server}/gone", "{folder}/served/theme"])
def test_a_submodule_comes_from_a_server_or_is_named(git, server, tmp_path, monkeypatch, url):
    monkeypatch.setenv("GIT_ALLOW_PROTOCOL", "file:http")
    add_submodules(git, {"shop/theme": url.format(server=server, folder=tmp_path)})
    with pytest.raises(BranchError, match=r"(?s)submodules.*shop/theme.*Next: "):
        folder_of(git.folder, "cart", tmp_path / "tree")
