"""Container images run as services: by tag, by digest and from a Dockerfile, also with a fixed port."""

import json
import re
import uuid

import pytest

from tests.support import image_store
from tests.support.hosts import APP_HOSTS
from tests.support.image_kinds import PLAIN, SCRIPTS, SMALL, VOLUME
from tests.support.image_store import LOCK, exposure, journal
from tests.support.overrides import Overrides
from tests.support.repeated import repeated
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

BUILT = "built"  # the service of a folder with a Dockerfile
DOCKERFILE = """FROM {base}
USER root
WORKDIR /app
COPY app.rb .
RUN ruby -c app.rb && ruby -e 'puts Process.clock_gettime(Process::CLOCK_REALTIME)' > built-at
CMD ["ruby", "app.rb"]
"""
STORAGE = """[storage]
driver = "overlay"
graphroot = "{folder}/graph"
runroot = "{folder}/run"
"""


@pytest.fixture(scope="module")
def builder(tmp_path_factory):
    """Let buildah keep its images in a folder of the test, and run steps without a container runtime."""
    folder = tmp_path_factory.mktemp("buildah")
    (folder / "storage.conf").write_text(STORAGE.format(folder=folder))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CONTAINERS_STORAGE_CONF", str(folder / "storage.conf"))
        patch.setenv("BUILDAH_ISOLATION", "chroot")
        yield


@pytest.fixture(scope="module")
def store(lab, tmp_path_factory):
    with image_store.on_world(lab, tmp_path_factory.mktemp("images"), SMALL, SCRIPTS) as made:
        yield made


@pytest.fixture(scope="module")
def platform(store, builder, logs):
    """Push the images, and write a Dockerfile that begins with one of them."""
    references = {name: f"{store.repository}@{store.push(name, 'first')}" for name in SCRIPTS}
    place = store.folder / BUILT
    place.mkdir()
    (place / "app.rb").write_text((PLAIN / "ruby/app.rb").read_text().replace('"ruby"', f'"{BUILT}"'))
    (place / "run").write_text(uuid.uuid4().hex)  # the controller keeps the builds of earlier runs
    (place / "Dockerfile").write_text(DOCKERFILE.format(base=references["ruby"]))
    services = store.entries()
    services["php"]["image"] = references["php"]
    services["ruby-tick"] = {"part_of": "ruby", "command": ["echo", "tick"], "schedule": "*-*-* *:*:00"}
    services[BUILT] = {
        "image": str(place),
        "hosts": "app",
        "port": 5500,
        "routes": [f"/{BUILT}/"],
        "strip_prefix": True,
        "database": {"pool": 2, "migrate": ["ruby", "app.rb", "migrate"]},
        "calls": ["fpm"],
        "isolated": True,
    }
    return Overrides(logs, services)


def releases(lab, platform, name):
    """Return the content of /release in all instances."""
    numbers = range(1, platform.services[name].get("instances", 1) + 1)
    read = 'cat "/proc/$(systemctl show -P MainPID {}@{})/root/release"'
    return {lab.run(host, read.format(name, number)).stdout for host in APP_HOSTS for number in numbers}


def test_they_are_deployed_once_and_their_tags_are_locked(platform):
    assert "outside of the build sandbox" in platform.run("site").output
    assert ":ruby" in LOCK.read_text() and ":fpm" in LOCK.read_text()
    platform.check_unchanged()


@pytest.mark.parametrize("name", [*SCRIPTS, BUILT])
def test_it_serves_and_stores(lab, browser, name):
    for edge in lab.env()["edges"]:
        client = browser(edge)
        assert client.ask("GET", f"/{name}/").text == name
        assert int(client.ask("POST", f"/{name}/").text) > 0
    assert exposure(lab, APP_HOSTS[0], name) <= 2.0


def test_each_nginx_has_its_own_php_fpm_with_the_user_and_folders_of_the_image(lab, platform):
    port = platform.services["fpm"]["port"]
    for number in (1, 2):
        answer = lab.run(APP_HOSTS[0], ["curl", "-sS", f"127.0.0.1:{port + number - 1}/about"]).stdout
        expected = {"user": "www-data", "is_root": False, "view": "compiled", "added": True}
        assert json.loads(answer) == expected | {"instance": str(number)}
    wait(
        lambda: "GET /about" in journal(lab, APP_HOSTS[0], "fpm"), what="a line through a link to /dev/stdout"
    )


def test_a_caller_reaches_the_container_port_but_no_other(lab, platform):
    def connects(address, port):
        command = ["timeout", "5", "bash", "-c", f": </dev/tcp/{address}/{port}"]
        return not lab.run(APP_HOSTS[0], command, user=f"svc-{BUILT}").returncode

    port = platform.services["fpm"]["port"]
    high, low = divmod(port, 256)
    inner = f"127.77.{high}.{low}", 32768 + 9000
    assert f"{inner[0]}]:{inner[1]}" in lab.run(APP_HOSTS[0], ["ss", "-Hltn"]).stdout
    assert connects("127.0.0.2", port)
    assert not connects(*inner)
    assert not connects("127.0.0.1", platform.services["ruby"]["port"])


def test_a_command_runs_in_the_image_and_writes_only_into_declared_folders(lab, platform):
    name = uuid.uuid4().hex
    script = f'test "$PWD" = /app && touch tmp/{name} storage/{name} && ! touch {name}'
    platform.run("run", service="ruby", command=["sh", "-c", script])
    assert any(name in lab.run(host, ["ls", VOLUME]).stdout for host in APP_HOSTS)


@pytest.mark.parametrize(("verb", "shown"), [("logs", "WEBrick"), ("releases", r"image of .*, \d+ days old")])
def test_logs_and_age_are_shown(platform, verb, shown):
    output = platform.run("service", service="ruby", verb=verb).output
    assert re.search(shown, output), output[-4000:]


def test_instances_follow_the_load(lab, browser):
    client = browser(lab.env()["edges"][0])

    def has_two():
        return any(not lab.run(host, ["systemctl", "is-active", "php@2"]).returncode for host in APP_HOSTS)

    with repeated(lambda name: client.ask("GET", f"/{name}/").text, ["php"]) as answers:
        wait(has_two, 60, "a second instance")
    assert set(answers["php"]) == {"php"}


def test_no_request_fails_in_a_release_and_a_rollback(lab, browser, store, platform):
    """With its volume, ruby stops before it starts again. NGINX overwrites its environment."""
    methods, client = {"ruby": "POST", "fpm": "GET"}, browser()
    for name in methods:
        store.push(name, "second")
    platform.run("pull")
    with repeated(lambda name: client.ask(methods[name], f"/{name}/").status, methods, 0.1) as statuses:
        platform.run("deploy", service=",".join(methods))
        assert [releases(lab, platform, name) for name in methods] == [{"second"}] * 2
        platform.run("rollback", service="fpm")
        assert releases(lab, platform, "fpm") == {"first"}
    assert {name: set(found) for name, found in statuses.items()} == {name: {200} for name in methods}


def test_a_timer_runs_in_the_image(lab):
    wait(lambda: any("tick" in journal(lab, host, "ruby-tick").splitlines() for host in APP_HOSTS), 90)
