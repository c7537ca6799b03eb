"""`platform_grafana` installs Grafana, Loki and Promtail: here their substitutes, from a repository on `world`."""

import pytest

from tests.support import grafana_repository, notes_platform, pgp
from tests.support.grafana_repository import REFUSING
from tests.support.hosts import EDGES

pytestmark = pytest.mark.lab("bare")

HOST = EDGES[0]
PLATFORM = "inventory/group_vars/all/platform.yml"


@pytest.fixture(scope="module")
def repository(lab, tmp_path_factory):
    return grafana_repository.serve(lab, tmp_path_factory.mktemp("repository"))


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    with notes_platform.installed(lab, tmp_path_factory.mktemp("g"), [HOST]) as user:
        options = [f"--hosts={user.hosts[0]}", f"--user={lab.env()['ssh']['user']}", "--operators=", "--app="]
        user.tandem("new", "shop", f"--name={notes_platform.NAME}", "--grafana", *options)
        user.folder /= "shop"
        yield user


def choose(user, value):
    lines = (user.folder / PLATFORM).read_text().splitlines(keepends=True)
    (number,) = (number for number, line in enumerate(lines) if line.startswith("platform_grafana: "))
    lines[number] = f"platform_grafana: {value}\n"
    (user.folder / PLATFORM).write_text("".join(lines))


def active(lab, *units):
    return lab.run(HOST, ["systemctl", "is-active", *units]).stdout == "active\n" * len(units)


def dashboards(lab):
    return lab.run(HOST, ["sh", "-c", "cat /etc/tandem/grafana/dashboards/*"], check=True).stdout


def test_a_key_with_another_fingerprint_is_refused(lab, user, repository):
    url, own, _ = repository
    choose(user, f"{{loki: true, url: '{url}'}}")
    run = user.tandem("deploy", check=False)
    assert run.rc and "is not trusted" in run.shown and own in run.shown, run.shown
    assert "tandem-grafana" not in lab.run(HOST, ["ls", "-R", "/etc/apt"]).stdout


def test_a_repository_that_refuses_the_host_lets_the_rest_deploy(lab, user, repository):
    """The controller still gets the key."""
    url, own, _ = repository
    choose(user, f"{{loki: true, url: '{url}', fingerprint: '{own}'}}")
    lab.run("world", ["touch", REFUSING], check=True)
    run = user.tandem("deploy", check=False)
    lab.run("world", ["rm", REFUSING], check=True)
    print(run.shown[-1500:])
    assert run.rc and all(word in run.shown for word in ("promtail is not installed on", "403", "mirror"))
    assert active(lab, "nginx", "tandem-prometheus", "tandem-alertmanager")
    assert "tandem-grafana" not in lab.run(HOST, ["ls", "-R", "/etc/apt"]).stdout


def test_a_missing_version_leaves_out_only_its_program(lab, user, repository):
    run = user.tandem("deploy", "-e", "promtail_version=3.6.99", check=False)
    print(run.shown[-1500:])
    assert run.rc and "the repository has no version 3.6.99 (it has: 3.6.11)" in " ".join(run.shown.split())
    assert active(lab, "grafana-server", "tandem-loki")
    trusted = lab.run(HOST, ["cat", "/etc/apt/keyrings/tandem-grafana.asc"]).stdout
    _, own, other = repository
    assert pgp.fingerprints(trusted) == [own] != [other]


def test_all_three_are_installed_and_pass_their_checks(lab, user):
    shown = user.tandem("deploy").output
    assert "Check dashboards, data sources and logs" in shown and "dashboards.md" not in shown
    assert active(lab, "grafana-server", "tandem-loki", "promtail@dc1")
    assert not active(lab, "loki") and not active(lab, "promtail")
    assert '"uid": "tandem-logs"' in dashboards(lab)
    assert not user.tandem("deploy", "--full").hosts_changed
