"""A new user installs Tandem as the README says, and deploys the first application to new hosts."""

import json
import re
import shutil
import time
from urllib.parse import urlencode

import pytest
import yaml

from tests.support import gallery
from tests.support.code_blocks import code_blocks
from tests.support.controller import CLONE, Controller, clone, first_steps
from tests.support.hosts import EDGES, of
from tests.support.log_archive import served
from tests.support.notes_load import NotesLoad
from tests.support.playbook import ROOT
from tests.support.shop import Browser

PAGE = "docs/how-to/{}.md"
EXAMPLE = "Deploy the example"
NAME = "shop.example.org"  # as in the documentation
HOSTS = of("edge", "app", "data", "witness")
OUTAGE_SECONDS = 40  # with the profile `normal`, writes pause for at most 25 s


@pytest.fixture(scope="module")
def user(lab, request, tmp_path_factory):
    """A computer with an installation, whose user can log in to new hosts. Later tests get new disks again."""
    if request.config.getoption("--keep-lab"):
        pytest.skip("it needs new hosts")
    folder, env = tmp_path_factory.mktemp("u"), lab.env()
    with Controller(folder / "ann") as user:
        user.source = clone(folder / "tandem")
        user.install(user.source)
        user.hosts = [env["hosts"][host]["address"] for host in HOSTS]
        user.add_key(env["ssh"]["key"], env["ssh"]["user"], user.hosts)
        yield user
    lab.reset(*HOSTS)


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    """A mirror of the releases of VictoriaLogs, without any yet: its folder and its address."""
    folder = tmp_path_factory.mktemp("releases")
    with served(folder) as address:
        yield folder, address


@pytest.fixture(scope="module")
def one_host(user, lab, releases):
    """The README's platform on the first host, with a project from Heroku; returns the runs of its commands."""
    deploy = user.create_platform(user.source, NAME, user.hosts[0], lab.env()["ssh"]["user"])
    settings = user.home / "shop/inventory/group_vars/all/platform.yml"
    settings.write_text(f"{settings.read_text()}platform_logs: {{releases_url: '{releases[1]}'}}\n")
    gallery.add(user, user.home / "shop")
    return user.follow(deploy)


@pytest.fixture(scope="module")
def growth(user, lab, one_host):
    """The notes that were added while the platform grew to three hosts."""
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        run = user.tandem("grow", "--hosts", " ".join(user.hosts[1:]))
    print(f"grown in {run.seconds:.0f} s")
    return load


@pytest.fixture(scope="module")
def platform(one_host, growth):
    """The platform on three hosts."""


def ask(lab, commands, edges=EDGES):
    """Run the documentation's commands with curl on `world`, through each edge, and return what they printed."""
    answers = []
    for edge in edges:
        address = lab.env()["hosts"][edge]["address"]
        options = f"--fail --silent --show-error --resolve {NAME}:443:{address}"
        done = lab.run("world", ["bash", "-ec", f'curl() {{ command curl {options} "$@"; }}\n{commands}'])
        assert done.returncode == 0, (edge, done.stdout, done.stderr)
        answers.append(done.stdout)
    return answers


def test_the_first_application_answers(lab, user, one_host):
    for run in one_host:
        print(f"{run.seconds:.0f} s")
    *_, commands = first_steps(user.source)
    assert all("It works" in answer for answer in ask(lab, commands, EDGES[:1]))


def test_a_project_from_heroku_runs_unchanged(lab, user, one_host):
    client = gallery.browser(lab, user)
    expected = {"python": "3.13", "rhyme": "in Python", "releases": 1, "settings": "of the inventory"}
    assert client.ask("GET", "/").json() == expected
    gallery.check_static_files(client)
    gallery.check_uploads(client)


def test_no_request_fails_in_a_release_and_a_rollback_of_one_instance(lab, user, one_host):
    entry = yaml.safe_load((user.folder / gallery.CATALOG).read_text())["services"]["notes"]
    assert "instances" not in entry
    code = user.folder / entry["app"] / "notes.py"
    earlier = code.read_text()
    code.write_text(f"{earlier}\n# The next release.\n")
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        runs = [user.tandem(command, "notes") for command in ("deploy", "rollback")]
    code.write_text(earlier)
    print(f"release: {runs[0].seconds:.0f} s, rollback: {runs[1].seconds:.0f} s, {len(load.notes)} notes")
    assert all(any("Restart" in task for task in run.changed_tasks()) for run in runs)
    assert load.notes and load.failed == []


def test_no_write_fails_while_the_platform_grows(user, growth):
    print(f"{len(growth.notes)} notes, none stored for at most {growth.longest_gap():.1f} s")
    assert growth.notes
    assert growth.failed == []
    repositories = user.tandem("backups").shown
    assert "node1:" in repositories
    assert "node3:" in repositories


def test_a_second_deployment_changes_nothing(user, platform):
    """Nor does an emptied secret store, or the collection of an earlier installation."""
    before = user.secrets()
    user.run("bash", "-c", "rm -r inventory/.secrets/*")
    earlier = user.home / ".ansible/collections/ansible_collections/tandem/platform"
    earlier.mkdir(parents=True)
    (earlier / "galaxy.yml").write_text("version: 0.2.0\n")
    run = user.tandem("deploy")
    assert f"{earlier} is another copy of tandem.platform, version 0.2.0" in run.shown
    shutil.rmtree(earlier)
    print(f"{run.seconds:.0f} s")
    assert not run.hosts_changed, run.changed_tasks()
    assert user.secrets() == before


# -- the further applications of the manual ------------------------------------------------------------


def follow(user, lab, page, answers=None):
    """Run the commands of a page's example, and return what those with curl printed."""
    (commands,) = code_blocks(PAGE.format(page), EXAMPLE)
    lines = commands.replace(CLONE, str(user.source)).splitlines()
    user.follow("\n".join(line for line in lines if not line.startswith("curl ")), answers)
    return ask(lab, "\n".join(line for line in lines if line.startswith("curl ")))


def inline(start):
    """Return the command of the page about Django that starts with these words."""
    (found,) = set(re.findall(rf"`({re.escape(start)}[^`]*)`", (ROOT / PAGE.format("django")).read_text()))
    return found


def log_in(lab, user, name, password):
    """Log in to Django's administration as a browser does, and return where it leads."""
    client = Browser(lab, lab.env()["edges"][0], NAME)
    client.trust((user.folder / "inventory/.secrets/ca/ca.pem").read_text())
    assert client.ask("GET", "/guestbook/static/admin/css/base.css").status == 200
    (cookie,) = client.ask("GET", "/guestbook/admin/login/").cookies
    token = cookie.partition("=")[2]
    fields = {
        "csrfmiddlewaretoken": token,
        "username": name,
        "password": password,
        "next": "/guestbook/admin/",
    }
    # Django compares them with the address that the edges forward.
    headers = {
        "Origin": f"https://{NAME}",
        "Referer": f"https://{NAME}/guestbook/admin/login/",
        "Cookie": cookie,
    }
    kind = "application/x-www-form-urlencoded"
    answer = client.ask(
        "POST", "/guestbook/admin/login/", data=urlencode(fields), Content_Type=kind, **headers
    )
    return answer.status, answer.headers.get("location")


@pytest.mark.full
def test_django(lab, user, platform):
    password = "a long enough pass phrase"
    account = {"Username": "ann", "Email": "ann@example.org", "Password:": password, "(again)": password}
    follow(user, lab, "django", {"tandem run -t": account})
    assert log_in(lab, user, "ann", password) == (302, "/guestbook/admin/")
    assert log_in(lab, user, "ann", "another one")[0] == 200


@pytest.mark.full
def test_node_js(lab, user, platform):
    assert all(json.loads(answer)["greeting"] == "Hello, Ann!" for answer in follow(user, lab, "nodejs"))


@pytest.mark.full
def test_go(lab, user, platform):
    answers = follow(user, lab, "programs")
    expected = lab.run("world", ["sha256sum", "/etc/hostname"]).stdout.split()[0]
    assert [answer.strip() for answer in answers] == [expected] * len(EDGES)


@pytest.mark.full
def test_the_entries_of_the_pages(lab, user, platform):
    """They replace those that `tandem new` wrote: several instances, and a secret."""
    pages = [PAGE.format(page) for page in ("flask", "django", "nodejs", "programs")]
    entries = [yaml.safe_load(text) for page in pages for text in code_blocks(page, "The entry", "yaml")]
    services = {name: entry for one in entries for name, entry in one["services"].items()}
    (user.folder / "inventory/group_vars/all/services.yml").write_text(yaml.safe_dump({"services": services}))
    user.tandem("deploy", "--yes")  # removes the project from Heroku
    for page in ("flask", "nodejs", "programs"):
        (commands,) = code_blocks(PAGE.format(page), EXAMPLE)
        ask(lab, "\n".join(line for line in commands.splitlines() if line.startswith("curl ")))
    greeter = "\n".join([f"curl -kw '\\n' https://{NAME}/greeter/"] * 10)
    senders = {json.loads(line)["from"] for answer in ask(lab, greeter) for line in answer.splitlines()}
    assert len(senders) > 1, senders
    user.follow(inline("tandem run guestbook guestbook createsuperuser"))
    password = user.tandem("secrets", "show", "services/guestbook/admin_password").shown.strip()
    assert log_in(lab, user, "admin", password) == (302, "/guestbook/admin/")


@pytest.mark.full
def test_a_shell_runs_on_the_terminal(user, platform):
    program = "import sys; print('terminal:', sys.stdin.isatty(), 6 * 7); sys.exit(3)"
    shown = user.converse(inline("tandem run -t guestbook guestbook shell"), {">>> ": program}, code=3)
    assert "terminal: True 42" in shown


@pytest.mark.full
def test_one_run_repairs_foreign_secrets(lab, user, platform):
    """Certificates and the Erlang cookie were replaced on running hosts, and RabbitMQ does not start with them."""
    catalog = user.folder / "inventory/group_vars/all/services.yml"
    services = yaml.safe_load(catalog.read_text())["services"]
    services["greeter"]["broker"] = "own"  # RabbitMQ runs if a service uses it
    catalog.write_text(yaml.safe_dump({"services": services}))
    user.tandem("deploy")
    for host in HOSTS:
        replace = (
            "echo another > /var/lib/rabbitmq/.erlang.cookie; rm /etc/tandem/tls/*/certificate.pem;"
            "systemctl restart --no-block tandem-rabbitmq"
        )
        lab.run(host, ["bash", "-ec", replace], check=True)
    run = user.tandem("deploy", check=False)
    print(run.shown)
    assert not run.rc, run.shown


def test_no_write_is_lost_with_the_first_host(user, lab, growth):
    """The last test here: the host stays off."""
    with NotesLoad(lab, NAME, user.hosts[:2]) as load:
        time.sleep(3)
        lab.kill(HOSTS[0])
        time.sleep(OUTAGE_SECONDS)
    print(f"{len(load.notes)} notes, none stored for at most {load.longest_gap():.1f} s")
    (shown,) = ask(lab, f"curl -k https://{NAME}/notes/", EDGES[1:2])
    texts = json.loads(shown)
    assert load.notes[-1].stored
    assert load.lost(texts) == []
    assert growth.lost(texts) == []
