"""The commands that look at services and act on them, and those for a shell, a dump and the lock."""

import base64
import json
import signal
import subprocess

import pytest

from tests.support.cli import document, tandem
from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, DATA_HOSTS
from tests.support.playbook import INVENTORY, ROOT, play, playbook
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small", keeps=True), pytest.mark.independent]

LOCK = "/run/tandem-deployment"
DEPLOY = ("playbooks/deploy.yml", "-e", "service=notes")


def states(lab, host):
    return lab.run(host, ["systemctl", "is-active", "notes@1", "notes@2"]).stdout.split()


def test_status_and_instances_as_text(lab):
    assert f"primary {primary(lab)}; standby " in tandem("status", code=None).stdout
    lines = tandem("ps", "notes").stdout.splitlines()
    for host in APP_HOSTS:
        rows = [line for line in lines if host in line and "active" in line]
        assert len(rows) == 2, (host, rows)
        assert not [row for row in rows if "out of date" in row]


@pytest.mark.parametrize(
    ("command", "key", "has_items"),
    [("backups", "backups", True), ("config", "catalog", True), ("preview", "previews", False)],
)
def test_a_list(command, key, has_items):
    assert bool(document(command)[key]) == has_items


def test_doctor():
    done = tandem("doctor", "--json", code=None)
    found = json.loads(done.stdout)
    assert found["unreachable"] == []
    assert bool(done.code) == any(one["level"] in ("error", "danger") for one in found["findings"])


def test_logs_are_cut_searched_and_followed():
    done = tandem("logs", "notes", "--since", "1d", "--lines", "1")
    assert {line.split(" | ")[0] for line in done.stdout.splitlines()} == set(APP_HOSTS)
    assert "earlier lines are cut off" in done.stderr
    assert tandem("logs", "--since", "1h", "--grep", "{{ no such line }}").stdout == ""
    lines = play(
        "playbooks/service.yml", "-e", "service=notes verb=logs lines=1 follow=2"
    ).output.splitlines()
    assert {line.split(" | ")[0] for line in lines if " | " in line} == set(APP_HOSTS)


def test_stop_and_start_on_one_host(lab):
    tandem("stop", "notes", "--limit", APP_HOSTS[-1])
    assert states(lab, APP_HOSTS[-1]) == ["inactive", "inactive"]
    assert states(lab, APP_HOSTS[0]) == ["active", "active"]
    tandem("start", "notes", "--limit", APP_HOSTS[-1])
    assert states(lab, APP_HOSTS[-1]) == ["active", "active"]


def test_what_is_unknown_is_refused_with_what_there_is():
    run = playbook("playbooks/service.yml", "-e", "service=nobody verb=explode")
    assert run.rc != 0 and "Services: notes. Verbs: ps" in " ".join(run.output.split()), run.output[-3000:]
    refused = tandem("ps", "nobody", code=None)
    assert refused.code != 0 and "notes" in refused.text


def test_a_command_runs_once_in_the_service_s_environment():
    program = "import notes; print('user', notes.query('select current_user')[0][0])"
    assert tandem("run", "notes", "python", "-c", program).text.count("user notes") == 1


def test_the_shell_is_the_owner_and_its_table_is_in_a_dump(lab, tmp_path):
    file = tmp_path / "notes.dump"
    assert "notes_owner" in tandem("db", "shell", "notes", "-c", "select session_user").text
    tandem("db", "shell", "notes", input="create table typed as select '{{ 6 * 7 }}' as text;")
    owner = "select tableowner from pg_tables where tablename = 'typed'"
    assert psql(lab, primary(lab), owner, "notes") == "notes_owner"
    tandem("db", "dump", "notes", "-o", str(file))
    psql(lab, primary(lab), "drop table typed", "notes")
    restore = ["sh", "-c", "base64 -d | pg_restore --table=typed --file=-"]
    encoded = base64.b64encode(file.read_bytes()).decode()
    assert "{{ 6 * 7 }}" in lab.run(DATA_HOSTS[0], restore, input=encoded, check=True).stdout
    assert "notes" in tandem("db", "shell", "nobody", code=2).text


def test_a_command_runs_on_each_host_with_its_words():
    shown = tandem("ssh", "app", "sh", "-c", 'echo "$(id -un)@$(hostname) $0"; exit 3', "{{ a }} $b", code=3)
    assert all(f"root@{host} {{{{ a }}}} $b" in shown.text for host in APP_HOSTS)


def test_a_lock_is_removed_only_after_a_confirmation(lab):
    holder = {"run": "a1", "by": "ann", "what": "deploying notes", "since": 0}
    lab.run(APP_HOSTS[0], ["tee", LOCK], input=json.dumps(holder), check=True)
    assert "ann has been deploying notes since 1970-01-01" in tandem("unlock", code=1).text
    assert "Removed the lock." in tandem("unlock", "--yes").text
    assert lab.run(APP_HOSTS[0], ["test", "-e", LOCK]).returncode


def test_a_second_deployment_is_refused_until_the_first_one_ends(logs):
    """The first one is stopped in the middle, then killed."""
    command, log = ["ansible-playbook", f"-i{INVENTORY}", *DEPLOY], logs / "locked.log"
    with (
        log.open("w") as output,
        subprocess.Popen(command, cwd=ROOT, stdout=output, stderr=output, stdin=subprocess.DEVNULL) as first,
    ):
        try:
            wait(
                lambda: "no other component needs a change" in log.read_text(), 120, "the play after the lock"
            )
            first.send_signal(signal.SIGSTOP)
            assert first.poll() is None, log.read_text()
            second = playbook(*DEPLOY)
        finally:
            first.kill()
    assert second.rc != 0 and "has been deploying notes for" in " ".join(second.output.split())
    play(*DEPLOY)
