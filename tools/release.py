"""Build the wheel and the collection's archive, or make a release. Usage: `python -m tools.release [--build]`"""

from __future__ import annotations

import argparse
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.controller import version as versions

from tests.suites.record import Record
from tests.suites.table import ROOT, SUITES

FILES = ("galaxy.yml", "CHANGELOG.md")
Build = Callable[[Path, str], None]


class NotReady(Exception):
    """There can be no release; the message says what to do."""


def git(root: Path, *words: str) -> str:
    """Return the output of git. Raises `CalledProcessError`."""
    return subprocess.check_output(["git", *words], cwd=root, text=True).strip()


def build(root: Path, version: str, target: Path | None = None) -> None:
    """Write the wheel and the archive of the tracked files into `target`, by default `dist`."""
    target = target or root / "dist"
    with tempfile.TemporaryDirectory() as folder:
        git(root, "checkout-index", "--all", f"--prefix={folder}/")
        Path(folder, "galaxy.yml").write_text(versions.galaxy_text(version, root), encoding="utf-8")
        archive = ["-m", "ansible", "galaxy", "collection", "build", "--force", f"--output-path={target}"]
        for words in (archive, ["-m", "hatchling", "build", "--target=wheel", f"--directory={target}"]):
            subprocess.run([sys.executable, *words], cwd=folder, check=True)


def check(root: Path, version: str) -> None:
    """Raise `NotReady` unless all is committed, the changelog has the version, and no suite is due."""
    if git(root, "status", "--porcelain"):
        raise NotReady("The checkout has changes. Next: commit them")
    if git(root, "tag", "--list", f"v{version}"):
        raise NotReady(f"v{version} exists. Next: write the next version into galaxy.yml")
    if not re.search(rf"(?m)^## {re.escape(version)} \(unreleased\)\n+[^#\n]", (root / FILES[1]).read_text()):
        raise NotReady(f"CHANGELOG.md lists no changes under `## {version} (unreleased)`. Next: write them")
    record = Record(root)
    if due := [suite.name for suite in SUITES if not suite.by_hand and record.due(suite, release=True)]:
        raise NotReady(
            f"These suites have not passed on this code: {', '.join(due)}. Next: make test-release"
        )


def write(root: Path, version: str, heading: str, replacement: str) -> None:
    """Stage another version in galaxy.yml, and a replaced heading in the changelog."""
    galaxy, changelog = (root / name for name in FILES)
    galaxy.write_text(versions.galaxy_text(version, root), encoding="utf-8")
    changelog.write_text(
        changelog.read_text(encoding="utf-8").replace(heading, replacement, 1), encoding="utf-8"
    )
    git(root, "add", *FILES)


def release(root: Path, builder: Build = build) -> str:
    """Date the changelog, build, commit and tag; then begin the next version. Returns the tag. Raises `NotReady`."""
    version = versions.collection_version(root).partition("-")[0]
    check(root, version)
    dated = f"## {version} ({time.strftime('%Y-%m-%d')})"
    try:
        write(root, version, f"## {version} (unreleased)", dated)
        builder(root, version)
        git(root, "commit", "--quiet", f"--message=Release {version}")
    finally:
        git(root, "checkout", "--quiet", "HEAD", "--", *FILES)
    git(root, "tag", "--annotate", f"--message=Tandem {version}", f"v{version}")
    major, minor, _ = version.split(".")
    following = f"{major}.{int(minor) + 1}.0"
    write(root, following + versions.UNRELEASED, dated, f"## {following} (unreleased)\n\n{dated}")
    git(root, "commit", "--quiet", f"--message=Begin {following}")
    return f"v{version}"


def main() -> None:
    """Build or release; exits with the reason if it can't."""
    parser = argparse.ArgumentParser(prog="python -m tools.release", description=__doc__)
    parser.add_argument("--build", action="store_true", help="only build, with the version of this commit")
    if parser.parse_args().build:
        build(ROOT, versions.collection_version(ROOT))
        return
    try:
        tag = release(ROOT)
    except NotReady as error:
        sys.exit(str(error))
    print(f"Tagged {tag}. Next: git push --follow-tags, and publish the files in dist/")


if __name__ == "__main__":
    main()
