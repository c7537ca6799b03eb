"""A new user installs the wheel, and follows the tutorial on a bare host. It prints what each command showed."""

import json

import pytest

from tests.acme.authority import Authority
from tests.support.code_blocks import code_blocks
from tests.support.controller import Controller
from tests.support.hosts import EDGES

pytestmark = pytest.mark.full

PAGE = "docs/tutorial/first-service.md"
NAME = "shop.example.org"  # as in the tutorial
HOST = EDGES[0]
CERTIFICATE_SECONDS = 120
DAY = 86400


@pytest.fixture
def user(lab, request, tmp_path_factory):
    """A computer with an installation, whose user can log in to a bare host. Later tests get a new disk again."""
    if request.config.getoption("--keep-lab"):
        pytest.skip("it needs a new host")
    lab.reset(HOST)
    folder, env = tmp_path_factory.mktemp("t"), lab.env()
    with Controller(folder / "ann") as user:
        user.install_wheel(folder / "dist")
        user.add_key(env["ssh"]["key"], env["ssh"]["user"], [env["hosts"][HOST]["address"]])
        yield user
    lab.reset(HOST)


@pytest.fixture
def authority(lab, user):
    """The CA in the place of Let's Encrypt. It and curl run on `world`, and find the name there."""
    running = Authority(lab)
    running.hosts = [HOST, "world"]
    running.lead(NAME, lab.env()["hosts"][HOST]["address"])
    running.start(lifetime=90 * DAY)
    yield running
    running.stop()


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
        print(f"$ {line}\n{shown}")
    return shown


def notes(section):
    """Return the notes that a section shows as the output of curl."""
    return json.loads(code_blocks(PAGE, section, "text")[0])


def test_the_tutorial(lab, user, authority):
    env = lab.env()
    (create,) = code_blocks(PAGE, "2. Create the project")
    # As on the tutorial's host with 1 GiB. Those of the lab have the memory of the machine.
    options = f"--user {env['ssh']['user']} --no-observability"
    shown, enter = user.answer_new(create, NAME, env["hosts"][HOST]["address"], options)
    print(f"$ {create.splitlines()[0]}\n{shown}")
    assert code_blocks(PAGE, "2. Create the project", "text")[0] in shown
    user.follow(enter)

    (deploy,) = code_blocks(PAGE, "3. Deploy")
    assert f"notes  https://{NAME}/" in follow(lab, user, deploy)

    requests, looks = code_blocks(PAGE, "4. Test it")
    assert json.loads(follow(lab, user, requests)) == notes("4. Test it")
    assert "second" in follow(lab, user, looks)

    setting, request = code_blocks(PAGE, "5. Get a trusted certificate")
    follow(lab, user, setting.replace("{}", json.dumps({"directory_url": authority.directory_url})))
    waiting = f"--retry {CERTIFICATE_SECONDS} --retry-delay 1 --retry-all-errors"
    assert json.loads(follow(lab, user, request, waiting)) == notes("4. Test it")

    for section in ("6. Release a change", "7. Roll back"):
        (commands,) = code_blocks(PAGE, section)
        assert json.loads(follow(lab, user, commands)) == notes(section)
