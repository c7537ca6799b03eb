"""An outdated or wrong inventory changes nothing without a confirmation, and the data from before can be restored."""

import shutil

import pytest
import yaml

from tests.support import notes_platform
from tests.support.branches import commit, git
from tests.support.cluster import psql
from tests.support.hosts import EDGES, WITNESS
from tests.support.notes_platform import CATALOG, change

pytestmark = pytest.mark.lab("bare")

HOST, SECOND = EDGES[:2]
SETTINGS = "inventory/group_vars/all/platform.yml"
STATE = "find /etc /var/lib/tandem-secrets/secrets.vault -type f | sort | xargs md5sum"
HOSTS = "inventory/hosts.yml"


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A user who has deployed two commits. The second one adds a host and settings."""
    with notes_platform.created(lab, tmp_path_factory.mktemp("o"), [HOST, SECOND, WITNESS]) as user:
        user.first = commit(user.folder, {})
        keys = {"secrets": [{"name": "payment_key", "kind": "provided"}], "volumes": ["/srv/notes:/data"]}
        change(user, lambda services: services["notes"].update(keys))
        edit(user, HOSTS, lambda found: platform(found)["hosts"].update(node2=second_host(user)))
        edit(
            user,
            HOSTS,
            lambda found: platform(found)["children"].update(app={"hosts": {"node1": {}, "node2": {}}}),
        )
        edit(
            user,
            SETTINGS,
            lambda found: found["platform_sites"]["dc1"]["networks"].append(f"{user.hosts[1]}/32"),
        )
        edit(user, SETTINGS, lambda found: found.update(platform_previews={"wildcard": "*.pr.example.org"}))
        commit(user.folder, {})
        run = user.tandem("deploy", check=False)
        assert run.rc and "tandem secrets set notes payment_key" in run.shown, run.shown
        user.tandem("secrets", "set", "notes", "payment_key", input="dummy payment key\n")
        user.tandem("deploy")
        notes_platform.request(lab, user.hosts[0], "--json", '{"text": "precious"}')
        user.moment = notes_platform.moment(lab, HOST)
        yield user


@pytest.fixture(autouse=True)
def _deployed_checkout(user):
    yield
    user.folder = user.home / "shop"
    git(user.folder, "checkout", "-qf", "main")


def platform(hosts):
    return hosts["all"]["children"]["platform"]


def second_host(user):
    return {"ansible_host": user.hosts[1], "platform_site": "dc1"}


def edit(user, path, how):
    found = yaml.safe_load((user.folder / path).read_text())
    how(found)
    (user.folder / path).write_text(yaml.safe_dump(found, sort_keys=False))


def refused(lab, user, *words, host=HOST):
    """Run a command that must fail without a change, and return what it has shown."""
    before = lab.run(host, STATE).stdout
    run = user.tandem(*words, check=False)
    print(run.shown)
    assert run.rc and lab.run(host, STATE).stdout == before
    return " ".join(run.shown.split())


def test_an_older_checkout(lab, user):
    git(user.folder, "checkout", "-q", user.first)
    shown = refused(lab, user, "deploy")
    assert "lacks the deployed commit" in shown and "The inventory lacks node2" in shown
    assert "lacks the deployed commit" in refused(lab, user, "deploy", "notes")
    assert "lacks the deployed commit" in refused(lab, user, "secrets", "rotate", "databases")


def test_other_commands_from_a_checkout_without_the_change_of_a_colleague(lab, user):
    change(user, lambda services: services["notes"]["secrets"].append({"name": "k", "kind": "ec-p256"}))
    mine = commit(user.folder, {})
    blog = {"port": 5100, "routes": ["/blog/"], "redis": True, "volumes": []}
    change(user, lambda services: services.update(blog=services["notes"] | blog | {"secrets": []}))
    commit(user.folder, {})
    user.tandem("deploy")
    user.tandem("redis", "blog", "SET", "job", "precious")
    git(user.folder, "checkout", "-q", mine)
    for words in ("remove-component redis", "secrets rotate-signing-key notes/k", "db rebuild-standby node1"):
        assert "the service blog" in refused(lab, user, *words.split(), "--yes"), words
    shown = refused(lab, user, "remove-component", "redis", "--yes", "-e", "assume_yes=true")
    assert "The component redis is used by blog, on node1, node2." in shown and "is in use" in shown
    user.tandem("restart", "notes")
    git(user.folder, "checkout", "-q", "main")
    assert "precious" in user.tandem("redis", "blog", "GET", "job").shown
    change(user, lambda services: services.pop("blog"))
    commit(user.folder, {})
    user.tandem("deploy", "--yes")
    assert "Redis has the data of: blog" in user.tandem("remove-component", "redis", "--check").shown
    user.tandem("remove-component", "redis", "--yes")
    assert lab.run(HOST, "test -e /var/lib/tandem-redis").returncode
    for database in ("blog", "tandem_redis"):
        psql(lab, HOST, f"drop database {database}", "postgres")


def test_a_new_project_with_the_address_of_this_platform(lab, user):
    (compose := user.home / "wiki").mkdir()
    wiki = {
        "image": "example.org/wiki:1",
        "ports": ["80:3000"],
        "environment": {"API_TOKEN": "dummy-token-1"},
    }
    (compose / "compose.yaml").write_text(yaml.safe_dump({"services": {"wiki": wiki}}))
    before, user.folder = lab.run(HOST, STATE).stdout, user.home
    options = ("--name=wiki.example.org", f"--hosts={user.hosts[0]}", f"--user={lab.env()['ssh']['user']}")
    user.tandem("new", "other", "--compose=wiki", "--no-observability", "--operators=0.0.0.0/0", *options)
    assert lab.run(HOST, STATE).stdout == before
    user.folder /= "other"
    for words in ("deploy --yes", "status", "backups", "logs", "stop wiki", "unlock --yes", "ssh node1 true"):
        assert "node1 belongs to another platform" in refused(lab, user, *words.split()), words
    assert not list(user.folder.glob("inventory/.secrets/ca/*"))


def test_the_host_of_the_database_stays_in_its_group(lab, user):
    edit(user, HOSTS, lambda found: platform(found)["children"].update(data={"hosts": {"node2": {}}}))
    edit(user, SETTINGS, lambda found: found["platform_backups"].update(data_host="node2"))
    assert "node1 runs a Postgres node" in refused(lab, user, "deploy", "--yes")


def test_the_removal_of_a_host_names_its_volumes(lab, user):
    shown = " ".join(user.tandem("hosts", "remove", "node2", "--check").shown.split())
    assert "The volume /srv/notes is used by notes, on node2." in shown and "Copy them" in shown


def test_a_preview_does_not_apply_the_inventory_of_its_branch(lab, user):
    git(user.folder, "checkout", "-qb", "cart")
    edit(user, SETTINGS, lambda found: found["platform_firewall"].update(isolation=False))
    commit(user.folder, {})
    assert "would apply it: platform_firewall" in refused(lab, user, "preview", "cart")


def test_a_folder_that_was_copied_for_another_platform(lab, user):
    user.folder = shutil.copytree(user.folder, user.home / "shop-test", symlinks=True)
    git(user.folder, "checkout", "-q", user.first)
    for path in (user.folder / HOSTS, user.folder / SETTINGS):
        path.write_text(path.read_text().replace(user.hosts[0], user.hosts[2]))
    assert "none of these hosts knows it" in refused(lab, user, "deploy", host=WITNESS)


def test_a_limit_does_not_get_past_the_lock(lab, user):
    owner = '{"run": "other", "by": "bob@desktop", "what": "deploying the platform", "since": 0}'
    lab.run(HOST, f"echo '{owner}' >/run/tandem-deployment", check=True)
    try:
        assert "bob@desktop has been deploying" in refused(lab, user, "deploy", "--limit=node2", host=SECOND)
    finally:
        lab.run(HOST, "rm /run/tandem-deployment", check=True)


def test_an_empty_catalog(lab, user):
    (user.folder / CATALOG).write_text("services: {}\n")
    assert "The catalog lacks notes" in refused(lab, user, "deploy")
    user.tandem("deploy", "--yes")
    git(user.folder, "checkout", "-qf", "main")
    user.tandem("deploy")
    assert notes_platform.notes(lab, user.hosts[0]) == ["precious"]


def test_a_renamed_service_keeps_its_data(lab, user):
    user.tandem("run", "notes", "sh", "-c", "echo upload >/data/file")
    change(user, lambda services: services.update(store=services.pop("notes")))
    assert "renamed_from: notes" in refused(lab, user, "deploy")
    change(user, lambda services: services["store"].update(renamed_from="notes"))
    shown = user.tandem("deploy").shown
    assert "drop database" not in shown and "userdel" not in shown, shown
    assert notes_platform.notes(lab, user.hosts[0]) == ["precious"]
    read = 'echo more >>/data/file; cat /data/file "$CREDENTIALS_DIRECTORY/payment_key"'
    assert "upload more dummy payment key" in " ".join(
        user.tandem("run", "store", "sh", "-c", read).shown.split()
    )
    assert not user.tandem("deploy").hosts_changed
    commit(user.folder, {})


def test_the_data_from_before_all_mistakes_can_be_restored(lab, user):
    user.tandem("restore", "--database=notes", f"--to={user.moment}", "--yes")
    schema = psql(lab, HOST, "select max(nspname) from pg_namespace where nspname like 'restore%'", "notes")
    assert psql(lab, HOST, f'select text from "{schema}".note', "notes") == "precious"
