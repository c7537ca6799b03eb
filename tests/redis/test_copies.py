"""A copy and a preview of a service each have a Redis of their own."""

import re
import shutil

import pytest

from tests.services.test_copies import Controller
from tests.support import redis
from tests.support.branches import add_branch, commit
from tests.support.hosts import APP_HOSTS, DATA_HOSTS
from tests.support.playbook import ROOT

pytestmark = pytest.mark.full


@pytest.fixture
def user(tmp_path, logs):
    origin = shutil.copytree(ROOT / "examples/flask", tmp_path / "origin")
    commit(origin, {})
    add_branch(origin, "cart", {"cart.txt": ""})
    yield Controller(tmp_path / "ann", origin, redis=True)
    redis.deploy({}, logs / "redis-copies-removed.log")


def ask(lab, service, command):
    """Return the reply to a command, with the address and as the user of a service."""
    url = redis.url_of(lab, APP_HOSTS[0], f"pgrep -o -u svc-{service}")
    # valkey-cli takes the empty name for a user.
    words = ["valkey-cli", "-u", url.replace("//:", "//"), *command.split()]
    return lab.run(APP_HOSTS[0], words, user=f"svc-{service}", check=True).stdout.strip()


def test_each_has_its_own_keys_and_those_of_a_preview_end_with_it(lab, user):
    user.tandem("copy", "notes", "staging")
    user.tandem("deploy")
    user.tandem("preview", "cart", "--service", "notes")
    (preview,) = re.findall(r"pr-\S+", lab.run(DATA_HOSTS[0], "ls /var/lib/tandem-redis").stdout)
    redis.wait_synced(lab)
    assert [ask(lab, name, "INCR visits") for name in ("notes", "notes-staging", preview)] == ["1"] * 3
    user.tandem("preview", "cart", "--remove")
    for host in DATA_HOSTS:
        assert "pr-" not in lab.run(host, "ls /var/lib/tandem-redis /etc/tandem/redis", check=True).stdout
    assert ask(lab, "notes", "GETDEL visits") == ask(lab, "notes-staging", "GETDEL visits") == "1"
