"""Container images that a test writes itself, as folders in OCI's layout."""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import tarfile
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
FOLDER = None  # as the content of a file


def member(name: str, kind: bytes = tarfile.REGTYPE, **values: Any) -> tarfile.TarInfo:
    """Return an entry of a layer."""
    made = tarfile.TarInfo(name)
    made.type, made.mode, made.mtime = kind, 0o755, 1_700_000_000
    for key, value in values.items():
        setattr(made, key, value)
    return made


def layer(files: Mapping[str, str | bytes | None], others: Iterable[tarfile.TarInfo] = ()) -> bytes:
    """Return a layer with files (executable), folders (`FOLDER`) and other entries, compressed with gzip."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for name, text in files.items():
            content = text.encode() if isinstance(text, str) else text or b""
            made = member(name, tarfile.DIRTYPE if text is FOLDER else tarfile.REGTYPE, size=len(content))
            archive.addfile(made, io.BytesIO(content))
        for other in others:
            archive.addfile(other)
    return gzip.compress(stream.getvalue(), 1, mtime=0)


@cache
def _diff_id(layer: bytes) -> str:
    return f"sha256:{hashlib.sha256(gzip.decompress(layer)).hexdigest()}"


def write(folder: Path, layers: Sequence[bytes], machine: str = "x86_64", **config: Any) -> str:
    """Write an image and return its digest. `config`: as in a Dockerfile's result, such as Cmd, Env, WorkingDir."""
    about = {
        "architecture": ARCHITECTURES.get(machine, machine),
        "os": "linux",
        "created": "2026-01-02T03:04:05.678Z",
        "config": config,
        "rootfs": {
            "type": "layers",
            "diff_ids": [_diff_id(one) for one in layers],
        },
        # buildah needs it in images that others begin with.
        "history": [{"created_by": "the tests"} for _ in layers],
    }
    kind = "application/vnd.oci.image"
    manifest = {
        "schemaVersion": 2,
        "mediaType": f"{kind}.manifest.v1+json",
        "config": _blob(folder, json.dumps(about).encode(), f"{kind}.config.v1+json"),
        "layers": [_blob(folder, one, f"{kind}.layer.v1.tar+gzip") for one in layers],
    }
    top = _blob(folder, json.dumps(manifest).encode(), f"{kind}.manifest.v1+json")
    top["annotations"] = {"org.opencontainers.image.ref.name": "1"}
    (folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [top]}))
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    return str(top["digest"])


def _blob(folder: Path, content: bytes, kind: str) -> dict[str, Any]:
    digest = hashlib.sha256(content).hexdigest()
    path = folder / "blobs/sha256" / digest
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    return {"mediaType": kind, "digest": f"sha256:{digest}", "size": len(content)}


def archive(folder: Path, file: Path) -> Path:
    """Pack an image as `docker save` and `skopeo copy … oci-archive:` do, and return the file's path."""
    with tarfile.open(file, "w") as packed:
        for path in sorted(folder.rglob("*")):
            packed.add(path, path.relative_to(folder), recursive=False)
    return file
