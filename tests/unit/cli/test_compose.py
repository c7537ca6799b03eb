"""`tandem new --compose`: the entries that it writes, what it says that it leaves out, and files that it refuses."""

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
OWNER = {"local_port": True, "tls": False, "as_owner": True}
ANSWERS = ["--name=shop.example.org", "--hosts=192.0.2.1", "--operators=", "--no-observability"]


@pytest.fixture
def project(tmp_path, monkeypatch):
    shutil.copytree(FILES, tmp_path / "notes")
    for name, text in BESIDE.items():
        (tmp_path / "notes" / name).write_text(text)
    monkeypatch.delenv("SECRET_KEY", raising=False)
    return tmp_path / "notes"


def translated(*files, profiles=()):
    """Return the entries, and the report."""
    made = Import(files, profiles, files[0].parent.parent / "shop", "")
    made.read({})
    return {
        name: entry for service in made.services for name, entry in service.entries.items()
    }, made.report()


def test_workers_become_parts_and_servers_those_of_the_platform(project):
    entries, report = translated(project / "workers.yaml")
    assert entries["web"] == {
        "image": "../notes",
        "hosts": "app",
        "port": 5000,
        "container_port": 8000,
        "routes": ["/"],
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
    for left_out in (
        "ports 9229:9229",
        "cap_add",
        "build.args.NPM_TOKEN",
        "--profile tools",
        "database queue",
    ):
        assert left_out in report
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
    entries, report = translated(project / "proxy.yaml")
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
        "JDBC": "jdbc:postgresql://${database:host}:${database:port}/${database:name}",
        "DOTNET": "Host=${database:host};Database=${database:name};"
        "Username=${database:user};Password=${database:password}",
    }
    assert "volume /var/run/docker.sock: left out" in report and "Before you deploy" not in report


def test_what_the_platform_lacks_is_named(project):
    _, report = translated(project / "mysql.yaml")
    undecided = report.partition("Before you deploy:")[2]
    for text in ("it needs mysql", "DB_HOST still names the container db", "its command still names"):
        assert text in undecided
    assert "is now public" in report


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
        assert r"\x1b[2J\r\n  forged\u202e" in output and not re.search("[\r\u202e]|\n +forged", output)


def test_a_read_only_volume_is_named_and_not_imported(project):
    (project / "compose.yaml").write_text("services: {web: {image: a, volumes: ['maps:/maps:ro', 'up:/up']}}")
    made = Import([project], [], project, "")
    made.read({})
    made.write_script()
    assert "volume /maps starts empty" in made.report()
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
    found = reading.read([project], [], {}).services
    web = found["web"]
    assert (list(found), web["build"], web["command"]) == (
        ["db", "web"],
        {"context": project / "more"},
        ["c"],
    )
    assert (list(web["ports"]), list(web["tmpfs"])) == (["81:81"], ["/a", "/b"])
    assert web["environment"] == {"A": "1", "B": "022", "D": "no", "E": "5"}
    assert "not read" in reading.read([project / "compose.yaml"], [], {}).notes["compose.override.yaml"][0]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_of_windows(project, encoding):
    file = project / "workers.yaml"
    expected = translated(file)
    file.write_text(file.read_text(), encoding=encoding, newline="\r\n")
    assert translated(file) == expected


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


def test_the_example_of_the_manual(project, monkeypatch):
    given, written = code_blocks("docs/how-to/compose.md", "Coming from docker compose", "yaml")[:2]
    (project / "compose.yaml").write_text(given)
    (project / "Dockerfile").write_text("FROM python")
    monkeypatch.setenv("API_KEY", "a key")
    made = Import([project], [], project / "shop", "")
    made.read({})
    assert made.services[0].entries == yaml.safe_load(written)["services"]
