"""Repositories with branches, and a registry on loopback that records its requests."""

from __future__ import annotations

import base64
import hashlib
import io
import json
import subprocess
import tarfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

PRIVATE = "a dummy file of the controller"
Files = Mapping[str, str | Path]


def write(folder: Path, files: Files) -> Path:
    """Write texts, and links to paths; return the folder."""
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        if isinstance(content, Path):
            path.symlink_to(content)
        else:
            path.write_text(content)
            path.chmod(0o755)
    return folder


def git(folder: Path, *words: str) -> str:
    """Run git, and return its output."""
    person = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    return subprocess.run(
        ["git", "-C", folder, *person, *words], check=True, capture_output=True, text=True
    ).stdout


def commit(folder: Path, files: Files) -> str:
    """Commit files, in a new repository if there is none; return the commit."""
    git(write(folder, files), "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "Change")
    return git(folder, "rev-parse", "HEAD").strip()


def add_branch(folder: Path, name: str, files: Files) -> None:
    """Add a branch with further files; `main` stays checked out."""
    git(folder, "checkout", "-q", "-b", name, "main")
    commit(folder, files)
    git(folder, "checkout", "-q", "main")


def tarball(name: str) -> bytes:
    """Return a package for npm."""
    packed, text = io.BytesIO(), json.dumps({"name": name, "version": "1.0.0"}).encode()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        entry = tarfile.TarInfo("package/package.json")
        entry.size = len(text)
        archive.addfile(entry, io.BytesIO(text))
    return packed.getvalue()


def node_project(build: str = "true", **packages: Mapping[str, Any]) -> dict[str, str]:
    """Return the files of a project for Node.js. `packages`: what its lock says of further ones."""
    locked: dict[str, Mapping[str, Any]] = {"left": {}, "bundler": {"dev": True}, **packages}
    groups = {"dev": "devDependencies", "optional": "optionalDependencies"}
    own: dict[str, Any] = {"name": "shop", "version": "1.0.0"}
    for name, about in locked.items():
        group = next((groups[key] for key in about if key in groups), "dependencies")
        own.setdefault(group, {})[name] = "1.0.0"
    entries = {
        f"node_modules/{name}": {
            "version": "1.0.0",
            "integrity": f"sha512-{base64.b64encode(hashlib.sha512(tarball(name)).digest()).decode()}",
            **about,
        }
        for name, about in locked.items()
    }
    return {
        "package.json": json.dumps({**own, "scripts": {"build": build}}),
        "package-lock.json": json.dumps({"lockfileVersion": 3, "packages": {"": own, **entries}}),
    }


class Registry(ThreadingHTTPServer):
    """Serves `files` by path, and for npm any package. `received`: paths and headers of all requests."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.files: dict[str, bytes] = {}
        self.requests: list[str] = []
        self.address = f"//127.0.0.1:{self.server_port}/"

    @property
    def received(self) -> str:
        return "\n".join(self.requests)

    def npmrc(self, token: str) -> str:
        """Return settings with which npm sends a token here."""
        return f"registry=http:{self.address}\n{self.address}:_authToken={token}\n"

    def answer(self, path: str) -> bytes:
        name, _, file = path.removeprefix("/").partition("/")
        if file.startswith("-/"):
            return tarball(name)
        if file or path in self.files:
            return self.files.get(path, b"")
        version = {
            "name": name,
            "version": "1.0.0",
            "dist": {"tarball": f"http:{self.address}{name}/-/a.tgz"},
        }
        return json.dumps(
            {"name": name, "dist-tags": {"latest": "1.0.0"}, "versions": {"1.0.0": version}}
        ).encode()


class Handler(BaseHTTPRequestHandler):
    server: Registry

    def do_GET(self) -> None:
        self.server.requests.append(f"{self.path}\n{self.headers}")
        content = self.server.answer(self.path)
        self.send_response(200 if content else 404)
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content if self.command == "GET" else b"")

    def do_HEAD(self) -> None:
        self.do_GET()

    def log_message(self, *_: Any) -> None:
        """Print nothing."""


@contextmanager
def running_registry() -> Iterator[Registry]:
    """Run a registry in this process."""
    with Registry() as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()
