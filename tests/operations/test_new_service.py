"""One more service by one entry of the catalog, with a secret and a volume. Removed again, its data stays."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

from tests.support.cli import document, tandem
from tests.support.cluster import primary, psql
from tests.support.code_blocks import code_blocks
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.instances import processes
from tests.support.notes_releases import override
from tests.support.playbook import ROOT, play
from tests.support.secrets import SECRETS, secret, unpack
from tests.support.versions import unpack as unpack_commit

pytestmark = pytest.mark.lab("small")

HOLDERS = (WITNESS, DATA_HOSTS[-1])  # of backups
HOST = APP_HOSTS[0]
FOLDER = "/srv/uploads"
ENTRY = {
    "app": str(ROOT / "tests/e2e/apps/hello"),
    "hosts": "app",
    "instances": 2,
    "port": 5100,
    "routes": ["/hello/"],
    "database": {"name": "hello", "pool": 2, "migrate": ["hello", "migrate"]},
    "secrets": ["probe"],
    "environment": {"PROBE": "${secret:probe}"},
    "volumes": [f"{FOLDER}:/uploads:rw,backup"],
}
ADDED = override(hello=ENTRY)
VALUE = " p\"a's$HOME ${x} {{ x }} %n \\ `id` #;é€ "
HAS_DATABASE = "select 1 from pg_database where datname = 'hello'"
RESTORE = f"restic --no-cache --no-lock restore latest:{FOLDER} --target {FOLDER} --delete"
# By the language of a code block of the manual: its file, the line before which it goes, and its indentation.
PLACES = {
    "python": ("plugins/plugin_utils/model/catalog/service.py", "    jit: Annotated[\n", 4),
    "text": ("plugins/plugin_utils/components/services.py", '        "jit": service.jit,\n', 8),
    "jinja": ("roles/service/templates/process.j2", "{% if service.limits.memory %}\n", 0),
}


def said(lab, host, command):
    done = lab.run(host, ["sh", "-c", command], timeout=120)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def test_the_entry_gets_everything_and_its_secret_unchanged(lab, browser, logs):
    """The secret goes through the standard input, the store, and a variable of the service."""
    stored = tandem("secrets", "set", "hello", "probe", ADDED, input=f"{VALUE}\n")
    run = play("site.yml", ADDED, "--diff", log=logs / "added.log")
    answer = browser(None).ask("GET", "/hello/")
    assert answer.status == 200, answer
    assert psql(lab, primary(lab), HAS_DATABASE) == "1"
    for host in APP_HOSTS:
        variables = lab.run(host, ["cat", f"/proc/{processes(lab, host)['hello@1']}/environ"]).stdout
        assert f"PROBE={VALUE}" in variables.split("\0")
    assert "`id`" not in stored.text + run.output


def test_its_volumes_are_backed_up(lab, logs):
    again = play("site.yml", ADDED, "--tags=restic", log=logs / "added-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    backups = " ".join(f"tandem-volumes@{holder}" for holder in HOLDERS)
    for host in APP_HOSTS:
        # The first command waits for a backup that has begun without the file.
        said(
            lab,
            host,
            f"systemctl start {backups} && echo precious >{FOLDER}/file && systemctl start {backups}",
        )
    for holder in HOLDERS:
        said(lab, holder, "systemctl start tandem-volumes-check")
    sound = {
        (holder["host"], volumes["host"])
        for holder in document("backups")["backups"]
        for volumes in holder["volumes"] or []
        if volumes["count"] and (volumes["verification"] or {}).get("ok")
    }
    assert sound == {(holder, host) for holder in HOLDERS for host in APP_HOSTS}


@pytest.mark.parametrize("holder", HOLDERS)
def test_a_lost_folder_is_restored_from_each_copy(lab, holder):
    said(lab, HOST, f"rm {FOLDER}/file; touch {FOLDER}/wrong")
    said(lab, HOST, f"systemd-run --pipe --wait -p EnvironmentFile=/etc/tandem/restic/{holder}.env {RESTORE}")
    assert said(lab, HOST, f"cd {FOLDER}; head *") == "precious"


def test_the_folder_of_a_new_host_is_restored_with_one_command(lab, logs):
    """Its first backup finds an empty folder, and does not replace the good one."""
    said(lab, HOST, f"rm -r {FOLDER}/* /var/lib/tandem-volumes /var/cache/tandem-volumes")
    for holder in HOLDERS:
        assert lab.run(HOST, ["systemctl", "start", f"tandem-volumes@{holder}"], timeout=120).returncode != 0
    tandem("restore", "--volume", "hello:/uploads", "--host", HOST, "-y", ADDED, log=logs / "volume.log")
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
    assert {"ca/ca.key", "pgbackrest/cipher_pass", "postgres/hello", "services/hello/probe"} <= set(restored)
    assert all(secret(name) == content for name, content in restored.items())


def test_a_new_key_of_the_catalog_reaches_its_processes(lab, logs, tmp_path):
    """The example of docs/contributing/extending.md, with its edits of three source files."""
    project = tmp_path / "tandem"
    unpack_commit("HEAD", project)
    for language, (name, line, indentation) in PLACES.items():
        (block,) = code_blocks("docs/contributing/extending.md", "Add a key to the catalog", language)
        added = "".join(" " * indentation + one for one in block.splitlines(keepends=True))
        (project / name).write_text((project / name).read_text().replace(line, added + line, 1))
    priorities = "ps -o ni= -u svc-hello"
    assert "7" not in said(lab, HOST, priorities).split()
    entry = override(hello=ENTRY | {"nice": 7})
    play("playbooks/deploy.yml", "-e", "service=hello", entry, project=project, log=logs / "new-key.log")
    assert "7" in said(lab, HOST, priorities).split()


def test_the_removed_entry_leaves_only_its_data_and_its_backups(lab, browser, logs):
    run = play("site.yml", "-e", "assume_yes=true", log=logs / "removed.log")
    assert "hello" in run.output and "drop database" in run.output.lower()
    assert browser(None).ask("GET", "/hello/").status == 404
    for host in {*APP_HOSTS, *HOLDERS}:
        assert said(lab, host, "systemctl list-unit-files --no-legend 'hello*' 'tandem-volumes*' | cat") == ""
        assert lab.run(host, ["test", "-e", "/etc/systemd/system/hello@.service"]).returncode == 1
    assert psql(lab, primary(lab), HAS_DATABASE) == "1"
    assert said(lab, HOST, f"cat {FOLDER}/file") == "precious"
    for holder in HOLDERS:
        assert said(lab, holder, f"ls /var/lib/restic/{HOST}/snapshots")
    again = play("site.yml", log=logs / "removed-again.log")
    assert not again.hosts_changed, again.changed_tasks()
