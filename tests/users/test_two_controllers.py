"""Two people deploy to one platform from computers of their own; others can't damage it."""

import shutil
import sys

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive

from tests.support.controller import Controller, clone
from tests.support.hosts import of

pytestmark = pytest.mark.full

RUNS = 10
FAILS = 5
HOSTS = of("edge", "app", "data", "witness")
SERVICES = "inventory/group_vars/all/services.yml"
# What a host has of the platform's secrets: certificates, the Erlang cookie, passwords.
FOLDERS = "/etc/tandem /etc/rabbitmq /var/lib/rabbitmq/.erlang.cookie /var/lib/tandem-secrets/secrets.vault"
STATE = f"find {FOLDERS} -type f | sort | xargs md5sum"


@pytest.fixture(scope="module")
def team(lab, tmp_path_factory):
    """Three computers with the same version, and new hosts."""
    lab.reset(*HOSTS, with_packages=True)
    folder = tmp_path_factory.mktemp("t")
    source, env = clone(folder / "tandem"), lab.env()
    addresses = [env["hosts"][host]["address"] for host in HOSTS]
    with (
        Controller(folder / "ann") as ann,
        Controller(folder / "bob") as bob,
        Controller(folder / "eve") as eve,
    ):
        for controller in (ann, bob, eve):
            controller.install(source)
            controller.add_key(env["ssh"]["key"], env["ssh"]["user"], addresses)
        ann.tandem(
            *("new", "shop", "--name=shop.example.org", f"--hosts={' '.join(addresses)}"),
            *(f"--app={source}/examples/flask", f"--user={env['ssh']['user']}", "--operators=0.0.0.0/0"),
        )
        settings = ann.home / "shop/inventory/group_vars/all/platform.yml"
        settings.write_text(settings.read_text() + "platform_observability: false\n")
        # As in version control, which ignores the secrets.
        ignored = shutil.ignore_patterns(".secrets")
        for controller in (ann, bob, eve):
            controller.folder = controller.home / "shop"
            if controller is not ann:
                shutil.copytree(ann.folder, controller.folder, ignore=ignored)
        yield ann, bob, eve
    lab.reset(*HOSTS)


def state(lab):
    return [lab.run(host, ["sh", "-c", STATE]).stdout for host in HOSTS]


def add_service(number, controllers, fails):
    """Write a further service into the catalog of everybody, as version control does it."""
    entry = {
        "app": f"{controllers[0].home.parent}/tandem/examples/flask",
        "hosts": "app",
        "port": 6000 + number,
        "routes": [f"/more{number}/"],
        "wsgi": "notes:app",
        "secrets": ["api_key"],
    }
    if fails:
        entry["database"] = {"migrate": ["gunicorn", "--no-such-option"]}
    for controller in controllers:
        path = controller.folder / SERVICES
        catalog = yaml.safe_load(path.read_text())
        catalog["services"][f"more{number}"] = entry
        path.write_text(yaml.safe_dump(catalog))


def test_a_colleague_without_the_key_changes_nothing(lab, team):
    ann, bob, _ = team
    ann.tandem("deploy")
    before = state(lab)
    run = bob.tandem("deploy", check=False)
    assert run.rc != 0
    assert "last deployed by " in run.shown and "tandem secrets join" in run.shown, run.shown
    assert state(lab) == before


def test_the_recovery_key_is_all_that_a_colleague_needs(lab, team):
    ann, bob, eve = team
    key = ann.tandem("secrets", "recovery-key").shown.splitlines()[-1]
    bob.tandem("secrets", "join", input=f"{key}\n")
    run = bob.tandem("deploy")
    assert not run.hosts_changed, run.changed_tasks()
    # An old copy of ann's folder, for the last test.
    shutil.rmtree(eve.folder)
    shutil.copytree(ann.folder, eve.folder)


def test_no_secret_is_lost_or_generated_twice(lab, team):
    ann, bob, _ = team
    known = ann.secrets()
    for number in range(RUNS):
        controller = (bob, ann)[number % 2]
        add_service(number, (ann, bob), fails=number == FAILS)
        controller.tandem("secrets", "set", f"more{number}", "api_key", input=f"key {number}\n")
        run = controller.tandem("deploy", check=False)
        print(f"run {number}: {run.seconds:.0f} s, exit code {run.rc}", file=sys.stderr)
        assert (run.rc != 0) == (number == FAILS), run.shown
        if run.rc:
            add_service(number, (ann, bob), fails=False)
        present = controller.secrets()
        assert known.items() <= present.items()
        assert present[f"services/more{number}/api_key"] == f"key {number}"
        known = present
    for controller in (ann, bob):
        run = controller.tandem("deploy")
        assert controller.secrets() == known
    assert not run.hosts_changed, run.changed_tasks()


def test_an_old_copy_without_the_key_is_refused(lab, team):
    _, _, eve = team
    before = state(lab)
    run = eve.tandem("deploy", check=False)
    assert run.rc != 0 and "outdated" in run.shown, run.shown
    assert state(lab) == before


def test_no_host_can_open_the_copy(lab, team):
    """No file of a host has the recovery key, and no other secret opens the copy."""
    ann, _, _ = team
    key = ann.tandem("secrets", "recovery-key").shown.splitlines()[-1]
    for host in HOSTS:
        search = ["grep", "-rlsF", "-D", "skip", key, "/etc", "/var", "/root", "/home", "/opt"]
        assert lab.run(host, search, timeout=300).stdout == "", host
    copy = lab.run(HOSTS[-1], ["cat", "/var/lib/tandem-secrets/secrets.vault"]).stdout
    assert archive.decrypt(copy, key)
    assert [name for name, value in ann.secrets().items() if archive.decrypt(copy, value)] == []
