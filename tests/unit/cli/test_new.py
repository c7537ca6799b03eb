"""`tandem new`: its questions, the files that it writes and those that it keeps."""

import os
import shutil
import socket
import subprocess
from pathlib import Path

import click
import pytest
import yaml
from click.testing import CliRunner

from tandem_cli import commands
from tandem_cli.commands import new
from tandem_cli.scaffold import hosts, inventory, networks
from tests.support.projects import write
from tests.unit.cli.conftest import Playbook

ROOT = Path(__file__).resolve().parents[3]
ANSWERS = ["--name=shop.example.org", "--hosts=192.0.2.1,198.51.100.1 203.0.113.1"]
CATALOG = "inventory/group_vars/all/services.yml"
PLATFORM = "inventory/group_vars/all/platform.yml"


@pytest.fixture(autouse=True)
def _network(monkeypatch):
    monkeypatch.setattr(new, "own_addresses", lambda hosts: ["192.0.2.77"])


@pytest.fixture
def shop(run, tmp_path):
    """Run `tandem new shop` with further words; return the result."""
    return lambda *words: run("new", str(tmp_path / "shop"), *words)


def services(folder):
    return yaml.safe_load((folder / CATALOG).read_text())["services"]


def validated(folder):
    command = ["ansible-playbook", f"-i{folder}/inventory", str(ROOT / "playbooks/validate.yml")]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done


def test_a_site_with_server_code_is_refused(shop, tmp_path):
    site = tmp_path / "site"
    site.mkdir()
    (site / "index.html").write_text("")
    (site / "submit.php").write_text("<?php")
    done = shop(*ANSWERS, f"--app={site}")
    assert done.exit_code and "submit.php (PHP)" in done.output and not (tmp_path / "shop").exists()
    (site / "submit.php").rename(tmp_path / "submit.php")
    assert shop(*ANSWERS, f"--app={site}").exit_code == 0
    assert services(tmp_path / "shop")["site"] == {
        "app": "../site",
        "static": True,
        "routes": ["/"],
        "strict_files": True,
    }
    (tmp_path / "submit.php").rename(site / "submit.php")
    (site / "Dockerfile").write_text("FROM php:8-apache\nEXPOSE 80\n")
    assert shop(f"--app={site}").exit_code == 0
    assert services(tmp_path / "shop")["site-2"].items() >= {("image", "../site"), ("strict_files", True)}


def test_it_asks_three_questions(run, tmp_path):
    answers = ["shop.example.org", "192.0.2.1 192.0.2.1", "192.0.2.1 192.0.2.2 192.0.2.3", ""]
    result = CliRunner().invoke(
        commands.main, ["new", str(tmp_path / "My Shop")], input="\n".join([*answers, ""])
    )
    assert result.exit_code == 0, result.output
    assert "enter 1 to 3 different IPv4 addresses" in result.output
    assert Playbook.command[4:] == [
        "tandem.platform.validate",
        f"--inventory={tmp_path / 'My Shop' / 'inventory'}",
    ]
    assert "platform_name: my-shop\n" in (tmp_path / "My Shop" / PLATFORM).read_text()


@pytest.mark.parametrize(
    "apps", [[""], ["apps/users"], ["examples/node", "examples/flask", "examples/django"]]
)
def test_what_it_writes_is_valid(shop, tmp_path, apps, monkeypatch):
    done = shop(
        *ANSWERS, "--operators=192.0.2.0/24 2001:db8::1", *(f"--app={app and ROOT / app}" for app in apps)
    )
    assert done.exit_code == 0, done.output
    monkeypatch.undo()
    assert "WARNING" not in validated(tmp_path / "shop").stderr


@pytest.mark.parametrize(
    ("options", "sites", "groups"),
    [
        (["--hosts=192.0.2.1"], {"dc1": 1}, {"data": 1, "witness": 0}),
        (["--hosts=192.0.2.1 192.0.2.2"], {"dc1": 2}, {"data": 2, "witness": 0}),
        (["--hosts=192.0.2.1 192.0.2.2 192.0.2.3", "--datacenters=1"], {"dc1": 3}, {"data": 2, "witness": 1}),
    ],
)
def test_smaller_platforms_are_valid(shop, tmp_path, monkeypatch, options, sites, groups):
    done = shop(ANSWERS[0], *options, "--operators=192.0.2.0/24", "--app=")
    assert done.exit_code == 0, done.output
    platform = yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())
    assert {name: len(site["networks"]) for name, site in platform["platform_sites"].items()} == sites
    written = yaml.safe_load((tmp_path / "shop/inventory/hosts.yml").read_text())["all"]["children"][
        "platform"
    ]
    assert {name: len(written["children"].get(name, {"hosts": {}})["hosts"]) for name in groups} == groups
    monkeypatch.undo()
    validated(tmp_path / "shop")


@pytest.mark.parametrize("runs_on_edges", [True, False])
def test_uploads_are_served_only_if_the_edges_have_them(shop, tmp_path, runs_on_edges):
    shop(*ANSWERS, "--app=")
    file = tmp_path / "shop/inventory/hosts.yml"
    if not runs_on_edges:
        file.write_text(file.read_text().replace("app: {hosts: {node1: {}, ", "app: {hosts: {"))
    files = {
        "manage.py": "",
        "wsgi.py": "application = get_wsgi_application()",
        "settings.py": "INSTALLED_APPS = []\nMEDIA_ROOT = 'm'\nMEDIA_URL = '/m/'",
        "requirements.lock": "django==6\npsycopg==3\n",
    }
    done = shop(f"--app={write(tmp_path / 'web', files)}")
    assert ("uploads" in services(tmp_path / "shop")["web"]) == runs_on_edges
    assert ("does not run on the edges node1" in done.output) != runs_on_edges


def test_a_host_name_that_is_taken_is_a_todo(shop, tmp_path):
    for name in ("flask", "node"):
        done = shop(*ANSWERS, f"--app={ROOT}/examples/{name}", "--hostname=wiki.example.org")
    assert "routes" not in services(tmp_path / "shop")["greeter"]
    assert "already a route of service notes" in done.output


def test_two_datacenters_need_three_hosts(shop, tmp_path):
    done = shop(ANSWERS[0], "--hosts=192.0.2.1", "--datacenters=2", "--app=")
    assert "Two datacenters need three hosts" in done.output
    assert not (tmp_path / "shop").exists()


@pytest.mark.parametrize(
    ("memory", "options", "said", "observability"),
    [
        ({"192.0.2.1": 965}, [], "Without metrics, logs and alerts: 192.0.2.1 has 965 MiB", False),
        ({"192.0.2.1": 1967}, [], "With metrics, logs and alerts: 192.0.2.1 has 1967 MiB", True),
        ({}, [], "less than 2 GiB, write  platform_observability: false  into", True),
        ({"192.0.2.1": 4000, "192.0.2.2": 965}, [], "192.0.2.2 has 965 MiB", False),
        ({"192.0.2.1": 965}, ["--observability"], "", True),
        ({"192.0.2.1": 965}, ["--grafana"], "", True),
        ({"192.0.2.1": 4000}, ["--no-observability"], "", False),
    ],
)
def test_memory_decides_about_metrics_and_logs(
    shop, tmp_path, monkeypatch, memory, options, said, observability
):
    asked = []
    servers = {host: hosts.Server(mib, [host], host) for host, mib in memory.items()}
    monkeypatch.setattr(
        hosts, "server_of", lambda host, user: asked.append((host, user)) or servers.get(host)
    )
    words = [ANSWERS[0], f"--hosts={' '.join(memory) or '192.0.2.1'}", "--app=", *options]
    first = shop(*words)
    assert first.exit_code == 0 and said in first.output
    assert sorted(asked) == [(host, "root") for host in memory or ["192.0.2.1"]]
    assert Playbook.command[4] == f"tandem.platform.{'doctor' if memory else 'validate'}"
    written = yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())
    assert written.get("platform_observability", True) == observability
    assert written.get("platform_grafana") == (
        ("--grafana" in options and {"loki": True}) if observability else None
    )
    assert "Kept" not in shop(*words).output


@pytest.fixture
def ssh_config(tmp_path, monkeypatch):
    """Take the place of ~/.ssh/config, which `ssh` finds without HOME."""
    file = tmp_path / "ssh_config"
    program = tmp_path / "bin/ssh"
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\nexec {shutil.which("ssh")} -F {file} "$@"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")
    return file


def test_the_address_of_an_alias(ssh_config):
    ssh_config.write_text("Host web1\n    HostName 192.0.2.1\nHost web2\n    HostName web2.example.org\n")
    hosts = ("192.0.2.7", "web1", "web2", "web3", "-oProxyCommand=x", "a b")
    assert [networks.address_of(host) for host in hosts] == ["192.0.2.7", "192.0.2.1", None, None, None, None]


@pytest.mark.parametrize(
    ("options", "variables"), [([], None), (["--user=deploy"], {"ansible_user": "deploy"})]
)
def test_hosts_can_be_aliases_of_ssh(shop, tmp_path, monkeypatch, options, variables):
    addresses = {"web1": "192.0.2.1", "no": "198.51.100.1", "203.0.113.1": "203.0.113.1"}
    monkeypatch.setattr(hosts, "address_of", addresses.get)
    monkeypatch.setattr(inventory, "address_of", addresses.get)
    refused = shop(ANSWERS[0], "--hosts=web1 web9 203.0.113.1", "--app=")
    assert "web9 is neither an IPv4 address nor a Host in ~/.ssh/config" in refused.output
    done = shop(ANSWERS[0], "--hosts=web1 no 203.0.113.1", "--app=", *options)
    assert done.exit_code == 0, done.output
    written = yaml.safe_load((tmp_path / "shop/inventory/hosts.yml").read_text())["all"]
    found = written["children"]["platform"]["hosts"]
    assert written.get("vars") == variables
    assert found["node2"] == {
        "ansible_host": "no",
        "platform_address": "198.51.100.1",
        "platform_site": "dc2",
    }
    assert found["node3"] == {"ansible_host": "203.0.113.1", "platform_site": "wit"}
    sites = yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())["platform_sites"]
    assert sites["dc1"]["networks"] == ["192.0.2.1/32"]


def test_the_public_name_is_in_lower_case(shop, tmp_path):
    shop("--name=Müller.Example.org", ANSWERS[1], "--app=")
    written = yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())
    assert written["platform_public_names"] == ["müller.example.org"]
    for name in ("https://shop.example.org", "shop", "a_b.example.org", "192.0.2.1"):
        assert "without https://" in shop(f"--name={name}", ANSWERS[1], "--app=").output


@pytest.mark.parametrize("name", ["shop.example.org", "myshop.co.uk"])
def test_hosts_are_named_below_the_own_domain(shop, tmp_path, name):
    shop(f"--name={name}", ANSWERS[1], "--app=")
    assert yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())["platform_domain"] == name


def test_several_applications_share_the_platform(shop, tmp_path):
    done = shop(*ANSWERS, *(f"--app={ROOT}/examples/{name}" for name in ("flask", "django", "node")))
    assert done.exit_code == 0, done.output
    found = {name: (entry["port"], entry["routes"]) for name, entry in services(tmp_path / "shop").items()}
    assert found == {
        "notes": (5000, ["/"]),
        "guestbook": (5100, ["/guestbook/"]),
        "greeter": (5200, ["/greeter/"]),
    }


def test_a_file_with_variables_is_named(shop, tmp_path):
    (tmp_path / "web").mkdir()
    for name in ("package.json", "package-lock.json", "server.js", ".env"):
        (tmp_path / "web" / name).write_text("{}")
    result = shop(*ANSWERS, f"--app={tmp_path}/web")
    assert f"Note on web: releases are without {tmp_path}/web/.env" in result.output


def test_the_last_line_counts_the_open_todos(shop, tmp_path):
    (tmp_path / "site").mkdir()
    (tmp_path / "site/index.html").write_text("")
    (tmp_path / "site/.htaccess").write_text("Require valid-user")
    for _ in range(2):
        last = shop(*ANSWERS, f"--app={tmp_path}/site").output.splitlines()[-1]
        assert "has 1 open TODO." in last and "valid" not in last.replace(str(tmp_path), "")
    file = tmp_path / "shop" / CATALOG
    file.write_text(file.read_text().replace("# TODO: ", "# "))
    assert shop(f"--app={tmp_path}/site").output.splitlines()[-1].startswith("The inventory is valid")


def test_a_second_attempt_continues(shop, tmp_path, monkeypatch):
    monkeypatch.setattr(Playbook, "code", 2)
    first = shop(*ANSWERS, f"--app={ROOT}/examples/flask")
    assert first.exit_code == 2 and "run the same command again" in first.output
    (tmp_path / "shop" / PLATFORM).unlink()
    monkeypatch.setattr(Playbook, "code", 0)
    second = shop(*ANSWERS, f"--app={ROOT}/examples/flask")
    assert second.exit_code == 0, second.output
    assert "Kept" not in second.output
    assert list(services(tmp_path / "shop")) == ["notes"]
    assert (tmp_path / "shop" / PLATFORM).exists()


def test_packages_are_locked(tmp_path, monkeypatch):
    uv = '#!/bin/sh\nwhile [ "$1" != -o ]; do shift; done\necho flask==1 > "$2"\n'
    (tmp_path / "uv").write_text(uv)
    (tmp_path / "uv").chmod(0o755)
    (tmp_path / "app").mkdir()
    (tmp_path / "app/requirements.txt").write_text("flask\n")
    (tmp_path / "app/app.py").write_text("app = Flask(__name__)\n")
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    monkeypatch.setattr("sysconfig.get_path", lambda _: str(tmp_path / "app"))
    with pytest.raises(click.UsageError, match="pipx install uv"):
        new.application(str(tmp_path / "app"), tmp_path)
    # Beside the command, as after an installation with pipx.
    monkeypatch.setattr("sysconfig.get_path", lambda _: str(tmp_path))
    assert new.application(str(tmp_path / "app"), tmp_path).keys["wsgi"] == "app:app"
    assert (tmp_path / "app/requirements.lock").read_text() == "flask==1\n"


def test_an_application_that_is_not_ready_changes_nothing(shop, tmp_path):
    (tmp_path / "app").mkdir()
    done = shop(*ANSWERS, f"--app={tmp_path / 'app'}")
    assert done.exit_code == 1
    assert "Then run the same command again" in done.output
    assert not (tmp_path / "shop").exists()


def test_changed_files_are_kept(shop, tmp_path):
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/ansible.cfg").write_text("mine")
    done = shop(*ANSWERS, "--app=")
    assert done.exit_code == 0
    assert "Kept in" in done.output and "content: ansible.cfg\n" in done.output
    assert (tmp_path / "shop/ansible.cfg").read_text() == "mine"


def test_a_file_where_the_inventory_belongs_is_named(shop, tmp_path):
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/inventory").write_text("[web]")
    assert f"Error: {tmp_path}/shop/inventory" in shop(*ANSWERS, "--app=").output


def test_an_application_is_added_without_questions(shop, tmp_path):
    shop(*ANSWERS, "--app=")
    file = tmp_path / "shop" / CATALOG
    file.write_text(file.read_text().replace("services: {}", "services:\n  a: {app: a, port: 5010}  # mine"))
    before = file.read_text()
    done = shop(f"--app={ROOT}/examples/flask")
    assert done.exit_code == 0, done.output
    assert file.read_text().startswith(before)
    assert (services(tmp_path / "shop")["notes"]["port"], "Kept" in done.output) == (5100, False)


def test_operators_of_an_existing_platform_are_not_changed(shop, tmp_path):
    shop(*ANSWERS, "--app=", "--operators=192.0.2.0/24")
    before = (tmp_path / "shop" / PLATFORM).read_text()
    assert "Kept" not in shop("--operators=192.0.2.0/24").output
    assert (
        "write there:\nplatform_firewall: {operators: [0.0.0.0/0], isolation: true}"
        in shop("--operators=0.0.0.0/0").output
    )
    assert (tmp_path / "shop" / PLATFORM).read_text() == before


def test_the_catalog_can_have_another_name(shop, tmp_path):
    shop(*ANSWERS, "--app=")
    file = tmp_path / "shop" / CATALOG
    file.unlink()
    other = file.with_name("catalog.yml")
    # As editors on Windows save it.
    other.write_bytes(b"\xef\xbb\xbfservices:\r\n  a: {app: a}\r\n")
    shop(f"--app={ROOT}/examples/flask")
    assert not file.exists()
    content = other.read_bytes()
    assert content.startswith(b"\xef\xbb\xbfservices:\r\n  a: {app: a}\r\n  notes:\r\n")
    assert content.count(b"\n") == content.count(b"\r\n")
    other.write_bytes("services: {}\n".encode("utf-16"))
    assert "save it as UTF-8" in shop(f"--app={ROOT}/examples/flask").output


@pytest.mark.parametrize(
    ("answers", "operators"),
    [
        ([""], ["192.0.2.77/32"]),
        (["10.0.0.1/8", "192.0.2.0/24, 2001:db8::1"], ["192.0.2.0/24", "2001:db8::1/128"]),
        (["10.0.0.0/8", "n", "0.0.0.0/0"], ["0.0.0.0/0"]),
        (["10.0.0.0/8", "y"], ["10.0.0.0/8"]),
    ],
)
def test_the_operators_are_asked_and_warned(run, tmp_path, monkeypatch, answers, operators):
    monkeypatch.setattr(new, "has_terminal", lambda: True)
    words = ["new", str(tmp_path / "shop"), *ANSWERS, "--app="]
    done = CliRunner().invoke(commands.main, words, input="\n".join([*answers, ""]))
    assert done.exit_code == 0, done.output
    written = yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())
    assert written["platform_firewall"] == {"operators": operators, "isolation": True}
    assert ("does not contain 192.0.2.77" in done.output) == (answers[0] == "10.0.0.0/8")


def test_without_a_terminal_everyone_stays_an_operator(shop, tmp_path):
    assert shop(*ANSWERS, "--app=").exit_code == 0
    assert "platform_firewall: {isolation: true}" in (tmp_path / "shop" / PLATFORM).read_text()


def test_builds_of_a_new_platform_read_only_what_they_need(shop, tmp_path):
    shop(*ANSWERS, "--app=")
    assert yaml.safe_load((tmp_path / "shop" / PLATFORM).read_text())["platform_build_reads"] == []


def test_the_own_address_is_found_without_a_packet():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as host:
        host.bind(("127.0.0.1", 0))
        host.setblocking(False)
        assert networks.own_addresses(["127.0.0.1"], host.getsockname()[1]) == ["127.0.0.1"]
        with pytest.raises(BlockingIOError):
            host.recv(1)
