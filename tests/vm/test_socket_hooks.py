"""The socket hooks of `container_port` on Debian's own kernel, and after a reboot: `make vm-test TESTS=hooks`."""

import base64
import json
import shlex

import pytest

from tests.support import socket_probe
from tests.support.playbook import ROOT
from tests.vm.machine import Machine
from tests.vm.test_machine import value

LIBRARY, REVISION = "/opt/tandem/lib", "/etc/tandem/services/my-web/revisions/abc"
UNIT = r"""
[Unit]
Requires=tandem-ports@my\x2dweb-%i.service
After=tandem-ports@my\x2dweb-%i.service
[Service]
User=nobody
PrivateUsers=yes
Slice=system-my\x2dweb-%i.slice
Environment=TANDEM_REVISION=abc TANDEM_CONTAINER_PORT=80 TANDEM_KEPT_PORTS=53
ExecStart=/usr/bin/python3 -m http.server --directory /srv/%i 80
[Install]
WantedBy=multi-user.target
"""


@pytest.fixture(scope="module")
def machine(tmp_path_factory):
    """A new virtual machine with the files of the hooks, and a service with two instances."""
    files = {
        **{
            f"{LIBRARY}/tandem_socket_hooks/{path.name}": path.read_text()
            for path in (ROOT / "plugins/module_utils/socket_hooks").glob("*.py")
        },
        "/root/probe.py": (ROOT / "tests/support/socket_probe.py").read_text(),
        "/etc/systemd/system/tandem-ports@.service": (
            ROOT / "roles/service/files/tandem-ports@.service"
        ).read_text(),
        "/etc/systemd/system/my-web@.service": UNIT,
        **{f"{REVISION}/instance-{number}": f"PORT=510{number}\n" for number in (1, 2)},
        **{f"/srv/{number}/index.html": f"instance {number}" for number in (1, 2)},
    }
    machine = Machine(tmp_path_factory.mktemp("vm"))
    machine.build()
    machine.start()
    try:
        machine.wait()
        install = "echo {} | base64 -d | install -D -m 644 /dev/stdin {}"
        steps = [
            install.format(base64.b64encode(text.encode()).decode(), shlex.quote(path))
            for path, text in files.items()
        ]
        value(machine, " && ".join([*steps, f"ln -s {LIBRARY}/tandem_socket_hooks /root/socket_hooks"]))
        print(f"\nLinux {value(machine, 'uname -r')}")
        yield machine
    finally:
        machine.stop()


def test_the_rules(machine):
    found = json.loads(value(machine, "unshare --net python3 /root/probe.py"))
    assert found == {rule: expected for rule, (_, expected) in socket_probe.CASES.items()}


def test_two_instances_have_port_80_also_after_a_reboot(machine):
    def answers():
        ask = "curl --silent --show-error --retry 30 --retry-delay 2 --retry-all-errors http://127.0.0.1:"
        return [value(machine, f"{ask}{port}/") for port in (5101, 5102)]

    value(machine, "systemctl enable --now my-web@1 my-web@2")
    assert answers() == ["instance 1", "instance 2"]
    machine.run("systemctl reboot")
    machine.wait()
    assert answers() == ["instance 1", "instance 2"]
