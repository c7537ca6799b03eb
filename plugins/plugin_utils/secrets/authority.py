# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Change the platform CA. The hosts trust the new one before it signs, and the old one while it is in use.

Beside the present pair, the store has meanwhile

- ca/ca.key.next and ca/next.pem: the new CA, before it signs
- ca/ca.key.previous: the certificate of the old one; its key is gone
- ca/trusted.pem: the certificates of both, which the hosts get instead of ca/ca.pem

ca/ca.key.former stays. It has the digests of former keys, by which hosts know that a rotation has changed the CA.
"""

from __future__ import annotations

from cryptography import x509

from .certificates import now_utc
from .guarded import AUTHORITY_KEY, FORMER, digest
from .private_files import files_of
from .rotation import NEXT, PREVIOUS
from .signing import sign_authority
from .store import SecretError, Store, generate

KEY, CERTIFICATE = AUTHORITY_KEY, "ca/ca.pem"
NEXT_CERTIFICATE, TRUSTED = "ca/next.pem", "ca/trusted.pem"
ISSUED = "certificates/"


def created(store: Store) -> float:
    """Return when the platform CA was created, in seconds of time.time(); the present if there is none yet."""
    if not store.place(CERTIFICATE).exists():
        return now_utc().timestamp()
    return x509.load_pem_x509_certificate(store.read(CERTIFICATE)).not_valid_before_utc.timestamp()


def start(store: Store) -> None:
    """Create the new CA, and have the hosts trust both. Raises `SecretError` before the first deployment."""
    if not store.place(CERTIFICATE).exists():
        raise SecretError("there is no platform CA yet. Next: tandem deploy")
    key = generate("ec-p256")
    present = store.read(CERTIFICATE)
    new = successor(present, key)
    store.write(NEXT_CERTIFICATE, new)
    store.write(TRUSTED, b"".join(sorted([present, new])))
    store.put(KEY + NEXT, key)


def switch(store: Store) -> None:
    """Have the new CA sign all certificates, for new keys. The hosts still trust the old one."""
    present, new = store.read(CERTIFICATE), store.read(NEXT_CERTIFICATE)
    if present != new:
        store.put(KEY + PREVIOUS, present.decode())
        store.write(CERTIFICATE, new)
    # The keys of former hosts stay, too: they tell what was deployed.
    for name in files_of(store.directory):
        if name.startswith(ISSUED) and name.endswith(".key"):
            store.write(name, generate("ec-p256").encode())
        elif name.startswith(ISSUED):
            store.remove(name)
    former = dict.fromkeys([*(store.find(KEY + FORMER) or "").split(), digest(store.read(KEY))])
    store.put(KEY + FORMER, "".join(f"{line}\n" for line in former))
    store.rename(KEY + NEXT, KEY)
    store.remove(NEXT_CERTIFICATE)


def complete(store: Store) -> None:
    """Finish a switch that was interrupted between the certificate and its key."""
    following = store.place(NEXT_CERTIFICATE)
    if following.exists() and store.place(KEY + NEXT).exists():
        if store.read(CERTIFICATE) == store.read(NEXT_CERTIFICATE):
            switch(store)
    elif following.exists() and store.place(KEY + PREVIOUS).exists():
        store.remove(NEXT_CERTIFICATE)


def retire(store: Store) -> None:
    """Have the hosts trust the new CA only."""
    store.remove(TRUSTED)
    store.remove(KEY + PREVIOUS)


def successor(present: bytes, private_pem: str) -> bytes:
    """Return the certificate of a new CA, with the name and the lifetime of the present one."""
    former = x509.load_pem_x509_certificate(present)
    return sign_authority(
        former.subject, private_pem, former.not_valid_after_utc - former.not_valid_before_utc
    )
