"""A Compose project moves to a new host with the script that `tandem new --compose` writes.

It runs in a Docker engine on `world`, which also builds its image for the platform.
"""

import json
import shutil

import pytest

from tests.support import docker_engine, image_base
from tests.support.controller import first_platform
from tests.support.gallery import browser
from tests.support.hosts import EDGES
from tests.support.playbook import ROOT
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

NAME = "shop.example.org"
# No registry is in reach, so the images of the servers are made of Debian's packages.
SERVERS = {
    "postgres:17": """FROM servers
ENV PATH=/usr/lib/postgresql/17/bin:/usr/bin:/bin
RUN install -d -o postgres /run/postgresql /data
USER postgres
RUN initdb --no-sync --auth=trust -E UTF8 /data && echo 'host all all all trust' >>/data/pg_hba.conf
CMD ["postgres", "-D", "/data", "-h", "*"]
""",
    "valkey/valkey:8": """FROM servers
WORKDIR /data
CMD ["/usr/bin/valkey-server", "--protected-mode", "no"]
""",
}
# The worker does not run, so a job waits for the new one.
OLD_SERVER = """
cd ../notes
docker compose up --detach db queue
until docker compose exec -T db pg_isready; do docker compose ps --services --status running | grep -x db; done
docker compose exec -T db createdb notes
docker compose exec -T db psql -c "create table notes as select 'of Postgres' as text" notes
docker compose exec -T queue valkey-cli -n 2 rpush jobs upload
docker compose up --detach --build web scheduler
docker compose exec -T web sh -c 'printf "of the volume" >/app/uploads/upload'
"""
STAGE = """
FROM first AS second
ARG WORD
RUN --mount=type=secret,id=token --mount=type=cache,target=/cache \\
  echo "step $((6 * 7)): $(cat /run/secrets/token)" && test "$WORD" != fail && echo "the word is $WORD" >word
FROM first
"""


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    with first_platform(lab, tmp_path_factory.mktemp("c")) as user:
        docker_engine.install(lab, user)
        (user.home / "servers.tar.gz").write_bytes(image_base.layer(("postgresql-17", "valkey-server")))
        user.run("docker", "import", "../servers.tar.gz", "servers")
        for image, dockerfile in SERVERS.items():
            user.run("docker", "build", "--tag", image, "-", input=dockerfile)
        project = shutil.copytree(ROOT / "tests/e2e/apps/compose", user.home / "notes")
        (project / "debian.tar.gz").write_bytes(image_base.layer(("python3-psycopg2", "python3-redis")))
        user.run("sh", "-exc", OLD_SERVER)
        yield user


def test_the_script_moves_the_data(lab, user):
    shown = user.tandem("new", ".", "--compose", "../notes").shown
    print(shown)
    assert "TODO" not in shown and "sh move-web.sh" in shown
    user.converse("sh move-web.sh", {"Continue?": "y"})
    running = user.run(
        "docker", "compose", "-f", "../notes/compose.yaml", "ps", "--services", "--status=running"
    )
    assert {"db", "web", "scheduler"} & set(running.shown.split()) == {"db"}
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
    user.run("sh", "-ec", "docker compose -f ../notes/compose.yaml cp web:/app/uploads/. - >../uploads.tar")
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


def test_docker_builds_a_stage_and_a_failed_step_shows_its_output_without_the_secret(user):
    dockerfile = user.home / "notes/Dockerfile"
    dockerfile.write_text(dockerfile.read_text().replace("FROM scratch", "FROM scratch AS first") + STAGE)
    user.environment["TOKEN"] = "the-token-of-the-build"

    def deploy(word):
        build = {"target": "second", "args": {"WORD": word}, "secrets": {"token": {"environment": "TOKEN"}}}
        override = json.dumps({"services_override": {"web": {"build": build}}})
        (user.folder / "inventory/group_vars/all/override.yml").write_text(override)
        return user.tandem("deploy", "web", check=False)

    failed = deploy("fail")
    said = " ".join(failed.shown.split())
    assert failed.rc and "docker build failed" in said and "step 42: ***" in said, failed.shown
    assert "the-token-of-the-build" not in failed.shown + failed.output
    built = deploy("built")
    assert not built.rc, built.shown
    assert "the word is built" in user.tandem("run", "web", "cat", "/app/word").shown
