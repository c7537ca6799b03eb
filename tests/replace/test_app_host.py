"""An app host is added to the platform, and removed again."""

import shutil

import pytest
import yaml

from lab import Lab
from tests.support.hosts import APP_HOSTS, site
from tests.support.playbook import INVENTORY, ROOT, play
from tests.support.replacing import undisturbed
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

NEW = "extra1"


@pytest.fixture
def bigger(lab, tmp_path):
    """Ansible's options for an inventory with one more app host, which runs."""
    source = ROOT / INVENTORY
    network = lab.env()["sites"][site(APP_HOSTS[0])]["networks"][0]
    address = f"{network.rpartition('.')[0]}.99"
    host = {"ansible_host": address, "platform_site": site(APP_HOSTS[0])}
    tree = {"all": {"children": {"platform": {"children": {"app": {"hosts": {NEW: host}}}}}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(tree))
    shutil.copytree(source / "group_vars", tmp_path / "group_vars")
    more = Lab([tmp_path])
    more.up(with_packages=True)
    yield [
        *("-i", str(tmp_path), "-e", f"platform_secrets_dir={source}/.secrets"),
        *("-e", f"platform_project_dir={ROOT}"),
    ]
    more.forget(NEW)


def test_an_app_host_is_added_and_removed(lab, logs, bigger):
    with undisturbed(lab):
        play("site.yml", *bigger, log=logs / "add.log", nice=10)
        assert lab.run(NEW, "systemctl is-active notes@1").returncode == 0
        remove = ("-e", f"host={NEW}", "-e", f"confirm={NEW}")
        play("playbooks/remove_host.yml", *bigger, *remove, log=logs / "remove.log", nice=10)
        wait(lambda: not lab.running(NEW), 60, "the host to power off")
        play("site.yml", log=logs / "without.log", nice=10)
    assert play("site.yml", log=logs / "again.log").hosts_changed == {}
