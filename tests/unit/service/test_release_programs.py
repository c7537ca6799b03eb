"""Programs that are no Python packages: archives, single files and Node.js projects. npm is a stand-in."""

import json
import subprocess
import tarfile
import zipfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import releases as on_host
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, bundle
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.programs import not_compiled, pack

NPM = """#!/bin/sh -e
echo "$*" >> {log}
case $1 in
  ci) mkdir -p node_modules/.bin node_modules/knex node_modules/bundler
      echo 'echo knex "$@"' > node_modules/knex/cli.sh; chmod 755 node_modules/knex/cli.sh
      ln -s ../knex/cli.sh node_modules/.bin/knex;;
  run) mkdir -p .output && cp server.js .output/server.js;;
  prune) rm -r node_modules/bundler;;
esac
"""


@pytest.fixture
def cache(tmp_path):
    return Cache(tmp_path / "cache")


def install(release, cache, tmp_path):
    """Install a release like a host, and return its folder."""
    description = json.loads(Path(release.archive).read_text())
    parsed = on_host.Release.read(description)
    root = tmp_path / "host"
    names = [f"{wheel['sha256']}/{wheel['file']}" for wheel in description["wheels"]]
    bundle(cache, names, tmp_path / "bundle.tar")
    on_host.install([parsed], tmp_path / "bundle.tar", root)
    return parsed.path(root)


def said(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def server(place):
    """Write the files of a program as vendors pack them: one folder with the version in its name."""
    (place / "server-1.2/bin").mkdir(parents=True)
    (place / "server-1.2/lib").mkdir()
    (place / "server-1.2/bin/server").write_text("#!/bin/sh\necho started\n")
    (place / "server-1.2/bin/server").chmod(0o755)
    (place / "server-1.2/lib/libx.so.1").write_text("")
    (place / "server-1.2/lib/libx.so.1").chmod(0o755)
    (place / "server-1.2/LICENSE").write_text("free\n")
    return place / "server-1.2"


@pytest.mark.parametrize("kind", ["tar.gz", "zip"])
def test_an_archive_keeps_its_files_and_programs(cache, tmp_path, kind):
    folder = server(tmp_path / "files")
    archive = tmp_path / f"server-1.2.{kind}"
    if kind == "zip":
        with zipfile.ZipFile(archive, "w") as stream:
            for path in sorted(folder.rglob("*")):
                stream.write(path, path.relative_to(folder.parent))
    else:
        with tarfile.open(archive, "w:gz") as stream:
            stream.add(folder, "server-1.2")
    (release,) = make_all([App("files", "archive", str(archive))], cache)
    assert json.loads(Path(release.archive).read_text())["programs"] == {"server": "bin/server"}
    place = install(release, cache, tmp_path)
    assert said(str(place / "bin/server")) == "started"
    assert (place / "site/LICENSE").read_text() == "free\n"
    (again,) = make_all([App("files", "archive", str(archive))], cache)
    assert (again.id, again.built) == (release.id, False)


def test_a_single_program_needs_no_executable_bit(cache, tmp_path):
    program = tmp_path / "bot"
    program.write_text("#!/bin/sh\necho polls\n")
    (release,) = make_all([App("bot", "folder", str(program))], cache)
    assert said(str(install(release, cache, tmp_path) / "bin/bot")) == "polls"
    program.write_text("#!/bin/sh\necho polls again\n")
    assert make_all([App("bot", "folder", str(program))], cache)[0].id != release.id


def test_a_node_project_is_built_and_keeps_the_programs_of_its_packages(cache, tmp_path, monkeypatch):
    (tmp_path / "tools").mkdir()
    (tmp_path / "tools/npm").write_text(NPM.format(log=tmp_path / "npm.log"))
    (tmp_path / "tools/npm").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/tools:/usr/bin:/bin")
    project = tmp_path / "wiki"
    project.mkdir()
    (project / "package.json").write_text('{"name": "@we/wiki", "bin": "server.js"}')
    (project / "package-lock.json").write_text("{}")
    (project / ".npmrc").write_text("//registry.example.org/:_authToken=secret")
    (project / "server.js").write_text("#!/bin/sh\necho serves\n")
    (release,) = make_all([App("wiki", "folder", str(project))], cache)
    quiet = "--ignore-scripts --no-audit --no-fund"
    assert (tmp_path / "npm.log").read_text().splitlines() == [
        f"ci --include=dev {quiet}",
        "run build --if-present",
        f"prune --omit=dev --offline {quiet}",
    ]
    place = install(release, cache, tmp_path)
    assert said(str(place / "bin/wiki")) == "serves"
    assert said("sh", str(place / "bin/knex"), "migrate") == "knex migrate"
    assert (place / "site/.output/server.js").exists()
    assert not (place / "site/.npmrc").exists()
    assert not (place / "site/node_modules/bundler").exists()


def test_the_projects_of_an_npm_workspace_are_installed(tmp_path):
    """npm links them into node_modules."""
    (tmp_path / "packages/rules").mkdir(parents=True)
    (tmp_path / "packages/rules/index.js").write_text("")
    (tmp_path / "node_modules/@me").mkdir(parents=True)
    (tmp_path / "node_modules/@me/rules").symlink_to("../../packages/rules")
    (tmp_path / "packages/rules/around").symlink_to("..")
    wheel = pack(tmp_path, {}, "shop", tmp_path.parent)
    names = {name for name in zipfile.ZipFile(wheel).namelist() if name.endswith(".js")}
    assert names >= {"packages/rules/index.js", "node_modules/@me/rules/index.js"}


def test_packages_without_their_compiled_part_are_named(tmp_path):
    """Releases run no scripts of packages, which would download or compile it."""
    files = {
        **{f"{name}/binding.gyp": "" for name in ("bcrypt", "@me/fast", "ready")},
        **{f"{name}/package.json": "{}" for name in ("bcrypt", "@me/fast", "ready")},
        "ready/prebuilds/linux-x64/ready.node": "",
        "watcher/binding.gyp": "",
        "watcher/package.json": '{"optionalDependencies": {"watcher-linux-x64": "1"}}',
        "plain/index.js": "",
    }
    for name, text in files.items():
        path = tmp_path / "node_modules" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    assert not_compiled(tmp_path) == ["@me/fast", "bcrypt"]


def test_links_out_of_an_archive_are_refused(cache, tmp_path):
    folder = server(tmp_path / "files")
    (tmp_path / "secret").write_text("key")
    (folder / "bin/more").symlink_to(tmp_path / "secret")
    with tarfile.open(tmp_path / "x.tar", "w") as stream:
        stream.add(folder, "server")
    with pytest.raises(ReleaseError, match="bin/more is no file, or a link to a file outside"):
        make_all([App("files", "archive", str(tmp_path / "x.tar"))], cache)


def test_a_broken_archive_is_refused(cache, tmp_path):
    (tmp_path / "x.tar.gz").write_text("not an archive")
    with pytest.raises(ReleaseError, match="can't be unpacked"):
        make_all([App("files", "archive", str(tmp_path / "x.tar.gz"))], cache)
