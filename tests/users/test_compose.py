"""A Compose project moves to a new host with the script that `tandem new --compose` writes.

The lab has no Docker. Postgres and Valkey run on `world` instead, and a script in the place of `docker` leads there.
"""

import shutil

import pytest

from tests.support import image_base
from tests.support.controller import first_platform
from tests.support.gallery import browser
from tests.support.hosts import EDGES
from tests.support.playbook import ROOT
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

NAME = "shop.example.org"
OLD_SERVER = """
pg_createcluster 17 main --start
systemctl start valkey-server
sudo -u postgres psql -c 'create database notes' -c '\\c notes' -c "create table notes as select 'of Postgres' as text"
valkey-cli -n 2 rpush jobs upload
"""
DOCKER = """#!/bin/sh
set -eu
test -f "$COMPOSE_FILE"
case "$*" in
  "compose ps "*) printf 'db\\nqueue\\n'; test -e "$HOME/stopped" || echo web ;;
  "compose stop web worker scheduler") touch "$HOME/stopped" ;;
  "compose exec -T db pg_dump "*) shift 4; ssh -n {old} sudo -u postgres "$@" | head -c "${{DUMP_BYTES:-1G}}" ;;
  "compose exec -T db pg_restore "*) shift 4; ssh {old} sudo -u postgres "$@" ;;
  "compose exec -T queue "*) shift 4; ssh -n {old} "$@" ;;
  "compose cp queue:/data/dump.rdb "*) ssh -n {old} sudo cat /var/lib/valkey/dump.rdb >"$4" ;;
  "compose cp "*":/app/uploads/. -") tar -cf - -C "$HOME/uploads" . ;;
  *) exit 2 ;;
esac
"""


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    env = lab.env()
    old = env["hosts"]["world"]["address"]
    lab.reset("world", with_packages=True)
    lab.run("world", ["bash", "-ec", OLD_SERVER], timeout=600, check=True)
    with first_platform(lab, tmp_path_factory.mktemp("c"), old) as user:
        (user.home / "bin/docker").write_text(DOCKER.format(old=f"{env['ssh']['user']}@{old}"))
        (user.home / "bin/docker").chmod(0o755)
        (user.home / "uploads").mkdir()
        (user.home / "uploads/upload").write_text("of the volume")
        (user.home / "storage.conf").write_text(
            f'[storage]\ndriver = "overlay"\ngraphroot = "{user.home}/graph"\nrunroot = "{user.home}/run"\n'
        )
        user.environment["CONTAINERS_STORAGE_CONF"] = str(user.home / "storage.conf")
        project = shutil.copytree(ROOT / "tests/e2e/apps/compose", user.home / "notes")
        (project / "debian.tar.gz").write_bytes(image_base.layer(("python3-psycopg2", "python3-redis")))
        yield user


def test_the_script_moves_the_data(lab, user):
    shown = user.tandem("new", ".", "--compose", "../notes").shown
    print(shown)
    assert "Before you deploy" not in shown and "sh move-web.sh" in shown
    cut = user.run("env", "DUMP_BYTES=900", "sh", "move-web.sh", check=False).shown
    assert "pg_restore: error" in cut and not list(user.home.glob(".local/state/tandem/moves/**/*.dump")), cut
    user.converse("sh move-web.sh", {"Continue?": "y"})
    assert "Nothing was changed" in user.run("sh", "move-web.sh").shown
    assert (
        (user.folder / "inventory/.secrets/services/web/secret_key").read_text().startswith("$ANSIBLE_VAULT")
    )
    client = browser(lab, user, NAME)
    expected = [["of Postgres", "of the volume"], "{{ notes }}", "the key of the old server"]
    wait(lambda: client.ask("GET", "/").json() == expected, 60, f"the answer {expected}")


def test_the_next_deployments_need_no_dump(lab, user):
    user.tandem("deploy")
    again = user.tandem("deploy")
    assert not again.hosts_changed, again.changed_tasks()
    assert len(browser(lab, user, NAME).ask("GET", "/").json()[0]) == 2


def test_an_import_can_be_repeated(lab, user):
    user.run("tar", "-cf", "../uploads.tar", "-C", "../uploads", ".")
    assert not user.tandem("volume", "import", "web:/app/uploads", "../uploads.tar").hosts_changed
    lab.run(EDGES[0], ["find", "/srv/web-uploads", "-mindepth", "1", "-delete"], check=True)
    user.tandem("volume", "import", "web:/app/uploads", "../uploads.tar")
    assert "of the volume" in user.tandem("run", "web", "cat", "/app/uploads/upload").shown


def test_the_scheduler_has_its_lease(lab, user):
    assert lab.run(EDGES[0], ["pgrep", "-fx", "sleep infinity"]).stdout.count("\n") == 1
    assert lab.run(EDGES[0], ["systemctl", "show", "-P", "NRestarts", "web-scheduler@1"]).stdout == "0\n"


def test_a_shell_on_the_terminal_has_the_secrets(user):
    program = "import os; os.chown('/', 1, 1); print(open('/run/secrets/secret_key').read().upper()); exit(3)"
    assert "OF THE OLD SERVER" in user.converse("tandem run -t web python3", {">>> ": program}, code=3)
