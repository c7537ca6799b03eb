"""Certificates and releases for a run that deploys nothing: quick, and valid for the programs that read them."""

from __future__ import annotations

import datetime
import ipaddress
import json
from base64 import b64decode

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import settings
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import PUBLIC
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

NOW = datetime.datetime.now(datetime.UTC)
KEY = ec.generate_private_key(ec.SECP256R1())
KEY_TEXT = KEY.private_bytes(
    serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
)
# What users provide. The address of a receiver of alerts can contain a token.
PASSWORD, HOOK = "it's secret", "https://hooks.example.org/alerts?a=b&c"
USAGES = {"server": ExtendedKeyUsageOID.SERVER_AUTH, "client": ExtendedKeyUsageOID.CLIENT_AUTH}


def certificate(common_name, component="", names=(), usages=(), days=825):
    """Return a certificate as text, signed with the only key."""
    subject = {NameOID.ORGANIZATIONAL_UNIT_NAME: component, NameOID.COMMON_NAME: common_name}
    builder = (
        x509.CertificateBuilder()
        .subject_name(x509.Name([x509.NameAttribute(oid, text) for oid, text in subject.items() if text]))
        .issuer_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "authority")]))
        .public_key(KEY.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(NOW - datetime.timedelta(hours=1))
        .not_valid_after(NOW + datetime.timedelta(days=days))
        .add_extension(x509.BasicConstraints(ca=not usages, path_length=None), critical=True)
    )
    if usages:
        builder = builder.add_extension(x509.ExtendedKeyUsage([USAGES[usage] for usage in usages]), False)
    if names:
        builder = builder.add_extension(
            x509.SubjectAlternativeName([general_name(name) for name in names]), False
        )
    return builder.sign(KEY, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def general_name(name):
    kind, _, value = name.partition(":")
    return x509.IPAddress(ipaddress.ip_address(value)) if kind == "IP" else x509.DNSName(value)


def issue_certificates(secrets, host, items):
    """Issue what the role certificates would."""
    authority = secrets / "ca/ca.pem"
    if not authority.exists():
        authority.parent.mkdir(parents=True)
        authority.write_bytes(certificate("authority", days=3650))
        authority.with_suffix(".key").write_bytes(KEY_TEXT)
    folder = secrets / "certificates" / host
    folder.mkdir(parents=True, exist_ok=True)
    for item in items:
        text = certificate(
            item["common_name"], item.get("component"), item["subject_alt_names"], item["usages"]
        )
        (folder / f"{item['name']}.pem").write_bytes(text)
        (folder / f"{item['name']}.key").write_bytes(KEY_TEXT)


def provide(secrets, wanted):
    """Set the secrets of services that users would set."""
    for secret in wanted:
        if secret["kind"] == "provided" and not secret["name"].startswith("services/platform_"):
            (secrets / secret["name"]).parent.mkdir(parents=True, exist_ok=True)
            (secrets / secret["name"]).write_text(PASSWORD)


def shown_secrets(placed, secrets):
    """Return the files of which `--diff` would show a secret. `secrets`: the folder of the secret store."""
    lines = {PASSWORD.encode(), HOOK.encode()}
    for path in secrets.rglob("*"):
        if path.is_file() and not path.name.endswith((PUBLIC, ".json")):
            # The last line of a private key has only its public half.
            lines |= {line for line in path.read_bytes().splitlines()[:3] if line and b"-----" not in line}
    shown = {
        item["path"]
        for task in placed
        if task.kind == "files"
        for item in task.payload.get("files", [])
        if not item["secret"] and any(line in b64decode(item["content"]) for line in lines)
    }
    return [f"{path} has a secret, and --diff would show it" for path in sorted(shown)]


IMAGE = settings(
    {"config": {"Cmd": ["./serve", "a b"], "WorkingDir": "/app", "Env": ["PATH=/app/bin:/bin", "A=%n $B"]}}
)


def make_releases(secrets, platform):
    """Return what `tandem.platform.build_releases` would: releases that have every program that the catalog names."""
    views = [service for view in platform["views"].values() for service in view["services"]]
    programs = {"gunicorn": "gunicorn.app.wsgiapp:run"}
    for view in views:
        database = view["database"] or {}
        for command in (view["command"], database.get("migrate"), database.get("init_command")):
            programs |= {command[0]: "module:main"} if command else {}
    releases = {}
    for app in platform["apps"]:
        name = app["service"]
        file = secrets / f"{name}.json"
        image = {"machine": "x86_64", "image": IMAGE} if app["source_kind"] == "image" else {}
        file.write_text(json.dumps({"service": name, "id": "abc123", "scripts": programs} | image))
        releases[name] = {"id": "abc123", "archive": str(file), "static": None}
    return {
        "changed": False,
        "releases": releases,
        "on_hosts": [],
        "rolled_back": {},
        "deployment": {"time": 0, "by": "test", "commits": {}, "rejected": {}},
    }
