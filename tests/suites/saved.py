"""Create, restore and keep the labs of suites: `python -m tests.suites.saved create|restore|keep`.

The variables of `Kind.environment` choose the lab. A saved lab is a snapshot of the disks, with the secrets and the
recovery key of its platform. Its name has a hash of what was deployed, so a change of that makes a new one.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import sys
import time
from functools import cache
from pathlib import Path

from lab import Lab, snapshots
from tests.suites.labs import LABS, Kind
from tests.suites.record import git
from tests.suites.selection import PRODUCT
from tests.suites.table import ROOT

DEPLOYED = (*PRODUCT, "apps", "sdk", "examples/flask", "inventories", "lab", "packages", __file__, ":!*.md")
CONTROLLER = ROOT / ".cache/saved-labs"
# The commit is part of Tandem's version, which the hosts record.
DEPLOYED_COMMIT = CONTROLLER / "commit"
RECOVERY_KEYS = Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config") / "tandem/recovery-keys"
WELL_SECONDS = 300


@cache
def fingerprint() -> str:
    """Return a hash of the files that make a lab, of this checkout's place, and of the day: backups get old."""
    digest = hashlib.sha256(f"{ROOT} {time.strftime('%F')}".encode())
    for name in sorted(git(ROOT, "ls-files", "-z", "-co", "--exclude-standard", *DEPLOYED).split("\0")):
        if (ROOT / name).is_file():
            digest.update(name.encode() + (ROOT / name).read_bytes())
    return digest.hexdigest()[:12]


def snapshot(kind: Kind) -> str:
    """Return the name of a lab's snapshot."""
    return f"suites-{kind.name}.{fingerprint()}"


def is_saved(kind: Kind) -> bool:
    """Return whether the lab is saved as the checkout would deploy it now."""
    return snapshot(kind) in snapshots.names() and (CONTROLLER / snapshot(kind)).is_dir()


def secrets(kind: Kind) -> Path:
    """Return the secret store of a lab's inventory."""
    return ROOT / "inventories" / kind.inventory / ".secrets"


def empty(kind: Kind) -> None:
    """Remove the running lab with its disks, and the secrets of this one."""
    Lab(quiet=True).discard()
    shutil.rmtree(secrets(kind), ignore_errors=True)


def deploy(*options: str) -> None:
    """Deploy the lab. Raises `CalledProcessError`."""
    subprocess.run(["tandem", "deploy", *options], cwd=ROOT, stdin=subprocess.DEVNULL, check=True)
    CONTROLLER.mkdir(parents=True, exist_ok=True)
    DEPLOYED_COMMIT.write_text(git(ROOT, "rev-parse", "HEAD"))


def load(kind: Kind) -> None:
    """Boot a saved lab, with its secrets."""
    empty(kind)
    saved = CONTROLLER / snapshot(kind)
    shutil.copytree(saved / "secrets", secrets(kind))
    shutil.copytree(saved / "keys", RECOVERY_KEYS, dirs_exist_ok=True)
    shutil.copy(saved / "commit", DEPLOYED_COMMIT)
    Lab(quiet=True).load(snapshot(kind))


def save(kind: Kind) -> None:
    """Save the running lab in place of its earlier versions. Its hosts boot again."""
    for name in snapshots.names():
        if name.startswith(f"suites-{kind.name}."):
            snapshots.remove(name)
            shutil.rmtree(CONTROLLER / name, ignore_errors=True)
    saved = CONTROLLER / snapshot(kind)
    shutil.rmtree(saved, ignore_errors=True)
    shutil.copytree(secrets(kind), saved / "secrets")
    shutil.copy(DEPLOYED_COMMIT, saved / "commit")
    (saved / "keys").mkdir(mode=0o700)
    identity = (secrets(kind) / ".platform.json").read_text()
    for key in RECOVERY_KEYS.iterdir():
        if key.name in identity:
            shutil.copy(key, saved / "keys")
    Lab(quiet=True).save(snapshot(kind))


def wait_well() -> None:
    """Wait until `tandem status` finds no problem. Raises `TimeoutError` with its output."""
    end = time.monotonic() + WELL_SECONDS
    while (done := subprocess.run(["tandem", "status"], cwd=ROOT, capture_output=True, text=True)).returncode:
        if time.monotonic() > end:
            raise TimeoutError(f"the lab has problems after {WELL_SECONDS} s:\n{done.stdout}{done.stderr}")
        problems = done.stdout.partition("Problems:")[2] or done.stderr
        print(f"{time.strftime('%T')} waiting: {' '.join(problems.split())[:200]}", flush=True)
        time.sleep(1)


def create(kind: Kind) -> None:
    """Deploy and save a lab. Its parent must be saved."""
    if kind.observed:
        subprocess.run([sys.executable, "-m", "packages"], cwd=ROOT, check=True)
    if kind.parent:
        load(LABS[kind.parent])
    else:
        empty(kind)
        Lab(quiet=True).up(with_packages=True)
    deploy()
    wait_well()  # for the first backups, which each suite would await again
    save(kind)


def keep(kind: Kind) -> None:
    """Make the running lab ready for a suite: without problems, and deployed by this commit."""
    if kind.deployed:
        wait_well()
        if DEPLOYED_COMMIT.read_text() != git(ROOT, "rev-parse", "HEAD"):
            deploy("--tags=always")


def restore(kind: Kind) -> None:
    """Replace the running lab by this one, which must be saved if it is deployed."""
    if kind.deployed:
        load(kind)
        keep(kind)
        return
    empty(kind)
    if kind.name == "bare":
        Lab(quiet=True).up()


if __name__ == "__main__":
    {"create": create, "restore": restore, "keep": keep}[sys.argv[1]](LABS[os.environ["TANDEM_LAB_KIND"]])
