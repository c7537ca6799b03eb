"""A public CA on the client host: Debian's ACME server for tests, `pebble`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager

from lab import Lab

FOLDER = "/run/pebble"
TRUSTED = "/usr/local/share/ca-certificates"
PORT, MANAGEMENT_PORT = 14000, 15000
REFUSED = "refused.pages.tandem.test"
INSTALL = "command -v pebble >/dev/null || { apt-get update -q && apt-get install -q -y pebble openssl; }"
# Pebble needs a certificate for its own HTTPS. The hosts trust this one as a CA.
OWN_CERTIFICATE = (
    "mkdir -p {folder} && test -e {folder}/own.pem || openssl req -x509 -newkey rsa:2048 -noenc -days 30 "
    "-subj /CN=pebble -addext subjectAltName=IP:{address} -keyout {folder}/own.key -out {folder}/own.pem"
)
AWAY = "add table inet away; add chain inet away input {{ type filter hook input priority -10; }}; " + (
    "add rule inet away input tcp dport {port} reject with tcp reset"
)


class Authority:
    """The CA, which all hosts of the lab trust."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        env = lab.env()
        self.address = env["hosts"][env["world"]]["address"]
        self.hosts = list(env["hosts"])

    @property
    def directory_url(self) -> str:
        """Address for `platform_acme`."""
        return f"https://{self.address}:{PORT}/dir"

    def start(self, lifetime: int) -> None:
        """Start it with a new root; `lifetime`: seconds for which its certificates are valid."""
        self._world(INSTALL, timeout=300)
        self._world(OWN_CERTIFICATE.format(folder=FOLDER, address=self.address))
        settings = {
            "listenAddress": f"{self.address}:{PORT}",
            "managementListenAddress": f"{self.address}:{MANAGEMENT_PORT}",
            "certificate": f"{FOLDER}/own.pem",
            "privateKey": f"{FOLDER}/own.key",
            "httpPort": 80,
            "tlsPort": 443,
            "certificateValidityPeriod": lifetime,
            "domainBlocklist": [REFUSED],
        }
        self._world(f"cat >{FOLDER}/config.json", stdin=json.dumps({"pebble": settings}))
        self._world("systemctl stop pebble 2>/dev/null; systemctl reset-failed pebble 2>/dev/null; true")
        # Each request needs its own challenges. After a rejected nonce, an edge would wait for a minute.
        options = "-E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_AUTHZREUSE=0 -E PEBBLE_WFE_NONCEREJECT=0"
        self._world(f"systemd-run --unit=pebble {options} pebble -config {FOLDER}/config.json")
        get = f"curl -sSk --retry 30 --retry-connrefused --retry-delay 1 https://{self.address}:{MANAGEMENT_PORT}/roots/0"
        root = self._world(get)
        own = self._world(f"cat {FOLDER}/own.pem")
        for host in self.hosts:
            for name, text in {"pebble": root, "pebble-own": own}.items():
                self.lab.run(host, f"cat >{TRUSTED}/{name}.crt", input=text).check_returncode()
            self._trust(host)

    def stop(self) -> None:
        """Remove it and the trust in it."""
        self._back()
        self._world(
            "systemctl stop pebble; sed '/# pebble$/d' /etc/hosts >/run/hosts && cat /run/hosts >/etc/hosts"
        )
        for host in self.hosts:
            self.lab.run(host, f"rm -f {TRUSTED}/pebble*.crt").check_returncode()
            self._trust(host)

    @contextmanager
    def away(self) -> Iterator[None]:
        """Refuse all connections to it."""
        self._world(f"nft '{AWAY.format(port=PORT)}'")
        try:
            yield
        finally:
            self._back()

    def _back(self) -> None:
        self._world("nft 'add table inet away; delete table inet away'")

    def lead(self, name: str, address: str) -> None:
        """Let the CA find a name that the lab's DNS does not have."""
        self._world(f"echo '{address} {name} # pebble' >>/etc/hosts")

    def served(self, address: str, name: str) -> dict[str, str]:
        """Return `issuer`, `serial` and `names` of the certificate that an address shows for a name."""
        show = f"openssl s_client -connect {address}:443 -servername {name} </dev/null 2>/dev/null"
        text = self._world(f"{show} | openssl x509 -noout -issuer -serial -ext subjectAltName")
        return {
            "issuer": re.findall(r"issuer=(.*)", text)[0],
            "serial": re.findall(r"serial=(.*)", text)[0],
            "names": " ".join(re.findall(r"DNS:([^,\s]+)", text)),
        }

    def verify(self, address: str, name: str) -> None:
        """Raise AssertionError unless a client that trusts only the root accepts an address for a name."""
        options = f"--cacert {TRUSTED}/pebble.crt --resolve {name}:443:{address}"
        self._world(f"curl -sS -o /dev/null {options} https://{name}/")

    def _trust(self, host: str) -> None:
        self.lab.run(host, "update-ca-certificates --fresh", timeout=120, check=True)

    def _world(self, command: str, stdin: str | None = None, timeout: float = 60) -> str:
        done = self.lab.run("world", command, input=stdin, timeout=timeout)
        assert done.returncode == 0, f"{command}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
        return str(done.stdout)
