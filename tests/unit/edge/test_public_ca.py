"""Certificates from a public CA, with Pebble, dehydrated, NGINX and HAProxy in a network of their own."""

import base64
import hashlib
import json
import shutil
import subprocess
from functools import partial
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from tests.support.host_sandbox import on_host
from tests.unit.derive.conftest import Case
from tests.unit.edge.test_connections import render

ROOT = Path(__file__).resolve().parents[3]
STATE = "/srv/state"
# The CA can't reach wrong.test, and issues no certificate for refused.test.
PUBLIC = ["shop.test", "refused.test"]
HOSTNAMES = {
    "users": ["users.test", "wrong.test"],
    "weather": ["weather.test"],
    "shops": ["zone.test", "*.zone.test", "*.customer.test"],
}
ASKED = {
    "10.1.0.11": [*PUBLIC, *HOSTNAMES["users"], "zone.test", "a.zone.test", "a.customer.test"],
    "10.1.0.111": ["weather.test", "wrong.test"],
}
PLATFORM = {
    "platform_public_names": PUBLIC,
    "platform_acme": {"challenge": "dns-01", "directory_url": "https://127.0.0.1:14000/dir"},
    "platform_dns": {
        "zones": ["zone.test"],
        "external_names": [*PUBLIC, *HOSTNAMES["users"], "weather.test", "*.customer.test"],
    },
}
PEBBLE = {
    "listenAddress": "127.0.0.1:14000",
    "managementListenAddress": "127.0.0.1:15000",
    "certificate": "/srv/tls/certificate.pem",
    "privateKey": "/srv/tls/key.pem",
    "httpPort": 80,
    "tlsPort": 443,
    "domainBlocklist": ["refused.test"],
}
EVERY = sorted([*PUBLIC, *(name for names in HOSTNAMES.values() for name in names)])


def thumbprint(key):
    """Return the identifier of an account's key (RFC 7638)."""
    numbers = key.public_key().public_numbers()

    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    point = {axis: encoded(getattr(numbers, axis).to_bytes(32)) for axis in ("x", "y")}
    text = json.dumps({"crv": "P-256", "kty": "EC", **point}, separators=(",", ":"))
    return encoded(hashlib.sha256(text.encode()).digest())


def configurations(key):
    """Return the files of an edge, from the inventory on."""
    case = Case()
    for host, address in (("msk-edge1", "10.1.0.111"), ("spb-edge1", "10.2.0.111")):
        case.hosts[host]["platform_ingress_haproxy_address"] = address
    case.platform |= PLATFORM
    case.services = {
        name: {
            "app": "apps/users",
            "hosts": "app",
            "port": 5000 + 10 * number,
            "routes": ["/"],
            "hostnames": hostnames,
        }
        for number, (name, hostnames) in enumerate(HOSTNAMES.items())
    }
    case.services["weather"]["ingress"] = "haproxy"
    assert case.problems == []
    views = case.platform_views
    nginx = partial(
        render,
        "nginx",
        nginx_acme=views["acme"],
        nginx_site=views["views"]["msk-edge1"]["nginx"] | {"address6": None},
        nginx_tls={"certificate": "/srv/tls/certificate.pem", "key": "/srv/tls/key.pem"},
        __nginx_acme_state=STATE,
        __nginx_acme_hook="/srv/publish_challenge.sh",
        __nginx_acme_thumbprint=thumbprint(key),
    )
    haproxy = render(
        "haproxy",
        "haproxy.cfg.j2",
        haproxy_router=views["views"]["msk-edge1"]["haproxy"]["router"],
        haproxy_tls=dict.fromkeys(("ca", "bundle", "ingress"), "/srv/tls/bundle.pem"),
        haproxy_acme_account_secret="account",
        __haproxy_acme_list=f"{STATE}/haproxy.list",
        __haproxy_acme_thumbprint=thumbprint(key),
    )
    return {
        # Pebble's own certificate is not trusted.
        "acme/config": nginx("acme.conf.j2") + "\nCURL_OPTS=-k\n",
        "acme/certificates.json": nginx("certificates.json.j2"),
        "nginx.conf": nginx("nginx.conf.j2"),
        "haproxy.cfg": haproxy + "\n",
    }


@pytest.fixture
def edge(tmp_path):
    """The files of an edge that has one certificate for all names, as a former version requested it."""
    key = ec.generate_private_key(ec.SECP256R1())
    form = serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
    files = configurations(key) | {
        "acme/account.pem": key.private_bytes(serialization.Encoding.PEM, *form).decode(),
        "pebble.json": json.dumps({"pebble": PEBBLE}),
        "asked.json": json.dumps(ASKED),
        "state/haproxy.list": "/srv/tls/bundle.pem\n",
    }
    for name, text in files.items():
        path = tmp_path / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
    for path in (ROOT / "roles/nginx/files", Path(__file__).parent):
        for program in path.glob("*_*.*"):
            shutil.copy(program, tmp_path)
    (tmp_path / "publish_challenge.sh").chmod(0o755)
    # A failed request is repeated after a minute, for the sake of another edge. There is none here.
    renewal = tmp_path / "renew_certificates.py"
    renewal.write_text(renewal.read_text().replace("AGAIN_S = 60", "AGAIN_S = 0"))
    tls = tmp_path / "tls"
    tls.mkdir()
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc"]
    command += [
        "-subj",
        "/CN=first",
        "-addext",
        "subjectAltName=" + ",".join(f"DNS:{name}" for name in EVERY),
    ]
    command += ["-keyout", tls / "key.pem", "-out", tls / "certificate.pem"]
    subprocess.run(command, check=True, capture_output=True)
    (tls / "bundle.pem").write_text((tls / "certificate.pem").read_text() + (tls / "key.pem").read_text())
    return tmp_path


def test_a_wrong_name_stops_only_its_own_renewal(edge):
    done = subprocess.run(
        on_host(edge, "python3", "/srv/acme_host.py", "/srv"),
        capture_output=True,
        text=True,
        timeout=600,
    )
    assert done.returncode == 0, done.stderr
    (first_code, first), (second_code, second) = json.loads(done.stdout)
    zone = ["*.customer.test", "*.zone.test", "zone.test"]
    expected = {
        "shop.test": ["shop.test"],
        "refused.test": EVERY,
        "users.test": ["users.test"],
        "wrong.test": EVERY,
        "weather.test": ["weather.test"],
        "zone.test": zone,
        "a.zone.test": zone,
        "a.customer.test": zone,
    }
    asked = [(address, name) for address, names in ASKED.items() for name in names]
    assert first == [[address, name, expected[name]] for address, name in asked], done.stderr
    expected |= dict.fromkeys(HOSTNAMES["users"], HOSTNAMES["users"])
    assert second == [[address, name, expected[name]] for address, name in asked], done.stderr
    # One name is still refused.
    assert (first_code, second_code) == (1, 1)
