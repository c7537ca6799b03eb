"""Packages on hosts: servers that nobody has configured do not run."""

import pytest

from lab.base import INSTALL

UNITS = (
    "systemctl list-units --type=service,socket --state=active --plain --no-legend "
    "| cut -d' ' -f1 | grep -v '^user' | sort"
)
LISTENING = "ss -Hltun | awk '{print $1, $5}' | sort"


@pytest.fixture
def with_packages(lab):
    """A host whose disk has the platform's packages; the first time, the image is built."""
    lab("reset", "--packages", "t-north2", timeout=1200)
    return "t-north2"


def test_platform_packages_start_nothing(lab, with_packages):
    assert "postgresql-17" in lab.run(with_packages, "dpkg-query -W -f '${Package}\n'").split()
    for command in (UNITS, LISTENING):
        assert lab.run(with_packages, command) == lab.run("t-south1", command)
    assert (
        lab.run(with_packages, "ls /var/lib/postgresql/17 /etc/postgresql/17 2>/dev/null", check=False) == ""
    )


def test_installed_servers_are_neither_running_nor_enabled(lab):
    script = INSTALL.read_text()
    lab.run("t-south1", f"cat > /root/install <<'SCRIPT'\n{script}SCRIPT\nchmod +x /root/install")
    lab.run("t-south1", "apt-get update -qq; /root/install / valkey-server")
    state = "systemctl is-enabled {0}; systemctl is-active {0}; true"
    assert lab.run("t-south1", state.format("valkey-server")).split() == ["disabled", "inactive"]
    assert lab.run("t-south1", state.format("ssh")).split() == ["enabled", "active"]
    assert lab.run("t-south1", "ls /usr/sbin/policy-rc.d", check=False) == ""
