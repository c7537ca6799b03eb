"""Faults of the lab, each with its alert and its notifications."""

from __future__ import annotations

import datetime
import time
from dataclasses import dataclass, field

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from lab import Lab
from tests.support.alerts import TLS, Alert, Mail, Notice, mails, wait_alerts
from tests.support.disk import BALLAST
from tests.support.hosts import site
from tests.support.secrets import secret

FIRES = 120
"""Seconds that docs/explanation/guarantees.md promises."""
MAILED = 300
"""Seconds until a mail is there, at most: some alerts end 90 s late, and a group is sent every two minutes."""
CERTIFICATES = (f"{TLS}/haproxy/certificate.pem", f"{TLS}/edge/certificate.pem")


@dataclass(frozen=True)
class Trouble:
    """A fault that begins now, by the name of its alert, its host, and the number of alerts that it causes."""

    name: str
    host: str
    count: int = 1
    began: float = field(default_factory=time.time)

    @property
    def notice(self) -> Notice:
        """What its notifications are about."""
        return Notice(self.name, site(self.host))

    def among(self, alerts: list[Alert]) -> list[Alert]:
        """Return its alerts. Those of a site have no host."""
        return [one for one in alerts if one.name == self.name and one.where in (self.host, site(self.host))]

    def mails(self, lab: Lab, status: str) -> list[Mail]:
        """Return its mails that say FIRING, or those that say RESOLVED."""
        return [
            one for one in mails(lab, self.began) if (one.status, one.group) == (status, str(self.notice))
        ]

    def wait_mail(self, lab: Lab, observer: str, status: str) -> None:
        """Wait for its first mail with a status. Raises AssertionError with the alerts of the observing host."""
        wait_alerts(
            lab, observer, lambda _: self.mails(lab, status), MAILED, f"the mail {status} {self.notice}"
        )
        print(f"{self.notice}: {status} after {self.mails(lab, status)[0].received_at - self.began:.0f} s")

    def wait_notified(self, lab: Lab, observer: str) -> None:
        """Wait for its alerts and their mail. Raises AssertionError if they fired later than promised."""
        alerts = wait_alerts(
            lab, observer, lambda found: len(self.among(found)) >= self.count, FIRES, self.name
        )
        seconds = max(one.since for one in self.among(alerts)) - self.began
        print(f"{self.notice}: fires after {seconds:.0f} s")
        assert 0 < seconds <= FIRES, f"{self.notice} fired {seconds:.0f} s after its cause"
        self.wait_mail(lab, observer, "FIRING")


def fill_disk(lab: Lab, host: str) -> Trouble:
    """Leave 5 % of a host's disk."""
    trouble = Trouble("FilesystemAlmostFull", host)
    size, free = map(int, lab.run(host, ["df", "-B1", "--output=size,avail", "/"]).stdout.split()[-2:])
    lab.run(host, ["fallocate", "-l", str(free - size // 20), BALLAST], check=True)
    return trouble


def shorten_certificates(lab: Lab, host: str) -> Trouble:
    """Replace two certificates of an edge at once, by ones with the same keys that end in two days."""
    for path in CERTIFICATES:
        short = ending(lab.run(host, ["cat", path], check=True).stdout)
        command = f"cp -p {path} {path}.kept && cp -p {path} {path}.short && cat >{path}.short"
        lab.run(host, command, input=short, check=True)
    trouble = Trouble("CertificateEndsIn3Days", host, len(CERTIFICATES))
    use_certificates(lab, host, "short")
    return trouble


def use_certificates(lab: Lab, host: str, suffix: str) -> None:
    """Move the `short` or the `kept` certificates into place. No program loads them."""
    lab.run(host, " && ".join(f"mv {path}.{suffix} {path}" for path in CERTIFICATES), check=True)


def ending(certificate: str) -> str:
    """A PEM certificate like this one, signed by the lab's authority, that ends in two days."""
    old = x509.load_pem_x509_certificate(certificate.encode())
    key = serialization.load_pem_private_key(secret("ca/ca.key").encode(), None)
    assert isinstance(key, ec.EllipticCurvePrivateKey)
    now = datetime.datetime.now(datetime.UTC)
    new = x509.CertificateBuilder(
        old.issuer,
        old.subject,
        old.public_key(),
        x509.random_serial_number(),
        now,
        now + datetime.timedelta(days=2),
    )
    for extension in old.extensions:
        new = new.add_extension(extension.value, extension.critical)
    return new.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()
