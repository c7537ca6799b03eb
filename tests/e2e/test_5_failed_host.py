"""A host fails early in a deployment. The others do not continue without it, and the next run does what was left."""

import json

import pytest

from tests.support.cluster import primary
from tests.support.playbook import playbook

pytestmark = pytest.mark.full

FOLDER, RELOADED = "/run/systemd/system/tandem-rabbitmq.service.d", "/run/reloaded"
CHANGE = "-e", json.dumps({"services_override": {"products": {"environment": {"CHANGED": "yes"}}}})


def reload_with(lab, host, command):
    """Add a command to the reload of RabbitMQ."""
    setting = f"printf '[Service]\\nExecReload=+{command}\\n' > {FOLDER}/test.conf"
    lab.run(host, f"mkdir -p {FOLDER} && {setting} && systemctl daemon-reload", check=True)


@pytest.fixture(scope="module")
def host(lab):
    name = primary(lab)
    reload_with(lab, name, "/bin/false")
    lab.run(name, ["rm", "/etc/tandem/tls/rabbitmq/bundle.pem"], check=True)
    yield name
    lab.run(name, f"rm -f {FOLDER}/test.conf {RELOADED} && systemctl daemon-reload", check=True)


@pytest.mark.parametrize(
    ("tag", "play"), [("postgres", "Deploy the failover monitor"), ("services", "Deploy the services")]
)
def test_the_run_stops_on_all_hosts(logs, host, tag, play):
    run = playbook("site.yml", f"--tags=certificates,{tag}", *CHANGE, log=logs / f"failed-host-{tag}.log")
    before, message, after = run.output.partition(f"has failed on {host}, so it stops on all hosts")
    assert run.rc != 0 and message, run.output[-4000:]
    assert f"PLAY [{play}]" not in before
    assert "TASK [" not in after


def test_the_next_run_repeats_the_reload(lab, logs, host):
    reload_with(lab, host, f"/usr/bin/touch {RELOADED}")
    predicted = playbook("site.yml", "--check", "--tags=certificates", log=logs / "failed-host-check.log")
    assert any("Reload services that use the certificates" in task for task in predicted.changed_tasks())
    run = playbook("site.yml", log=logs / "failed-host-repeated.log")
    assert run.rc == 0, run.output[-4000:]
    assert lab.run(host, ["test", "-e", RELOADED]).returncode == 0
    again = playbook("site.yml", log=logs / "failed-host-again.log")
    assert again.rc == 0 and not again.hosts_changed, again.changed_tasks()
