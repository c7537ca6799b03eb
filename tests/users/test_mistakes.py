"""On a platform that the README's commands create, no missing file destroys a key, and no branch gets one."""

import json
import shutil
import time

import pytest
import yaml

from tests.support.branches import PRIVATE, add_branch, commit, node_project, running_registry, write
from tests.support.cluster import psql
from tests.support.controller import Controller, clone
from tests.support.hosts import EDGES

pytestmark = pytest.mark.full

NAME, HOST = "shop.example.org", EDGES[0]
VARIABLES = "inventory/group_vars/all"
PROVIDED = "services/notes/payment_key"
# What the host has of the keys.
STATE = "find /etc/tandem /etc/pgbackrest /var/lib/tandem-secrets/secrets.vault -type f | sort | xargs md5sum"


@pytest.fixture(scope="module")
def team(lab, tmp_path_factory):
    """Two computers, of which the first has deployed to a bare host."""
    lab.reset(HOST)
    folder, env = tmp_path_factory.mktemp("m"), lab.env()
    source, address = clone(folder / "tandem"), env["hosts"][HOST]["address"]
    with Controller(folder / "ann") as ann, Controller(folder / "bob") as bob:
        for controller in (ann, bob):
            controller.install(source)
            controller.add_key(env["ssh"]["key"], env["ssh"]["user"], [address])
        deploy = ann.create_platform(source, NAME, address, env["ssh"]["user"])
        configure(ann.home / "shop")
        commit(ann.home / "examples/flask", {})
        ann.follow(deploy)
        ann.tandem("secrets", "set", "notes", "payment_key", input="dummy payment key\n")
        ann.tandem("deploy")
        for name in ("shop", "examples"):
            shutil.copytree(ann.home / name, bob.home / name, ignore=shutil.ignore_patterns(".secrets"))
        bob.folder = bob.home / "shop"
        bob.tandem("secrets", "join", input=recovery_key(ann))
        yield ann, bob
    lab.reset(HOST)


def configure(project):
    settings = {"platform_observability": False, "platform_previews": {"wildcard": "*.preview.example.org"}}
    (project / VARIABLES / "settings.yml").write_text(yaml.safe_dump(settings))
    catalog = yaml.safe_load((project / VARIABLES / "services.yml").read_text())
    # The app has a repository of its own, outside of the project.
    (project.parent / "examples").mkdir()
    (project / "flask").rename(project.parent / "examples/flask")
    catalog["services"]["notes"] |= {"app": "../examples/flask", "secrets": ["payment_key"]}
    (project / VARIABLES / "services.yml").write_text(yaml.safe_dump(catalog))


def recovery_key(controller):
    return controller.tandem("secrets", "recovery-key").shown.splitlines()[-1]


def ask(lab, *options, name=NAME, path="/notes/"):
    resolve = f"{name}:443:{lab.env()['hosts'][HOST]['address']}"
    command = ["curl", "-sSkf", "--retry", "5", "--resolve", resolve, *options, f"https://{name}{path}"]
    return lab.run("world", command, check=True).stdout


def state(lab):
    return lab.run(HOST, STATE, check=True).stdout


@pytest.fixture(scope="module")
def moment(lab, team):
    """A time after a backup at which there was a note. It was deleted since."""
    lab.run(
        HOST, "systemctl reset-failed tandem-backup; systemctl start tandem-backup", timeout=300, check=True
    )
    ask(lab, "--json", '{"text": "precious"}')
    found = int(time.time()) + 1
    time.sleep(2)
    psql(lab, HOST, "delete from note", "notes")
    return time.strftime("%F %T", time.gmtime(found))


@pytest.mark.parametrize(
    "removed",
    ["*", f"{{pgbackrest,ca/ca.key,{PROVIDED},postgres/notes}}", PROVIDED],
    ids=["all", "some", "provided"],
)
def test_removed_files_come_back_from_the_host(lab, team, moment, removed):
    ann, bob = team
    secrets, before = ann.secrets(), state(lab)
    ann.run("bash", "-c", f"rm -r inventory/.secrets/{removed}")
    run = ann.tandem("deploy")
    print(run.shown)
    assert ann.secrets() == secrets
    assert secrets[PROVIDED] == "dummy payment key"
    assert "were fetched from the hosts" in " ".join(run.shown.split())
    assert (run.hosts_changed, state(lab)) == ({}, before)
    bob.tandem("deploy", "notes")
    assert bob.secrets() == secrets


def test_a_replaced_key_changes_nothing(lab, team):
    ann, _ = team
    before, key = state(lab), ann.folder / "inventory/.secrets/pgbackrest/cipher_pass"
    key.write_text("another")
    run = ann.tandem("deploy", check=False)
    print(run.shown)
    key.unlink()
    assert run.rc and "has another pgbackrest/cipher_pass" in run.shown
    assert state(lab) == before
    assert "lacks pgbackrest/cipher_pass" in ann.tandem("secrets", "list", check=False).shown
    ann.tandem("deploy", "--check")
    assert key.exists()


def test_the_host_accepts_rotated_keys(lab, team, moment):
    """The next test restores a backup from before."""
    ann, bob = team
    keys, before = ("ca/ca.key", "pgbackrest/cipher_pass"), ann.secrets()
    ann.tandem("secrets", "rotate", "ca", "backups")
    after = ann.secrets()
    assert [name for name in keys if after[name] == before[name]] == []
    assert [name for name in after if name.endswith((".next", ".previous"))] == []
    assert "has another" not in bob.tandem("deploy", "notes").shown
    assert bob.secrets() == after


def test_the_database_is_restored_to_a_moment_before(lab, team, moment):
    ann, _ = team
    assert json.loads(ask(lab)) == []
    ann.tandem("restore", "--to", moment, "-y")
    assert json.loads(ask(lab)) == ["precious"]


def test_a_removed_password_is_replaced_and_the_host_keeps_the_former_one(lab, team):
    ann, bob = team
    before = ann.secrets()
    (ann.folder / "inventory/.secrets/postgres/notes").unlink()
    run = ann.tandem("deploy")
    print(run.shown)
    assert "lacks postgres/notes" in run.shown
    ask(lab)
    bob.tandem("deploy", "notes")
    assert [name for name, value in bob.secrets().items() if value != before[name]] == ["postgres/notes"]
    former = lab.run(HOST, "cat $(ls /var/lib/tandem-secrets/former/* | tail -n 1)", check=True).stdout
    (ann.home / "former.vault").write_text(former)
    # As in docs/how-to/secrets.md.
    elsewhere = ["-e", f"platform_secrets_dir={ann.home}/former"]
    ann.tandem("secrets", "restore", f"{ann.home}/former.vault", *elsewhere, input=recovery_key(ann))
    assert (
        ann.tandem("secrets", "show", "postgres/notes", *elsewhere).shown.split()[-1]
        == before["postgres/notes"]
    )


def test_a_link_of_a_branch_is_refused_before_any_change(lab, team):
    ann, _ = team
    write(ann.home, {"private": PRIVATE})
    add_branch(ann.home / "examples/flask", "link", {"static/a.txt": ann.home / "private"})
    before = state(lab)
    run = ann.tandem("preview", "link", check=False)
    print(run.shown)
    assert run.rc and "static/a.txt is not part of the repository" in run.shown
    assert state(lab) == before
    run = ann.tandem("preview", "link", "--trusted")
    assert "static/a.txt is a link out of the repository" in " ".join(run.shown.split())


def test_npm_sends_no_key_of_a_pipeline_for_a_branch(lab, team):
    ann, bob = team
    app, key = bob.home / "examples/flask", recovery_key(ann)
    with running_registry() as registry:
        assets = node_project("mkdir dist && (env; cat $HOME/.config/tandem/*/*) > dist/seen.txt; true")
        assets[".npmrc"] = registry.npmrc("${TANDEM_RECOVERY_KEY}.${CI_JOB_TOKEN}")
        settings = f'{(app / "pyproject.toml").read_text()}\n[tool.tandem]\nassets = "assets"\n'
        add_branch(
            app, "npm", {"pyproject.toml": settings, **{f"assets/{name}": assets[name] for name in assets}}
        )
        bob.run("env", f"TANDEM_RECOVERY_KEY={key}", "CI_JOB_TOKEN=dummy-token", "tandem", "preview", "npm")
    (preview,) = lab.run(HOST, "ls /var/lib/tandem/static-sets | grep pr-npm", check=True).stdout.split()
    seen = ask(lab, name="npm.preview.example.org", path=f"/static/{preview}/seen.txt")
    assert "/left/" in registry.received and "PATH=" in seen
    assert not [value for value in (key, "dummy-token") if value in registry.received + seen]


def test_a_new_computer_restores_the_store_for_a_new_host(lab, team, tmp_path_factory):
    """The last test here. The saved recovery key opens what the new host has."""
    ann, bob = team
    key, env = recovery_key(ann), lab.env()
    ann.tandem("deploy")
    copy = lab.run(HOST, ["cat", "/var/lib/tandem-secrets/secrets.vault"], check=True).stdout
    lab.reset(HOST, with_packages=True)
    with Controller(tmp_path_factory.mktemp("c") / "cat") as cat:
        cat.install(ann.home.with_name("tandem"))
        cat.add_key(env["ssh"]["key"], env["ssh"]["user"], [env["hosts"][HOST]["address"]])
        for name in ("shop", "examples"):
            shutil.copytree(ann.home / name, cat.home / name, ignore=shutil.ignore_patterns(".secrets"))
        cat.folder = cat.home / "shop"
        write(cat.home, {"disk/var/lib/tandem-secrets/secrets.vault": copy})
        shown = cat.converse("tandem secrets restore ../disk", {"Recovery key": key})
        print(shown)
        assert key not in shown
        assert "recovery key was created" not in cat.tandem("deploy").shown
        assert (recovery_key(cat), cat.secrets()) == (key, ann.secrets())
        bob.tandem("secrets", "join", input=key)
        assert bob.secrets() == cat.secrets()
