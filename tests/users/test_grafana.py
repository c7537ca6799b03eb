"""`platform_grafana` installs Grafana, Loki and Promtail: here their substitutes, from a repository on `world`."""

import shlex
import subprocess

import pytest

from tests.support import notes_platform, pgp
from tests.support.hosts import EDGES
from tests.support.playbook import ROOT

pytestmark = pytest.mark.lab("bare")

HOST, PORT = EDGES[0], 8099
PLATFORM = "inventory/group_vars/all/platform.yml"
PUBLISH = f"""
mkdir -p pool dists/stable/main/binary-all
{ROOT}/molecule/grafana/files/build {ROOT}/molecule/grafana/files pool/grafana.deb
for name in loki promtail; do {ROOT}/molecule/loki/files/build $name pool/$name.deb; done
apt-ftparchive packages pool >dists/stable/main/binary-all/Packages
apt-ftparchive -oAPT::FTPArchive::Release::{{Suite=stable,Components=main,Architectures=all}} \\
  release dists/stable >Release
"""


@pytest.fixture(scope="module")
def repository(lab, tmp_path_factory):
    """Its address, and the fingerprints of its key and of another one in the same file."""
    folder = tmp_path_factory.mktemp("repository")
    subprocess.run(["bash", "-ec", PUBLISH], cwd=folder, check=True)
    with pgp.keyring() as keys:
        other, own = keys.generate("Somebody"), keys.generate("Substitute")
        (folder / "dists/stable/InRelease").write_text(
            keys.gpg("-u", own, "--clearsign", "-o-", folder / "Release")
        )
        (folder / "gpg.key").write_text(keys.gpg("--armor", "--export"))
    packed = subprocess.check_output(
        f"tar -C {shlex.quote(str(folder))} -cz . | base64", shell=True, text=True
    )
    serve = f"""mkdir -p /srv/apt && echo "$1" | base64 -d | tar -C /srv/apt -xz
        systemd-run python3 -m http.server -d /srv/apt {PORT}"""
    lab.run("world", ["sh", "-ec", serve, "sh", packed], check=True)
    return f"http://{lab.env()['hosts']['world']['address']}:{PORT}", own, other


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    with notes_platform.installed(lab, tmp_path_factory.mktemp("g"), [HOST]) as user:
        options = [f"--hosts={user.hosts[0]}", f"--user={lab.env()['ssh']['user']}", "--operators=", "--app="]
        user.tandem("new", "shop", f"--name={notes_platform.NAME}", "--grafana", *options)
        user.folder /= "shop"
        with (user.folder / PLATFORM).open("a") as file:
            file.write("platform_logs: {releases_url: 'http://127.0.0.1:9'}\n")  # nothing is downloaded
        yield user


def choose(user, value):
    lines = (user.folder / PLATFORM).read_text().splitlines(keepends=True)
    (number,) = (number for number, line in enumerate(lines) if line.startswith("platform_grafana: "))
    lines[number] = f"platform_grafana: {value}\n"
    (user.folder / PLATFORM).write_text("".join(lines))


def dashboards(lab):
    return lab.run(HOST, ["sh", "-c", "cat /etc/tandem/grafana/dashboards/*"], check=True).stdout


def test_a_key_with_another_fingerprint_is_refused(lab, user, repository):
    url, own, _ = repository
    choose(user, f"{{url: '{url}'}}")
    run = user.tandem("deploy", check=False)
    assert run.rc and "is not trusted" in run.shown and own in run.shown, run.shown
    assert "tandem-grafana" not in lab.run(HOST, ["ls", "-R", "/etc/apt"]).stdout


def test_grafana_gets_no_panels_for_loki_without_one(lab, user, repository):
    url, own, other = repository
    choose(user, f"{{url: '{url}', fingerprint: '{own}'}}")
    user.tandem("deploy")
    assert lab.run(HOST, ["systemctl", "is-active", "grafana-server"]).stdout == "active\n"
    assert '"uid": "tandem-hosts"' in dashboards(lab)
    assert [word for word in ('"loki"', "${loki}", "tandem-logs", "logsql") if word in dashboards(lab)] == []
    trusted = lab.run(HOST, ["cat", "/etc/apt/keyrings/tandem-grafana.asc"]).stdout
    assert pgp.fingerprints(trusted) == [own] != [other]


def test_the_same_setting_installs_loki_and_promtail(lab, user, repository):
    url, own, _ = repository
    choose(user, f"{{loki: true, url: '{url}', fingerprint: '{own}'}}")
    user.tandem("deploy", "--yes")
    assert (
        lab.run(HOST, ["systemctl", "is-active", "tandem-loki", "promtail@dc1"]).stdout == "active\nactive\n"
    )
    assert '"uid": "tandem-logs"' in dashboards(lab)
    assert not user.tandem("deploy", "--full").hosts_changed
