# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The certificates on an edge: which one NGINX and HAProxy use for each name, and how they are told."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import ssl
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

PRIVATE_KEY = re.compile(r"-----BEGIN [A-Z ]*PRIVATE KEY-----")
WILDCARD = "*."


@dataclass(frozen=True)
class Wanted:
    """A certificate to request, and how the server checks its names."""

    name: str
    names: tuple[str, ...]
    challenge: str


@dataclass(frozen=True)
class Certificate:
    """A certificate with its chain and its key. `start` and `end` are Unix times."""

    chain: str
    key: str
    names: frozenset[str]
    start: float
    end: float

    @classmethod
    def parse(cls, text: str) -> Certificate | None:
        """Return the certificate in a text that also has its key; None if there is none."""
        key = PRIVATE_KEY.search(text)
        command = ["openssl", "x509", "-noout", "-startdate", "-enddate", "-ext", "subjectAltName"]
        done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
        dates = re.findall(r"^not(?:Before|After)=(.*)$", done.stdout, re.MULTILINE)
        if key is None or done.returncode or len(dates) != 2:
            return None
        names = frozenset(re.findall(r"DNS:([^\s,]+)", done.stdout))
        return cls(text[: key.start()], text[key.start() :], names, *map(ssl.cert_time_to_seconds, dates))

    @property
    def digest(self) -> str:
        """Identify it."""
        return hashlib.sha256(self.chain.encode()).hexdigest()

    def covers(self, name: str) -> bool:
        """Return whether clients accept it for a name."""
        return name in self.names or wildcard_of(name) in self.names

    def is_fresh(self, now: float) -> bool:
        """Return whether less than two thirds of its lifetime are over."""
        return (self.end - now) * 3 > self.end - self.start


def wildcard_of(name: str) -> str:
    """Return the wildcard that covers a name."""
    return WILDCARD + name.partition(".")[2]


def choose(
    wanted: Sequence[Wanted], own: Mapping[str, Certificate], others: Iterable[Certificate], now: float
) -> dict[str, Certificate]:
    """Return the certificate to use for each name: its own, otherwise the one that is valid longest."""
    every = [*own.values(), *others]
    found = {}
    for one in wanted:
        for name in one.names:
            usable = [certificate for certificate in every if certificate.covers(name)]
            if usable:
                mine = own.get(one.name)
                found[name] = max(usable, key=lambda item: (item.end > now, item is mine, item.end))
    return found


class Files:
    """The certificates on this edge, and the files that tell NGINX and HAProxy which one to use."""

    def __init__(self, folder: Path, state: Path, main: str) -> None:
        self.folder, self.state, self.main = folder, state, main
        self.names, self.nginx = state / "names", state / "nginx"
        for path in (self.names, self.nginx):
            path.mkdir(mode=0o700, exist_ok=True)

    def read(self) -> dict[str, Certificate]:
        """Return all certificates by name."""
        texts = {path.stem: path.read_text() for path in sorted(self.names.glob("*.pem"))}
        with contextlib.suppress(FileNotFoundError):
            texts[self.main] = (self.folder / "certificate.pem").read_text() + (
                self.folder / "key.pem"
            ).read_text()
        found = {name: Certificate.parse(text) for name, text in texts.items()}
        return {name: certificate for name, certificate in found.items() if certificate}

    def wanted(self, own: Mapping[str, Certificate], chosen: Mapping[str, Certificate]) -> dict[Path, str]:
        """Return all files with their content. Those with certificates come first."""
        files: dict[Path, str] = {}
        paths: dict[str, Path] = {}
        for name, certificate in own.items():
            both = certificate.chain + certificate.key
            if name == self.main:
                paths[certificate.digest] = self.folder / "bundle.pem"
                files |= {
                    self.folder / "certificate.pem": certificate.chain,
                    self.folder / "key.pem": certificate.key,
                    self.folder / "bundle.pem": both,
                }
            else:
                paths[certificate.digest] = self.names / f"{name}.pem"
                files[paths[certificate.digest]] = both
        for certificate in chosen.values():
            if certificate.digest not in paths:
                path = self.names / f"former_{certificate.digest[:12]}.pem"
                paths[certificate.digest], files[path] = path, certificate.chain + certificate.key
        # HAProxy uses the first one for all other names.
        lines = [f"{self.folder}/bundle.pem !*"]
        for name, certificate in chosen.items():
            path = paths[certificate.digest]
            lines.append(f"{path} {name}")
            if path.parent != self.folder:
                selected = f"ssl_certificate {path};\nssl_certificate_key {path};\n"
                files[self.nginx / f"{name.replace('*', '_any')}.conf"] = selected
        return files | {self.state / "haproxy.list": "\n".join(lines) + "\n"}

    def replace(self, wanted: Mapping[Path, str], units: Sequence[str]) -> bool:
        """Place files, remove others, and reload the units. If that fails, the previous files return."""
        before = {path: path.read_text() for path in wanted if path.exists()}
        before |= {path: path.read_text() for path in (*self.names.iterdir(), *self.nginx.iterdir())}
        if before.keys() == wanted.keys() and all(same(before[path], wanted[path]) for path in wanted):
            return True
        self._write(before, wanted)
        # Both NGINX and HAProxy test their configuration before they reload it. Units that do not run are not started.
        if subprocess.run(["systemctl", "try-reload-or-restart", *units], check=False).returncode == 0:
            return True
        self._write(wanted, before)
        return False

    @staticmethod
    def _write(before: Mapping[Path, str], after: Mapping[Path, str]) -> None:
        for path, text in after.items():
            if path not in before or not same(before[path], text):
                write(path, text, 0o644 if path.name == "certificate.pem" else 0o640)
        for path in before.keys() - after.keys():
            path.unlink()


def same(one: str, other: str) -> bool:
    """Return whether files differ in nothing but spaces and ends of lines, as the first certificate can."""
    return one.split() == other.split()


def write(path: Path, text: str, mode: int) -> None:
    """Replace a file in one step."""
    new = path.with_name(f".{path.name}.new")
    with new.open("w") as file:
        new.chmod(mode)
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    new.rename(path)
