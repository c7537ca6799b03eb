# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Previews of branches: what the hosts record of each, and the catalog entries that follow from it.

The entries are those of a copy of the service in the catalog, so that they always fit the present catalog.
"""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Annotated, Any

from pydantic import AfterValidator, Field

from ..catalog.networks import INTERNET, Connects
from ..catalog.values import Environment
from ..names import WILDCARD, is_dns_name
from ..schema import Strict, wrong
from .entries import Copied, NotPossible, Target, copied, family

# Below the ports that the kernel gives to connections.
PORTS = range(28_000, 32_000, 20)
FOLDER = "/var/lib/tandem-previews"
LABEL_LENGTH = 63
DAY = 24 * 3600


def _wildcard(value: str) -> str:
    if not value.startswith(WILDCARD) or not is_dns_name(value.removeprefix(WILDCARD)):
        raise wrong(f"{value!r} is no wildcard", 'write it as in "*.preview.example.org"')
    return value


class Previews(Strict):
    """Where previews are found, and what they have in the place of the original's."""

    wildcard: Annotated[
        str,
        AfterValidator(_wildcard),
        Field(
            description="Their host names: `BRANCH.preview.example.org`. It must lead to the edges.",
            examples=['wildcard: "*.preview.example.org"'],
        ),
    ]
    environment: Annotated[
        Environment,
        Field(
            default_factory=dict,
            description="Variables of all previews, such as a mail server for tests. They take precedence over those "
            "of the catalog.",
        ),
    ]
    calls: Annotated[
        dict[str, str],
        Field(
            default_factory=dict,
            description="Which copy previews call in the place of a service, as in `{products: products-staging}`.",
        ),
    ]
    connects: Annotated[
        Connects,
        Field(
            default_factory=list,
            description="What all previews may connect to outside the platform, as in the catalog. Without `internet` "
            "here, `build.network` has no effect in previews.",
        ),
    ]


@dataclass(frozen=True)
class Preview:
    """A preview as the hosts record it.

    `service`: the original; `label`: the first part of the host name; `port`: the first one; `expires`: in seconds of
    time.time(); `version`: the highest one counts; `removed`: before that; `cleaned`: nothing of it is left;
    `first_version`: with which it was created, 0 if Tandem did not isolate previews then.
    """

    name: str
    service: str
    branch: str
    label: str
    port: int
    expires: int
    by: str = ""
    version: int = 1
    removed: bool = False
    cleaned: bool = False
    first_version: int = 0

    @property
    def is_isolated(self) -> bool:
        """Whether it has only what is known to be harmless."""
        return self.first_version > 0

    def ended(self, now: float) -> bool:
        """Return whether it must not run any more."""
        return self.removed or self.expires <= now

    def folder(self, source: str) -> str:
        """Return where the preview has a folder of the original."""
        return f"{FOLDER}/{self.name}{source}"


class NoPreview(Exception):
    """There can't be such a preview; the message says why, and what to do."""


def known(seen: Iterable[Mapping[str, Any]]) -> dict[str, Preview]:
    """Return the previews by name, from the records of all hosts. A host that was off has old ones."""
    found: dict[str, Preview] = {}
    for record in seen:
        preview = Preview(**record)
        if preview.name not in found or found[preview.name].version < preview.version:
            found[preview.name] = preview
    return dict(sorted(found.items()))


def records(previews: Iterable[Preview], now: float) -> list[dict[str, Any]]:
    """Return what the hosts shall record.

    A removed preview is remembered until it would have expired: a host that was off must not bring it back.
    """
    left = (preview for preview in previews if not (preview.cleaned and preview.expires <= now))
    return [asdict(preview) for preview in sorted(left, key=lambda preview: preview.name)]


def as_text(branch: str) -> str:
    """Return the name of a branch for people: signs that could change the text around it are escaped."""
    return "".join(sign if sign.isprintable() else ascii(sign)[1:-1] for sign in branch)


def plain(branch: str) -> str:
    """Return what a DNS label can have of a name; empty if it has neither Latin letters nor digits."""
    text = unicodedata.normalize("NFKD", branch).encode("ascii", "ignore").decode().lower()
    return re.sub(r"[^a-z0-9]+", "-", text).strip("-")


def digest(service: str, branch: str) -> str:
    """Return six characters that differ between branches, and between services."""
    text = f"{service}\n{branch}".encode("utf-8", "surrogateescape")
    return hashlib.sha256(text).hexdigest()[:6]


def name_of(service: str, branch: str) -> str:
    """Return the name of the preview's service: short, because parts add to it."""
    return "-".join(filter(None, ["pr", plain(branch)[:6].strip("-"), digest(service, branch)]))


def added(
    previews: Mapping[str, Preview], service: str, branch: str, expires: int, by: str, used: Iterable[int]
) -> Preview:
    """Return the preview of a branch, new or with a later end. `used`: ports of the catalog. Raises `NoPreview`."""
    name = name_of(service, branch)
    present = previews.get(name)
    if present and not present.cleaned:
        if (present.service, present.branch) != (service, branch):
            raise NoPreview(
                f"it would be named like that of {as_text(present.branch)}. Next: rename the branch"
            )
        return replace(present, expires=expires, by=by, version=present.version + 1, removed=False)
    others = [preview for preview in previews.values() if not preview.cleaned]
    label = plain(branch)
    if not label or len(label) > LABEL_LENGTH or label in {preview.label for preview in others}:
        label = f"{label[: LABEL_LENGTH - 7].strip('-') or 'preview'}-{digest(service, branch)}"
    taken = {preview.port for preview in others} | {port // PORTS.step * PORTS.step for port in used}
    port = next((port for port in PORTS if port not in taken), None)
    if port is None:
        raise NoPreview(f"there are {len(others)} previews already. Next: remove some")
    version = present.version + 1 if present else 1
    return Preview(name, service, branch, label, port, expires, by, version, first_version=version)


def hostname(preview: Preview, settings: Previews) -> str:
    """Return the host name of a preview."""
    return f"{preview.label}.{settings.wildcard.removeprefix(WILDCARD)}"


@dataclass(frozen=True)
class Original:
    """The catalog as it was written, both files merged, and the names at which users reach its services."""

    entries: Mapping[str, Any]
    public_names: tuple[str, ...] = field(default=())


def entries(preview: Preview, original: Original, settings: Previews, app: str | None = None) -> Copied:
    """Return the catalog entries of a preview. `app`: the folder with its code. Raises `copies.NotPossible`."""
    members = [
        original.entries[name]
        for name in family(preview.service, original.entries)
        if name in original.entries
    ]
    own = [name for entry in members if isinstance(entry, Mapping) for name in entry.get("hostnames") or ()]
    calls = {
        called: (copy, int((original.entries.get(copy) or {}).get("port") or 0))
        for called, copy in settings.calls.items()
    }
    target = Target(
        name=preview.name,
        hostname=hostname(preview, settings),
        port=preview.port,
        folder=preview.folder,
        calls=calls,
        public_names=(*own, *original.public_names),
        isolated=preview.is_isolated,
    )
    found = copied(preview.service, original.entries, target)
    if found.entries[preview.name].get("app") is None:
        raise NotPossible(f"{preview.service} has no `app`, and container images have no previews")
    if preview.name in found.commands:
        raise NotPossible(
            f"{' and '.join(found.commands[preview.name])} of {preview.service} can lead to another system, or open "
            "it. Next: move addresses and credentials into variables"
        )
    for name in found.commands:
        del found.entries[name]
        found.unset.pop(name, None)
    for entry in found.entries.values():
        entry.pop("ingress", None)  # the wildcard leads to one address
        if entry.get("secrets"):
            entry["secrets"] = [_generated(secret) for secret in entry["secrets"]]
        for key in entry.keys() & {"calls", "depends_on"}:
            entry[key] = [other for other in entry[key] if other not in found.commands]
        if isinstance(entry.get("build"), Mapping) and INTERNET not in settings.connects:
            entry["build"] = {**entry["build"], "network": False}
    entry = found.entries[preview.name]
    entry["app"] = app or entry["app"]
    if not entry.get("static"):
        entry["environment"] = {**entry.get("environment", {}), **settings.environment}
        entry |= {"connects": list(settings.connects)} if settings.connects else {}
    found.unset = {
        name: left
        for name, variables in found.unset.items()
        if (left := [variable for variable in variables if variable not in settings.environment])
    }
    return found


def _generated(secret: Any) -> Any:
    """Return a secret of a preview. Nobody provides one, so it gets random text, which other systems refuse."""
    return secret["name"] if isinstance(secret, Mapping) and secret.get("kind") == "provided" else secret
