"""Images of the tests in a registry on `world`, their catalog entries, and what their services show."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab import Lab
from tests.support import image_base, images, registry
from tests.support.image_kinds import Kind
from tests.support.playbook import ROOT

LOCK = ROOT / "images.lock"
FIRST_PORT = 5400


@dataclass
class Store:
    """Images with one lowest layer, `base`, in one repository; their names are the tags."""

    registry: registry.Registry
    folder: Path
    base: bytes
    kinds: Mapping[str, Kind]

    @property
    def repository(self) -> str:
        """The reference of the images, without a tag."""
        return f"{self.registry.address}/apps"

    def push(self, name: str, release: str) -> str:
        """Push an image whose file /release has this text; return its digest."""
        kind, place = self.kinds[name], self.folder / f"{name}-{release}"
        digest = images.write(
            place, [self.base, kind.layer(), images.layer({"release": release})], **kind.config
        )
        self.registry.push(place, f"apps:{name}")
        return digest

    def entries(self) -> dict[str, Any]:
        """Return an entry for each image, at the route /NAME/."""
        return {
            name: {
                "image": f"{self.repository}:{name}",
                "hosts": "app",
                "port": FIRST_PORT + 10 * number,
                "routes": [f"/{name}/"],
                "strip_prefix": True,
                **kind.entry,
            }
            for number, (name, kind) in enumerate(self.kinds.items())
        }


@contextmanager
def on_world(lab: Lab, folder: Path, packages: Sequence[str], kinds: Mapping[str, Kind]) -> Iterator[Store]:
    """Yield an empty store for images with these Debian packages. The project has no lock before and after."""
    LOCK.unlink(missing_ok=True)
    try:
        with registry.on_world(lab, folder) as running:
            yield Store(running, folder, image_base.layer(packages), kinds)
    finally:
        LOCK.unlink(missing_ok=True)


def exposure(lab: Lab, host: str, name: str) -> float:
    """Return how systemd rates the sandbox of a service's first instance; 0 is best."""
    rating = lab.run(host, ["systemd-analyze", "security", "--no-pager", f"{name}@1"]).stdout
    return float(rating.split("level for")[1].split()[1])


def journal(lab: Lab, host: str, name: str) -> str:
    """Return the log of a service on a host."""
    return lab.run(host, ["journalctl", f"--namespace={name}", "--quiet", "-o", "cat"]).stdout
