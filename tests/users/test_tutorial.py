"""A new user installs Tandem, and follows the README and both tutorials as they are written, on a bare host.

It prints what each command showed.
"""

import json

import pytest

from tests.acme.authority import Authority
from tests.support.cluster import primary
from tests.support.code_blocks import code_blocks
from tests.support.controller import Controller, clone, first_steps
from tests.support.hosts import of
from tests.support.notes_load import NotesLoad
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

PAGE = "docs/tutorial/first-service.md"
GROWTH = ("docs/tutorial/grow.md", "Grow to two datacenters")
NAME = "shop.example.org"  # as in the manual
HOSTS = of("edge", "app", "data", "witness")
CERTIFICATE_SECONDS = 120
DAY = 86400


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A computer with an installation, whose user can log in to new hosts. Only the first one is bare."""
    lab.reset(*HOSTS[1:], with_packages=True)
    folder, env = tmp_path_factory.mktemp("t"), lab.env()
    with Controller(folder / "ann") as user:
        user.source = clone(folder / "tandem")
        user.install(user.source)
        user.hosts = [env["hosts"][host]["address"] for host in HOSTS]
        user.add_key(env["ssh"]["key"], env["ssh"]["user"], user.hosts)
        yield user


@pytest.fixture(scope="module", autouse=True)
def authority(lab, user):
    """The CA in the place of Let's Encrypt. It and curl run on `world`, and find the name there."""
    running = Authority(lab)
    running.lead(NAME, user.hosts[0])
    running.start(lifetime=90 * DAY)
    return running


def follow(lab, user, commands, curl_options=""):
    """Run the lines of a code block, those with curl on `world`; return what the last one showed."""
    shown = ""
    for line in commands.splitlines():
        if line.startswith("curl "):
            command = f"{line} --fail --silent --show-error {curl_options}"
            done = lab.run("world", command, timeout=2 * CERTIFICATE_SECONDS)
            assert done.returncode == 0, (line, done.stdout, done.stderr)
            shown = done.stdout
        else:
            shown = "".join(run.shown for run in user.follow(line))
        print(f"$ {line}\n{shown[-4000:]}")
    return shown


def notes(section):
    """Return the notes that a section shows as the output of curl."""
    return json.loads(code_blocks(PAGE, section, "text")[0])


def test_the_readme_and_the_tutorial_begin_alike():
    """So the commands of the README stand for those of the tutorial."""
    install, start, _ = code_blocks("README.md", "Deploy your first service")
    sections = ("1. Install Tandem", "2. Create the project", "3. Deploy")
    readme = [
        line.partition(" #")[0].strip() for line in (install + start).splitlines() if "--check" not in line
    ]
    assert "".join(code_blocks(PAGE, section)[0] for section in sections).splitlines() == readme


def test_the_first_service_is_deployed(lab, user):
    _, start, _ = first_steps(user.source)
    # As on the tutorial's host with 1 GiB. Those of the lab have the memory of the machine.
    options = f"--user {lab.env()['ssh']['user']} --no-observability"
    shown, deploy = user.answer_new(start, NAME, user.hosts[0], options)
    print(shown)
    assert code_blocks(PAGE, "2. Create the project", "text")[0] in shown
    assert f"notes  https://{NAME}/" in follow(lab, user, deploy)


def test_it_answers(lab, user):
    requests, looks = code_blocks(PAGE, "4. Test it")
    assert json.loads(follow(lab, user, requests)) == notes("4. Test it")
    assert "second" in follow(lab, user, looks)


def test_it_gets_a_trusted_certificate(lab, user, authority):
    setting, request = code_blocks(PAGE, "5. Get a trusted certificate")
    follow(lab, user, setting.replace("{}", json.dumps({"directory_url": authority.directory_url})))
    waiting = f"--retry {CERTIFICATE_SECONDS} --retry-delay 1 --retry-all-errors"
    assert json.loads(follow(lab, user, request, waiting)) == notes("4. Test it")


def test_no_request_fails_in_a_release_and_a_rollback_of_one_instance(lab, user):
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        for section in ("6. Release a change", "7. Roll back"):
            (commands,) = code_blocks(PAGE, section)
            texts = json.loads(follow(lab, user, commands))
            assert [text for text in texts if load.run not in text] == notes(section)
            load.wait_for(10)
    assert load.failed == []
    assert load.lost_or_doubled() == []


def test_the_requests_of_the_readme(lab, user):
    *_, requests = first_steps(user.source)
    assert json.loads(follow(lab, user, requests))[-1] == "It works"


def test_no_write_fails_while_it_grows_to_two_datacenters(lab, user):
    command, _, _ = code_blocks(*GROWTH)[0].split('"')
    grow = f'{command}"{" ".join(user.hosts[1:])}"'
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        shown = follow(lab, user, grow)
        load.wait_for(10)
    print(f"{len(load.notes)} notes, none stored for at most {load.longest_gap():.1f} s")
    assert code_blocks(*GROWTH, "text")[0].strip() in " ".join(shown.split())
    assert load.failed == []
    assert load.lost_or_doubled() == []
    repositories = user.tandem("backups").shown
    assert "node1:" in repositories
    assert "node3:" in repositories


def test_the_second_datacenter_takes_over(lab, user):
    switchover, status = code_blocks(*GROWTH)[1].splitlines()
    follow(lab, user, switchover)
    assert primary(lab) == "node2"
    wait(lambda: user.run(*status.split(), check=False).rc == 0, 60, "a status without problems")


def test_the_next_deployment_changes_nothing(user):
    run = user.tandem("deploy")
    assert not run.hosts_changed, run.changed_tasks()
