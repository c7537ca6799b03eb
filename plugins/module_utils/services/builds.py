# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build on a host what the controller can't: wheels from source archives, and what a release's build commands write.

A plan (builds/descriptions.py) names each result by the hash of its inputs. The host keeps it like any other wheel,
and the controller fetches it for the other hosts. Knows nothing of Ansible.
"""

from __future__ import annotations

import re
import shutil
import stat
import subprocess
import tarfile
import tempfile
import zipfile
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Any

from . import causes, programs, releases, trees
from .build_sandbox import BuildSandbox, Done
from .releases import LAYER, ROOT, Release, Wheel

Plan = Mapping[str, Any]
Described = Mapping[str, str]  # a wheel

CACHES = re.compile(r"(.*/)?(__pycache__|(node_modules|\.next)/\.?cache|\.turbo)(/.*)?")
NO_NETWORK = re.compile(
    r"EAI_AGAIN|ENOTFOUND|ENETUNREACH|ECONNREFUSED|getaddrinfo|[Ff]ailed to (fetch|download)|fetch failed"
    r"|name resolution|Could not resolve|Network is unreachable|Connection refused"
)
NETWORK = {
    False: "Builds have no network and no database. If it needs the internet, add  network: true  to `build`; for a "
    "preview also  connects: [internet]  to platform_previews",
    True: "With `build.network`, it may connect to the internet and to all in `connects`, not to its database",
}
PACKAGES = (
    "Next: if it lacks a library or a compiler, add Debian's packages to `build.packages`, as in [libldap-dev], and "
    "those that it needs to run to `packages`; or choose a newer version of it, or an older `python`"
)


class BuildError(Exception):
    """A build has failed; the message contains the cause and the fix."""


def results(plan: Plan) -> list[Described]:
    """Return the wheels and layers that a host builds."""
    output = [plan["commands"]["output"]] if "commands" in plan else []
    return [*(source["wheel"] for source in plan["sources"]), *output]


def inputs(plan: Plan) -> list[Described]:
    """Return all files that the controller has for a release and its build."""
    release = plan.get("commands", plan)["release"]
    files = [file for source in plan["sources"] for file in (source["archive"], *source["backends"])]
    return [wheel for wheel in (*release["wheels"], *files) if wheel not in results(plan)]


def file_name(wheel: Described) -> str:
    """Return the name of a wheel in a bundle."""
    return f"{wheel['sha256']}/{wheel['file']}"


def take(bundle: tarfile.TarFile, name: str, file: Path) -> Path:
    """Copy the content of a bundle's member into a file, and return this."""
    with file.open("wb") as target:
        if content := bundle.extractfile(name):
            shutil.copyfileobj(content, target)
    return file


@dataclass(frozen=True)
class Work:
    """What a host has to do so that it has some results of a plan. `cached`: the results that the controller has."""

    plan: Plan
    cached: Collection[str]
    root: Path = ROOT

    def _is_here(self, wheel: Described) -> bool:
        return (self.root / "wheels" / Wheel(**wheel).key).exists()

    def _is_built(self, wheel: Described) -> bool:
        return wheel["sha256"] in self.cached or self._is_here(wheel)

    @property
    def sources(self) -> list[Plan]:
        """The source archives to build."""
        return [source for source in self.plan["sources"] if not self._is_built(source["wheel"])]

    @property
    def commands(self) -> Plan | None:
        """The build commands, if they have to run."""
        found = self.plan.get("commands")
        return found if found and not self._is_built(found["output"]) else None

    @property
    def packages(self) -> list[str]:
        """The Debian packages that the builds need."""
        return sorted({name for step in (*self.sources, self.commands) if step for name in step["packages"]})

    @property
    def missing(self) -> list[Described]:
        """The wheels and layers that the controller has to send, and that are unpacked."""
        built = [source["wheel"] for source in self.sources]
        release = Release.read(dict(self.plan["release"]))
        runtime = [
            one for one in self.plan["release"]["wheels"] if built and one["sha256"] in release.runtime_layers
        ]
        wheels = self.commands["release"]["wheels"] if self.commands else runtime
        return [wheel for wheel in wheels if wheel not in built and not self._is_here(wheel)]

    @property
    def needed(self) -> list[str]:
        """The names of all files that the controller has to send."""
        files = [file for source in self.sources for file in (source["archive"], *source["backends"])]
        return sorted({file_name(wheel) for wheel in (*self.missing, *files)})


@dataclass
class Builder:
    """Does the work of one release. `settings`: of the sandbox. Methods raise `BuildError` and `InstallError`."""

    work: Work
    settings: Sequence[str]
    notices: list[str] = field(default_factory=list)

    def build(self, bundle: Path) -> None:
        """Build what is missing; `bundle` is a tar archive of the files that `Work.needed` names."""
        releases.unpack([Wheel(**wheel) for wheel in self.work.missing], bundle, self.work.root)
        for source in self.work.sources:
            self._build_wheel(source, bundle)
        if commands := self.work.commands:
            self._run_commands(commands)

    @contextmanager
    def _folder(self) -> Iterator[Path]:
        """Return a temporary folder that only root can enter."""
        (self.work.root / "builds").mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=self.work.root / "builds") as place:
            yield Path(place)

    def _sandbox(self, folder: Path, place: str, **more: Any) -> BuildSandbox:
        user = self.work.plan["user"]
        subprocess.run(["chown", "--recursive", "--no-dereference", f"{user}:", folder], check=True)
        return BuildSandbox(self.settings, user, folder, place, **more)

    def _keep(self, wheel: Described, file: Path) -> None:
        """Unpack a result like a wheel that the controller has sent."""
        with tarfile.open(file.with_name("bundle.tar"), "w") as bundle:
            bundle.add(file, file_name(wheel))
        releases.unpack([Wheel(**wheel)], file.with_name("bundle.tar"), self.work.root)

    def _build_wheel(self, source: Plan, bundle: Path) -> None:
        release, wheel = Release.read(dict(self.work.plan["release"])), source["wheel"]
        place = f"{ROOT}/services/build"
        with self._folder() as folder, tarfile.open(bundle) as archive:
            (folder / "work").mkdir()
            for file in (source["archive"], *source["backends"]):
                take(archive, file_name(file), folder / "work" / file["file"])
            pip = next(file["file"] for file in source["backends"] if file["name"] == "pip")
            options = [
                "--no-index",
                f"--find-links={place}",
                "--no-deps",
                "--no-cache-dir",
                "--wheel-dir=built",
            ]
            words = [release.interpreter, "-I", f"{pip}/pip", "wheel", *options, source["archive"]["file"]]
            done = self._sandbox(folder / "work", place).run(words, place, {"PATH": programs.SYSTEM_PATH})
            built = [
                folder / "work" / name
                for name, found in trees.walk(folder / "work")
                if PurePosixPath(name).match("built/*.whl") and stat.S_ISREG(found.st_mode)
            ]
            if done.problem or not built or not zipfile.is_zipfile(built[0]):
                what = f"{wheel['name']} {wheel['version']} has no wheel, and its build has failed"
                raise BuildError(
                    f"{what}: {done.problem or 'it made none'}.\n{causes.end(done.output)}\n{PACKAGES}"
                )
            self._keep(wheel, built[0].rename(folder / "built.whl"))

    def _run_commands(self, plan: Plan) -> None:
        release = Release.read(dict(plan["release"]))
        place = programs.folder(plan["release"])
        with self._folder() as folder:
            linked, work = releases.assemble(release, self.work.root), folder / "work"
            try:
                # The files of a release are hard links to those of others.
                subprocess.run(["cp", "--archive", "--reflink=auto", linked, work], check=True)
                self._keep_tools(linked)
            finally:
                shutil.rmtree(linked)
            empty = [str(PurePosixPath(place, "site", name)) for name in plan["folders"]]
            sandbox = self._sandbox(work, place, network=plan["network"], empty=empty)
            before = _changes(work / "site")
            for words in plan["commands"]:
                _require(words, _run(words, plan, sandbox), sandbox)
            if (work / "site").is_symlink():
                raise BuildError("the build has replaced the app's folder by a link")
            _pack_changes(work / "site", before, plan["keeps_packages"], folder / LAYER)
            if plan["check"]:
                self._show(plan["check"], _run(plan["check"], plan, sandbox), release)
            self._keep(plan["output"], folder / LAYER)

    def _keep_tools(self, linked: Path) -> None:
        """Keep the layers of the last build, such as packages for development, so that they are not sent again."""
        kept = linked.parents[1] / "build-layers"
        shutil.rmtree(kept, ignore_errors=True)
        if (linked / "layers").exists():
            (linked / "layers").rename(kept)

    def _show(self, words: Sequence[str], done: Done, release: Release) -> None:
        """Tell what the check has printed, unless that of the service's last build printed the same.

        It stops nothing: some checks fail only because a build has no database.
        """
        last = release.path(self.work.root).parents[1] / "check"
        output = done.output.replace(release.id, "RELEASE")
        if output and (not last.exists() or last.read_text(encoding="utf-8") != output):
            self.notices.append(f"{release.service}: {' '.join(words)} says:\n{causes.end(done.output)}")
        last.write_text(output, encoding="utf-8")


def _run(words: Sequence[str], plan: Plan, sandbox: BuildSandbox) -> Done:
    release = plan["release"]
    variables = {
        "PATH": programs.search_path(release),
        "PYTHONPATH": programs.import_path(release, plan["folder"]),
        **{"PYTHONNOUSERSITE": "1", "PYTHONUNBUFFERED": "1", "CI": "1"},
        **plan["variables"],
    }
    start = str(PurePosixPath(sandbox.place, "site", plan["folder"]))
    return sandbox.run(programs.found(words, release) or words, start, variables)


def _require(words: Sequence[str], done: Done, sandbox: BuildSandbox) -> None:
    if done.problem:
        advice = f"\n{NETWORK[sandbox.network]}" if NO_NETWORK.search(done.output) else ""
        raise BuildError(f"{' '.join(words)} has failed: {done.problem}.\n{causes.end(done.output)}{advice}")


def _changes(folder: Path) -> dict[str, tuple[int, int]]:
    """Return for each path what is another one after any change of it."""
    return {
        name: (found.st_ino, 0 if stat.S_ISDIR(found.st_mode) else found.st_ctime_ns)
        for name, found in trees.walk(folder)
    }


def _pack_changes(
    folder: Path, before: Mapping[str, tuple[int, int]], keeps_packages: bool, file: Path
) -> None:
    """Write the layer with what has changed in a folder. `keeps_packages`: also in `node_modules`."""

    def counts(name: str) -> bool:
        return not CACHES.fullmatch(name) and (keeps_packages or "node_modules" not in name.split("/"))

    after = _changes(folder)
    changed = [name for name in after if after[name] != before.get(name) and counts(name)]
    folders = {".", *(name for name, (_, changed_at) in after.items() if not changed_at)}
    removed = [
        name for name in before.keys() - after.keys() if counts(name) and str(Path(name).parent) in folders
    ]
    trees.pack(folder, changed, file, removed, times=True)


def export(wheels: Sequence[Described], file: Path, root: Path = ROOT) -> None:
    """Write a tar archive with the files of unpacked wheels and layers, named by their hashes."""
    with tarfile.open(file, "w") as bundle, tempfile.TemporaryDirectory(dir=file.parent) as place:
        packed = Path(place, "packed")
        for wheel in (Wheel(**wheel) for wheel in wheels):
            folder = (
                releases.layer_path(wheel.sha256, root) if wheel.is_layer else root / "wheels" / wheel.key
            )
            names = [name for name, _ in trees.walk(folder)]
            if wheel.is_layer:
                trees.pack(folder, names, packed, times=True)
            else:
                with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
                    for name in names:
                        if "__pycache__" not in name and not name.startswith(releases.COMPILED):
                            archive.write(folder / name, name)
            bundle.add(packed, wheel.sha256)
