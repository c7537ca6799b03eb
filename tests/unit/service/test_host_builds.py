"""What the controller plans for a host, and what the host makes of it. Its sandbox is tested on the lab."""

import json
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import builds, releases
from ansible_collections.tandem.platform.plugins.module_utils.services.build_sandbox import Done
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, bundle
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python.wheel import Wheel, digest_of
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.settings import Build, Settings
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.static import static_files

from tests.support.projects import COMPILED, PURE, sdist, write

SCRIPT = (
    "mkdir out; echo $THEME > out/a.css; echo 'V = 2' > version.py; rm -r old; ln -s /etc/passwd out/link"
)


class Unprotected:
    """Runs the commands of a build in its folder."""

    network = False

    def __init__(self, folder, place):
        self.folder, self.place = str(folder), place

    def run(self, words, start, variables):
        words = [word.replace(self.place, self.folder) for word in words]
        words[0] = sys.executable if words[0] == releases.DEBIAN_PYTHON else words[0]
        folder = start.replace(self.place, self.folder)
        done = subprocess.run(words, cwd=folder, env=variables, capture_output=True, text=True, check=False)
        return Done(done.stdout + done.stderr, "it has failed" * bool(done.returncode))


@pytest.fixture
def cache(tmp_path, monkeypatch):
    monkeypatch.setattr(
        builds.Builder, "_sandbox", lambda _, folder, place, **more: Unprotected(folder, place)
    )
    return Cache(tmp_path / "cache")


@pytest.fixture
def make(tmp_path, cache):
    def made(*archives, **settings):
        lines = [f"{path.name.partition('-')[0]}==1.0 --hash=sha256:{digest_of(path)}" for path in archives]
        lock = "\n".join([*(f"--find-links {path.parent}" for path in archives), *lines])
        files = {"requirements.lock": lock, "version.py": "V = 1", "old/a.txt": ""}
        app = App("shop", "folder", str(write(tmp_path / "shop", files)), settings=Settings(**settings))
        return make_all([app], cache)[0]

    return made


def send(cache, names, root):
    root.mkdir(exist_ok=True)
    bundle(cache, names, root / "bundle.tar")
    return root / "bundle.tar"


def build(release, cache, root):
    """Let a host provide the results, as the action does; return its work before, and its notices."""
    plan = json.loads(Path(release.plan).read_text())
    builder = builds.Builder(builds.Work(plan, [], root), [])
    needed = builder.work.needed
    builder.build(send(cache, needed, root))
    builds.export(builds.results(plan), root / "bundle.tar", root)
    with tarfile.open(root / "bundle.tar") as results:
        for wheel in builds.results(plan):
            cache.add(Wheel(**wheel), builds.take(results, wheel["sha256"], root / "fetched"))
    static_files.pack(json.loads(Path(release.archive).read_text()), cache)
    return needed, builder.notices


def install(release, cache, root):
    found = releases.Release.read(json.loads(Path(release.archive).read_text()))
    names = [f"{wheel.sha256}/{wheel.file}" for wheel in releases.missing_wheels([found], root)]
    releases.install([found], send(cache, names, root), root)
    return found.path(root) / "site"


def test_another_host_gets_what_the_commands_have_changed(make, cache, tmp_path):
    (tmp_path / "local.py").write_text("added")
    settings = {"files": {"conf/local.py": str(tmp_path / "local.py")}, "folders": ["data/media"]}
    settings |= {"build": Build([["sh", "-c", SCRIPT]]), "static_files": {"/static/": "out"}}
    release = make(**settings, variables={"THEME": "dark"})
    build(release, cache, tmp_path / "first")
    site = install(release, cache, tmp_path / "second")
    assert [(site / name).read_text() for name in ("out/a.css", "conf/local.py")] == ["dark\n", "added"]
    assert (site / "data/media").is_dir() and not (site / "old").exists()
    assert (
        subprocess.check_output([sys.executable, "-c", "import version; print(version.V)"], cwd=site)
        == b"2\n"
    )
    with tarfile.open(release.files) as archive:
        assert archive.getnames() == ["static/a.css"]
    assert build(release, cache, tmp_path / "second")[0] == []
    assert not make(**settings, variables={"THEME": "dark"}).built
    assert make(**settings, variables={"THEME": "light"}).id != release.id


def test_settings_without_an_effect_on_the_files_keep_the_id(make):
    plain = make()
    assert make(variables={"A": "1"}, folders=["/data"], programs=["python"], locks="/x").id == plain.id
    assert plain.plan == ""


@pytest.mark.parametrize("fix", [{"network": True}, {"packages": ["libldap-dev"]}])
def test_what_a_failed_build_asks_for_gives_a_new_plan(make, fix):
    assert make(build=Build([["true"]])).plan != make(build=Build([["true"]], **fix)).plan


def test_a_check_is_shown_when_it_changes(make, cache, tmp_path):
    notices = []
    for number, text in enumerate(("DEBUG is on", "DEBUG is on", "no issues")):
        release = make(
            build=Build(check=["sh", "-c", "echo $SAID; exit $N"]), variables={"SAID": text, "N": str(number)}
        )
        notices += build(release, cache, tmp_path / "host")[1]
    assert [notice.splitlines()[-1] for notice in notices] == ["DEBUG is on", "no issues"]


def test_a_failed_download_names_the_key(make, cache, tmp_path):
    release = make(build=Build([["sh", "-c", "echo getaddrinfo EAI_AGAIN fonts; exit 1"]]))
    with pytest.raises(builds.BuildError, match=r"(?s)EAI_AGAIN fonts.*add  network: true"):
        build(release, cache, tmp_path / "host")
    assert list((tmp_path / "host/builds").iterdir()) == []


def test_a_package_without_a_wheel_is_built_by_a_host(make, cache, tmp_path):
    archives = [sdist(tmp_path / "vendor", name, PURE) for name in ("rhymes", "uwsgi")]
    release = make(*archives, programs=["gunicorn"])
    assert release.notices == (
        "shop: the release is without uwsgi, because no command of the service starts it",
    )
    build(release, cache, tmp_path / "first")
    site = install(release, cache, tmp_path / "second")
    assert (site / "rhymes.py").exists() and (site.parent / "bin/gunicorn").exists()
    assert not list(site.glob("uwsgi*"))


def test_only_code_in_c_needs_compilers(make, tmp_path):
    plans = [
        make(sdist(tmp_path / name, name, files)).plan
        for name, files in (("a", PURE), ("psycopg2", COMPILED))
    ]
    pure, compiled = (
        builds.Work(json.loads(Path(plan).read_text()), [], tmp_path).packages for plan in plans
    )
    assert pure == []
    assert {"gcc", "python3-dev", "libpq-dev"} <= set(compiled)


def test_an_archive_with_another_hash_is_refused(make, tmp_path):
    archive = sdist(tmp_path / "vendor", "rhymes", PURE)
    lock = f"--no-index\n--find-links {archive.parent}\nrhymes==1.0 --hash=sha256:{'0' * 64}"
    app = App("shop", "folder", str(write(tmp_path / "shop", {"requirements.lock": lock})))
    with pytest.raises(ReleaseError, match="no source archive with a hash of the lock"):
        make_all([app], Cache(tmp_path / "cache"))


def test_an_encrypted_file_is_not_added(make, tmp_path):
    (tmp_path / "local.py").write_text("$ANSIBLE_VAULT;1.1;AES256\n00")
    with pytest.raises(ReleaseError, match="All services of a host can read a release"):
        make(files={"local.py": str(tmp_path / "local.py")})
