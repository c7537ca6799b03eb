"""`tandem new --compose`: the entries that it writes, what it says that it leaves out, and files that it refuses."""

import json
import random
import re
import shutil
from pathlib import Path

import click
import pytest
import yaml
from click.testing import CliRunner

from tandem_cli import commands
from tandem_cli.scaffold import hosts
from tandem_cli.scaffold.compose import reading
from tandem_cli.scaffold.compose.syntax import ComposeError
from tandem_cli.scaffold.compose.writing import Import
from tests.support.code_blocks import code_blocks
from tests.unit.cli.compose_projects import translated, write
from tests.unit.cli.test_new import CATALOG

FILES = Path(__file__).parent / "compose"
BESIDE = {
    "Dockerfile": "FROM python:3.13\nVOLUME /data\n",
    ".env": "SECRET_KEY=of-the-application\n",
    "api.env": "DB_HOST=postgres\nDB_USER=api\nDB_NAME=api\nLOG_LEVEL=info\n",
    "api.conf": "",
    "mail.txt": "of-mail\n",
}
DATABASE = "${database:user}:${database:password}@${database:host}:${database:port}/${database:name}"
OWNER = {"local_port": True, "tls": False, "as_owner": True, "pool": 16}
ANSWERS = ["--name=shop.example.org", "--hosts=192.0.2.1", "--operators=", "--no-observability"]


@pytest.fixture
def project(tmp_path, monkeypatch):
    shutil.copytree(FILES, tmp_path / "notes")
    for name, text in BESIDE.items():
        (tmp_path / "notes" / name).write_text(text)
    monkeypatch.delenv("SECRET_KEY", raising=False)
    return tmp_path / "notes"


def test_workers_become_parts_and_servers_those_of_the_platform(project):
    entries, todos, notes, *_ = translated(project / "workers.yaml")
    assert entries["web"] == {
        "image": "../notes",
        "hosts": "app",
        "port": 5000,
        "container_port": 8000,
        "routes": ["/"],
        "requests": {"max_size": "1G"},
        "build": {"args": {"VERSION": "2"}},
        "strict_files": True,
        "instances": 2,
        "health": "/up",
        "limits": {"memory": "512M", "cpu": "150%"},
        "environment": {
            "DATABASE_URL": f"postgresql+psycopg://{DATABASE}?sslmode=disable&connect_timeout=3",
            "QUEUE_DATABASE_URL": f"postgres://{DATABASE}_queue",
            "CELERY_BROKER_URL": "${REDIS_URL}/1",
            "SECRET_KEY": "${secret:secret_key}",
            "GREETING": "{{ name }} $${HOME} yes",
        },
        "volumes": ["/srv/web-uploads:/app/uploads:rw,backup", "/srv/web-data:/data:rw,backup"],
        "database": OWNER
        | {"others": ["queue"], "extensions": ["vector"], "migrate": ["alembic", "upgrade", "head"]},
        "redis": True,
        "connects": ["internet"],
        "secrets": [{"name": "secret_key", "kind": "provided"}],
    }
    assert entries["web-worker"] == {
        "part_of": "web",
        "command": ["celery", "-A", "notes", "worker"],
        "environment": {"QUEUES": "mail"},
        "limits": {},
        "same_user": True,
    }
    assert entries["web-beat"]["run_on"] == "one_host" and len(entries) == 3
    assert all(text in todos for text in ("cap_add", "build.args.NPM_TOKEN", "database notes_queue"))
    assert all(text in notes for text in ("ports (9229:9229)", "--profile tools", "1 MiB"))
    made = Import([project / "workers.yaml"], [], project, "")
    made.read({})
    made.write_script()
    for command in (
        "pg_dump --username=app --dbname=notes ",
        "redis-cli --askpass -e save",
        "import_redis web",
    ):
        assert command in made.script_file.read_text()
    assert "web-debug" in translated(project / "workers.yaml", profiles=["tools"])[0]


def test_routes_come_from_the_proxy_and_calls_from_the_variables(project):
    entries, todos, *_ = translated(project / "proxy.yaml")
    front, api = entries["front"], entries["api"]
    assert (front["image"], front["container_port"], front["hostnames"]) == (
        "example/front:latest",
        3000,
        ["www.example.org"],
    )
    assert (front["calls"], front["environment"], front["writable"]) == (
        ["api"],
        {"API": "${API_URL}/v1"},
        ["/app/cache"],
    )
    assert (api["container_port"], api["env_file"], api["database"]) == (8080, ["../notes/api.env"], OWNER)
    assert "routes" not in api and api["files"] == {"/etc/api.conf": "../notes/api.conf"}
    assert api["secrets"] == [{"name": "mail_key", "kind": "provided"}]
    assert api["environment"] == {
        "DB_HOST": "${database:host}",
        "DB_USER": "${database:user}",
        "DB_NAME": "${database:name}",
        "DB_PASSWORD_FILE": "/run/secrets/database_password",
        "MAIL_KEY_FILE": "/run/secrets/mail_key",
        "DB_URL": "jdbc:postgresql://${database:host}:${database:port}/${database:name}",
        "DOTNET": "Host=${database:host};Database=${database:name};"
        "Username=${database:user};Password=${database:password}",
    }
    assert todos.startswith("the volume /var/run/docker.sock is left out") and "\n" not in todos


def test_what_the_platform_lacks_is_named(project):
    assert (
        "db is still named in its command, DB_HOST: it is not deployed"
        in translated(project / "mysql.yaml").todos
    )


@pytest.mark.parametrize(
    ("other", "said"),
    [
        ({"image": "a"}, "no command and no `restart`"),
        ({"image": "a", "command": "seed", "restart": "no"}, "tandem run web seed"),
        ({"image": "b", "restart": "no"}, "with an image of its own"),
        ({"image": "adminer", "ports": ["8080:8080"]}, "should not be public"),
        ({"image": "offen/docker-volume-backup"}, "the platform makes backups"),
        ({"image": "postgres"}, "its data stays"),
    ],
)
def test_a_container_that_is_left_out_is_a_todo(tmp_path, other, said):
    web = {"image": "a", "command": "serve", "ports": ["80:80"], "restart": "always"}
    result = translated(write(tmp_path, {"web": web, "other": other}))
    assert list(result.entries) == ["web"] and said in result.todos


def test_an_ordinary_project_has_no_todo_and_each_key_has_its_source(tmp_path):
    web = {
        "build": ".",
        "ports": ["80:8000"],
        "restart": "always",
        "volumes": ["up:/up"],
        "depends_on": ["db"],
    }
    web |= {
        "environment": ["DATABASE_URL=postgres://a:b@db/c"],
        "healthcheck": {"test": "curl localhost:8000"},
    }
    services = {"web": web, "db": {"image": "postgres:17", "volumes": ["data:/var/lib/postgresql/data"]}}
    result = translated(write(tmp_path, services, {"Dockerfile": "FROM a"}, volumes={"up": None, "data": {}}))
    assert not result.todos and result.entries["web"]["health"] == "tcp"
    assert re.findall(r"(?m)^  \w[^#\n]*$", result.text) == ["  environment:"]


def test_a_share_is_a_todo_and_an_internal_network_stays_without_the_internet(tmp_path):
    services = {"web": {"image": "a", "volumes": ["up:/up"], "networks": ["back"]}}
    top = {"volumes": {"up": {"driver_opts": {"type": "nfs"}}}, "networks": {"back": {"internal": True}}}
    result = translated(write(tmp_path, services, **top))
    assert "up.driver_opts.type" in result.todos and "connects" not in result.entries["web"]


@pytest.mark.parametrize("name", ["workers", "proxy", "mysql"])
def test_the_catalog_is_valid_and_passwords_are_only_in_the_secret_store(
    project, tmp_path, monkeypatch, capfd, name
):
    monkeypatch.setattr(hosts, "ssh", lambda *_: None)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    ssh = tmp_path / "ssh"
    ssh.write_text(f'#!/bin/sh\ncase " $* " in *" -G "*) ;; *) touch {tmp_path}/connected; esac\nexit 255\n')
    ssh.chmod(0o755)
    monkeypatch.setenv("ANSIBLE_SSH_EXECUTABLE", str(ssh))
    words = ["new", str(tmp_path / "shop"), *ANSWERS, f"--compose={project / name}.yaml"]
    first = CliRunner().invoke(commands.main, words)
    assert first.exit_code == 0, first.output
    assert not (tmp_path / "connected").exists()
    written = (tmp_path / "shop" / CATALOG).read_text()
    assert not re.search("of-(the|postgres|redis|mail|npm)", written + first.output)
    stored = {
        path.name: path.read_text() for path in (tmp_path / "shop").glob("inventory/.secrets/services/*/*")
    }
    assert stored == {"workers": {"secret_key": "of-the-application"}, "proxy": {"mail_key": "of-mail"}}.get(
        name, {}
    )
    if name == "workers":
        assert "GREETING: !unsafe '{{ name }}" in written
        assert "Stored the secret secret_key of web" in capfd.readouterr().out and first.output.endswith(
            "/move-web.sh\n"
        )
        (project / ".env").write_text("SECRET_KEY=other\n")
        again = CliRunner().invoke(commands.main, words)
        assert again.exit_code == 0 and "Stored" not in capfd.readouterr().out
        assert (tmp_path / "shop" / CATALOG).read_text() == written


def test_text_of_the_file_can_not_control_the_terminal(run, project, tmp_path):
    text = r"\e[2J\r\n  forged\u202e"
    for services in (
        f'{{"a{text}": {{image: a, "b{text}": 1, depends_on: [c]}}, c: {{image: mysql}}}}',
        f'{{"{text}": {{}}}}',
    ):
        (project / "compose.yaml").write_text(f"services: {services}")
        output = run("new", str(tmp_path / "shop"), *ANSWERS, f"--compose={project}").output
        assert (
            r"\x1b[2J\r\n" in output
            and r"forged\u202e" in output
            and not re.search("[\r\u202e]|\n +forged", output)
        )


@pytest.mark.parametrize(
    ("file", "is_data"), [("a/b.py", False), ("node_modules/a/b.js", True), ("a.png", True)]
)
def test_a_mount_with_source_code_is_no_volume(tmp_path, file, is_data):
    services = {"web": {"build": ".", "volumes": ["./inner:/app/inner"]}}
    result = translated(write(tmp_path, services, {"Dockerfile": "FROM a", f"inner/{file}": ""}))
    assert ("volumes" in result.entries["web"]) == is_data


def test_a_read_only_volume_is_named_and_not_imported(project):
    (project / "compose.yaml").write_text("services: {web: {image: a, volumes: ['maps:/maps:ro', 'up:/up']}}")
    made = Import([project], [], project, "")
    made.read({})
    made.write_script()
    assert "volume /srv/web-maps starts empty" in translated(project / "compose.yaml").todos
    assert re.findall(r"volume import (\S+)", made.script_file.read_text()) == ["web:/srv/web-up"]


def test_overrides_extends_and_include(project):
    files = {
        "compose.yaml": "include: [more/db.yml]\nservices:\n  web: {extends: {file: more/base.yml, service: base},"
        " ports: ['80:80'], command: a b, environment: [A=1, B=2, C=3], tmpfs: /a}",
        "compose.override.yaml": "services:\n  web: {ports: !override ['81:81'], command: [c], tmpfs: /b,"
        " environment: {B: 022, C: !reset null, D: no}}",
        "more/base.yml": "services: {base: {build: ., environment: {E: '5'}}}",
        "more/db.yml": "services: {db: {image: postgres}}",
    }
    (project / "more").mkdir()
    for name, text in files.items():
        (project / name).write_text(text)
    found = reading.read([project], [], {}).signs.get("services")
    web = found["web"]
    assert (list(found), web["build"], web["command"]) == (
        ["db", "web"],
        {"context": project / "more"},
        ["c"],
    )
    assert (list(web["ports"]), list(web["tmpfs"])) == (["81:81"], ["/a", "/b"])
    assert web["environment"] == {"A": "1", "B": "022", "D": "no", "E": "5"}
    (project / "more/Dockerfile").write_text("FROM a")
    assert "compose.override.yaml:\n    - not read" in translated(project / "compose.yaml").notes
    (project / ".env").write_text("COMPOSE_FILE=compose.yaml:more/db.yml")
    assert reading.read([project], [], {}).files == [project / "compose.yaml", project / "more/db.yml"]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_of_windows(project, encoding):
    file = project / "workers.yaml"
    expected = translated(file)[:4]
    file.write_text(file.read_text(), encoding=encoding, newline="\r\n")
    assert translated(file)[:4] == expected


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("", "has no `services`"),
        ("[a]", "is not a mapping"),
        ("services:\n\ta: 1", "compose.yaml:2: "),
        ("services: {a: {image: x}, a: {image: y}}", "the key a is there twice"),
        ("services: {a: {extends: a}}", "extends itself"),
        ("include: [compose.yaml]", "has a cycle"),
        ("services: {a: {ports: [http]}}", "services.a.ports: 'http' is not a port"),
        ("services: {a: {command: 'a \"b'}}", "write it as a list"),
        ("services: &a {a: *a}", "contains itself"),
        ("#" * 1024**2 + "\n", "larger than 1 MiB"),
    ],
    ids=range(10),
)
def test_refused_files(project, text, said):
    (project / "compose.yaml").write_text(text)
    with pytest.raises(ComposeError, match=said):
        reading.read([project], [], {})


def test_a_refused_file_changes_nothing(run, project, tmp_path):
    (project / "compose.yaml").write_text("services: {db: {image: postgres}}")
    result = run("new", str(tmp_path / "shop"), *ANSWERS, f"--compose={project}")
    assert result.exit_code == 1 and "has no application, only db (postgres)" in result.output
    assert not (tmp_path / "shop").exists()


def places(value):
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield value, key
        yield from places(value[key])


@pytest.mark.parametrize("seed", range(4))
def test_no_value_gives_a_traceback(project, seed):
    choose = random.Random(seed).choice
    values = (
        None,
        "",
        "a b",
        "${",
        "\0",
        "/",
        "..",
        "9" * 30,
        "a:b:c:d",
        [],
        [None],
        [[]],
        {},
        {"a": None},
        {"a": []},
    )
    for _ in range(100):
        content = yaml.safe_load(choose(sorted(FILES.iterdir())).read_text())
        parent, key = choose(list(places(content)))
        parent[key] = choose(values)
        (project / "compose.yaml").write_text(yaml.safe_dump(content))
        result = CliRunner().invoke(click.command(lambda: translated(project / "compose.yaml")))
        assert result.exit_code == 0 or "Nothing was changed" in result.output, (key, parent, result.exc_info)


LONG_FORMS = """
services:
  web:
    extends: {service: base}
    profiles: [web]
    build: {context: ., args: {A: b}, secrets: [{source: mail}]}
    ports: [{target: 80, published: 80}]
    env_file: [{path: api.env}]
    volumes: [{type: volume, source: up, target: /up, volume: {nocopy: true}}]
    configs: [{source: site, target: /etc/site}]
    secrets: [{source: mail}]
    depends_on: {db: {condition: service_started}}
    networks: {back: {aliases: [a]}}
    logging: {options: {max-size: 1m}}
    labels: {traefik.http.routers.web.rule: Host(`a.example.org`)}
    deploy: {labels: {a: b}}
  base: {image: a, profiles: [never]}
  db: {image: postgres, healthcheck: {test: a}, volumes: [{source: data, target: /data}]}
volumes: {up: {}, data: {driver: local}}
networks: {back: {ipam: {driver: default}}}
secrets: {mail: {file: mail.txt}}
configs: {site: {content: a}}
"""


@pytest.mark.parametrize("name", ["workers", "proxy", "mysql", "long"])
def test_an_unknown_key_or_label_at_any_level_is_named(project, name):
    (project / "long.yaml").write_text(LONG_FORMS)
    chance, profiles = random.Random(name), ["web"] * (name == "long")
    # Without anchors, and without the extensions that hold them.
    given = json.loads(json.dumps(yaml.safe_load((project / f"{name}.yaml").read_text())))
    given = {key: value for key, value in given.items() if key[:2] != "x-"}
    # In these, a key is the name of a further service, volume or secret.
    lists = [given.get(key) for key in ("services", "volumes", "networks", "secrets", "configs")]
    before = translated(project / f"{name}.yaml", profiles=profiles).entries
    values = [given, *(parent[key] for parent, key in places(given))]
    for value in values:
        key = (
            chance.choice(["", "x-", "traefik.", "traefik.http.routers.web."]) + f"k{chance.getrandbits(32)}"
        )
        if isinstance(value, dict) and not any(value is one for one in lists):
            value[key] = None if value.keys() & {"db", "back", "migrate"} else "a"  # null for a name
            (project / "compose.yaml").write_text(json.dumps(given))
            result = translated(project / "compose.yaml", profiles=profiles)
            assert key in result.text + result.notes or result.entries != before, value
            del value[key]


def test_the_example_of_the_manual(project, monkeypatch):
    given, written = code_blocks("docs/how-to/compose.md", "Coming from docker compose", "yaml")[:2]
    (project / "compose.yaml").write_text(given)
    (project / "Dockerfile").write_text("FROM python")
    monkeypatch.setenv("API_KEY", "a key")
    entries = translated(project / "compose.yaml").entries
    assert entries == yaml.safe_load(written.replace("image: ..", "image: ../notes"))["services"]
