"""Folders with a Dockerfile: which files count, and their image."""

import json
import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images import dockerfiles
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.dockerfiles import Dockerfile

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
    assert set(dockerfiles.context(Dockerfile(folder))) == set(NAMES) - left_out - {".git/HEAD"}


def test_the_id_follows_files_modes_and_links(folder):
    (folder / ".dockerignore").write_text("log\n")
    seen = {dockerfiles.digest(Dockerfile(folder))}
    (folder / "log/development.log").write_text("more")
    assert dockerfiles.digest(Dockerfile(folder)) in seen
    for change in (
        lambda: (folder / "app.rb").write_text("other"),
        lambda: (folder / "app.rb").chmod(0o755),
        lambda: (folder / "link").symlink_to("app.rb"),
        lambda: (folder / "more").symlink_to("docs"),
    ):
        change()
        assert dockerfiles.digest(Dockerfile(folder)) not in seen
        seen.add(dockerfiles.digest(Dockerfile(folder)))


def test_base_images_without_a_digest_are_named(folder):
    lines = [
        "FROM --platform=linux/amd64 ruby:3.3 AS build",
        "from build",
        "FROM node@sha256:1",
        "FROM scratch",
    ]
    (folder / "Dockerfile").write_text("\n".join(lines))
    assert "FROM ruby:3.3 has no digest" in dockerfiles.not_locked(Dockerfile(folder))


@pytest.fixture
def storage(tmp_path, monkeypatch):
    """Keep buildah's images in a folder of the test."""
    lines = ["[storage]", 'driver = "vfs"', f'graphroot = "{tmp_path}/graph"', f'runroot = "{tmp_path}/run"']
    (tmp_path / "storage.conf").write_text("\n".join(lines))
    monkeypatch.setenv("CONTAINERS_STORAGE_CONF", str(tmp_path / "storage.conf"))
    monkeypatch.setenv("BUILDAH_ISOLATION", "chroot")
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/no-engine")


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


def layer(folder, cache, **build):
    """Build a folder; return the id of its release, and the files of the image's last layer."""
    (release,) = make_all([App("shop", "image", str(folder), image={"build": build})], cache)
    *_, found = json.loads(Path(release.archive).read_text())["wheels"]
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


def test_no_step_reads_the_secret_store_or_a_dump(folder, tmp_path, storage):
    store, cache = folder / "shop/inventory/.secrets", Cache(tmp_path / "cache")
    store.mkdir(parents=True)
    (store / "password").write_text("dummy")
    (store.parent / "group_vars").mkdir()
    (folder / "web [1].dump").write_text("PGDMP")
    (folder / "link").symlink_to("app.rb")
    (folder / ".dockerignore").write_text("tmp\n!tmp/keep\n!shop/inventory/.secrets\n")
    (folder / "Dockerfile").write_text("FROM scratch\nCOPY shop/inventory/group_vars /empty\nCOPY . /\n")
    assert set(layer(folder, cache)[1]) == set(NAMES) - {"tmp/x"}
    (folder / "Dockerfile").write_text("FROM scratch\nCOPY shop/inventory/.secrets/password /\n")
    with pytest.raises(ReleaseError, match=r"is without these .*: shop/inventory/.secrets, web \[1\].dump"):
        layer(folder, cache)


def test_the_dockerfile_is_built_also_beside_a_containerfile(folder, tmp_path, storage):
    (folder / "Containerfile").write_text('FROM scratch\nCOPY x1 /other\nCMD ["/other"]\n')
    assert "app/app.rb" in layer(folder, Cache(tmp_path / "cache"))[1]


def test_the_id_follows_a_dockerfile_behind_a_link(folder):
    real = (folder / "Dockerfile").rename(folder.parent / "Dockerfile")
    (folder / "Dockerfile").symlink_to(real)
    before = dockerfiles.digest(Dockerfile(folder))
    real.write_text("FROM scratch\n")
    assert dockerfiles.digest(Dockerfile(folder)) != before


def test_docker_does_not_read_the_files_of_buildah(folder, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    (folder / ".containerignore").write_text("app.rb\n")
    assert "app.rb" in dockerfiles.context(Dockerfile(folder))


def test_without_a_builder(folder, tmp_path, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    with pytest.raises(ReleaseError, match="apt-get install buildah"):
        make_all([App("shop", "image", str(folder))], Cache(tmp_path / "cache"))


def test_the_id_is_that_of_earlier_releases(folder):
    """Otherwise an upgrade would build and restart each image."""
    assert (
        dockerfiles.digest(Dockerfile(folder, "./Dockerfile", secrets={"a": {"file": "/a"}}))
        == "64a671f17997f799705e501a61b9aee023860d84098ab2bf7ffa4e2969ab77e8"
    )


STAGES = """\
FROM scratch AS web
ARG FILE=x1
COPY --chown=1:1 --link ${FILE} /chosen
FROM scratch
COPY app.rb /last
"""


def test_dockerfile_target_and_arguments(folder, tmp_path, storage):
    """The Dockerfile is outside of the folder, and was saved on Windows."""
    cache, file = Cache(tmp_path / "cache"), tmp_path / "web.Dockerfile"
    file.write_text(STAGES, encoding="utf-8-sig", newline="\r\n")
    options = [{}, {"target": "web"}, {"target": "web", "args": {"FILE": "xy"}}]
    built = dict(layer(folder, cache, dockerfile="../web.Dockerfile", **one) for one in options)
    assert list(built.values()) == [{"last": b"app.rb"}, {"chosen": b"x1"}, {"chosen": b"xy"}]
    file.write_text(STAGES + "CMD true\n")
    assert layer(folder, cache, dockerfile="../web.Dockerfile")[0] not in built


def test_a_dockerfile_has_its_own_patterns(folder):
    (folder / "docs/Dockerfile.dockerignore").write_text("*\n!x1\n")
    found = dockerfiles.context(Dockerfile(folder, "docs/Dockerfile"))
    assert set(found) == {"x1", "docs/Dockerfile.dockerignore"}


@pytest.mark.parametrize(
    ("settings", "asked"),
    [("", "docker.io"), ('unqualified-search-registries = ["own.invalid"]', "own.invalid")],
)
def test_short_names_are_those_of_docker_hub(folder, tmp_path, storage, monkeypatch, settings, asked):
    """The user's settings, which block both registries, stay in force."""
    blocked = [f'[[registry]]\nlocation = "{name}"\nblocked = true' for name in ("docker.io", "own.invalid")]
    (tmp_path / "registries.conf").write_text("\n".join([settings, *blocked]))
    monkeypatch.setenv("CONTAINERS_REGISTRIES_CONF", str(tmp_path / "registries.conf"))
    (folder / "Dockerfile").write_text("FROM ruby:3.3\n")
    with pytest.raises(ReleaseError, match=f"registry {asked} is blocked"):
        layer(folder, Cache(tmp_path / "cache"))


# Writes the size of a secret into /size, or prints the secret and fails.
READER = r"""
#include <stdio.h>
int main(int count, char **words) {
    char text[200] = "";
    size_t size = fread(text, 1, 199, fopen("/run/secrets/token", "r"));
    if (count > 1) return fprintf(stderr, "refused: %s, %s\n", text, text + 6);
    return fprintf(fopen("/size", "w"), "%zu", size) < 0;
}
"""


@pytest.mark.parametrize("kind", ["file", "environment"])
def test_a_secret_is_neither_in_the_image_nor_in_the_output(folder, tmp_path, storage, monkeypatch, kind):
    cache, secret = Cache(tmp_path / "cache"), "token=hunter2hunter2"
    subprocess.run(["gcc", "-static", "-xc", "-o", folder / "read", "-"], input=READER, text=True, check=True)
    steps = "FROM scratch\nCOPY read /\nRUN --mount=type=secret,id=token "
    (folder / "Dockerfile").write_text(steps + '["/read"]')
    secrets = {"token": {kind: {"file": f"{tmp_path}/a,b", "environment": "A_TOKEN"}[kind]}}
    with pytest.raises(ReleaseError, match=r"build.secrets.token: .*(is not set|can't be read)"):
        layer(folder, cache, secrets=secrets)
    (tmp_path / "a,b").write_text(secret)
    monkeypatch.setenv("A_TOKEN", secret)
    _, files = layer(folder, cache, secrets=secrets)
    assert files["size"] == b"20" and "hunter2" not in str(files)
    (folder / "Dockerfile").write_text(steps + '["/read", "fail"]')
    with pytest.raises(ReleaseError, match=r"refused: \*\*\*, \*\*\*\n"):
        layer(folder, cache, secrets=secrets)


@pytest.fixture
def docker(tmp_path, monkeypatch):
    """A Docker whose builds fail with the text that the test writes into the returned file."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/docker").write_text(
        f'#!/bin/sh\ntest "$1" != build || {{ cat {tmp_path}/said >&2; exit 1; }}\n'
    )
    (tmp_path / "bin/docker").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    (tmp_path / "said").write_text("a step has failed")
    return tmp_path / "said"


def test_docker_builds_where_it_runs(folder, tmp_path, storage, docker):
    with pytest.raises(ReleaseError, match="docker build failed:\na step has failed"):
        layer(folder, Cache(tmp_path / "cache"))


def test_the_output_of_a_failed_step_is_shown(folder, tmp_path, storage, docker):
    """Like BuildKit, this Docker shows steps only with plain progress, and then a long summary."""
    steps = 'case "$*" in *--quiet*) ;; *--progress=plain*) echo "exec format error" >&2;; esac'
    (tmp_path / "bin/docker").write_text(
        f'#!/bin/sh\ntest "$1" = build || exit 0\n{steps}\nseq 30 >&2\nexit 1\n'
    )
    with pytest.raises(ReleaseError, match=r"(?s)exec format error\n1\n.*binfmt"):
        layer(folder, Cache(tmp_path / "cache"))


def test_docker_saves_the_image_that_it_has_built(folder, tmp_path, storage, docker):
    build = 'for word; do case $word in --iidfile=*) printf sha256:12 >"${word#*=}";; esac; done'
    (tmp_path / "bin/docker").write_text(
        f'#!/bin/sh\n{build}\ntest "$1" != save || {{ echo "$4"; exit 1; }}\n'
    )
    with pytest.raises(ReleaseError, match="docker save failed:\nsha256:12\n"):
        layer(folder, Cache(tmp_path / "cache"))


def test_buildah_builds_if_docker_lacks_the_base_image(folder, tmp_path, storage, docker):
    docker.write_text("ERROR: failed to solve: base: failed to resolve source metadata for localhost/base")
    assert "app/app.rb" in layer(folder, Cache(tmp_path / "cache"))[1]


def test_docker_gets_no_files_that_were_excluded_for_buildah(folder, tmp_path, storage, docker):
    (folder / ".containerignore").write_text("log\n")
    assert "app/log/development.log" not in layer(folder, Cache(tmp_path / "cache"))[1]
