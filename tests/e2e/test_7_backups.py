"""What is not in the database is backed up, too: volumes of services and the secret store."""

import json
import time

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.playbook import playbook
from tests.support.secrets import SECRETS, secret, unpack

pytestmark = pytest.mark.full

HOLDERS = (WITNESS, DATA_HOSTS[-1])
HOST = APP_HOSTS[0]
FOLDER = "/srv/uploads"
MARKED = {"services_override": {"products": {"volumes": [f"{FOLDER}:/uploads:rw,backup"]}}}
RESTORE = f"restic --no-cache --no-lock restore latest:{FOLDER} --target {FOLDER} --delete"


def said(lab, host, command):
    done = lab.run(host, ["sh", "-c", command], timeout=120)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def listed():
    run = playbook("playbooks/backups.yml")
    assert run.rc == 0, run.output[-3000:]
    return run.output


def test_the_volumes_of_a_service_are_backed_up(lab, logs):
    run = playbook("site.yml", "-e", json.dumps(MARKED), log=logs / "volumes-marked.log")
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", "-e", json.dumps(MARKED), log=logs / "volumes-marked-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    said(lab, HOST, f"echo precious >{FOLDER}/file")
    for holder in HOLDERS:
        said(lab, HOST, f"systemctl start tandem-volumes@{holder}")
        said(lab, holder, "systemctl start tandem-volumes-check")
    text = listed()
    print(text[text.index("TASK [List the backups]") :])
    assert text.count(f"volumes of {HOST}: 0.0 h old") == len(HOLDERS)
    assert text.count("ago: sound") == len(HOLDERS) * len(APP_HOSTS)


@pytest.mark.parametrize("holder", HOLDERS)
def test_a_lost_folder_is_restored_from_each_copy(lab, holder):
    said(lab, HOST, f"rm {FOLDER}/file; touch {FOLDER}/wrong")
    began = time.monotonic()
    environment = f"/etc/tandem/restic/{holder}.env"
    said(lab, HOST, f"systemd-run --pipe --wait -p EnvironmentFile={environment} {RESTORE}")
    print(f"restored from {holder} in {time.monotonic() - began:.1f} s")
    assert said(lab, HOST, f"cd {FOLDER}; head *") == "precious"


def test_the_folder_of_a_new_host_is_restored_with_one_command(lab, logs):
    """Its first backup finds an empty folder, and does not replace the good one."""
    said(lab, HOST, f"rm -r {FOLDER}/* /var/lib/tandem-volumes /var/cache/tandem-volumes")
    for holder in HOLDERS:
        assert lab.run(HOST, ["systemctl", "start", f"tandem-volumes@{holder}"], timeout=120).returncode != 0
    volume = {**MARKED, "volume": "products:/uploads", "host": HOST}
    for step in ({}, {"confirm": volume["volume"]}):
        run = playbook(
            "playbooks/restore_volume.yml", "-e", json.dumps(volume | step), log=logs / "volume.log"
        )
        assert run.rc == 0, run.output[-4000:]
    assert said(lab, HOST, f"cd {FOLDER}; head *") == "precious"
    for holder in HOLDERS:
        said(lab, HOST, f"systemctl start tandem-volumes@{holder}")


@pytest.mark.parametrize("holder", HOLDERS)
def test_the_secret_store_is_restored_with_the_key_alone(lab, tmp_path, holder):
    copy = said(lab, holder, "cat /var/lib/tandem-secrets/secrets.vault")
    key = tmp_path / ".key"
    key.write_text(key_of(SECRETS))
    unpack(copy.encode(), key, tmp_path)
    restored = {name: path.read_text() for name, path in files_of(tmp_path).items()}
    assert {"ca/ca.key", "pgbackrest/cipher_pass", "postgres/orders"} <= set(restored)
    assert all(secret(name) == content for name, content in restored.items())


def test_an_unmarked_volume_needs_no_units_and_keeps_its_backups(lab, logs):
    run = playbook("site.yml", log=logs / "volumes-unmarked.log")
    assert run.rc == 0, run.output[-4000:]
    for host in {HOST, *HOLDERS}:
        assert said(lab, host, "systemctl list-unit-files --no-legend 'tandem-volumes*' | cat") == ""
    for holder in HOLDERS:
        assert said(lab, holder, f"ls /var/lib/restic/{HOST}/snapshots")
    again = playbook("site.yml", log=logs / "volumes-unmarked-again.log")
    assert not again.hosts_changed, again.changed_tasks()
