"""A repository like Grafana's on `world`, with the substitutes of Grafana, Loki and Promtail."""

from __future__ import annotations

import base64
import subprocess
from pathlib import Path

from lab import Lab
from tests.support import pgp
from tests.support.playbook import ROOT
from tests.support.waiting import wait

PORT = 8099
# While this file exists on `world`, everything but the key gets 403.
REFUSING = "/run/repository-refuses"
PUBLISH = f"""
mkdir -p pool dists/stable/main/binary-all
{ROOT}/molecule/grafana/files/build {ROOT}/molecule/grafana/files pool/grafana.deb
for name in loki promtail; do {ROOT}/molecule/loki/files/build $name pool/$name.deb; done
apt-ftparchive packages pool >dists/stable/main/binary-all/Packages
apt-ftparchive -oAPT::FTPArchive::Release::{{Suite=stable,Components=main,Architectures=all}} \\
  release dists/stable >Release
"""
SERVER = f"""
import http.server, os

class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        refused = os.path.exists("{REFUSING}") and self.path != "/gpg.key"
        self.send_error(403) if refused else super().do_GET()

os.chdir("/srv/apt")
http.server.ThreadingHTTPServer(("", {PORT}), Handler).serve_forever()
"""


def serve(lab: Lab, folder: Path) -> tuple[str, str, str]:
    """Build it in an empty folder. Return its address, and the fingerprints of its key and of another one beside it."""
    subprocess.run(["bash", "-ec", PUBLISH], cwd=folder, check=True)
    with pgp.keyring() as keys:
        other, own = keys.generate("Somebody"), keys.generate("Substitute")
        signed = keys.gpg("-u", own, "--clearsign", "-o-", folder / "Release")
        (folder / "dists/stable/InRelease").write_text(signed)
        (folder / "gpg.key").write_text(keys.gpg("--armor", "--export"))
    packed = base64.b64encode(subprocess.check_output(["tar", "-C", folder, "-cz", "."])).decode()
    lab.run("world", "mkdir -p /srv/apt && base64 -d | tar -C /srv/apt -xz", input=packed, check=True)
    lab.run("world", ["systemd-run", "python3", "-c", SERVER], check=True)
    url = f"http://{lab.env()['hosts']['world']['address']}:{PORT}"
    wait(lambda: lab.run("world", ["curl", "-sf", f"{url}/gpg.key"]).returncode == 0, what="the repository")
    return url, own, other
