# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Sign the certificate of the platform CA, and those that it issues. Keys and certificates are PEM texts."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import NameOID

from .certificates import USAGES, now_utc

BACKDATED = timedelta(hours=1)  # for hosts whose clock is behind
KEY_USAGES = (
    *("digital_signature", "content_commitment", "key_encipherment", "data_encipherment", "key_agreement"),
    *("key_cert_sign", "crl_sign", "encipher_only", "decipher_only"),
)
NAMES: dict[str, Callable[[str], x509.GeneralName]] = {
    "DNS": lambda name: x509.DNSName(name.encode("idna").decode()),
    "IP": lambda address: x509.IPAddress(ipaddress.ip_address(address)),
    "URI": x509.UniformResourceIdentifier,
    "email": x509.RFC822Name,
}


def subject(common_name: str, component: str | None = None) -> x509.Name:
    """Return the subject of a certificate. Raises `ValueError` for a name of more than 64 bytes."""
    parts = {NameOID.ORGANIZATIONAL_UNIT_NAME: component, NameOID.COMMON_NAME: common_name}
    return x509.Name([x509.NameAttribute(kind, value) for kind, value in parts.items() if value])


def sign_authority(name: x509.Name, key: str, lifetime: timedelta) -> bytes:
    """Return the certificate of a CA that signs only those of hosts. Raises `ValueError` for an invalid key."""
    builder = (
        _begin(name, name, key, lifetime)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_key_usage("key_cert_sign", "crl_sign"), critical=True)
    )
    return _sign(builder, key)


def sign_item(item: Mapping[str, Any], key: str, authority: bytes, authority_key: str, days: int) -> bytes:
    """Return the certificate of an item of `certificates_items`. Raises `ValueError` for an invalid name or key."""
    issuer = x509.load_pem_x509_certificate(authority)
    name = subject(item["common_name"], item.get("component"))
    builder = (
        _begin(name, issuer.subject, key, timedelta(days=days) + BACKDATED)
        .add_extension(_key_usage("digital_signature"), critical=True)
        .add_extension(_authority_identifier(issuer, authority_key), critical=False)
    )
    if names := [_alternative_name(text) for text in item["subject_alt_names"]]:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    if usages := [USAGES[usage] for usage in item["usages"]]:
        builder = builder.add_extension(x509.ExtendedKeyUsage(usages), critical=False)
    return _sign(builder, authority_key)


def _begin(name: x509.Name, issuer: x509.Name, key: str, lifetime: timedelta) -> x509.CertificateBuilder:
    start, public = now_utc() - BACKDATED, _load(key).public_key()
    return x509.CertificateBuilder(
        issuer, name, public, x509.random_serial_number(), start, start + lifetime
    ).add_extension(x509.SubjectKeyIdentifier.from_public_key(public), critical=False)


def _sign(builder: x509.CertificateBuilder, key: str) -> bytes:
    return builder.sign(_load(key), hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def _load(key: str) -> ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey:
    loaded = serialization.load_pem_private_key(key.encode(), password=None)
    if not isinstance(loaded, ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey):
        raise ValueError("the key is neither an ECDSA nor an RSA key")
    return loaded


def _key_usage(*allowed: str) -> x509.KeyUsage:
    return x509.KeyUsage(**{usage: usage in allowed for usage in KEY_USAGES})


def _alternative_name(text: str) -> x509.GeneralName:
    kind, _, value = text.partition(":")
    if kind not in NAMES:
        raise ValueError(f"{text!r} starts with neither DNS: nor IP:")
    return NAMES[kind](value)


def _authority_identifier(issuer: x509.Certificate, key: str) -> x509.AuthorityKeyIdentifier:
    """Return what tells clients which CA has signed: during a rotation, two have the same name."""
    try:
        own = issuer.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    except x509.ExtensionNotFound:
        return x509.AuthorityKeyIdentifier.from_issuer_public_key(_load(key).public_key())
    return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(own)
