# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The secret store of a platform is shared: each controller has a copy, and so have the hosts, encrypted.

A run begins with the newest version (`compare`), and saves new secrets on the hosts before any host uses them
(`prepare`, then `confirm` when the hosts have them).
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.secret_copy import Histories, replaced_keys
from ..controller.version import collection_version
from . import archive, comparison, first_format, guarded, identity, published, recovery_keys
from .comparison import UNCHANGED, Seen
from .identity import Identity
from .private_files import files_of, make_private_directories, write_private
from .published import Published
from .store import PUBLIC, SecretError, Store, some_of

# Issued again when they are missing, so that a lost difference does not matter.
DERIVED = "certificates/"
REPLACED = ".replaced"
PENDING = ".pending"


@dataclass
class SharedStore:
    """The store of a controller. `by` and `place` tell others who deploys, and from which folder."""

    store: Store
    by: str
    place: str
    notices: list[str] = field(default_factory=list)
    fetched: bool = False  # whether `compare` has got secrets from the hosts

    @property
    def directory(self) -> Path:
        """Return the folder of the store."""
        return self.store.directory

    def compare(self, seen: Seen, key: str | None = None) -> None:
        """Check that the hosts belong to the store's platform, and fetch the newest version of its secrets.

        Also fetches secrets that the folder has lost. `key`: a recovery key that the user entered; it is kept if it is
        right. Raises `SecretError`, and then no host may be changed.
        """
        comparison.check_version(seen, collection_version())
        own = identity.read(self.directory)
        # Secrets of services can be stored before the folder has a recovery key.
        given = list(files_of(self.directory))
        is_new = own is None and all(name.startswith("services/") for name in given)
        comparison.check_platform(seen, own.platform if own else None)
        lost = published.lost(self.directory)
        newest = comparison.newest(seen, published.read(self.directory).fingerprint)
        opened = self._fetch(newest["record"], seen, key) if newest else {}
        if names := published.lost(self.directory):
            raise SecretError(
                f"{self.directory} lacks {some_of(names)}, and no host that responds has the newest copy of the "
                f"secrets. {UNCHANGED} start the other hosts. If all are lost, move the folder away, and run tandem "
                "secrets restore; without that, a deployment begins a new platform, which can't read the backups"
            )
        first_format.check(self.store, seen)
        deployed = any(found["authority"] for found in seen.values())
        if deployed and newest is None:
            lost += first_format.fetch_missing(self.store, seen)
        if identity.read(self.directory) is None:
            self._begin(encrypted=is_new)
        if identity.key_of(self.directory) is None:
            raise SecretError(f"{identity.no_key(self.directory)}. Nothing was changed")
        for name in given if is_new else ():
            self.store.write(name, self.store.read(name))
        self._check_keys([opened, *(found["record"].get("keys", {}) for found in seen.values())])
        self._note_missing(lost)

    def prepare(self, wanted: Iterable[Mapping[str, str]], seen: Seen | None = None) -> dict[str, Any]:
        """Create missing secrets, and return the record of the copy that the hosts need; empty if they have it.

        `wanted`: secrets with `name` and `kind`. `seen`: what the hosts have; without it, only changes count.
        """
        for secret in wanted:
            self.store.ensure(secret["name"], secret["kind"])
        self._encrypt_anew()
        state, hashes = published.read(self.directory), published.hashes(self.directory)
        changed = published.changed(state, hashes)
        if seen is None and not changed:
            return {}
        newest = comparison.newest(seen or {})
        record = dict(newest["record"]) if newest else {}
        if (
            record
            and not changed
            and record["tandem"] == collection_version()
            and all(found["record"] == record for found in (seen or {}).values())
        ):
            return {}
        return self._pack(state, hashes, record, comparison.disagree(seen or {}))

    def confirm(self) -> None:
        """Remember that the hosts have the prepared copy."""
        pending = json.loads((self.directory / PENDING / "state.json").read_text(encoding="utf-8"))
        published.write(self.directory, Published(**pending))
        if own := identity.read(self.directory):
            recovery_keys.forget_former(own.platform)

    def change_recovery_key(self) -> None:
        """Create a new recovery key. `prepare` encrypts everything with it. Raises `SecretError`."""
        own = identity.read(self.directory)
        if own is None or identity.key_of(self.directory) is None:
            raise SecretError(identity.no_key(self.directory))
        if recovery_keys.given():
            raise SecretError(
                f"the recovery key comes from {recovery_keys.VARIABLE}, which can't be changed here. Next: "
                "run this where `tandem secrets join` was run"
            )
        recovery_keys.replace(own.platform, self.directory)

    def _encrypt_anew(self) -> None:
        """Encrypt all secrets with the present recovery key, while some may have a former one."""
        own = identity.read(self.directory)
        if own and own.encrypted and recovery_keys.former(own.platform):
            for name in files_of(self.directory):
                if not name.endswith(PUBLIC):
                    self.store.write(name, self.store.read(name))

    def _pack(
        self, state: Published, hashes: dict[str, str], record: dict[str, Any], disagree: bool
    ) -> dict[str, Any]:
        own, key = identity.read(self.directory), identity.key_of(self.directory)
        if own is None or key is None:
            raise SecretError(identity.no_key(self.directory))
        contents = {name: self.store.read(name) for name in hashes}
        fingerprint = archive.fingerprint(archive.pack(contents))
        version = state.version + (fingerprint != state.fingerprint or disagree)
        about = {
            "fingerprint": fingerprint,
            "tandem": collection_version(),
            "keys": guarded.histories(contents),
            "recovery_key": guarded.digest(key.encode()),
        }
        if disagree or any(record.get(name) != value for name, value in about.items()):
            saved = {"by": self.by, "place": self.place, "at": int(time.time())}
            record = {"platform": own.platform, "version": version, **about, **saved}
        hidden = {
            identity.FILE: json.dumps(asdict(Identity(own.platform, encrypted=False))),
            published.FILE: json.dumps(asdict(published.restored(record["version"], contents))),
            recovery_keys.FILE: f"{key}\n",
        }
        packed = archive.pack(contents | {name: text.encode() for name, text in hidden.items()})
        content = archive.encrypt(packed, key, fingerprint)
        if archive.decrypt(content, key) != packed:
            raise SecretError("the copy of the secret store can't be decrypted again")
        values = {name: published.value_hash(key, value) for name, value in contents.items()}
        folder = self.directory / PENDING
        make_private_directories(folder)
        write_private(folder / "secrets.vault", content.encode())
        write_private(folder / "record.json", json.dumps(record).encode())
        pending = Published(version, fingerprint, hashes, values)
        write_private(folder / "state.json", json.dumps(asdict(pending)).encode())
        return record

    def _begin(self, encrypted: bool) -> None:
        """Give the store of a new platform its identity and its recovery key."""
        platform = identity.new_platform()
        if encrypted:
            recovery_keys.create(platform)
        else:
            recovery_keys.keep_beside(self.directory)
        identity.write(self.directory, Identity(platform, encrypted))
        self.notices.append(
            "A recovery key was created for this platform. It decrypts the secrets and with them all backups. "
            "Keep a copy outside of the platform and of this computer: tandem secrets recovery-key"
        )

    def _fetch(self, record: Mapping[str, Any], seen: Seen, entered: str | None) -> Histories:
        """Get what the folder lacks of the copy with this record. Return the keys in it, if it was opened."""
        state, own = published.read(self.directory), identity.read(self.directory)
        is_same = (state.version, state.fingerprint) == (record["version"], record["fingerprint"])
        has = own is not None and (is_same or state.version > record["version"])
        copies = {found["copy"] for found in seen.values() if found["record"] == record} - {""}
        if has and entered is None and not (is_same and copies):
            return {}
        key = entered or identity.key_of(self.directory) or recovery_keys.find(record["platform"])
        if key is None:
            what = (
                "This folder does not have its secrets" if has or not own else "Its secrets here are outdated"
            )
            raise SecretError(
                f"the platform was {comparison.deployment(seen)}. {what}, and this user does not have the recovery "
                f"key. {UNCHANGED} tandem secrets join, with the key that `tandem secrets recovery-key` prints there"
            )
        # After an interrupted change of the key, the hosts still have copies with the former one.
        keys = [key, *(recovery_keys.former(record["platform"]) if entered is None else [])]
        opened = ((item, archive.decrypt(copy, item)) for item in keys for copy in copies)
        key, packed = next(((item, found) for item, found in opened if found is not None), (key, None))
        if packed is None:
            if has and entered is None and not published.lost(self.directory):
                return {}  # the run replaces a damaged copy
            raise SecretError(
                f"this recovery key does not open the secrets of the platform, {comparison.deployment(seen)}. "
                f"{UNCHANGED} tandem secrets join, with the key that `tandem secrets recovery-key` prints there"
            )
        if entered is not None:
            recovery_keys.save(record["platform"], entered)
        if has and not is_same:
            return {}
        remote = archive.secrets_of(archive.unpack(packed))
        # Another copy of the same version does not have the changes that led to the one of this folder.
        before = state if is_same or state.version < record["version"] else Published()
        self._merge(remote, record, key, before)
        return guarded.histories(remote)

    def _merge(
        self, remote: Mapping[str, bytes], record: Mapping[str, Any], key: str, state: Published
    ) -> None:
        if identity.read(self.directory) is None:
            identity.write(self.directory, Identity(record["platform"], encrypted=True))
            if key != recovery_keys.find(record["platform"]):
                recovery_keys.save(record["platform"], key)
        present = published.hashes(self.directory)
        changed = published.changed(state, present) - set(published.lost(self.directory))
        local = {
            name: self.store.read(name)
            if name in changed or state.values.get(name) != published.value_hash(key, remote.get(name, b""))
            else remote[name]
            for name in present
        }
        merged = published.merge(local, changed, remote, state, key)
        self._keep_replaced(local, merged)
        written = {
            name for name in {*local, *merged.contents} if merged.contents.get(name) != local.get(name)
        }
        self.fetched = bool(written)
        # Until the last one is there, the others count as lost.
        for name in sorted(written, key=guarded.is_irreplaceable):
            if name in merged.contents:
                self.store.write(name, merged.contents[name])
            else:
                self.store.remove(name)
        hashes = published.hashes(self.directory)
        files = {
            name: hashes[name] if merged.contents.get(name) == value else published.CHANGED
            for name, value in remote.items()
        }
        files |= {name: state.files[name] for name in remote if name not in hashes}
        values = {name: published.value_hash(key, value) for name, value in remote.items()}
        published.write(self.directory, Published(record["version"], record["fingerprint"], files, values))

    def _keep_replaced(self, local: Mapping[str, bytes], merged: published.Merged) -> None:
        """Keep the values that give way to those of the platform, if somebody may still need them."""
        folder = self.directory / REPLACED
        gone = replaced_keys(guarded.histories(local), guarded.histories(merged.contents))
        keys = [name for name in gone if name != guarded.AUTHORITY_KEY]
        others = [
            name for name in sorted(merged.replaced) if not name.startswith(DERIVED) and name not in keys
        ]
        for name in (*keys, *others):
            make_private_directories((folder / name).parent)
            write_private(folder / name, self.store.encrypt(local[name]))
        if keys:
            self.notices.append(
                f"The platform has another {', '.join(keys)} than this folder had, and no rotation has changed it. "
                f"Keep {folder}: only the values there open backups that were made with them"
            )
        if others:
            self.notices.append(
                f"Somebody else has changed the same secrets: {', '.join(others)}. Their values are used; "
                f"yours are in {folder}. To use yours: tandem secrets set"
            )

    def _check_keys(self, known: Iterable[Histories]) -> None:
        """Refuse a CA or a key of backups that is not what the hosts know, unless a rotation has changed it."""
        names = filter(guarded.KEYS.fullmatch, files_of(self.directory))
        own = guarded.histories({name: self.store.read(name) for name in names})
        if replaced := sorted({name for keys in known for name in replaced_keys(keys, own)}):
            raise SecretError(
                f"{self.directory} has another {', '.join(replaced)} than the platform. Its certificates and backups "
                f"need their own keys. {UNCHANGED} move these files out of the folder; the next run fetches the right "
                "ones. To change them: tandem secrets rotate ca backups"
            )

    def _note_missing(self, lost: Iterable[str]) -> None:
        """Say what was fetched again, and what the run will replace."""
        if names := [name for name in lost if self.store.place(name).exists()]:
            self.fetched = True
            self.notices.append(
                f"{self.directory} lacked {some_of(names)}. The values were fetched from the hosts. To change "
                "secrets: tandem secrets set, or tandem secrets rotate"
            )
        if names := [name for name in published.missing(self.directory) if not name.startswith(DERIVED)]:
            self.notices.append(
                f"{self.directory} lacks {some_of(names)}. A deployment replaces removed passwords by new ones. To "
                "change them without failed requests: tandem secrets rotate"
            )


def pending(directory: Path) -> tuple[dict[str, Any], str]:
    """Return the record and the content of the prepared copy."""
    folder = directory / PENDING
    record = json.loads((folder / "record.json").read_text(encoding="utf-8"))
    return record, (folder / "secrets.vault").read_text(encoding="utf-8")
