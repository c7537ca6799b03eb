"""When an edge requests certificates, and which one each name has. `dehydrated` and `systemctl` are substitutes."""

import datetime
import hashlib
import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

PROGRAM = Path(__file__).resolve().parents[3] / "roles/nginx/files/renew_certificates.py"
MAIN = "platform_public_names"
# Issues a certificate of 90 days that is AGE days old.
DEHYDRATED = f"""#!{sys.executable}
import datetime, os, sys
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

if os.environ["CA_AWAY"]:
    sys.exit("Problem connecting to server")
if "--signcsr" in sys.argv:
    request = x509.load_pem_x509_csr(open(sys.argv[-1], "rb").read())
    names = request.extensions[0].value
    attempts = os.path.join(os.environ["LOG"], "attempts")
    with open(attempts, "a") as file:
        file.write(" ".join(names.get_values_for_type(x509.DNSName)) + "\\n")
    if len(open(attempts).readlines()) <= int(os.environ["FAILURES"]):
        sys.exit("ERROR: Order in status invalid")
    for name in names.get_values_for_type(x509.DNSName):
        if name[0] != "*" and "*." + name.partition(".")[2] in names.get_values_for_type(x509.DNSName):
            sys.exit(f"ERROR: Domain name {{name}} is redundant with a wildcard domain in the same request")
        if name.removeprefix("*.") in os.environ["WRONG"].split():
            print(f" + Responding to challenge for {{name.removeprefix('*.')}} authorization...", file=sys.stderr)
            sys.exit("ERROR: Challenge is invalid! (returned: invalid) (result: ...)")
    start = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=int(os.environ["AGE"]))
    made = x509.CertificateBuilder(request.subject, request.subject, request.public_key())
    made = made.serial_number(x509.random_serial_number()).not_valid_before(start)
    made = made.not_valid_after(start + datetime.timedelta(days=90)).add_extension(names, critical=False)
    pem = made.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
    print("# CERT #\\n" + pem.decode())
"""
# As systemd, it refuses to `reload` a unit that does not run.
SYSTEMCTL = """#!/bin/sh
echo "$*" >>"$LOG/reloads"
test -z "$RELOAD_FAILS" && test "$1$STOPPED" != reloadyes
"""


def self_signed(names, days):
    """Return a certificate and its key."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.datetime.now(datetime.UTC)
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "first")])
    made = x509.CertificateBuilder(subject, subject, key.public_key(), x509.random_serial_number())
    made = made.not_valid_before(now - datetime.timedelta(days=200)).not_valid_after(
        now + datetime.timedelta(days=days)
    )
    made = made.add_extension(x509.SubjectAlternativeName(map(x509.DNSName, names)), critical=False)
    form = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    return (
        made.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode(),
        key.private_bytes(serialization.Encoding.PEM, *form).decode(),
    )


def names_in(text):
    certificate = x509.load_pem_x509_certificate(text.encode())
    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    return sorted(names.get_values_for_type(x509.DNSName))


class Edge:
    """An edge with a first certificate, which the platform CA or a former version of the program has requested."""

    def __init__(self, folder, first, days=100):
        self.folder, self.tls, self.state = folder, folder / "tls", folder / "state"
        for name in ("bin", "tls", "state", "log"):
            (folder / name).mkdir()
        for name, text in {"dehydrated": DEHYDRATED, "systemctl": SYSTEMCTL}.items():
            (folder / "bin" / name).write_text(text)
            (folder / "bin" / name).chmod(0o755)
        program = PROGRAM.read_text().replace("AGAIN_S = 60", "AGAIN_S = 0")
        assert "AGAIN_S = 0" in program
        (folder / "program.py").write_text(program)
        shutil.copy(PROGRAM.with_name("edge_certificates.py"), folder)
        (folder / "account.pem").write_text("key\n")
        certificate, key = self_signed(first, days)
        for name, text in {"certificate": certificate, "key": key, "bundle": certificate + key}.items():
            (self.tls / f"{name}.pem").write_text(text)
        self.first = sorted(first)
        self.names("a.org")

    def names(self, *names, ca="https://ca.example.org", most_orders=9, **services):
        """Configure the platform's names, and those of services."""
        certificates = {MAIN: names} | {
            listed[0].replace("*", "_any"): listed for listed in services.values()
        }
        settings = {"ca": ca, "most_orders": most_orders, "certificates": []}
        for name, listed in certificates.items():
            settings["certificates"].append({"name": name, "names": listed, "challenge": "http-01"})
        (self.folder / "certificates.json").write_text(json.dumps(settings))

    def renew(self, age=0, ca_away="", reload_fails="", stopped="", failures=0, wrong="", **more):
        """Run the program; return whether it succeeded.

        `age`: days since the certificate was issued; `failures`: requests since the first one that fail;
        `wrong`: names that do not lead to the edges.
        """
        run = self.folder / "run"
        run.mkdir()
        variables = {"AGE": str(age), "CA_AWAY": ca_away, "RELOAD_FAILS": reload_fails, "STOPPED": stopped}
        variables |= {"FAILURES": str(failures), "WRONG": wrong, "LOG": str(self.folder / "log"), **more}
        done = subprocess.run(
            [sys.executable, "-Es", self.folder / "program.py", self.folder, self.tls, "nginx"],
            env={
                **os.environ,
                **variables,
                "PATH": f"{self.folder}/bin:{os.environ['PATH']}",
                "STATE_DIRECTORY": str(self.state),
                "RUNTIME_DIRECTORY": str(run),
            },
            capture_output=True,
            text=True,
        )
        print(done.stdout, done.stderr)
        assert "Traceback" not in done.stderr
        run.rename(self.folder / f"run-{len(list(self.folder.iterdir()))}")
        return done.returncode == 0

    def change(self, **values):
        """Change and return what the program knows."""
        path = self.state / "requested"
        state = json.loads(path.read_text()) | values
        path.write_text(json.dumps(state))
        return state

    @property
    def files(self):
        """All files that NGINX and HAProxy read."""
        folders = (self.tls, self.state / "names", self.state / "nginx")
        found = {
            path.name: path.read_text() for folder in folders if folder.exists() for path in folder.iterdir()
        }
        return found | {path.name: path.read_text() for path in self.state.glob("haproxy.list")}

    def log(self, name):
        path = self.folder / "log" / name
        return path.read_text().splitlines() if path.exists() else []

    @property
    def attempts(self):
        """The names in each request."""
        return [line.split() for line in self.log("attempts")]

    @property
    def used(self):
        """The names in the certificate that users get, by the name that they ask for; the same for both programs."""
        settings = json.loads((self.folder / "certificates.json").read_text())
        haproxy = dict(
            reversed(line.split())
            for line in self.files["haproxy.list"].splitlines()
            if not line.endswith("!*")
        )
        found = {}
        for name in (name for one in settings["certificates"] for name in one["names"]):
            selected = self.state / "nginx" / f"{name.replace('*', '_any')}.conf"
            path = str(self.tls / "bundle.pem")
            if selected.exists():
                (path,) = set(re.findall(r"ssl_certificate(?:_key)? (.*);\n", selected.read_text()))
            assert haproxy.get(name, str(self.tls / "bundle.pem")) == path
            found[name] = names_in(Path(path).read_text()) if name in haproxy else None
        return found


@pytest.fixture
def edge(tmp_path):
    return Edge(tmp_path, ["a.org", "users.a.org", "mail.a.org"])


LIMIT = 'ERROR: ... "type": "urn:ietf:params:acme:error:rateLimited", "detail": "{}, retry after 2026-12-24"'


@pytest.mark.parametrize(
    ("messages", "found"),
    [
        (" + Handling authorization for a.org\nERROR: Timed out waiting for processing of order", []),
        (
            " + Responding to challenge for b.org authorization...\n"
            "ERROR: Challenge is invalid! (result: Fetching http://a.org/x: Timeout)",
            ["*.b.org", "b.org"],
        ),
        ('ERROR: ... "detail": "Cannot issue for \\"a.org\\": The ACME server refuses it"', ["a.org"]),
        ('ERROR: ... "detail": "CAA record for *.b.org prevents issuance"', ["*.b.org"]),
        (
            LIMIT.format('too many failed authorizations (5) for \\"www.a.org\\" in the last 1h0m0s'),
            ["www.a.org"],
        ),
        (LIMIT.format('too many certificates (50) already issued for \\"a.org\\" in the last 168h0m0s'), []),
    ],
)
def test_which_names_the_server_refuses(messages, found, monkeypatch):
    monkeypatch.syspath_prepend(PROGRAM.parent)
    program = runpy.run_path(str(PROGRAM))
    assert sorted(program["refused"](["a.org", "www.a.org", "b.org", "*.b.org"], messages)) == found


def test_a_certificate_is_requested_once(edge):
    assert edge.renew()
    first = edge.files
    assert set(first) == {"certificate.pem", "key.pem", "bundle.pem", "haproxy.list"}
    assert first["bundle.pem"] == first["certificate.pem"] + first["key.pem"]
    assert first["certificate.pem"].startswith("-----BEGIN CERTIFICATE-----")
    assert "PRIVATE KEY" in first["key.pem"]
    modes = {path.name: path.stat().st_mode & 0o777 for path in edge.tls.iterdir()}
    assert modes == {"certificate.pem": 0o644, "key.pem": 0o640, "bundle.pem": 0o640}
    assert edge.renew()
    assert edge.files == first
    assert edge.log("reloads") == ["try-reload-or-restart nginx"]


def test_a_new_name_and_a_replaced_file_are_reasons(edge):
    assert edge.renew()
    edge.names("a.org", "b.org")
    assert edge.renew()
    assert edge.used["b.org"] == ["a.org", "b.org"]
    certificate, key = self_signed(["a.org", "b.org"], 100)
    (edge.tls / "certificate.pem").write_text(certificate)
    (edge.tls / "key.pem").write_text(key)
    assert edge.renew()
    assert len(edge.attempts) == 3


def test_it_is_renewed_after_two_thirds_of_its_lifetime(edge):
    assert edge.renew(age=59)
    assert edge.renew()
    assert len(edge.attempts) == 1
    edge.names("b.org")
    assert edge.renew(age=61)
    assert edge.renew()
    assert len(edge.attempts) == 3


def test_the_certificate_is_kept_while_the_server_is_away(edge):
    first = edge.files
    assert not edge.renew(ca_away="yes")
    assert {name: edge.files[name] for name in first} == first
    assert edge.renew()
    assert edge.used == {"a.org": ["a.org"]}


def test_the_previous_files_return_when_the_reload_fails(edge):
    edge.names("a.org", users=["users.a.org"])
    assert edge.renew()
    before = edge.files
    edge.names("a.org", "b.org", users=["users.a.org", "u.a.org"], new=["new.a.org"])
    assert not edge.renew(reload_fails="yes")
    assert edge.files == before
    assert edge.renew()
    assert edge.used["new.a.org"] == ["new.a.org"]


def test_a_certificate_is_renewed_while_a_unit_is_stopped(edge):
    assert edge.renew(stopped="yes")
    assert edge.used == {"a.org": ["a.org"]}


def test_it_asks_again_when_another_edge_got_the_certificate_of_the_order(edge):
    """Let's Encrypt returns the same order to edges that request the same names at once."""
    assert edge.renew(failures=1)
    assert edge.attempts == [["a.org"]] * 2


def test_requests_that_keep_failing_become_rare(edge):
    """Let's Encrypt pauses accounts that do not stop; one failure a day does no harm."""
    edge.names("a.org", "wrong.org")
    timer = {"TRIGGER_UNIT": "tandem-acme.timer", "wrong": "wrong.org"}
    assert not edge.renew(**timer)
    assert edge.attempts == [["a.org", "wrong.org"], ["a.org"]]
    edge.change(refused={"wrong.org": {"count": 24, "last": time.time() - 86400}})
    assert not edge.renew(**timer)
    assert not edge.renew(**timer)
    assert len(edge.attempts) == 3
    assert not edge.renew(wrong="wrong.org")  # by hand
    assert len(edge.attempts) == 4
    edge.names("a.org", "wrong.org", new=["new.org"])
    assert edge.renew(TRIGGER_UNIT="tandem-acme.timer")
    assert edge.used["wrong.org"] == ["a.org", "wrong.org"]


def test_a_wrong_name_stops_only_its_own_renewal(edge):
    edge.names("a.org", users=["users.a.org", "u.a.org"], mail=["mail.a.org", "*.mail.a.org"])
    assert not edge.renew(wrong="users.a.org")
    # The first certificate has the name.
    assert edge.used == {
        "a.org": ["a.org"],
        "users.a.org": edge.first,
        "u.a.org": ["u.a.org"],
        "mail.a.org": ["*.mail.a.org", "mail.a.org"],
        "*.mail.a.org": ["*.mail.a.org", "mail.a.org"],
    }
    assert len(edge.log("reloads")) == 1
    state = edge.change()
    assert list(state["refused"]) == ["users.a.org"] and not state["failed"]
    assert not edge.renew(wrong="users.a.org")
    assert edge.attempts[4:] == [["users.a.org", "u.a.org"]]
    assert edge.renew()
    assert edge.used["users.a.org"] == ["u.a.org", "users.a.org"]
    assert len(list((edge.state / "names").iterdir())) == 2


def test_a_name_that_becomes_wrong_keeps_its_certificate_while_the_others_are_renewed(edge):
    edge.names("a.org", customers=["one.org", "two.org"])
    assert edge.renew(age=61)
    assert not edge.renew(wrong="two.org")
    assert edge.used["two.org"] == ["one.org", "two.org"]
    assert edge.used["one.org"] == ["one.org"]


def test_an_expired_certificate_is_used_for_no_name_that_has_another_one(tmp_path):
    edge = Edge(tmp_path, ["a.org", "b.org", "c.org"], days=-1)
    edge.names("a.org", b=["b.org"], c=["c.org"])
    assert not edge.renew(wrong="a.org c.org")
    assert edge.used == {"a.org": edge.first, "b.org": ["b.org"], "c.org": edge.first}


def test_an_upgrade_requests_only_what_is_new(tmp_path):
    """The former version had one certificate for all names, and wrote its checksum."""
    edge = Edge(tmp_path, ["a.org", "users.a.org"])
    digest = hashlib.sha256((edge.tls / "certificate.pem").read_bytes()).hexdigest()
    (edge.state / "requested").write_text(f"{'0' * 64}  /etc/config\n{digest}  {edge.tls}/certificate.pem\n")
    (edge.state / "failed").write_text("")
    edge.names("a.org", users=["users.a.org"])
    assert not edge.renew(ca_away="yes")
    assert edge.used == {"a.org": edge.first, "users.a.org": edge.first}
    assert edge.renew()
    assert edge.used == {"a.org": ["a.org"], "users.a.org": ["users.a.org"]}
    assert edge.attempts == [["a.org"], ["users.a.org"]]


def test_another_server_is_asked_for_all(edge):
    assert edge.renew()
    edge.names("a.org", ca="https://other.example.org")
    assert edge.renew()
    assert len(edge.attempts) == 2


def test_a_name_that_moves_keeps_its_certificate_until_it_has_another_one(edge):
    edge.names("a.org", users=["users.a.org", "u.a.org"], mail=["mail.a.org"])
    assert edge.renew()
    edge.names("a.org", "mail.a.org", users=["accounts.a.org", "u.a.org"], other=["users.a.org"])
    assert not edge.renew(ca_away="yes")
    old = ["u.a.org", "users.a.org"]
    assert edge.used == {
        "a.org": ["a.org"],
        "mail.a.org": ["mail.a.org"],
        "accounts.a.org": None,
        "u.a.org": old,
        "users.a.org": old,
    }


def test_certificates_of_removed_services_are_removed(edge):
    edge.names("a.org", users=["users.a.org"], mail=["mail.a.org"])
    assert edge.renew()
    edge.names("a.org", mail=["mail.a.org"])
    assert edge.renew()
    assert len(edge.attempts) == 3
    assert [path.name for path in (edge.state / "nginx").iterdir()] == ["mail.a.org.conf"]
    assert [path.name for path in (edge.state / "names").iterdir()] == ["mail.a.org.pem"]


def test_orders_are_limited(edge):
    """Let's Encrypt accepts 300 in three hours."""
    edge.names("a.org", b=["b.org"], c=["mail.a.org"], most_orders=2)
    assert edge.renew()
    assert edge.used["mail.a.org"] == edge.first
    assert edge.renew()
    assert len(edge.attempts) == 2
    edge.change(orders=[order - 10801 for order in edge.change()["orders"]])
    assert edge.renew()
    assert edge.used["mail.a.org"] == ["mail.a.org"]


def test_a_name_beside_its_wildcard_is_not_ordered_but_has_that_certificate(edge):
    edge.names("a.org", "*.a.org", "www.a.org", shop=["www.b.org", "*.b.org", "x.y.b.org"])
    assert edge.renew()
    assert edge.attempts == [["a.org", "*.a.org"], ["*.b.org", "x.y.b.org"]]
    assert edge.used["www.b.org"] == ["*.b.org", "x.y.b.org"]
    # As version 0.3.0 has left it.
    edge.change(refused={"www.b.org": {"count": 99, "last": time.time()}})
    assert edge.renew() and len(edge.attempts) == 2


def test_a_name_is_ordered_if_its_wildcard_is_refused(edge):
    edge.names("a.org", shop=["www.b.org", "*.b.org"])
    assert not edge.renew(wrong="b.org")
    assert edge.used["www.b.org"] == ["www.b.org"]
    assert not edge.renew(wrong="b.org") and edge.attempts.count(["www.b.org"]) == 1


def test_the_failures_of_a_name_count_while_its_wildcard_is_refused(edge):
    edge.names("a.org", shop=["www.b.org", "*.b.org"])
    assert not any(edge.renew(wrong="b.org www.b.org") for _ in range(2))
    assert edge.change()["refused"]["www.b.org"]["count"] == 2
