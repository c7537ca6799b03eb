"""The Vagrant example makes its box from Debian's image and needs no box registry.

Ruby, curl and qemu-img are real. Vagrant, VirtualBox and Debian's server are stand-ins.
"""

import hashlib
import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/vagrant"
IMAGE = "debian-13-generic-amd64.qcow2"
CONTENT = b"Debian 13".ljust(512)
SETTINGS = """
require "json"
# Records the calls of a Vagrantfile by machine, as in "node1.vm.hostname=".
class Recorder
  def initialize(path) = @path = path
  def method_missing(name, *args, **options)
    path = [*@path, name]
    return yield(Recorder.new([*(name == :define ? [] : @path), args.first])) if block_given?
    $calls[path.join(".")] = options.empty? ? args.first : options
    Recorder.new(path)
  end
end
module Vagrant
  def self.configure(_version) = yield(Recorder.new([]))
end
$calls = {}
load ARGV.first
puts JSON.dump($calls)
"""
PROGRAMS = {
    "uname": 'echo "${PROCESSOR:-x86_64}"',
    "curl": f"""
        exec {shutil.which("curl")} --proto =file \
          "${{@/#https:\\/\\/cloud.debian.org\\/images\\/cloud\\/trixie\\/latest/file://$HOME/server}}"
    """,
    "vagrant": """
        case "$1 $2 $3" in
          "box list ") echo "${BOXES:-There are no installed boxes!}" ;;
          "box add --name") cp "$5" "$HOME/added/$4" ;;
          *) exit 1 ;;
        esac
    """,
    "VBoxManage": """
        case $1 in
          createvm) mkdir "$HOME/machine" ;;
          storageattach) cp "${!#}" "$HOME/machine" ;;
          export) [[ -z $FULL ]] && cp "$HOME"/machine/* "${4%/*}" && touch "$4" ;;
          unregistervm) rm -r "$HOME/machine" ;;
        esac
    """,
}


def run(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, **options).stdout


@pytest.fixture
def home(tmp_path):
    for folder in ("bin", "server", "added", ".ssh", ".vagrant.d"):
        (tmp_path / folder).mkdir()
    for name, script in PROGRAMS.items():
        (tmp_path / "bin" / name).write_text(f"#!/bin/bash\n{script}\n")
        (tmp_path / "bin" / name).chmod(0o755)
    for key in (".ssh/id_ed25519", ".vagrant.d/insecure_private_key"):
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", tmp_path / key)
    server = tmp_path / "server"
    (server / "raw").write_bytes(CONTENT)
    run("qemu-img", "convert", "-c", "-O", "qcow2", server / "raw", server / IMAGE)
    (server / "SHA512SUMS").write_text(run("sha512sum", "raw", IMAGE, cwd=server))
    return tmp_path


def environment(home, variables):
    return {"HOME": str(home), "PATH": f"{home}/bin:{os.environ['PATH']}", **variables}


def settings(home, **variables):
    return json.loads(run("ruby", "-e", SETTINGS, EXAMPLE / "Vagrantfile", env=environment(home, variables)))


def add_box(home, provider, **variables):
    """Run the script, which must leave no files and no machine behind."""
    before = set(home.iterdir())
    command = [EXAMPLE / "add-box.sh", provider]
    result = subprocess.run(command, env=environment(home, variables), capture_output=True, text=True)
    assert set(home.iterdir()) == before
    return result


def start_of(disk):
    raw = disk.with_suffix(".raw")
    run("qemu-img", "dd", "bs=1M", "count=1", f"if={disk}", f"of={raw}")
    return raw.read_bytes()


def test_machines(home):
    found = settings(home)
    assert "/" not in found["vm.box="], "Vagrant looks up OWNER/NAME in the registry"
    assert (home / ".ssh/id_ed25519.pub").read_text().strip() in found["vm.provision"]["inline"]
    for name, address, memory in (("node1", 11, 4096), ("node2", 12, 4096), ("node3", 13, 1024)):
        assert found[f"{name}.vm.hostname="] == name
        assert found[f"{name}.vm.network"] == {"ip": f"192.168.56.{address}"}
        assert found[f"{name}.vm.libvirt.memory="] == found[f"{name}.vm.virtualbox.memory="] == memory


def test_another_box_is_used_without_a_check_for_updates(home):
    found = settings(home, BOX="bento/debian-13")
    assert found["vm.box="] == "bento/debian-13"
    assert found["vm.box_check_update="] is False


@pytest.mark.parametrize(("provider", "kind"), [("libvirt", "qcow2"), ("virtualbox", "vdi")])
def test_the_box_has_debians_image_and_a_login(home, provider, kind):
    result = add_box(home, provider, BOXES="tandem-debian-13 (other, 0)")
    assert result.returncode == 0, result.stderr
    box = home / "box"
    box.mkdir()
    run("tar", "-xf", home / "added" / settings(home)["vm.box="], "-C", box)
    system, seed = box / f"system.{kind}", box / f"seed.{kind}"

    metadata = json.loads((box / "metadata.json").read_text())
    assert metadata["provider"] == provider
    if provider == "libvirt":
        assert [box / disk["path"] for disk in metadata["disks"]] == [system, seed]
    else:
        assert (box / "box.ovf").exists()
        run("ruby", "-c", box / "Vagrantfile")

    disk = json.loads(run("qemu-img", "info", "--output=json", system))
    assert (disk["format"], disk["virtual-size"]) == (kind, 64 * 2**30)
    assert start_of(system).startswith(CONTENT)

    data = start_of(seed)
    assert b"CIDATA" in data
    assert b"instance-id: " in data
    (user,) = yaml.safe_load(data[data.index(b"#cloud-config") :].partition(b"\0")[0])["users"]
    key = (home / ".vagrant.d/insecure_private_key.pub").read_text().strip()
    assert user["name"] == "vagrant"
    # Vagrant removes only this exact line when it replaces the key.
    assert user["ssh_authorized_keys"] == [f"{key} vagrant insecure public key"]


@pytest.mark.parametrize(
    "listed", [f"{hashlib.sha512(b'other').hexdigest()}  {IMAGE}\n", ""], ids=["wrong", "none"]
)
def test_an_image_without_its_checksum_is_refused(home, listed):
    (home / "server/SHA512SUMS").write_text(listed)
    result = add_box(home, "libvirt")
    assert result.returncode == 1
    assert "does not match Debian's checksum" in result.stderr
    assert not any((home / "added").iterdir())


@pytest.mark.parametrize(
    ("provider", "variables", "status", "message"),
    [
        ("vmware", {}, 1, "Usage"),
        ("libvirt", {"PROCESSOR": "arm64"}, 1, "x86-64"),
        ("libvirt", {"BOXES": "tandem-debian-13   (libvirt, 0)"}, 0, "already"),
        ("virtualbox", {"FULL": "yes"}, 1, "Downloading"),
    ],
    ids=["unknown provider", "other processor", "second run", "failed export"],
)
def test_no_box_is_added(home, provider, variables, status, message):
    result = add_box(home, provider, **variables)
    assert result.returncode == status
    assert message in result.stdout + result.stderr
    assert not any((home / "added").iterdir())
