"""The database of a service is copied with the real Postgres."""

import subprocess
from pathlib import Path

import ansible
import yaml

from tools import host_packages

ROOT = Path(__file__).resolve().parents[3]
START = """
mkdir -p /run/postgresql /tmp/python/ansible_collections/tandem
chown postgres: /run/postgresql
chmod 1777 /dev/shm /tmp
ln -s /run/repository /tmp/python/ansible_collections/tandem/platform
ln -s /run/ansible /tmp/python/ansible
cd /tmp
export PYTHONPATH=/tmp/python
exec runuser -u postgres -- python3 -B /run/repository/tests/unit/postgres/copied_database.py
"""


def test_a_database_is_copied_and_personal_values_are_replaced():
    command = [
        "bwrap",
        *("--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"),
        *("--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp"),
        *("--unshare-net", "--unshare-pid", "--unshare-ipc", "--cap-add", "ALL", "--clearenv"),
        *("--die-with-parent", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *(
            "--ro-bind",
            str(ROOT),
            "/run/repository",
            "--ro-bind",
            str(Path(ansible.__file__).parent),
            "/run/ansible",
        ),
        *("sh", "-ec", START),
    ]
    done = subprocess.run(command, capture_output=True, text=True, timeout=400, check=False)
    print(done.stdout, done.stderr)
    assert done.returncode == 0


def test_a_copy_keeps_the_role_with_which_its_service_logs_in_during_a_rotation():
    tasks = yaml.safe_load((ROOT / "playbooks/copy.yml").read_text())[-1]["tasks"][0]["block"]
    (options,) = filter(None, (task.get("tandem.platform.postgres_databases") for task in tasks))
    assert "valid='temporary'" in options["temporary_passwords"]
