"""The component of docs/contributing/extending.md is added with one import, and leaves nothing behind."""

import os
import re
import shutil
import subprocess

import pytest
import yaml

from tests.support.hosts import of
from tests.support.playbook import INVENTORY, ROOT
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small-observed")

PORT = 9256
HOST, OTHER = of("obs")
TAGS = "--tags=base,certificates,firewall,process_exporter,prometheus"


@pytest.fixture(scope="module")
def extended(tmp_path_factory):
    """A copy of the project with the example in it, as the page says."""
    copy = tmp_path_factory.mktemp("project") / "tandem"
    names = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, text=True, check=True)
    for name in filter(None, names.stdout.split("\0")):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, copy / name, follow_symlinks=False)
    shutil.copytree(ROOT / "examples/component", copy, dirs_exist_ok=True)
    page = (ROOT / "docs/contributing/extending.md").read_text()
    entry = re.search(r"```yaml\n(.*?)```", page, re.DOTALL)[1]
    site = copy / "playbooks/site.yml"
    site.write_text(
        site.read_text().replace("- name: Deploy Prometheus\n", f"{entry}\n- name: Deploy Prometheus\n")
    )
    return copy


def deploy(project, hosts):
    """Run the copy's site.yml on the lab, with the exporter on these hosts; return the output."""
    group = project / "process_exporter.yml"
    group.write_text(yaml.safe_dump({"process_exporter": {"hosts": dict.fromkeys(hosts)}}))
    done = subprocess.run(
        ["ansible-playbook", f"-i{ROOT / INVENTORY}", f"-i{group}", "playbooks/site.yml", TAGS],
        cwd=project,
        env=os.environ | {"ANSIBLE_CONFIG": str(project / "ansible.cfg"), "ANSIBLE_FORCE_COLOR": "0"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr[-2000:]
    return done.stdout


def metrics(lab, client):
    """Ask for the exporter's metrics from another host, with the certificate of Prometheus where there is one."""
    folder = "/etc/tandem/tls"
    options = (
        f"--cacert {folder}/ca.pem --cert {folder}/metrics/certificate.pem --key {folder}/metrics/key.pem"
    )
    return lab.run(client, f"curl --silent --max-time 5 {options} https://{HOST}:{PORT}/metrics", check=False)


def prometheus(lab, host, path):
    folder = "/etc/tandem/tls"
    options = (
        f"--cacert {folder}/ca.pem --cert {folder}/metrics/certificate.pem --key {folder}/metrics/key.pem"
    )
    return lab.run(host, f"curl --silent --fail {options} 'https://{host}:9090/api/v1/{path}'").stdout


def test_the_component_is_deployed(lab, extended):
    deploy(extended, [HOST])
    assert "namedprocess_namegroup_memory_bytes" in metrics(lab, OTHER).stdout
    assert "process_exporter" in prometheus(lab, HOST, "rules")
    wait(lambda: f"{HOST}:{PORT}" in prometheus(lab, HOST, "targets?scrapePool=process"), 30, "its target")
    assert set(re.findall(r" changed=(\d+)", deploy(extended, [HOST]))) == {"0"}


def test_users_and_other_hosts_do_not_reach_it(lab):
    reach = f"timeout 3 bash -c '</dev/tcp/{lab.env()['hosts'][HOST]['address']}/{PORT}'"
    assert lab.run("world", reach, check=False).returncode != 0


def test_nothing_is_left_when_it_is_removed(lab, extended):
    deploy(extended, [])
    traces = lab.run(
        HOST, "find / -xdev -name '*process-exporter*' -not -path '/proc/*' -not -path '/var/cache/*'"
    )
    assert traces.stdout.strip() == ""
    assert str(PORT) not in lab.run(HOST, "nft list chain inet tandem input; ss -Hltn").stdout
    assert "process" not in [
        line.split(":")[-1].strip(' "')
        for line in lab.run(HOST, "cat /etc/prometheus/prometheus.yml").stdout.splitlines()
        if "job_name" in line
    ]
