# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build the image of a Dockerfile on the controller: with Docker if it runs there, otherwise with buildah."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...projects.texts import ENCRYPTED, decoded, listed, read_text
from ...secrets import recovery_keys
from . import image_tools
from .dockerfiles import Dockerfile, DockerfileError, copy_context

ANSWER_SECONDS = 20
SHOWN_LINES = 60  # Docker's own summary follows the output of the step
SHORTEST_HIDDEN = 6  # of the words in a secret; shorter ones, such as `true`, would damage the output
# buildah reads the first that exists.
REGISTRIES = ("~/.config/containers/registries.conf", "/etc/containers/registries.conf")
HAS_SEARCH = re.compile(r"(?m)^\s*(unqualified-search-registries|\[registries\.)")
SEARCH = 'unqualified-search-registries = ["docker.io"]\n'
# It only improves Docker's cache, and Debian's buildah refuses it.
LINK = re.compile(r"(?im)^([ \t]*(?:copy|add)[ \t]+(?:--\S+[ \t]+)*?)--link(?:=\S+)?[ \t]+")
# As BuildKit says that it can't get a base image.
NO_BASE = re.compile(r"failed to (resolve source metadata|authorize)|pull access denied")
EMULATOR = "if the hosts have another processor, install an emulator (apt-get install qemu-user-binfmt)"


def build(dockerfile: Dockerfile, architecture: str, archive: Path) -> None:
    """Build an image and write it into an archive. Raises `DockerfileError`."""
    secrets = {name: _secret(name, source) for name, source in dockerfile.secrets.items()}
    with tempfile.TemporaryDirectory(prefix="tandem-build-") as place:
        job = _Build(dockerfile, architecture, secrets, Path(place))
        has_buildah = shutil.which("buildah")
        # Docker would copy the files that only buildah's patterns exclude.
        needs_buildah = not dockerfile.ignore_file.name.endswith(".dockerignore")
        if has_buildah and (needs_buildah or not _docker_runs()):
            job.buildah(archive)
        elif shutil.which("docker"):
            try:
                job.docker(archive)
            except DockerfileError as error:
                # buildah has its own images and logins.
                if not (has_buildah and NO_BASE.search(str(error))):
                    raise
                job.buildah(archive)
        else:
            raise DockerfileError(
                f"{dockerfile.path} needs Docker or buildah. Next: apt-get install buildah, or write an image that "
                "your pipeline has built"
            )


def _docker_runs() -> bool:
    """Return whether Docker has BuildKit, and an engine that this user can reach."""
    try:
        return all(
            image_tools.run(["docker", *words], capture_output=True, timeout=ANSWER_SECONDS).returncode == 0
            for words in (["buildx", "version"], ["version"])
        )
    except (OSError, subprocess.TimeoutExpired):
        return False


def _secret(name: str, source: Mapping[str, str]) -> bytes:
    """Return the value of a build secret. Raises `DockerfileError`."""
    where = f"build.secrets.{name}"
    if variable := source.get("environment"):
        if variable == recovery_keys.VARIABLE:
            raise DockerfileError(f"{where}: no build gets {variable}. Next: name another variable")
        if not os.environ.get(variable):
            raise DockerfileError(f"{where}: {variable} is not set. Next: export it, and run again")
        return os.fsencode(os.environ[variable])
    path = Path(source["file"]).expanduser()
    try:
        content = path.read_bytes()
    except OSError as error:
        raise DockerfileError(f"{where}: {path} can't be read: {error.strerror}") from None
    if content.startswith(ENCRYPTED):
        raise DockerfileError(f"{where}: {path} is encrypted. Next: give its value in `environment`")
    return content


def _registries() -> str:
    """Return buildah's settings for registries, with Docker Hub for short names unless the user has named others."""
    paths = [
        Path(name).expanduser()
        for name in (os.environ.get("CONTAINERS_REGISTRIES_CONF"), *REGISTRIES)
        if name
    ]
    text = next((read_text(path) for path in paths if path.is_file()), "")
    return text if HAS_SEARCH.search(text) else SEARCH + text


class _Build:
    """One build. `place`: a temporary folder that only this user can read."""

    def __init__(
        self, dockerfile: Dockerfile, architecture: str, secrets: Mapping[str, bytes], place: Path
    ) -> None:
        self.dockerfile, self.secrets, self.place = dockerfile, secrets, place
        self.context = place / "context" if dockerfile.left_out else dockerfile.folder
        if dockerfile.left_out:
            try:
                copy_context(dockerfile, self.context)
            except OSError as error:
                raise DockerfileError(
                    f"{dockerfile.folder} can't be copied: {error}. Next: exclude the file in .dockerignore"
                ) from None
        self.options = ["build", f"--iidfile={place / 'id'}", "--platform", f"linux/{architecture}"]
        self.options += [f"--target={dockerfile.target}"] if dockerfile.target else []
        self.options += [f"--build-arg={name}={value}" for name, value in dockerfile.args.items()]
        for name, value in secrets.items():
            self.options.append(f"--secret=id={name},src={self._file(f'secret-{name}', value)}")

    def docker(self, archive: Path) -> None:
        """Build with Docker. Raises `DockerfileError`."""
        source = [f"--file={self.dockerfile.path}", str(self.context)]
        # With --quiet, BuildKit would not show the output of a step that has failed.
        self._run(["docker", *self.options, "--progress=plain", *source])
        self._run(["docker", "save", "--output", str(archive), self._built()])

    def buildah(self, archive: Path) -> None:
        """Build with buildah, as Docker would. Raises `DockerfileError`."""
        texts = {
            "file": LINK.sub(r"\1", read_text(self.dockerfile.path)),
            # The patterns from which the id comes, however the file is encoded.
            "ignorefile": read_text(self.dockerfile.ignore_file),
            "registries-conf": _registries(),
        }
        files = [f"--{option}={self._file(option, text.encode())}" for option, text in texts.items()]
        # OCI's format has no SHELL.
        self._run(["buildah", *self.options, *files, "--format=docker", "--layers", str(self.context)])
        self._run(["buildah", "push", "--quiet", self._built(), f"oci-archive:{archive}"])

    def _built(self) -> str:
        return read_text(self.place / "id").strip()

    def _file(self, name: str, content: bytes) -> Path:
        path = self.place / name
        path.write_bytes(content)
        return path

    def _run(self, command: Sequence[str]) -> None:
        done = image_tools.run(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace"
        )
        if done.returncode:
            said = "\n".join(self._hidden(done.stdout).strip().splitlines()[-SHOWN_LINES:])
            if names := listed(sorted(self.dockerfile.left_out)):
                said += f"\nThe build is without these secrets, dumps and files of the platform: {names}"
            how = EMULATOR if "exec format error" in said else "correct the cause"
            raise DockerfileError(
                f"{self.dockerfile.path}: {command[0]} {command[1]} failed:\n{said}\nNext: {how}, and run again"
            )

    def _hidden(self, output: str) -> str:
        """Return output without the secrets, and without their longer words, such as a token in a file of settings."""
        values = {decoded(value).strip() for value in self.secrets.values()} - {""}
        words = {word for value in values for word in re.split(r"""[\s"'=:@,]+""", value)}
        for text in sorted(
            values | {word for word in words if len(word) >= SHORTEST_HIDDEN}, key=len, reverse=True
        ):
            output = output.replace(text, "***")
        return output
