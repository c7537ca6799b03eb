"""A repository with an app, files of the controller beside it, and a registry that records its requests."""

import base64
import hashlib
import io
import json
import subprocess
import tarfile
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

KEY = "dummy-recovery-key"
PRIVATE = "a dummy file of the controller"


def write(folder, files):
    """Write texts, and links to paths."""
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


def git(folder, *words):
    person = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    return subprocess.run(
        ["git", "-C", folder, *person, *words], check=True, capture_output=True, text=True
    ).stdout


def commit(folder, files):
    """Commit files, in a new repository if there is none; return the commit."""
    git(write(folder, files), "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "Change")
    return git(folder, "rev-parse", "HEAD").strip()


def contents(release, cache):
    """Return the files of a release by name."""
    found = {}
    for wheel in json.loads(Path(release.archive).read_text())["wheels"]:
        with zipfile.ZipFile(cache.folder / "wheels" / wheel["sha256"] / wheel["file"]) as archive:
            found |= {name: archive.read(name).decode() for name in archive.namelist()}
    return found


def tarball(name):
    """Return a package for npm."""
    packed, text = io.BytesIO(), json.dumps({"name": name, "version": "1.0.0"}).encode()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        entry = tarfile.TarInfo("package/package.json")
        entry.size = len(text)
        archive.addfile(entry, io.BytesIO(text))
    return packed.getvalue()


class Registry(ThreadingHTTPServer):
    """Serves `files` by path, and for npm any package. `requests`: path and headers of each."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.requests, self.files = [], {}
        self.address = f"//127.0.0.1:{self.server_port}/"

    @property
    def received(self):
        return "\n".join(self.requests)

    def project(self, build="true", **packages):
        """Return the files of a project for Node.js. `packages`: what its lock says of further ones."""
        locked = {"left": {}, "bundler": {"dev": True}, **packages}
        groups = {"dev": "devDependencies", "optional": "optionalDependencies"}
        own = {"name": "shop", "version": "1.0.0"}
        for name, about in locked.items():
            group = next((groups[key] for key in about if key in groups), "dependencies")
            own.setdefault(group, {})[name] = "1.0.0"
        entries = {
            f"node_modules/{name}": {
                "version": "1.0.0",
                "resolved": f"https://registry.npmjs.org/{name}/-/{name}-1.0.0.tgz",
                "integrity": f"sha512-{base64.b64encode(hashlib.sha512(tarball(name)).digest()).decode()}",
                **about,
            }
            for name, about in locked.items()
        }
        return {
            "package.json": json.dumps({**own, "scripts": {"build": build}}),
            "package-lock.json": json.dumps({"lockfileVersion": 3, "packages": {"": own, **entries}}),
        }

    def npmrc(self, token):
        return f"registry=http:{self.address}\n{self.address}:_authToken={token}\n"


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests.append(f"{self.path}\n{self.headers}")
        content = tarball(self.path.split("/")[1]) if "/-/" in self.path else self.server.files.get(self.path)
        self.send_response(200 if content else 404)
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", str(len(content or b"")))
        self.end_headers()
        self.wfile.write(content or b"")

    def log_message(self, *_):
        pass
