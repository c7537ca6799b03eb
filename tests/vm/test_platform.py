"""The platform of one host in 1 GiB of memory, and with metrics, logs and alerts in 2 GiB: `make vm-test`.

It is deployed on a host of the lab that may use as much memory. Then a virtual machine, which has a kernel of its own,
starts with a copy of that host's disk.
"""

from __future__ import annotations

import re

import pytest

from lab import Lab
from tandem_cli.scaffold.hosts import OBSERVABILITY_MIB
from tests.support.playbook import ROOT, observe, playbook
from tests.vm.machine import Machine
from tests.vm.memory import limited

INVENTORY = ROOT / "inventories/lab-one"
REST_SECONDS = 30
# An emulated processor is slow.
PATIENCE = ("-e", "platform_timeouts=wide", "-e", "service_start_seconds=1800")
RUNNING = "systemctl list-units --type=service --state=running --plain --no-legend 'tandem-*' | cut -d' ' -f1"
# Each line is a problem with memory. With the brackets, it does not find what sudo logs about itself.
OUT_OF_MEMORY = "journalctl --no-pager --quiet --grep '[o]om-kill|[O]ut of memory|[C]annot allocate memory'"


@pytest.fixture(scope="module")
def lab():
    """The lab with one new host, which is not deployed yet."""
    found = Lab([INVENTORY / "hosts.yml"])
    hosts = found.reset(with_packages=True)
    yield found
    found.forget(*hosts)


@pytest.mark.parametrize(("memory_mib", "observability"), [(1024, False), (2048, True)])
def test_the_platform_has_enough_memory(lab, tmp_path, memory_mib, observability):
    """The second run adds metrics, logs and alerts to the same host, after it got more memory."""
    (host,) = lab.inventories()[0].hosts
    lab.up()
    observe(observability)
    with limited(host.name, memory_mib):
        done = playbook("site.yml", *PATIENCE, inventory=str(INVENTORY), log=tmp_path / "deployment.log")
        assert done.rc == 0, done.output[-4000:]
        # Its verification starts a second Postgres.
        lab.run(host.name, ["systemctl", "start", "tandem-backup"], timeout=600, check=True)
    print(f"{memory_mib} MiB: the deployment took {done.seconds:.0f} s")
    units = lab.run(host.name, RUNNING, check=True).stdout.split()
    lab.stop(host.name)
    machine = Machine(tmp_path, host)
    machine.build()
    machine.start(memory_mib)
    try:
        print(f"the boot took {machine.wait():.0f} s")
        assert (memory(machine)["MemTotal"] >= OBSERVABILITY_MIB) == observability
        serves(machine, host, lab.env()["public_names"][0])
        assert units and set(units) <= set(machine.run(RUNNING).stdout.split())
    finally:
        machine.stop()


def serves(machine, host, name):
    """The machine stores what a user writes, and has enough memory for it."""
    curl = (
        "curl --insecure --silent --show-error --fail --retry 30 --retry-delay 5 --retry-all-errors --max-time 120"
        f" --resolve {name}:443:{host.address}"
    )
    done = machine.run(
        f"""{curl} --json '{{"text": "It fits"}}' https://{name}/notes/ && sleep {REST_SECONDS}"""
    )
    assert done.returncode == 0, done.stderr
    assert "It fits" in machine.run(f"{curl} https://{name}/notes/").stdout
    at_rest = memory(machine)
    print(f"{at_rest['MemTotal'] - at_rest['MemAvailable']} MiB of {at_rest['MemTotal']} MiB are used")
    assert machine.run(OUT_OF_MEMORY).stdout == ""
    assert machine.run("systemctl --failed --no-legend").stdout == ""


def memory(machine):
    """Return the memory of the machine in MiB, by the names of /proc/meminfo."""
    text = machine.run("cat /proc/meminfo").stdout
    return {name: int(kib) // 1024 for name, kib in re.findall(r"^(\w+): +(\d+) kB$", text, re.MULTILINE)}
