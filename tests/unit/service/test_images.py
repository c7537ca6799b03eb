"""Container images: from an archive to a unit that runs them, and which ones are refused."""

import json
import os
import shutil
import signal
import subprocess
import tarfile
from pathlib import Path

import jinja2
import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import command
from ansible_collections.tandem.platform.plugins.module_utils.services import releases as service_releases
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, bundle
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images import images
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions import images as revision_images

from tests.support import images as made
from tests.support.images import layer, member
from tests.support.service_views import inputs

ROOT = Path(__file__).resolve().parents[3]
BASE = layer({"bin/sh": "shell", "app/old": "1"})
REFERENCE = f"registry.example.org:5000/shop:1@sha256:{'0' * 64}"


@pytest.fixture
def world(tmp_path):
    """A controller's cache and a host's root."""

    class World:
        cache, root = Cache(tmp_path / "cache"), tmp_path / "opt"

        def make(self, *layers, service="shop", entry=None, **config):
            """Return the release of an image."""
            folder = tmp_path / "image"
            shutil.rmtree(folder, ignore_errors=True)
            made.write(folder, layers, **config)
            archive = made.archive(folder, tmp_path / f"{service}.tar")
            (release,) = make_all([App(service, "image", str(archive), image=entry or {})], self.cache)
            return release

        def install(self, *made_releases):
            """Install releases as on a host; return their folders."""
            described = [
                service_releases.Release.read(json.loads(Path(item.archive).read_text()))
                for item in made_releases
            ]
            wheels = service_releases.missing_wheels(described, self.root)
            bundle(self.cache, [f"{wheel.sha256}/{wheel.file}" for wheel in wheels], tmp_path / "bundle.tar")
            service_releases.install(described, tmp_path / "bundle.tar", self.root)
            return [item.path(self.root) for item in described]

    return World()


def test_releases_share_layers_and_outlive_each_other(world):
    first = world.make(BASE, layer({"app/new": "1"}))
    assert first.built and not world.make(BASE, layer({"app/new": "1"})).built
    second = world.make(BASE, layer({"app/new": "2", "app/.wh.old": ""}))
    old, new = world.install(first, second)
    assert sorted(path.name for path in (new / "root/app").iterdir()) == ["new"]
    assert (old / "root/bin/sh").samefile(new / "root/bin/sh")
    assert len(list(world.root.glob("wheels/layer-*"))) == 3
    assert service_releases.leftovers(world.root) == []
    shutil.rmtree(old)
    (unused,) = service_releases.leftovers(world.root)
    shutil.rmtree(unused)
    assert (new / "root/bin/sh").read_text() == "shell" and (new / "root/app/new").read_text() == "2"
    described = json.loads((new / "RELEASE").read_text())
    assert service_releases.Release.read(described).image == described["image"]


def test_a_disk_without_space_is_not_filled(world, monkeypatch):
    release = world.make(BASE)
    monkeypatch.setattr(service_releases, "SPARE_BYTES", 10**12 * 1024**2)
    with pytest.raises(service_releases.InstallError, match=f"{10**12} MiB must stay free. Next: make space"):
        world.install(release)
    assert not list(world.root.glob("services/*"))


def test_unused_layers_leave_the_controller(world):
    world.make(BASE, service="old")
    for path in world.cache.folder.glob("wheels/*/layer"):
        os.utime(path, (0, 0))
    world.make(layer({"a": "1"}))
    assert len(list(world.cache.folder.glob("wheels/*/layer"))) == 1
    assert world.make(BASE, service="old").built


def test_layers_with_zstd_are_converted(world, tmp_path):
    """Also those that an earlier version has left in the cache."""
    world.make(BASE)
    archive, blobs = tmp_path / "zstd.tar", tmp_path / "other/blobs"
    copy = ["skopeo", "copy", "--quiet"]
    subprocess.run(
        [*copy, "--dest-compress-format=zstd", f"oci:{tmp_path}/image", f"oci-archive:{archive}"], check=True
    )
    blobs.mkdir(parents=True)
    subprocess.run(
        [*copy, f"--dest-shared-blob-dir={blobs}", f"oci-archive:{archive}", f"oci:{tmp_path}/copy"],
        check=True,
    )
    assert any(path.read_bytes().startswith(b"\x28\xb5\x2f\xfd") for path in blobs.glob("sha256/*"))
    world.cache = Cache(blobs.parent)
    (folder,) = world.install(*make_all([App("shop", "image", str(archive))], world.cache))
    assert (folder / "root/bin/sh").read_text() == "shell"


def test_the_numbers_of_signals_are_those_of_linux(monkeypatch):
    of_linux = {str(one.value): one.name for one in signal.Signals}
    monkeypatch.setattr(signal, "Signals", ())
    assert {
        number: images.settings({"config": {"StopSignal": number}})["stop_signal"] for number in of_linux
    } == of_linux


OUTPUT = member("var/log/nginx/error.log", tarfile.SYMTYPE, linkname="/dev/stderr")


@pytest.mark.parametrize(
    ("config", "entry", "reason"),
    [
        (
            {"machine": "aarch64"},
            {},
            "for linux on arm64, the hosts are amd64. Next: build it with --platform linux/amd64",
        ),
        (
            {"Volumes": {"/data": {}}},
            {"writable": ["/dat"]},
            "stores data in /data. Next: add it to `volumes`",
        ),
        ({"ExposedPorts": {"80/tcp": {}}}, {}, "exposes port 80. Next: add  container_port: 80"),
        ({"Volumes": {"/a": {}, "/b": {}}}, {}, "at each start\nthe image stores data in /b"),
    ],
)
def test_images_that_can_not_run(world, config, entry, reason):
    with pytest.raises(ReleaseError) as refused:
        world.make(layer({"a": "1"}), entry=entry, **config)
    assert "shop: " in str(refused.value) and reason in str(refused.value)


def test_what_the_entry_says_makes_it_possible(world):
    entry = {"writable": ["/data"], "has_command": True}
    config = {"Volumes": {"/data/x": {}, "/tmp": {}}, "ExposedPorts": {"80/tcp": {}}}
    assert world.make(layer({"a": "1"}, [OUTPUT]), entry=entry, **config).built


def test_enormous_images_are_refused(world, monkeypatch):
    monkeypatch.setattr(images.layers, "MOST_BYTES", 10)
    with pytest.raises(ReleaseError, match="more than 0 GiB"):
        world.make(layer({"a": "123456"}), layer({"b": "123456"}))


@pytest.mark.parametrize(
    ("said", "fix"),
    [
        (
            'level=fatal msg="reading manifest: authentication required"',
            "skopeo login registry.example.org:5000",
        ),
        ('msg="x509: certificate signed by unknown authority"', "certs.d/registry.example.org:5000/ca.crt"),
        ('msg="reading manifest: manifest unknown"', "correct the name, the tag or the digest"),
    ],
)
def test_what_skopeo_says_comes_with_a_fix(world, monkeypatch, said, fix):
    calls = []

    def skopeo(*arguments):
        calls.append(arguments)
        return subprocess.CompletedProcess(arguments, 1, b"", said.encode())

    monkeypatch.setattr(images, "_skopeo", skopeo)
    with pytest.raises(ReleaseError) as refused:
        make_all([App("shop", "image", REFERENCE)], world.cache)
    assert fix in str(refused.value)
    assert calls[0][-2] == f"docker://registry.example.org:5000/shop@sha256:{'0' * 64}"


def test_a_range_of_ports_is_its_first_one():
    assert images.settings({"config": {"ExposedPorts": {"8000-8010/tcp": {}, "53": {}}}})["ports"] == [
        53,
        8000,
    ]


def test_without_a_lock_a_tag_is_refused_with_its_digest(world, monkeypatch):
    done = subprocess.CompletedProcess([], 0, b"{}", b"")
    monkeypatch.setattr(images, "_skopeo", lambda *arguments: done)
    with pytest.raises(ReleaseError, match="Next: write localhost:5000/a/shop@sha256:44136fa355b3"):
        make_all([App("shop", "image", "localhost:5000/a/shop:1")], world.cache)


# -- units -----------------------------------------------------------------------------------------

SETTINGS = images.settings(
    {
        "created": "2026-01-02T03:04:05.123456789Z",
        "config": {
            "Entrypoint": ["./entry"],
            "Cmd": ["serve", "--all"],
            "Env": ["PATH=/app/bin:/bin", "A=b=c", "LOG_LEVEL=debug"],
            "WorkingDir": "/app",
            "StopSignal": "3",
        },
    }
)
RELEASE = {"service": "shop", "id": "abc123", "machine": "x86_64", "scripts": {}, "image": SETTINGS}
HOST = revision_images.HOST
START = " ".join(revision_images.start("x86_64"))
OWN = {"entrypoint": None, "writable": ["/app/tmp"]}
TIMER = {"calendar": "daily", "run_on": "every_host", "missed": "skip", "timeout_s": 5}


def unit(template, **changes):
    """Return a rendered unit as a list of its lines."""
    values = {"wsgi": None, "image": OWN, **changes}
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(ROOT / "roles/service/templates"),
        trim_blocks=True,
        undefined=jinja2.StrictUndefined,
    )
    context = inputs(release=RELEASE, **values).context("rev")
    return environment.get_template(template).render(context, ansible_managed="").splitlines()


@pytest.mark.parametrize(
    ("changes", "start"),
    [
        ({}, "/app/entry serve --all"),
        ({"command": ["work"]}, "/app/entry work"),
        ({"image": OWN | {"entrypoint": []}, "command": ["bin/run", "${PORT}"]}, '/app/bin/run "${PORT}"'),
        ({"image": OWN | {"entrypoint": ["ruby", "a.rb"]}}, "ruby a.rb"),
    ],
)
def test_entrypoint_and_command_are_combined_as_in_compose(changes, start):
    assert f"ExecStart={START} {start}" in unit("service.unit.j2", **changes)


def test_a_service_runs_in_its_image_with_the_sandbox():
    lines = unit("service.unit.j2")
    for line in (
        "RootDirectory=/opt/tandem/services/shop/releases/abc123/root",
        "WorkingDirectory=/app",
        "Environment=PATH=/app/bin:/bin",
        "TemporaryFileSystem=/app/tmp:mode=1777",
        "KillMode=control-group",
        "KillSignal=SIGQUIT",
        "ProtectSystem=strict",
    ):
        assert line in lines
    assert not any("PYTHONPATH" in line or "PYTHONSAFEPATH" in line for line in lines)


@pytest.mark.parametrize(
    "config",
    [
        {"WorkingDir": "/app\nUser=root"},
        {"WorkingDir": "/%h"},
        {"WorkingDir": "app"},
        {"StopSignal": "TERM\nUser=root"},
        {"StopSignal": "99"},
    ],
)
def test_an_image_can_not_write_lines_of_units(config):
    with pytest.raises(images.ImageError, match="the image has WORKDIR"):
        images.settings({"config": config})


def test_words_and_variables_of_an_image_stay_what_they_are():
    config = {"Cmd": ["/run\nUser=root", "%n"], "Env": ["PATH=/bin:/x\nUser=root", "A\nB=1", "C=1\nD=2"]}
    hostile = RELEASE | {"image": images.settings({"config": config})}
    context = inputs(release=hostile, wsgi=None, image=OWN).context("rev")
    assert context["start"] == f'{START} "/run\\nUser=root" %%n' and context["image"]["path"] == "/bin"
    assert set(hostile["image"]["environment"]) == {"PATH", "C"}


def test_commands_are_found_in_the_image():
    own = "\n".join(unit("command.unit.j2"))
    assert f"ExecStart={START} ./bin/rails console" in command.unit_text(
        "shop", own, ["./bin/rails", "console"], None, 60
    )
    words = command.terminal_words(own, ["./bin/rails", "console"])
    assert words[words.index("--") + 1 :] == [*START.split(), "./bin/rails", "console"]


def test_a_timer_starts_the_command_of_the_image():
    changes = {"schedule": TIMER, "command": ["rake", "sweep"], "image": OWN | {"entrypoint": []}}
    plan = inputs(release=RELEASE, **changes).timer_plan()
    assert plan["command"] == ["rake", "sweep"]
    assert plan["analyze"] == revision_images.host_program("/usr/bin/systemd-analyze", "x86_64")
    lines = unit("scheduled.unit.j2", **changes)
    assert "KillMode=mixed" in lines
    (start,) = [line for line in lines if line.startswith("ExecStart=")]
    assert start.endswith("timer_runner /etc/tandem/services/users/revisions/rev/timer.json")


def test_a_container_port_is_the_port_of_all_instances():
    changes = {
        "name": "my-shop",
        "image": OWN | {"container_port": 80, "kept_ports": [53, 6432]},
        "isolated": True,
    }
    lines = unit("service.unit.j2", **changes)
    assert {r"Requires=tandem-ports@my\x2dshop-%i.service", r"Slice=system-my\x2dshop-%i.slice"} <= set(lines)
    assert "Environment=TANDEM_CONTAINER_PORT=80 TANDEM_KEPT_PORTS=53,6432" in lines
    assert not any("instance-%i" in line or "SocketBind" in line for line in lines)
    found = inputs(release=RELEASE, **changes, environment={"HTTP_PORT": "${PORT}"}).environment()
    assert (found["PORT"], found["HTTP_PORT"]) == ("80", "80")


def test_folders_between_two_mounts_are_writable():
    found = revision_images.writable(["/app", "/data/tmp/a"], ["/app/public/a/uploads", "/data"])
    assert found == ["/app", "/app/public", "/app/public/a", "/data/tmp/a", "/run"]


def test_variables_of_the_platform_and_the_catalog_win():
    found = inputs(release=RELEASE, image=OWN, default_environment={"HOME": "/srv"}).environment()
    assert found == {"PATH": "/app/bin:/bin", "A": "b=c", "LOG_LEVEL": "info", "HOME": "/srv"}


def test_programs_of_the_host_start_in_an_image(tmp_path, world):
    """In a root without any library, the host's Python runs a program of the image."""
    from tools.host_packages import ensure

    source = tmp_path / "hello.c"
    source.write_text('#include <stdio.h>\nint main() { puts("of the image"); return 7; }\n')
    subprocess.run(["gcc", "-static", "-o", tmp_path / "hello", source], check=True)
    release = world.make(layer({"app/hello": (tmp_path / "hello").read_bytes()}))
    (folder,) = world.install(release)
    host = ensure()
    places = {folder / "root": "/", host / "usr": f"{HOST}/usr", host / "etc": f"{HOST}/etc"}
    sandbox = ["bwrap", "--unshare-all", "--setenv", "PYTHONPATH", "/nonsense"]
    sandbox += [word for place, target in places.items() for word in ("--ro-bind", str(place), target)]
    sandbox += ["--proc", "/proc", "--dev", "/dev"]
    script = "import psycopg2, subprocess; subprocess.run(['hello'], check=True)"
    start = revision_images.host_program("/usr/bin/python3", "x86_64")
    done = subprocess.run(
        [*sandbox, "--setenv", "PATH", "/app", *start, "-Ic", script],
        capture_output=True,
        text=True,
        check=False,
    )
    assert "of the image" in done.stdout and "exit status 7" in done.stderr
    analyze = [*revision_images.host_program("/usr/bin/systemd-analyze", "x86_64"), "calendar"]
    done = subprocess.run(
        [*sandbox, *analyze, "09:00 Europe/Moscow"], capture_output=True, text=True, check=False
    )
    assert "Next elapse" in done.stdout, done.stderr
