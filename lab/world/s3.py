"""A store for objects that speaks S3 and keeps all versions, for tests.

Usage: python3 s3.py HOST:PORT FOLDER CERTIFICATE KEY [SIGNING_KEY]. The objects are files in FOLDER,
and their list is in memory. There is one access key, `KEY_ID` with SIGNING_KEY, which can't delete versions.
Uploads in several parts are not supported.

POST /mode {mode: normal|unavailable|no-versions, versions: true|false}: unavailable answers all requests with 503,
and no-versions those that list versions with 403
"""

import hashlib
import hmac
import json
import ssl
import sys
import time
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from pathlib import Path
from threading import Lock
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from xml.sax.saxutils import escape

KEY_ID = "TANDEM"
SIGNING_KEY = "s3/cret+key="


class Version(NamedTuple):
    """A version of an object; without a file, it marks the object as deleted."""

    id: str
    time: float
    size: int
    etag: str
    file: Path | None
    metadata: dict[str, str]


class Store:
    """The objects: all versions by name, oldest first."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.mode, self.versions = folder, "normal", True
        self.page = 1000  # versions in one response
        self.region = ""  # for which requests must be signed; empty: any
        self.kms = False  # then an ETag is not the MD5 of the content
        self.versions_can_be_deleted = False
        self.refused: dict[str, int] = {}  # the status for requests with this header, parameter or object
        self.objects: dict[str, list[Version]] = {}
        self._numbers, self._lock = count(1), Lock()

    def put(self, name: str, content: bytes, metadata: dict[str, str]) -> Version:
        """Add a version."""
        with self._lock:
            number = next(self._numbers)
            file = self.folder / str(number)
            file.write_bytes(content)
            hashed = file.name.encode() if self.kms else content
            etag = hashlib.md5(hashed, usedforsecurity=False).hexdigest()
            version = Version(f"v{number}", time.time(), len(content), etag, file, metadata)
            self._add(name, version)
            return version

    def delete(self, name: str) -> None:
        """Mark an object as deleted; without versions, delete it."""
        with self._lock:
            self._add(name, Version(f"v{next(self._numbers)}", time.time(), 0, "", None, {}))

    def _add(self, name: str, version: Version) -> None:
        before = self.objects.get(name, []) if self.versions else []
        self.objects[name] = [*before, version]

    def find(self, name: str, version: str = "") -> Version | None:
        """Return an object, or one of its versions."""
        found = [item for item in self.objects.get(name, []) if version in ("", item.id)]
        return found[-1] if found and found[-1].file else None

    def names(self) -> list[str]:
        """Return the names of all objects that are not deleted."""
        return sorted(name for name in self.objects if self.find(name))


def signature(handler: BaseHTTPRequestHandler, secret: str) -> str:
    """Return the signature (version 4) that a request should have."""
    fields = dict(
        part.strip().split("=", 1) for part in handler.headers["Authorization"].split(" ", 1)[1].split(",")
    )
    where = urlsplit(handler.path)
    query = sorted(
        (quote(key, safe="-_.~"), quote(value, safe="-_.~")) for key, value in parse_qsl(where.query, True)
    )
    names = fields["SignedHeaders"].split(";")
    request = [
        handler.command,
        where.path,
        "&".join(f"{key}={value}" for key, value in query),
        *(f"{name}:{' '.join((handler.headers[name] or '').split())}" for name in names),
        "",
        fields["SignedHeaders"],
        handler.headers["x-amz-content-sha256"],
    ]
    scope = fields["Credential"].split("/")[1:]
    digest = hashlib.sha256("\n".join(request).encode()).hexdigest()
    text = "\n".join(["AWS4-HMAC-SHA256", handler.headers["x-amz-date"], "/".join(scope), digest])
    key = f"AWS4{secret}".encode()
    for part in (*scope, text):
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    return key.hex()


def xml(name: str, *parts: str) -> str:
    """Return an element."""
    return f"<{name}>{''.join(parts)}</{name}>"


def described(name: str, version: Version) -> str:
    """Return the elements of an object in a list."""
    stamp = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(version.time))
    parts = [xml("Key", escape(name)), xml("LastModified", stamp)]
    if version.file:
        etag = xml("ETag", f"&quot;{version.etag}&quot;")
        parts += [etag, xml("Size", str(version.size)), xml("StorageClass", "STANDARD")]
    return "".join(parts)


class Handler(BaseHTTPRequestHandler):
    """The requests of restic and of Tandem."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    store: Store
    secret: str

    def _begin(self) -> bool:
        """Read the request; answer those that are refused."""
        where = urlsplit(self.path)
        self.query = dict(parse_qsl(where.query, True))
        self.bucket, _, self.name = unquote(where.path).lstrip("/").partition("/")
        self.body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        if self.path == "/mode":
            return True
        if self.store.mode == "unavailable":
            self._refuse(503, "ServiceUnavailable")
            return False
        given = self.headers.get("Authorization", "")
        if f"Credential={KEY_ID}/" not in given or not given.endswith(signature(self, self.secret)):
            self._refuse(403, "SignatureDoesNotMatch")
            return False
        if self.store.region and f"/{self.store.region}/s3/" not in given:
            self._refuse(400, "AuthorizationHeaderMalformed")
            return False
        for word, status in self.store.refused.items():
            if word in self.headers or word in self.query or word == self.name:
                self._refuse(status, "NotImplemented" if status == 501 else "AccessDenied")
                return False
        return True

    def do_GET(self) -> None:
        """Return an object, a list, or a setting of the bucket."""
        if not self._begin():
            return
        if self.name:
            self._object()
        elif "versions" in self.query and self.store.mode == "no-versions":
            self._refuse(403, "AccessDenied")
        elif "versioning" in self.query:
            state = xml("Status", "Enabled") if self.store.versions else ""
            self._send(200, xml("VersioningConfiguration", state).encode())
        else:
            self._send(200, self._listing().encode())

    def do_HEAD(self) -> None:
        """Return the headers of an object."""
        if self._begin():
            self._object() if self.name else self._send(200)

    def do_PUT(self) -> None:
        """Store or copy an object."""
        if not self._begin():
            return
        metadata = {
            key.lower(): value for key, value in self.headers.items() if key.lower().startswith("x-amz-meta-")
        }
        if source := self.headers.get("x-amz-copy-source"):
            name, _, version = source.partition("?versionId=")
            found = self.store.find(unquote(name).lstrip("/").partition("/")[2], version)
            if not found or not found.file:
                self._refuse(404, "NoSuchKey")
                return
            made = self.store.put(self.name, found.file.read_bytes(), found.metadata | metadata)
            self._send(200, xml("CopyObjectResult", described(self.name, made)).encode())
            return
        made = self.store.put(self.name, self.body, metadata)
        more = {"x-amz-version-id": made.id} if self.store.versions else {}
        self._send(200, b"", ETag=f'"{made.etag}"', **more)

    def do_DELETE(self) -> None:
        """Delete an object, or a version."""
        if not self._begin():
            return
        if "versionId" not in self.query:
            self.store.delete(self.name)
        elif self.store.versions_can_be_deleted:
            versions = self.store.objects[self.name]
            versions[:] = [item for item in versions if item.id != self.query["versionId"]]
        else:
            self._refuse(403, "AccessDenied")
            return
        self._send(204)

    def do_POST(self) -> None:
        """Change the behaviour."""
        if self._begin() and self.path == "/mode":
            wanted: dict[str, Any] = json.loads(self.body)
            self.store.mode = wanted.get("mode", self.store.mode)
            self.store.versions = wanted.get("versions", self.store.versions)
            self._send(200)
        elif self.path != "/mode":
            self._refuse(501, "NotImplemented")

    def _object(self) -> None:
        found = self.store.find(self.name, self.query.get("versionId", ""))
        if not found or not found.file:
            self._refuse(404, "NoSuchKey")
            return
        content, status, more = found.file.read_bytes(), 200, dict(found.metadata)
        if wanted := self.headers.get("Range"):
            first, _, last = wanted.removeprefix("bytes=").partition("-")
            begin, end = int(first), min(int(last or found.size), found.size - 1)
            content, status = content[begin : end + 1], 206
            more["Content-Range"] = f"bytes {begin}-{end}/{found.size}"
        stamp = formatdate(found.time, usegmt=True)
        self._send(status, content, ETag=f'"{found.etag}"', **{"Last-Modified": stamp}, **more)

    def _listing(self) -> str:
        """Return all objects below a prefix, or a page of their versions."""
        prefix, delimiter = self.query.get("prefix", ""), self.query.get("delimiter", "")
        entries, folders, markers = [], set(), []
        for name, versions in sorted(self.store.objects.items()):
            if not name.startswith(prefix) or not ("versions" in self.query or self.store.find(name)):
                continue
            if delimiter and delimiter in name[len(prefix) :]:
                folders.add(prefix + name[len(prefix) :].partition(delimiter)[0] + delimiter)
            elif "versions" in self.query:
                for item in reversed(versions):
                    markers.append((name, item.id))
                    latest = xml("VersionId", item.id) + xml("IsLatest", str(item is versions[-1]).lower())
                    entries.append(
                        xml("Version" if item.file else "DeleteMarker", latest, described(name, item))
                    )
            else:
                entries.append(xml("Contents", described(name, versions[-1])))
        shared = [xml("CommonPrefixes", xml("Prefix", escape(folder))) for folder in sorted(folders)]
        after, more = (self.query.get("key-marker", ""), self.query.get("version-id-marker", "")), ""
        if markers:
            first = markers.index(after) + 1 if after in markers else 0
            entries = entries[first : first + self.store.page]
            if first + self.store.page < len(markers):
                name, version = markers[first + self.store.page - 1]
                more = xml("NextKeyMarker", escape(name)) + xml("NextVersionIdMarker", version)
        head = xml("Name", self.bucket) + xml("Prefix", escape(prefix))
        head += xml("IsTruncated", "true" if more else "false") + more
        kind = "ListVersionsResult" if "versions" in self.query else "ListBucketResult"
        return xml(kind, head, *entries, *shared)

    def _refuse(self, status: int, code: str) -> None:
        self._send(status, xml("Error", xml("Code", code), xml("Message", code)).encode())

    def _send(self, status: int, content: bytes = b"", **headers: str) -> None:
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    def log_message(self, format: str, *arguments: Any) -> None:
        """Nothing."""


def server(
    where: tuple[str, int], folder: Path, certificate: str, key: str, secret: str = SIGNING_KEY
) -> ThreadingHTTPServer:
    """A store with TLS that is bound but does not run yet."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificate, key)
    made = ThreadingHTTPServer(
        where, type("StoreHandler", (Handler,), {"store": Store(folder), "secret": secret})
    )
    made.daemon_threads = True
    made.socket = context.wrap_socket(made.socket, server_side=True, do_handshake_on_connect=False)
    return made


if __name__ == "__main__":
    host, _, port = sys.argv[1].rpartition(":")
    server((host, int(port)), Path(sys.argv[2]), *sys.argv[3:]).serve_forever()
