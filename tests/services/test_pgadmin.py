"""pgAdmin from PyPI, unchanged: it keeps its data in Postgres, so the loss of a host loses nothing."""

import itertools
import json
import shutil
import subprocess
import time

import pytest

from tests.support.cluster import primary, psql, wait_settled
from tests.support.code_blocks import code_blocks
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import ROOT, playbook
from tests.support.secrets import SECRETS, generated

pytestmark = pytest.mark.full

NAME, EMAIL = "pgadmin.tandem.test", "admin@example.org"
APP = ROOT / "tests/e2e/apps/pgadmin"
SECONDS = 60


@pytest.fixture(scope="module")
def pgadmin(tmp_path_factory, logs):
    """Deploy it, and remove it afterwards. Some of its dependencies have no wheel."""
    folder = tmp_path_factory.mktemp("apps") / "pgadmin"
    shutil.copytree(APP, folder, ignore=shutil.ignore_patterns("client.py"))
    lock = code_blocks("docs/how-to/your-app.md", "Lock the packages")[0].splitlines()[0]
    subprocess.run(["sh", "-ec", lock], cwd=folder, check=True)
    entry = {
        "app": str(folder),
        "hosts": "app",
        "port": 5130,
        "wsgi": "pgadmin4.pgAdmin4:app",
        "health": "/misc/ping",
        "hostnames": [NAME],
        "routes": ["/"],
        "database": {"pool": 2, "migrate": ["pgadmin4-cli", "setup-db"]},
        "secrets": ["admin_password"],
        "environment": {
            "PGADMIN_SETUP_EMAIL": EMAIL,
            "PGADMIN_SETUP_PASSWORD": "${secret:admin_password}",
        },
    }
    variables = json.dumps({"services_override": {"pgadmin": entry}})
    run = playbook("site.yml", "-e", variables, log=logs / "pgadmin.log")
    assert run.rc == 0, run.output[-4000:]
    yield
    run = playbook("site.yml", log=logs / "pgadmin-removed.log")
    assert run.rc == 0, run.output[-4000:]


def test_nothing_is_lost_with_a_host(lab, pgadmin, browser, logs):
    browser(None)  # `world` trusts the lab's authority
    password = generated(SECRETS)["services/pgadmin/admin_password"]
    program = (APP / "client.py").read_text()
    command = ["env", "SSL_CERT_FILE=/etc/ssl/tandem-lab-ca.pem", "python3", "-c", program]
    edges = ",".join(lab.env()["edges"])
    client = lab.popen("world", [*command, f"https://{NAME}", edges, EMAIL, password, str(SECONDS)])
    time.sleep(SECONDS / 4)
    lab.kill(APP_HOSTS[0])
    time.sleep(SECONDS / 4)
    lab.boot(APP_HOSTS[0])
    output, errors = client.communicate(timeout=SECONDS + 60)
    (logs / "pgadmin-client.log").write_text(output + errors)
    assert client.returncode == 0, errors[-3000:]
    wait_settled(lab)
    stored = [json.loads(line) for line in output.splitlines()]
    found = psql(lab, primary(lab), "select name from servergroup", "pgadmin").splitlines()
    gap = max(later["t"] - earlier["t"] for earlier, later in itertools.pairwise(stored))
    print(f"{len(stored)} server groups acknowledged, longest interruption {gap:.1f} s")
    assert {item["group"] for item in stored} <= set(found)
