"""The rules of the socket hooks, on the kernel of this machine; `make vm-test TESTS=hooks` tries that of Debian."""

import json
import os
import subprocess
import sys
from types import SimpleNamespace

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.socket_hooks import kernel, start
from ansible_collections.tandem.platform.plugins.modules import install_releases

from tests.support import socket_probe
from tests.support.playbook import ROOT


@pytest.fixture(scope="module")
def results():
    if os.geteuid():
        pytest.skip("only root can load BPF programs")
    command = ["unshare", "--net", sys.executable, "-BP", socket_probe.__file__]
    variables = os.environ | {"PYTHONPATH": str(ROOT / "plugins/module_utils")}
    return json.loads(subprocess.run(command, env=variables, stdout=subprocess.PIPE, check=True).stdout)


@pytest.mark.parametrize("rule", socket_probe.CASES)
def test_rule(results, rule):
    assert results[rule] == socket_probe.CASES[rule][1]


def test_a_host_without_the_system_call_refuses_the_service(monkeypatch):
    monkeypatch.setattr(kernel, "SYSTEM_CALLS", dict.fromkeys(kernel.SYSTEM_CALLS, 9999))
    module = SimpleNamespace(
        params={"descriptions": "[]", "socket_hooks": ["shop"]}, fail_json=lambda msg: sys.exit(msg)
    )
    monkeypatch.setattr(install_releases, "AnsibleModule", lambda **_: module)
    with pytest.raises(SystemExit, match=r"shop: container_port needs BPF programs .*bpf: .*Next: "):
        install_releases.main()


@pytest.mark.parametrize(("addresses", "loopback"), [(f"{1:032x} 01 80 10 80 lo\n", "::1"), ("", "::")])
def test_the_ports_come_from_the_unit_and_the_instance(monkeypatch, tmp_path, addresses, loopback):
    (tmp_path / "addresses").write_text(addresses)
    monkeypatch.setattr(start, "ADDRESSES6", tmp_path / "addresses")
    settings = "HOME=/tmp TANDEM_CONTAINER_PORT=80 TANDEM_KEPT_PORTS=53,6432 INSTANCE=2"
    assert start.ports_of(settings, 'PORT="5101"\n') == start.Ports(80, 5101, (53, 6432), loopback)
