"""A host fails early in a deployment. The others do not continue without it, and the next run does what was left."""

import pytest

from tests.support.cluster import primary
from tests.support.notes_releases import override
from tests.support.playbook import play, playbook

pytestmark = pytest.mark.lab("small", keeps=True)

FOLDER, RELOADED = "/run/systemd/system/nginx.service.d", "/run/reloaded"
CHANGE = override(notes={"environment": {"CHANGED": "yes"}})


def reload_with(lab, host, command):
    """Add a command to the reload of NGINX."""
    setting = f"printf '[Service]\\nExecReload=+{command}\\n' > {FOLDER}/test.conf"
    lab.run(host, f"mkdir -p {FOLDER} && {setting} && systemctl daemon-reload", check=True)


@pytest.fixture(scope="module")
def host(lab):
    name = primary(lab)
    reload_with(lab, name, "/bin/false")
    lab.run(name, ["rm", "/etc/tandem/tls/edge/certificate.pem"], check=True)
    yield name
    lab.run(name, f"rm -f {FOLDER}/test.conf {RELOADED} && systemctl daemon-reload", check=True)


@pytest.mark.parametrize(
    ("tag", "next_play"), [("postgres", "Deploy the failover monitor"), ("services", "Deploy the services")]
)
def test_the_run_stops_on_all_hosts(logs, host, tag, next_play):
    run = playbook("site.yml", f"--tags=certificates,{tag}", CHANGE, log=logs / f"failed-host-{tag}.log")
    before, message, after = run.output.partition(f"has failed on {host}, so it stops on all hosts")
    assert run.rc != 0 and message, run.output[-4000:]
    assert f"PLAY [{next_play}]" not in before
    assert "TASK [" not in after


def test_the_next_run_repeats_the_reload(lab, logs, host):
    reload_with(lab, host, f"/usr/bin/touch {RELOADED}")
    predicted = play("site.yml", "--check", "--tags=certificates", log=logs / "failed-host-check.log")
    assert any("Reload services that use the certificates" in task for task in predicted.changed_tasks())
    play("site.yml", log=logs / "failed-host-repeated.log")
    assert lab.run(host, ["test", "-e", RELOADED]).returncode == 0
    again = play("site.yml", "--tags=certificates", log=logs / "failed-host-again.log")
    assert not again.hosts_changed, again.changed_tasks()
