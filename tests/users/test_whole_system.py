"""inventories/example/shop is deployed as its tutorial says, with substitutes, and the tutorial's commands work."""

import os
import re
import shutil
import subprocess
import tempfile

import pytest

from lab.outside import MAILS_PORT, PAYMENTS_PORT, SMTP_PORT, WEATHER_PORT
from tests.support import grafana_repository
from tests.support.cluster import primary
from tests.support.code_blocks import code_blocks
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.orderstate import outside
from tests.support.playbook import ROOT, playbook
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

PAGE, EXAMPLE = "docs/tutorial/whole-system.md", "inventories/example/shop"
# As deep in the checkout as the example.
COPY = ".cache/example/shop"
HOSTS = [*DATA_HOSTS, WITNESS]
SECRETS, DEPLOY, VARIABLES = code_blocks(PAGE, "On your own hosts")
CLIENT, FIRST_ORDER, STATUSES = code_blocks(PAGE, "Order")


@pytest.fixture(scope="module")
def changes(lab, tmp_path_factory):
    """What the user writes in place of the example's values."""
    lab.reset(*HOSTS, with_packages=True)
    env = lab.env()
    world = env["hosts"]["world"]["address"]
    url, fingerprint, _ = grafana_repository.serve(lab, tmp_path_factory.mktemp("repository"))
    return {
        **{f"192.168.56.{number}": env["hosts"][host]["address"] for number, host in enumerate(HOSTS, 11)},
        "ansible_user: root": f"ansible_user: {env['ssh']['user']}",
        "https://apt.grafana.com": url,
        "B53AE77BADB630A683046005963FA27710458545": fingerprint,
        "https://payments.example.org": f"http://{world}:{PAYMENTS_PORT}",
        "https://api.openweathermap.org": f"http://{world}:{WEATHER_PORT}",
        "mail.example.org": world,
        '"587"': f'"{SMTP_PORT}"',
        'SMTP_STARTTLS: "true"': 'SMTP_STARTTLS: "false"',
        "SMTP_USER: shop": "SMTP_USER: null",
    }


def changed(text, changes):
    for old, new in changes.items():
        text = text.replace(old, new)
    return text.replace(EXAMPLE, COPY)


@pytest.fixture(scope="module")
def shell(lab, changes, logs):
    """Edit a copy of the inventory. Return a function that runs commands after the tutorial's definitions."""
    shutil.rmtree(ROOT / COPY, ignore_errors=True)
    shutil.copytree(ROOT / EXAMPLE, ROOT / COPY, ignore=shutil.ignore_patterns(".secrets"))
    for file in (ROOT / COPY).rglob("*.yml"):
        file.write_text(re.sub(r".*# CHANGE", lambda line: changed(line[0], changes), file.read_text()))
    # In place of the user's SSH configuration.
    shutil.copy(ROOT / "inventories/lab/group_vars/all/connection.yml", ROOT / COPY / "group_vars/all")
    definitions = [VARIABLES, CLIENT, re.sub(r"(?m)^(ask .*|order)$", "", FIRST_ORDER)]

    def run(commands, given=""):
        script = changed("\n".join([*definitions, commands]), changes)
        # Connections that Ansible keeps open would hold a pipe.
        with tempfile.TemporaryFile("w+") as output:
            done = subprocess.run(
                ["bash", "-eo", "pipefail", "-c", script],
                cwd=ROOT,
                env={**os.environ, "ANSIBLE_INVENTORY": COPY},
                input=given,
                text=True,
                stdout=output,
                stderr=subprocess.STDOUT,
            )
            output.seek(0)
            shown = output.read()
        with (logs / "commands.log").open("a") as log:
            log.write(f"$ {commands}\n{shown}\n")
        assert done.returncode == 0, shown[-6000:]
        return shown

    return run


def statuses(shell):
    login = re.search(r"TOKEN=.*", FIRST_ORDER)[0]
    return shell(f"{login}\n{STATUSES}").split()


def test_it_is_deployed_and_a_second_run_changes_nothing(shell, logs):
    for command in SECRETS.splitlines():
        shell(command, given="0123456789abcdef" * 2)  # of the form of a key for the weather
    assert "dashboards.md" not in shell(DEPLOY), "a check of Grafana or Loki has warned"
    again = playbook("site.yml", inventory=COPY, log=logs / "second.log")
    assert again.rc == 0 and not again.hosts_changed, again.changed_tasks() or again.output[-4000:]


def test_an_order_is_paid_shipped_and_confirmed_by_mail(lab, shell):
    shell(FIRST_ORDER)
    wait(lambda: statuses(shell) == ["shipped"], 60, "the shipment")
    assert len(outside(lab, PAYMENTS_PORT, "payments")) == 1
    wait(lambda: len(outside(lab, MAILS_PORT, "mails")) == 2, 60, "the mails about payment and shipment")


def test_the_weather_is_answered(shell):
    (commands,) = code_blocks(PAGE, "Ask for the weather")
    assert '"Moscow"' in shell(commands)


def test_both_are_in_the_status_and_the_logs(shell):
    """A new platform can have problems, such as a first backup that is still missing."""
    (commands,) = code_blocks(PAGE, "Look at both")
    shown = shell(commands.replace("tandem status", "tandem status || test $? = 2"))
    assert "/orders/checkout" in shown and "/weather/" in shown


def test_an_order_is_made_once_while_a_datacenter_is_cut_off(lab, shell):
    (commands,) = code_blocks(PAGE, "Disconnect a datacenter")
    assert primary(lab) == "node1"
    shell(commands.replace("tandem status", "tandem status || test $? = 2"))
    assert primary(lab) == "node2"
    wait(lambda: statuses(shell) == ["shipped"] * 2, 180, "both shipments")
    assert len(outside(lab, PAYMENTS_PORT, "payments")) == 2
