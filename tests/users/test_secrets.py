"""Two people deploy to one platform from computers of their own. No mistake destroys a key, and no other gets one."""

import shutil
from contextlib import contextmanager

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive

from tests.support import notes_platform
from tests.support.branches import PRIVATE, add_branch, commit, write
from tests.support.controller import Controller
from tests.support.hosts import EDGES
from tests.support.notes_platform import change

pytestmark = pytest.mark.lab("bare")

HOST = EDGES[0]
APP = "../examples/flask"  # a repository of its own, outside of the project
COPY = "/var/lib/tandem-secrets/secrets.vault"
PROVIDED = "services/notes/payment_key"
# What the host has of the keys.
STATE = f"find /etc/tandem /etc/pgbackrest {COPY} -type f | sort | xargs md5sum"


@pytest.fixture(scope="module")
def ann(lab, tmp_path_factory):
    """The user who has created and deployed the platform."""
    with notes_platform.created(lab, tmp_path_factory.mktemp("m"), [HOST]) as ann:
        previews = "platform_previews: {wildcard: '*.preview.example.org'}\n"
        write(ann.folder, {"inventory/group_vars/all/previews.yml": previews})
        (ann.home / "examples").mkdir()
        commit((ann.folder / "notes").rename(ann.home / "examples/flask"), {})
        change(ann, lambda services: services["notes"].update(app=APP, secrets=["payment_key"]))
        ann.tandem("secrets", "set", "notes", "payment_key", input="dummy payment key\n")
        ann.tandem("deploy")
        yield ann


@contextmanager
def computer(lab, ann, name, ignored=(".secrets",)):
    """Return a further computer, with a copy of ann's project."""
    ssh = lab.env()["ssh"]
    with Controller(ann.home.with_name(name)) as other:
        other.use_checkout()
        other.add_key(ssh["key"], ssh["user"], ann.hosts)
        for folder in ("shop", "examples"):
            shutil.copytree(ann.home / folder, other.home / folder, ignore=shutil.ignore_patterns(*ignored))
        other.folder = other.home / "shop"
        yield other


@pytest.fixture(scope="module")
def bob(lab, ann):
    """A colleague with the project from version control."""
    with computer(lab, ann, "bob") as bob:
        yield bob


@pytest.fixture(scope="module", autouse=True)
def eve(lab, ann):
    """Somebody with a copy of the project and its secret store after the first deployment, but without the key."""
    with computer(lab, ann, "eve", ignored=()) as eve:
        yield eve


@pytest.fixture(scope="module")
def key(ann):
    return recovery_key(ann)


def recovery_key(controller):
    return controller.tandem("secrets", "recovery-key").shown.splitlines()[-1]


def state(lab):
    return lab.run(HOST, STATE, check=True).stdout


def refused(lab, controller, *words):
    """Run a command that must fail without a change, and return what it has shown."""
    before = state(lab)
    run = controller.tandem(*words, check=False)
    print(run.shown)
    assert run.rc and state(lab) == before
    return " ".join(run.shown.split())


def test_a_colleague_without_the_key_changes_nothing(lab, bob):
    shown = refused(lab, bob, "deploy")
    assert "last deployed by " in shown and "tandem secrets join" in shown


def test_the_recovery_key_is_all_that_a_colleague_needs(bob, key):
    bob.tandem("secrets", "join", input=f"{key}\n")
    run = bob.tandem("deploy")
    assert not run.hosts_changed, run.changed_tasks()


def test_no_secret_of_a_failed_run_is_lost_or_generated_twice(ann, bob):
    def add_service(*migrate):
        entry = {"app": APP, "hosts": "app", "port": 6000, "routes": ["/more/"], "wsgi": "notes:app"}
        entry |= {"secrets": ["api_key"], "database": {"migrate": list(migrate)}}
        for controller in (ann, bob):
            change(controller, lambda services: services.update(more=entry))

    first = ann.secrets()
    add_service("gunicorn", "--no-such-option")
    bob.tandem("secrets", "set", "more", "api_key", input="key of bob\n")
    assert bob.tandem("deploy", check=False).rc
    known = bob.secrets()
    assert "postgres/more" in known and known["services/more/api_key"] == "key of bob"
    add_service("notes-migrate")
    ann.tandem("deploy")
    assert first.items() <= known.items() <= ann.secrets().items()


def test_an_old_copy_without_the_key_is_refused(lab, eve):
    assert "outdated" in refused(lab, eve, "deploy")


def test_the_host_can_not_open_the_copy(lab, ann, key):
    """No file has the recovery key, and no other secret opens the copy."""
    search = ["grep", "-rlsF", "-D", "skip", "-e", key, "/etc", "/var", "/root", "/home", "/opt"]
    assert lab.run(HOST, search, timeout=300).stdout == ""
    copy = lab.run(HOST, ["cat", COPY]).stdout
    assert archive.decrypt(copy, key)
    assert [name for name, value in ann.secrets().items() if archive.decrypt(copy, value)] == []


def test_removed_files_come_back_from_the_host(lab, ann):
    secrets, before = ann.secrets(), state(lab)
    ann.run("bash", "-c", "rm -r inventory/.secrets/*")
    run = ann.tandem("deploy")
    print(run.shown)
    assert ann.secrets() == secrets
    assert secrets[PROVIDED] == "dummy payment key"
    assert "were fetched from the hosts" in " ".join(run.shown.split())
    assert (run.hosts_changed, state(lab)) == ({}, before)


def test_a_replaced_key_changes_nothing(lab, ann):
    file = ann.folder / "inventory/.secrets/pgbackrest/cipher_pass"
    file.write_text("another")
    assert "has another pgbackrest/cipher_pass" in refused(lab, ann, "deploy")
    file.unlink()
    assert "lacks pgbackrest/cipher_pass" in ann.tandem("secrets", "list", check=False).shown
    ann.tandem("deploy", "--check")
    assert file.exists()


def test_a_removed_password_is_replaced_and_the_host_keeps_the_former_one(lab, ann, bob, key):
    before = ann.secrets()
    (ann.folder / "inventory/.secrets/postgres/notes").unlink()
    run = ann.tandem("deploy")
    print(run.shown)
    assert "lacks postgres/notes" in run.shown
    notes_platform.request(lab, ann.hosts[0])
    bob.tandem("deploy", "notes")
    assert [name for name, value in bob.secrets().items() if value != before[name]] == ["postgres/notes"]
    former = lab.run(HOST, "cat $(ls /var/lib/tandem-secrets/former/* | tail -n 1)", check=True).stdout
    (ann.home / "former.vault").write_text(former)
    # As in docs/how-to/secrets.md.
    elsewhere = ["-e", f"platform_secrets_dir={ann.home}/former"]
    ann.tandem("secrets", "restore", f"{ann.home}/former.vault", *elsewhere, input=key)
    assert (
        ann.tandem("secrets", "show", "postgres/notes", *elsewhere).shown.split()[-1]
        == before["postgres/notes"]
    )


def test_a_new_computer_restores_the_store_from_a_disk(lab, ann, key):
    with computer(lab, ann, "cat") as cat:
        write(cat.home, {f"disk{COPY}": lab.run(HOST, ["cat", COPY], check=True).stdout})
        shown = cat.converse("tandem secrets restore ../disk", {"Recovery key": key})
        assert key not in shown
        assert (recovery_key(cat), cat.secrets()) == (key, ann.secrets())


def test_a_link_of_a_branch_is_refused_before_any_change(lab, ann):
    write(ann.home, {"private": PRIVATE})
    add_branch(ann.home / "examples/flask", "link", {"static/a.txt": ann.home / "private"})
    words = ("preview", "link", "--service=notes")
    assert "static/a.txt is not part of the repository" in refused(lab, ann, *words)
    run = ann.tandem(*words, "--trusted")
    assert "static/a.txt is a link out of the repository" in " ".join(run.shown.split())
