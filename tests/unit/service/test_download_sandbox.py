"""What downloads and builds reach: with real pip, uv, npm and git, dummy keys, and listeners of the test."""

import hashlib
import json
import os
import shutil
import socket
import sys
import sysconfig
import tempfile
from contextlib import ExitStack
from pathlib import Path

import pytest
from ansible import constants
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.node import node_tools, npm
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python import pip, uv
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources import git as own_git
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.requirements_lock import Commit, Pin
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import recovery_keys

from tests.support.branches import commit, node_project, running_registry, write

KEYS = [".config/tandem/recovery-keys/shop", "shop/.secrets/key", "vault-password"]
LOGINS = [".ssh/id", ".netrc"]
PROBE = """
import json, os, socket, sys
def reaches(name):
    try:
        if name.endswith(".socket"):
            return socket.socket(socket.AF_UNIX).connect(name) is None
        return bool(open(name).read())
    except OSError:
        return False
os.chdir(os.environ["HOME"])
print(json.dumps([name for name in sys.argv[1:] if name in os.environ or reaches(name)]))
"""


@pytest.fixture
def home(monkeypatch):
    """A home folder with dummy keys. Not in /tmp, which no build sees."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        folder = write(Path(name, "home"), dict.fromkeys([*KEYS, *LOGINS], "# dummy-file"))
        monkeypatch.setenv("HOME", str(folder))
        monkeypatch.delenv("XDG_CONFIG_HOME", raising=False)
        monkeypatch.setenv("TANDEM_RECOVERY_KEY", "dummy-key")
        monkeypatch.setenv("TOKEN", "dummy-token")
        monkeypatch.setattr(constants, "DEFAULT_VAULT_IDENTITY_LIST", [f"shop@{folder}/vault-password"])
        yield folder


@pytest.fixture
def registry():
    with running_registry() as server:
        yield server


@pytest.fixture(scope="session")
def tools(tmp_path_factory):
    """A cache with npm 10, which runs `prepare` despite --ignore-scripts, and pnpm."""
    cache = Cache(tmp_path_factory.mktemp("tools"))
    return node_tools.of_npm().program("npm", cache), node_tools.of_pnpm(10).program("pnpm", cache)


@pytest.mark.parametrize(
    ("reads", "branch", "download", "expected"),
    [
        (None, False, False, {".netrc", "../other", "TOKEN"}),
        ([], False, False, set()),
        (["~/", "TOKEN", "TANDEM_RECOVERY_KEY"], False, False, {".netrc", "TOKEN"}),
        (None, True, True, set()),
        (None, False, True, {*LOGINS, "../other", "TOKEN", "agent.socket"}),
        ([], False, True, {*LOGINS, "../other", "TOKEN", "agent.socket"}),
    ],
)
def test_what_a_tool_reaches(home, monkeypatch, reads, branch, download, expected):
    write(home, {"../other": "text", ".ansible/tmp/run/log": ""})
    with ExitStack() as stack:
        # As Ansible's channel, by a relative name, and as a master of SSH, which renames its socket.
        monkeypatch.chdir(home / ".ansible/tmp/run")
        for name in ("channel.socket", f"{home}/agent.socket", f"{home}/master.socket.0123456789abcdef"):
            listener = stack.enter_context(socket.socket(socket.AF_UNIX))
            listener.bind(name)
            listener.listen()
        (home / "master.socket.0123456789abcdef").rename(home / "master.socket")
        sockets = [".ansible/tmp/run/channel.socket", "agent.socket", "master.socket"]
        sandbox = Sandbox.find(str(home / "shop/.secrets"), reads, branch)
        names = [*KEYS, *LOGINS, "../other", *sockets, "TOKEN", "TANDEM_RECOVERY_KEY"]
        done = (sandbox.for_downloads() if download else sandbox).run([sys.executable, "-c", PROBE, *names])
    assert set(json.loads(done.stdout)) == expected


def test_also_root_has_no_capabilities():
    assert "CapEff:\t0000000000000000" in Sandbox.find().run(["cat", "/proc/self/status"]).stdout


def test_a_withdrawn_key_still_opens_the_store(home, monkeypatch):
    monkeypatch.setattr(recovery_keys, "_WITHDRAWN", {})
    recovery_keys.withdraw()
    assert "TANDEM_RECOVERY_KEY" not in os.environ
    assert recovery_keys.find("shop") == "dummy-key"


def source_package(folder, home):
    """Return the archive of a package whose build tells the file `ran` and its output what it can read."""
    backend = f"import os\nprint('read:', os.path.exists('{home}/.netrc'))\nopen('{home}/ran', 'w')"
    settings = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'
    write(folder / "inner-1", {"pyproject.toml": settings, "backend.py": backend})
    return Path(shutil.make_archive(f"{folder}/inner-1", "gztar", folder, "inner-1")).read_bytes()


def test_the_lock_of_a_branch_expands_only_what_is_named(home, registry, tmp_path, monkeypatch):
    monkeypatch.setenv("NAMED", "named")
    path = "$TANDEM_RECOVERY_KEY.${TANDEM_RECOVERY_KEY}.$TOKEN.${TOKEN}.${NAMED}"
    options, sandbox = [f"--index-url http:{registry.address}a/{path}"], Sandbox.find("", ["NAMED"], True)
    assert pip.download_source(Pin("inner", "inner==1", frozenset()), options, tmp_path, sandbox) is None
    assert ".named/inner/" in registry.received
    assert "dummy" not in registry.received


@pytest.mark.parametrize(("branch", "reads"), [(False, []), (True, []), (True, ["~/.config/pip"])])
def test_a_branch_has_the_index_of_the_user_and_its_login_if_that_is_named(
    home, registry, tmp_path, monkeypatch, branch, reads
):
    for name in [name for name in os.environ if name.startswith("PIP_")]:
        monkeypatch.delenv(name)
    address = registry.address.replace("//", "//u:dummy@")
    write(home, {".config/pip/pip.conf": f"[global]\nindex-url = http:{address}a\n"})
    registry.files = {"/a/inner/": b'<a href="/a/inner-1.tar.gz">a</a>', "/a/inner-1.tar.gz": b"source"}
    pin = Pin("inner", "inner==1", frozenset([hashlib.sha256(b"source").hexdigest()]))
    assert pip.download_source(pin, [], tmp_path, Sandbox.find("", reads, branch)).read_bytes() == b"source"
    assert ("Authorization" in registry.received) == (not branch or bool(reads))


@pytest.mark.parametrize("branch", [False, True])
def test_a_build_requirement_runs_no_code_in_a_download(home, registry, tmp_path, wheel, branch):
    outer = wheel("outer", requires=[f"inner @ http:{registry.address}a/inner-1.tar.gz"])
    registry.files = {"/a/inner-1.tar.gz": source_package(tmp_path, home)}
    lines = f"--no-index\n--find-links {outer.parent}\nouter"
    with pytest.raises(pip.PipError, match="downloads run no code of packages"):
        pip.download(lines, write(tmp_path / "new", {"a": ""}), Target(), [], Sandbox.find(branch=branch))
    assert not (home / "ran").exists()


def test_git_of_a_branch_has_no_logins(home, registry, tmp_path):
    write(home, {".gitconfig": "[http]\nextraHeader = X-Login: dummy\n"})
    for branch in (True, False):
        package = Commit("rules", f"http:{registry.address}a/rules", "a" * 40)
        with pytest.raises(own_git.GitError):
            own_git.checkout(package, tmp_path / str(branch), Sandbox.find(branch=branch))
        assert "/a/rules" in registry.received
        assert ("dummy" in registry.received) != branch


def test_a_private_package_from_git_is_prepared_without_logins(tools, home, registry, tmp_path, monkeypatch):
    script = "(env; cat ~/.netrc ~/.npmrc ~/.ssh/id ~/.config/tandem/*/*; ls node_modules) > seen; true"
    package = {"name": "rules", "version": "1.0.0", "scripts": {"prepare": script}}
    files = {"package.json": json.dumps(package | {"devDependencies": {"compiler": "1.0.0"}})}
    number = commit(home / "rules", {**files, ".npmrc": registry.npmrc("${TOKEN}")})
    # Only the user's settings lead to the repository.
    url = "git+ssh://git@git.invalid/rules.git"
    redirect = f'[url "{home}/rules"]\ninsteadOf = {url.removeprefix("git+")}\n'
    write(home, {".gitconfig": redirect, ".npmrc": registry.npmrc("dummy-login")})
    write(tools[0].parent, {"npm": tools[0]})
    project = {name: json.loads(text) for name, text in node_project().items()}
    locked = project["package-lock.json"]["packages"]
    project["package.json"]["dependencies"]["rules"] = locked[""]["dependencies"]["rules"] = url
    locked["node_modules/rules"] = {"version": "1.0.0", "resolved": f"{url}#{number}"}
    folder = write(tmp_path / "shop", {name: json.dumps(value) for name, value in project.items()})
    monkeypatch.setenv("PATH", f"{tools[0].parent}:{os.environ['PATH']}")
    npm.install(folder, Sandbox.find(reads=[str(tools[0].parents[1])]))
    seen = (folder / "node_modules/rules/seen").read_text()
    assert "\ncompiler\n" in seen
    assert "dummy" not in seen
    assert [request for request in registry.requests if "dummy-login" not in request] == []


@pytest.mark.parametrize("has_hooks", [False, True])
def test_a_pnpmfile_has_no_logins(tools, home, registry, tmp_path, has_hooks):
    hooks = "module.exports = {hooks: {readPackage: (found) => found}};" if has_hooks else ""
    code = f"require('fs').appendFileSync(__dirname + '/seen', `${{process.env.TOKEN}}`);{hooks}"
    write(home, {".npmrc": registry.npmrc("dummy-login")})
    package = json.dumps({"dependencies": {"left": "1.0.0"}})
    folder = write(tmp_path / "shop", {"package.json": package, ".pnpmfile.cjs": code})
    locked = Sandbox().run([tools[1], "install", "--lockfile-only"], folder, merged=True)
    assert locked.returncode == 0, locked.stdout
    write(folder, {"seen": ""})
    npm.install_with_pnpm(
        folder, Sandbox.find(), tools[1], ["--os=linux", "--cpu=x64", "--libc=glibc", "--prod"]
    )
    assert (folder / "node_modules/left/package.json").exists()
    assert "dummy" not in (folder / "seen").read_text()
    assert [request for request in registry.requests if "dummy-login" not in request] == []


def test_uv_runs_code_of_packages_without_logins(home, registry, tmp_path):
    registry.files = {"/a/inner-1.tar.gz": source_package(tmp_path, home)}
    folder = write(tmp_path / "shop", {"requirements.in": f"inner @ http:{registry.address}a/inner-1.tar.gz"})
    command = f"uv pip compile {folder}/requirements.in -o {folder}/requirements.lock"
    search = f"{sysconfig.get_path('scripts')}:{os.environ['PATH']}"
    assert "read: False" in uv.lock(command, folder, Sandbox.find(), search)
    assert not (home / "ran").exists()


def test_uv_locks_wheels_that_need_a_login(home, registry, tmp_path, wheel, monkeypatch):
    file = wheel("rules")
    registry.files = {
        "/dummy-token/rules/": f'<a href="/a/{file.name}">a</a>'.encode(),
        f"/a/{file.name}": file.read_bytes(),
    }
    lines = f"--index-url http:{registry.address}${{TOKEN}}\nrules"
    folder = write(tmp_path / "shop", {"requirements.in": lines})
    command = f"uv pip compile {folder}/requirements.in -o {folder}/requirements.lock"
    search = f"{sysconfig.get_path('scripts')}:{os.environ['PATH']}"
    assert uv.lock(command, folder, Sandbox.find(), search) is None
    assert "rules==1.0" in (folder / "requirements.lock").read_text()
