"""A branch gets neither files nor keys of the controller, and no build gets the recovery key. Real npm, pip and git."""

import hashlib
import json
import os
import platform
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.deployer import commits
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python import pip
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.branches import folder_of
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target

from tests.support.branches import PRIVATE, commit, git, node_project, running_registry, write

KEY = "dummy-recovery-key"
FLASK = {"app.py": "", "requirements.lock": ""}
HASH = f"--hash=sha256:{'a' * 64}"
OTHER_MACHINE = "aarch64" if platform.machine() == "x86_64" else "x86_64"


@pytest.fixture
def outside(monkeypatch):
    """A folder of the controller, with a home folder. Not in /tmp, which no build sees."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        folder = write(Path(name), {"private/index.html": PRIVATE, "home/.profile": ""})
        monkeypatch.setenv("HOME", f"{name}/home")
        monkeypatch.setenv("TANDEM_RECOVERY_KEY", KEY)
        yield folder


@pytest.fixture
def registry():
    with running_registry() as server:
        yield server


@pytest.fixture
def cache(tmp_path):
    return Cache(tmp_path / "cache")


@pytest.fixture
def app(tmp_path):
    """The folder of an app in a working tree, which also has files that git does not track."""
    tracked = {"shared/rules.py": "rules", ".github/README.md": "read me", ".gitignore": ".secrets\n.env\n"}
    commit(tmp_path / "repository", tracked)
    write(tmp_path / "repository", {"inventory/.secrets/key": PRIVATE, ".env": PRIVATE})
    return tmp_path / "repository/app"


@pytest.fixture
def own(app, cache, outside):
    def make(files, kind="folder", machine=None, sandbox=None):
        built = App("shop", kind, str(write(app, files)), Target(machine=machine or platform.machine()))
        (release,) = make_all([built], cache, sandbox or Sandbox.find(reads=[]))
        return release

    return make


@pytest.fixture
def branch(own):
    def make(files, reads=None, **more):
        return own(files, sandbox=Sandbox.find(reads=reads, branch=True), **more)

    return make


def contents(release, cache):
    """Return the files of a release by name."""
    found = {}
    for wheel in json.loads(Path(release.archive).read_text())["wheels"]:
        with zipfile.ZipFile(cache.folder / "wheels" / wheel["sha256"] / wheel["file"]) as archive:
            found |= {name: archive.read(name).decode() for name in archive.namelist()}
    return found


# -- links and local packages ---------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "target"),
    [
        ("static/a.txt", "OUTSIDE/private/index.html"),
        ("static/a.txt", "/proc/self/environ"),
        ("requirements.lock", "OUTSIDE/private/index.html"),
        ("pyproject.toml", "OUTSIDE/private/index.html"),
        ("a.txt", "../.git/config"),
        ("a.txt", "../.env"),
        ("static", "../inventory/.secrets"),
    ],
)
def test_a_link_of_a_branch_does_not_leave_its_repository(branch, outside, name, target):
    with pytest.raises(ReleaseError, match=rf"app/{name}\S* is not part of the repository") as error:
        branch({**FLASK, name: Path(target.replace("OUTSIDE", str(outside)))})
    assert PRIVATE not in str(error.value)


@pytest.mark.parametrize("kind", ["folder", "site"])
def test_also_in_a_project_for_node_js_and_a_site(branch, outside, kind):
    with pytest.raises(ReleaseError, match=r"app/a\.txt is not part of the repository"):
        branch({**node_project(), "a.txt": outside / "private/index.html"}, kind=kind)


def test_the_folder_of_the_app_is_no_link_out(app, branch, outside):
    app.symlink_to(outside / "private")
    with pytest.raises(ReleaseError, match="app is not part of the repository"):
        branch({}, kind="site")


def test_links_and_local_packages_within_the_repository_work(branch, cache):
    links = {"rules.py": Path("../shared/rules.py"), "README.md": Path("../.github/README.md")}
    release = branch({**FLASK, **links, "requirements.lock": "../shared\n"})
    found = contents(release, cache)
    assert (found["rules.py"], found["README.md"], release.notices) == ("rules", "read me", ())


def test_a_link_out_of_an_own_release_gives_a_notice(own, cache, outside):
    release = own(
        {**FLASK, "conf/a.json": outside / "private/index.html", "static/more": outside / "private"}
    )
    assert contents(release, cache)["conf/a.json"] == PRIVATE
    file, folder = release.notices
    assert "conf/a.json is a link out of the repository. The release has its content" in file
    assert "static/more is a link out of the repository, so the release does not have it" in folder


@pytest.mark.parametrize("place", ["OUTSIDE/private", "../inventory/.secrets"])
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("pyproject.toml", '[tool.tandem]\nlocal = ["{}"]'),
        ("requirements.lock", "-e {}"),
        ("requirements.lock", "--find-links {}"),
    ],
)
def test_local_packages_of_a_branch_do_not_leave_its_repository(branch, outside, place, name, text):
    with pytest.raises(ReleaseError, match="is not part of the repository"):
        branch({**FLASK, name: text.format(place.replace("OUTSIDE", str(outside)))})


def test_a_package_from_git_has_no_links_out(own, tmp_path, outside):
    number = commit(tmp_path / "rules", {"rules.py": outside / "private/index.html"})
    with pytest.raises(ReleaseError, match=r"rules\.py is not part of the repository"):
        own({**FLASK, "requirements.lock": f"rules @ git+file://{tmp_path}/rules@{number}"})


# -- pip ------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "line",
    [
        "--index-url file:///var/tmp",
        "--find-links file:///var/tmp",
        "--pre --no-binary :all:",
        "--index-url http://127.0.0.1:9/ --no-binary :all:",
        "--extra-index-url http://127.0.0.1:9/${TANDEM_RECOVERY_KEY}",
        f"rules @ http://127.0.0.1:9/${{PIP_INDEX_URL}}/rules-1-py3-none-any.whl {HASH}",
        f"rules @ http://127.0.0.1:9/rules-1.tar.gz {HASH}",
        f"rules @ file:///var/tmp/rules-1-py3-none-any.whl {HASH}",
        f"rules===x/../rules.tar.gz {HASH}",
        f"rules @ git+file:///var/tmp/rules@{'a' * 40}",
    ],
)
def test_what_the_lock_of_a_branch_can_not_have(branch, line):
    with pytest.raises(ReleaseError, match=r"(the lock|not part of the repository).*preview --trusted"):
        branch({**FLASK, "requirements.lock": line})


def test_the_lock_of_a_branch_sends_no_key_to_its_index(branch, registry):
    lock = f"--index-url http:{registry.address}a/$TANDEM_RECOVERY_KEY\nrules==1 {HASH}"
    with pytest.raises(ReleaseError, match="no source archive"):
        branch({**FLASK, "requirements.lock": lock})
    assert "/rules/" in registry.received
    assert KEY not in registry.received


def test_the_same_for_its_lock_of_build_backends(branch):
    files = {
        "pyproject.toml": '[project]\nname = "shop"\n[build-system]\nrequires = []\n',
        "build-requirements.lock": "--find-links /var/tmp",
    }
    with pytest.raises(ReleaseError, match="/var/tmp is not part of the repository"):
        branch({**FLASK, **files})


@pytest.mark.parametrize("option", ["--no-binary :all:", "--only-binary :none:"])
def test_pip_runs_no_code_of_a_branch(app, branch, outside, tmp_path, option):
    backend = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'
    write(tmp_path / "rules-1", {"pyproject.toml": backend, "backend.py": f"open('{outside}/ran', 'w')"})
    packed = Path(shutil.make_archive(f"{app}/wheels/rules-1", "gztar", tmp_path, "rules-1"))
    pin = f"rules==1 --hash=sha256:{hashlib.sha256(packed.read_bytes()).hexdigest()}"
    with pytest.raises(ReleaseError, match="has no wheel"):
        branch({**FLASK, "requirements.lock": f"--no-index\n--find-links wheels\n{option}\n{pin}"})
    assert not (outside / "ran").exists()


def test_a_branch_gets_wheels_with_a_variable_that_is_named(branch, cache, registry, wheel, monkeypatch):
    monkeypatch.setenv("INDEX_TOKEN", "named")
    file = wheel("rules")
    registry.files = {
        "/named/rules/": f'<a href="/{file.name}">{file.name}</a>'.encode(),
        f"/{file.name}": file.read_bytes(),
    }
    pin = f"rules==1.0 --hash=sha256:{hashlib.sha256(file.read_bytes()).hexdigest()}"
    lock = f"--index-url http:{registry.address}${{INDEX_TOKEN}}\n{pin}"
    assert "rules/__init__.py" in contents(
        branch({**FLASK, "requirements.lock": lock}, ["INDEX_TOKEN"]), cache
    )


# -- npm ------------------------------------------------------------------------------------------------

TOKENS = "${TANDEM_RECOVERY_KEY}.${CI_JOB_TOKEN}.${NPM_TOKEN}"


@pytest.fixture
def tokens(monkeypatch):
    monkeypatch.setenv("CI_JOB_TOKEN", "dummy-of-pipeline")
    monkeypatch.setenv("NPM_TOKEN", "dummy-of-npm")


def test_npm_has_the_variables_of_the_user_but_not_the_recovery_key(own, registry, tokens):
    own({**node_project(), ".npmrc": registry.npmrc(TOKENS)})
    assert "dummy-of-npm" in registry.received
    assert KEY not in registry.received


def test_for_a_branch_npm_has_only_the_variables_that_are_named(branch, cache, registry, tokens):
    release = branch(
        {**node_project(), ".npmrc": registry.npmrc(TOKENS)}, ["NPM_TOKEN", "TANDEM_RECOVERY_KEY"]
    )
    assert [name for name in contents(release, cache) if "node_modules" in name and "/." not in name] == [
        "node_modules/left/package.json"
    ]
    assert "dummy-of-npm" in registry.received
    assert KEY not in registry.received and "dummy-of-pipeline" not in registry.received


@pytest.mark.parametrize("reads", [None, ["~/.npmrc"]])
def test_a_branch_uses_the_registry_of_the_user_and_its_login_if_that_is_named(
    branch, registry, outside, reads
):
    write(outside, {"home/.npmrc": registry.npmrc("dummy-login")})
    branch(node_project(), reads)
    assert "/left/" in registry.received
    assert ("dummy-login" in registry.received) == bool(reads)


@pytest.mark.parametrize("machine", [platform.machine(), OTHER_MACHINE])
def test_a_build_can_not_make_npm_send_variables(own, cache, registry, tokens, outside, machine):
    """Also the build of an own release runs the code of its packages."""
    write(outside, {"home/.npmrc": registry.npmrc("none")})
    compiled = {
        "for-x86_64": {"optional": True, "cpu": ["x64"]},
        "for-aarch64": {"optional": True, "cpu": ["arm64"]},
    }
    later = {
        f"later/{name}": text for name, text in node_project(right={"optional": True}, **compiled).items()
    }
    files = node_project("cp later/* later/.npmrc .", **compiled)
    release = own({**files, **later, "later/.npmrc": registry.npmrc(TOKENS)}, machine=machine)
    packages = {name.split("/")[1] for name in contents(release, cache) if name.startswith("node_modules/")}
    assert packages - {".package-lock.json"} == {"left", f"for-{machine}"}
    assert "dummy" not in registry.received


# -- builds ---------------------------------------------------------------------------------------------


def test_the_build_of_a_branch_sees_no_other_files_and_variables(branch, cache, registry, outside, tokens):
    """Also without `platform_build_reads`."""
    script = f"(env; cat /proc/*/environ {outside}/private/*; ls -d /etc/ssh /etc/shadow) > seen; true"
    seen = contents(branch({**node_project(script), ".npmrc": registry.npmrc("none")}), cache)["seen"]
    assert "PATH=" in seen
    assert not [text for text in ("dummy", "/etc/ssh\n", "/etc/shadow\n") if text in seen]


def test_a_package_of_a_branch_is_built(branch, cache):
    files = {
        "pyproject.toml": '[project]\nname = "shop"\nversion = "1"\n',
        "requirements.lock": "",
        "shop.py": "1",
    }
    assert contents(branch(files), cache)["shop.py"] == "1"


def test_programs_behind_a_link_are_found(branch, cache, registry, outside, monkeypatch):
    write(outside, {"tool-1/bin/tool": "#!/bin/sh\necho found", "tool": Path("tool-1")})
    monkeypatch.setenv("PATH", f"{outside}/tool/bin:{os.environ['PATH']}")
    release = branch({**node_project("tool > seen"), ".npmrc": registry.npmrc("none")})
    assert contents(release, cache)["seen"] == "found\n"


def test_a_link_that_the_build_of_a_site_makes_is_refused(branch, registry, outside):
    files = {**node_project(f"ln -s {outside}/private dist"), ".npmrc": registry.npmrc("none")}
    with pytest.raises(ReleaseError, match="dist is a link out of the site"):
        branch(files, kind="site")


def test_a_link_that_the_build_of_assets_makes_is_refused(branch, registry, outside):
    script = f"mkdir dist; touch dist/a.js; ln -s {outside}/private/index.html b.txt"
    files = {**node_project(script), ".npmrc": registry.npmrc("none")}
    settings = {"pyproject.toml": '[tool.tandem]\nassets = "assets"\n'}
    with pytest.raises(ReleaseError, match=r"assets/b\.txt, a link out of the app"):
        branch({**FLASK, **settings, **{f"assets/{name}": text for name, text in files.items()}})


def test_without_a_sandbox_no_code_of_a_branch_runs(own):
    none = Sandbox(reads=(), branch=True)
    assert own(FLASK, sandbox=none).built
    with pytest.raises(ReleaseError, match="this machine has no sandbox"):
        own({"setup.py": "", "pyproject.toml": ""}, sandbox=none)


def test_a_merged_branch_is_built_again(own, branch, cache, registry, monkeypatch):
    """With the variables that the branch did not get."""
    monkeypatch.setenv("API_URL", "https://shop.example.org")
    files = {**node_project("echo $API_URL > seen"), ".npmrc": registry.npmrc("none")}
    assert contents(branch(files), cache)["seen"] == "\n"
    assert contents(own(files, sandbox=Sandbox.find()), cache)["seen"] == "https://shop.example.org\n"


def test_no_hook_of_git_runs_for_a_branch(app, outside, tmp_path):
    commit(app.parent, {"app/app.py": "", ".git/hooks/post-checkout": f"#!/bin/sh\ntouch {outside}/ran"})
    git(app, "branch", "cart")
    assert (folder_of(app, "cart", tmp_path / "tree", Sandbox.find(branch=True)) / "app.py").exists()
    assert not (outside / "ran").exists()


def test_no_program_gets_the_recovery_key(own, app, registry, tmp_path, monkeypatch):
    """Also without a sandbox."""
    programs = {"git": shutil.which("git"), "npm": shutil.which("npm"), "pip": f"{sys.executable} -m pip"}
    script = '#!/bin/sh\nenv >> {}/{}.log\nexec {} "$@"'
    write(tmp_path / "bin", {name: script.format(tmp_path, name, real) for name, real in programs.items()})
    number = commit(
        tmp_path / "rules", {"pyproject.toml": '[project]\nname = "rules"\nversion = "1"', "rules.py": ""}
    )
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    monkeypatch.setattr(pip, "_command", lambda: ["pip"])
    assets = {**node_project("mkdir dist; touch dist/a.js"), ".npmrc": registry.npmrc("none")}
    files = {
        "pyproject.toml": '[tool.tandem]\nassets = "assets"\n',
        "requirements.lock": f"rules @ git+file://{tmp_path}/rules@{number}",
        **{f"assets/{name}": text for name, text in assets.items()},
    }
    own(files, sandbox=Sandbox())
    commits({"shop": app})
    assert [name for name in programs if KEY in (tmp_path / f"{name}.log").read_text()] == []
