"""Static sites: an archive for the edges, and nothing for the hosts."""

import json
import tarfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox

from tests.support.projects import write

PNPM_LOCK = """\
lockfileVersion: '9.0'
settings: {autoInstallPeers: true, excludeLinksFromLockfile: false}
importers:
  .: {devDependencies: {tool: {specifier: 'workspace:*', version: 'link:tool'}}}
  tool: {}
"""
NPM = """#!/bin/sh -e
[ "$1" = ci ] || { mkdir -p build/guide; cp page.html build/index.html; echo Hi > 'build/guide/first steps.html'; }
"""


@pytest.fixture
def cache(tmp_path):
    return Cache(tmp_path / "cache")


def pages(release):
    with tarfile.open(release.static) as archive:
        return {member.name: member.mtime for member in archive}


def test_a_folder_is_a_site(cache, tmp_path):
    (tmp_path / "site/img").mkdir(parents=True)
    for name in ("index.html", "img/a b.svg", ".htpasswd"):
        (tmp_path / "site" / name).write_text("1")
    app = App("site", "site", str(tmp_path / "site"))
    (release,) = make_all([app], cache)
    before = pages(release)
    assert before.keys() == {"index.html", "img/a b.svg"}
    assert json.loads(Path(release.archive).read_text())["wheels"] == []
    assert not make_all([app], cache)[0].built
    (tmp_path / "site/index.html").write_text("2")
    after = pages(make_all([app], cache)[0])
    # Of the same size: web servers compare times.
    assert after["index.html"] != before["index.html"] and after["img/a b.svg"] == before["img/a b.svg"]


@pytest.mark.parametrize("output", ["build", "dist/shop", "dist/shop/browser"])
def test_a_site_is_built_by_npm(cache, tmp_path, monkeypatch, output):
    """Angular writes into a folder with the name of the project."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/npm").write_text(NPM.replace("build", output))
    (tmp_path / "bin/npm").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:/usr/bin:/bin")
    (tmp_path / "site").mkdir()
    for name in ("package.json", "package-lock.json", "page.html"):
        (tmp_path / "site" / name).write_text('{"scripts": {"build": "generate"}}')
    (release,) = make_all([App("site", "site", str(tmp_path / "site"))], cache)
    assert pages(release).keys() == {"index.html", "guide/first steps.html"}


@pytest.mark.parametrize("pnpm", ["10.34.10", "12.30.1"])
def test_a_site_is_built_by_pnpm_with_the_packages_of_its_workspace(cache, tmp_path, pnpm):
    scripts = {"build": "pnpm run pages", "pages": "generate"}
    package = {
        "packageManager": f"pnpm@{pnpm}",
        "scripts": scripts,
        "devDependencies": {"tool": "workspace:*"},
    }
    files = {
        "package.json": json.dumps(package),
        "pnpm-workspace.yaml": "packages: [tool]\n",
        "pnpm-lock.yaml": PNPM_LOCK,
        "tool/package.json": json.dumps({"name": "tool", "bin": {"generate": "generate.sh"}}),
        "tool/generate.sh": "#!/bin/sh\nmkdir dist; echo Hi > dist/index.html",
    }
    (release,) = make_all([App("site", "site", str(write(tmp_path / "site", files)))], cache, Sandbox.find())
    assert pages(release).keys() == {"index.html"}


def test_a_folder_has_all_its_pages(cache, tmp_path):
    """Those in `docs` and `tests` too, and without a build if the project has none."""
    for name in ("docs/index.html", "tests/index.html", "index.html", "package.json"):
        (tmp_path / "site" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "site" / name).write_text("{}")
    (release,) = make_all([App("site", "site", str(tmp_path / "site"))], cache)
    assert pages(release).keys() == {"docs/index.html", "tests/index.html", "index.html", "package.json"}


def test_a_folder_without_pages_is_refused(cache, tmp_path):
    (tmp_path / "site").mkdir()
    with pytest.raises(ReleaseError, match=r"there is no index\.html"):
        make_all([App("site", "site", str(tmp_path / "site"))], cache)
