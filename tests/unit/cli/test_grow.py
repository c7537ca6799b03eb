"""`tandem grow`: the hosts that it adds to the inventory of one host."""

import pytest
import yaml

from tandem_cli.commands import new
from tandem_cli.scaffold import hosts
from tests.unit.cli.conftest import Playbook

ONE = ("--name=shop.example.org", "--hosts=192.0.2.1", "--app=", "--operators=192.0.2.0/24")
THREE = (
    "--name=shop.example.org",
    "--hosts=192.0.2.1 198.51.100.1 203.0.113.1",
    "--app=",
    "--operators=192.0.2.0/24",
)


@pytest.fixture
def shop(run, tmp_path, monkeypatch):
    """The inventory of one host, with the platform's settings as their first value."""
    monkeypatch.setattr(new, "own_addresses", lambda hosts: [])
    assert run("new", ".", *ONE).exit_code == 0
    return tmp_path / "inventory"


def texts(inventory):
    return [(inventory / name).read_text() for name in ("hosts.yml", "group_vars/all/platform.yml")]


def test_the_inventory_is_that_of_three_hosts(shop, run, tmp_path):
    settings = shop / "group_vars/all/platform.yml"
    settings.write_text(settings.read_text() + "platform_timeouts: fast\n")
    done = run("grow", "--hosts=198.51.100.1 203.0.113.1")
    assert done.exit_code == 0, done.output
    assert Playbook.command[4] == "tandem.platform.grow"
    grown = texts(shop)
    assert run("new", "other", *THREE).exit_code == 0
    expected = texts(tmp_path / "other/inventory")
    assert grown[0] == expected[0]
    kept = {"platform_backups": {"data_host": "node1"}, "platform_timeouts": "fast"}
    assert yaml.safe_load(grown[1]) == yaml.safe_load(expected[1]) | kept | {
        "platform_name": yaml.safe_load(grown[1])["platform_name"]
    }
    # After an interruption.
    again = run("grow", "--hosts=198.51.100.1 203.0.113.1")
    assert (again.exit_code, texts(shop)) == (0, grown)


def test_one_datacenter_can_grow(shop, run):
    assert run("grow", "--hosts=192.0.2.2", "--datacenters=1").exit_code == 0
    written = yaml.safe_load(texts(shop)[1])
    assert written["platform_sites"] == {"dc1": {"networks": ["192.0.2.1/32", "192.0.2.2/32"]}}


def test_the_inventory_and_the_user_are_those_of_ansible(shop, run, tmp_path, monkeypatch):
    moved = shop.rename(tmp_path / "production")
    (tmp_path / "ansible.cfg").write_text("[defaults]\ninventory = production\n")
    monkeypatch.delenv("ANSIBLE_INVENTORY")
    monkeypatch.delenv("ANSIBLE_CONFIG", raising=False)
    (moved / "group_vars/platform.yml").write_text("ansible_user: deployer\n")
    users = set()
    monkeypatch.setattr(hosts, "server_of", lambda _host, user: users.add(user))
    done = run("grow", "--hosts=192.0.2.2", "--datacenters=1")
    assert done.exit_code == 0, done.output
    assert "192.0.2.2" in texts(moved)[0] and users == {"deployer"}


def test_check_mode_keeps_the_inventory(shop, run):
    before = texts(shop)
    done = run("grow", "--hosts=198.51.100.1 203.0.113.1", "--check")
    assert done.exit_code == 0 and "--check" in Playbook.command
    assert texts(shop) == before


@pytest.mark.parametrize(
    ("hosts", "said"),
    [
        ("198.51.100.1", "needs two more hosts"),
        ("192.0.2.1 203.0.113.1", "Name only the new ones"),
        ("198.51.100.1 198.51.100.1", "different"),
    ],
)
def test_other_hosts_are_refused(shop, run, hosts, said):
    before = texts(shop)
    done = run("grow", f"--hosts={hosts}")
    assert done.exit_code == 2 and said in done.output
    assert texts(shop) == before


@pytest.mark.parametrize("text", ["all: {}\n", "", "{", None])
def test_a_changed_inventory_is_not_written(shop, run, text):
    file = shop / "hosts.yml"
    file.write_text(text if text is not None else file.read_text().replace("node1", "web1"))
    before = texts(shop)
    done = run("grow", "--hosts=198.51.100.1 203.0.113.1")
    assert done.exit_code == 2
    assert "node2: {ansible_host: 198.51.100.1, platform_site: dc2}" in done.output
    assert texts(shop) == before


def test_without_hosts_only_the_playbook_runs(shop, run):
    before = texts(shop)
    assert run("grow", "--diff").exit_code == 0
    assert Playbook.command[4:] == ["tandem.platform.grow", "--diff"]
    assert texts(shop) == before
