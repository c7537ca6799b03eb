"""Folders with a Dockerfile: which files count, and their image."""

import json
import shutil
import tarfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.releases import dockerfiles
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.cache import Cache

NAMES = (
    *("Dockerfile", ".dockerignore", "app.rb", "log/.keep", "log/development.log", "node_modules/a/b.js"),
    *(
        "tmp/x",
        "tmp/keep/y",
        "docs/a.md",
        "docs/deep/b.md",
        "README.md",
        "target/app.jar",
        ".git/HEAD",
        "x1",
        "xy",
    ),
)


@pytest.fixture
def folder(tmp_path):
    place = tmp_path / "shop"
    for name in NAMES:
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(name)
    (place / "Dockerfile").write_text('FROM scratch\nCOPY . /app\nWORKDIR /app\nCMD ["/app/app.rb"]\n')
    return place


@pytest.mark.parametrize(
    ("text", "left_out"),
    [
        ("", {".git/HEAD"}),
        ("# comment\n\n/log/*.log\nnode_modules\n", {"log/development.log", "node_modules/a/b.js"}),
        ("tmp\n!tmp/keep", {"tmp/x"}),
        ("**/*.md\n!README.md\nx?\n", {"docs/a.md", "docs/deep/b.md", "x1", "xy"}),
        ("x[0-9]\ntarget/**", {"x1", "target/app.jar"}),
        ("*", set(NAMES) - {"Dockerfile", ".dockerignore"}),
    ],
)
def test_files_of_the_build(folder, text, left_out):
    (folder / ".dockerignore").write_text(text)
    assert set(dockerfiles.context(folder)) == set(NAMES) - left_out - {".git/HEAD"}


def test_the_id_follows_files_modes_and_links(folder):
    (folder / ".dockerignore").write_text("log\n")
    seen = {dockerfiles.digest(folder)}
    (folder / "log/development.log").write_text("more")
    assert dockerfiles.digest(folder) in seen
    for change in (
        lambda: (folder / "app.rb").write_text("other"),
        lambda: (folder / "app.rb").chmod(0o755),
        lambda: (folder / "link").symlink_to("app.rb"),
        lambda: (folder / "more").symlink_to("docs"),
    ):
        change()
        assert dockerfiles.digest(folder) not in seen
        seen.add(dockerfiles.digest(folder))


def test_base_images_without_a_digest_are_named(folder):
    lines = [
        "FROM --platform=linux/amd64 ruby:3.3 AS build",
        "from build",
        "FROM node@sha256:1",
        "FROM scratch",
    ]
    (folder / "Dockerfile").write_text("\n".join(lines))
    assert "FROM ruby:3.3 has no digest" in dockerfiles.not_locked(folder)


@pytest.fixture
def storage(tmp_path, monkeypatch):
    """Keep buildah's images in a folder of the test."""
    lines = ["[storage]", 'driver = "vfs"', f'graphroot = "{tmp_path}/graph"', f'runroot = "{tmp_path}/run"']
    (tmp_path / "storage.conf").write_text("\n".join(lines))
    monkeypatch.setenv("CONTAINERS_STORAGE_CONF", str(tmp_path / "storage.conf"))
    monkeypatch.setenv("BUILDAH_ISOLATION", "chroot")


def test_a_folder_is_built_once(folder, tmp_path, storage):
    cache = Cache(tmp_path / "cache")
    app = App("shop", "image", str(folder))
    (release,) = make_all([app], cache)
    assert "outside of the build sandbox" in release.notices[0]
    described = json.loads(Path(release.archive).read_text())
    assert described["image"]["command"] == ["/app/app.rb"]
    (layer,) = described["wheels"]
    with tarfile.open(cache.folder / "wheels" / layer["sha256"] / "layer") as archive:
        assert "app/target/app.jar" in archive.getnames()
    (again,) = make_all([app], cache)
    assert (again.id, again.built, again.notices) == (release.id, False, ())
    (folder / "Dockerfile").write_text("FROM scratch\nCOPY missing /\n")
    with pytest.raises(ReleaseError, match=r"buildah build failed:(.|\n)*missing"):
        make_all([app], cache)


def layer(folder, cache):
    """Build a folder; return the id of its release, and the files of the image."""
    (release,) = make_all([App("shop", "image", str(folder))], cache)
    (found,) = json.loads(Path(release.archive).read_text())["wheels"]
    with tarfile.open(cache.folder / "wheels" / found["sha256"] / "layer") as archive:
        files = {entry.name: archive.extractfile(entry).read() for entry in archive if entry.isfile()}
    return release.id, files


@pytest.mark.parametrize("name", ["Dockerfile.dockerignore", ".containerignore"])
def test_changed_code_is_built_whichever_file_excludes_others(folder, tmp_path, storage, name):
    cache = Cache(tmp_path / "cache")
    (folder / ".dockerignore").write_text("app.rb\n")
    (folder / name).write_text("log\r\n", encoding="utf-8-sig")
    first, _ = layer(folder, cache)
    (folder / "app.rb").write_text("changed")
    second, files = layer(folder, cache)
    assert first != second
    assert files["app/app.rb"] == b"changed"
    assert "app/log/development.log" not in files


def test_the_dockerfile_is_built_also_beside_a_containerfile(folder, tmp_path, storage):
    (folder / "Containerfile").write_text('FROM scratch\nCOPY x1 /other\nCMD ["/other"]\n')
    assert "app/app.rb" in layer(folder, Cache(tmp_path / "cache"))[1]


def test_the_id_follows_a_dockerfile_behind_a_link(folder):
    real = (folder / "Dockerfile").rename(folder.parent / "Dockerfile")
    (folder / "Dockerfile").symlink_to(real)
    before = dockerfiles.digest(folder)
    real.write_text("FROM scratch\n")
    assert dockerfiles.digest(folder) != before


def test_docker_does_not_read_the_files_of_buildah(folder, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    (folder / ".containerignore").write_text("app.rb\n")
    assert "app.rb" in dockerfiles.context(folder)


def test_without_a_builder(folder, tmp_path, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    with pytest.raises(ReleaseError, match="apt-get install buildah"):
        make_all([App("shop", "image", str(folder))], Cache(tmp_path / "cache"))
