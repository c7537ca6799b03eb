"""Container images of applications in Ruby, PHP, Java and Elixir run as services, and lose a host under load."""

import json
import re
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support import image_base, images, registry
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

APPS = ROOT / "tests/e2e/apps/images"
FIRST_PORT = 5400
DATABASE = {"pool": 2}
VOLUME = "/srv/ruby"
JDBC = "/usr/share/java/postgresql.jar"
# The image's configuration, and the keys of the catalog entry.
KINDS = {
    "ruby": (
        {"Cmd": ["ruby", "app.rb"], "WorkingDir": "/app", "StopSignal": "SIGTERM", "User": "www-data"},
        {
            "database": DATABASE | {"migrate": ["ruby", "app.rb", "migrate"]},
            "writable": ["/app/tmp"],
            "volumes": [f"{VOLUME}:/app/storage"],
        },
    ),
    "php": (
        {"Cmd": ["/bin/sh", "-c", "php -S 127.0.0.1:$PORT index.php"], "WorkingDir": "/app"},
        {
            "database": DATABASE | {"migrate": ["php", "index.php", "migrate"]},
            "environment": {"PHP_CLI_SERVER_WORKERS": "4"},
        },
    ),
    "java": (
        {"Entrypoint": ["java", "-cp", JDBC, "/app/App.java"], "ExposedPorts": {"8080/tcp": {}}},
        {
            "database": DATABASE
            | {"local_port": True, "migrate": ["java", "-cp", JDBC, "/app/App.java", "migrate"]},
        },
    ),
    "elixir": (
        {"Cmd": ["iex"], "WorkingDir": "/app", "Env": ["LANG=C.UTF-8"]},
        {
            "command": ["elixir", "app.exs"],
            "database": DATABASE | {"local_port": True, "migrate": ["elixir", "app.exs", "migrate"]},
        },
    ),
}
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
AUTOSCALE = {"min": 1, "max": 2, "metric": "request_rate", "per_instance": 5}
BEFORE_SECONDS, AFTER_SECONDS = 15, 60
SCALE_SECONDS = 60


def sources(kind, answer):
    """Return the files of an application that answers GET with this text."""
    return {
        path.name: path.read_text().replace(f'"{kind}"', f'"{answer}"') for path in (APPS / kind).iterdir()
    }


class Store:
    """The images, in the registry; `entries` returns the catalog entries for them."""

    def __init__(self, running, folder):
        self.registry, self.folder, self.base = running, folder, image_base.layer()
        self.digests = {}

    def push(self, kind, answer):
        """Build an image and push it."""
        files = {f"app/{name}": text for name, text in sources(kind, answer).items()}
        place = self.folder / f"{kind}-{answer}"
        digest = images.write(place, [self.base, images.layer(files)], **KINDS[kind][0])
        # One repository, so that the lowest layer is pushed once.
        self.registry.push(place, f"apps:{kind}")
        self.digests[kind] = digest

    def write_folder(self):
        """Write a folder with a Dockerfile that begins with an image of the registry."""
        place = self.folder / BUILT
        place.mkdir()
        (place / "app.rb").write_text(sources("ruby", BUILT)["app.rb"])
        (place / "run").write_text(uuid.uuid4().hex)  # the controller keeps the builds of earlier runs
        base = f"{self.registry.address}/apps@{self.digests['ruby']}"
        (place / "Dockerfile").write_text(DOCKERFILE.format(base=base))

    def entries(self):
        services = {}
        for number, (kind, digest) in enumerate(self.digests.items()):
            services[kind] = {
                "image": f"{self.registry.address}/apps@{digest}",
                "hosts": "app",
                "port": FIRST_PORT + 10 * number,
                "routes": [f"/{kind}/"],
                "strip_prefix": True,
                "health": "tcp",
                **KINDS[kind][1],
            }
        services["php"]["autoscale"] = AUTOSCALE
        services[BUILT] = {
            "image": str(self.folder / BUILT),
            "hosts": "app",
            "port": FIRST_PORT + 10 * len(self.digests),
            "routes": [f"/{BUILT}/"],
            "strip_prefix": True,
            "database": DATABASE | {"migrate": ["ruby", "app.rb", "migrate"]},
        }
        services["ruby-tick"] = {"part_of": "ruby", "command": ["echo", "tick"], "schedule": "*-*-* *:*:00"}
        return json.dumps({"services_override": services})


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
def store(lab, tmp_path_factory, logs, builder):
    """Deploy the images; afterwards the platform is as it was."""
    folder = tmp_path_factory.mktemp("images")
    with registry.on_world(lab, folder) as running:
        made = Store(running, folder)
        for kind in KINDS:
            made.push(kind, answer=kind)
        made.write_folder()
        run = playbook("site.yml", "-e", made.entries(), log=logs / "images-added.log")
        assert run.rc == 0, run.output[-4000:]
        assert "outside of the build sandbox" in run.output
        yield made
    run = playbook("site.yml", log=logs / "images-removed.log")
    assert run.rc == 0, run.output[-4000:]
    for host in APP_HOSTS:
        assert "layer-" not in lab.run(host, ["ls", "/opt/tandem/wheels"]).stdout


def test_a_second_run_changes_nothing(store, logs):
    again = playbook("site.yml", "-e", store.entries(), log=logs / "images-again.log")
    assert again.rc == 0 and not again.hosts_changed, again.changed_tasks()


@pytest.mark.parametrize("kind", [*KINDS, BUILT])
def test_it_serves_and_stores(lab, browser, store, kind):
    for edge in lab.env()["edges"]:
        client = browser(edge)
        assert client.ask("GET", f"/{kind}/").text == kind
        assert int(client.ask("POST", f"/{kind}/").text) > 0
    for host in APP_HOSTS:
        rating = lab.run(host, ["systemd-analyze", "security", "--no-pager", f"{kind}@1"]).stdout.split(
            "level for"
        )[1]
        assert float(rating.split()[1]) <= 2.0, rating


def test_commands_and_timers(lab, store):
    command = json.dumps({"service": "ruby", "command": ["ruby", "-e", "puts RUBY_VERSION, Dir.pwd"]})
    run = playbook("playbooks/run.yml", "-e", store.entries(), "-e", command)
    assert run.rc == 0 and "/app" in run.output, run.output[-4000:]
    deadline = time.monotonic() + 90
    log = ["journalctl", "--namespace=ruby-tick", "--quiet", "-o", "cat", "--grep=^tick$"]
    while not any(lab.run(host, log).stdout for host in APP_HOSTS):
        assert time.monotonic() < deadline
        time.sleep(5)


def test_only_declared_folders_are_writable(lab, store):
    name = uuid.uuid4().hex
    script = f"touch tmp/{name} storage/{name} && ! touch {name}"
    command = json.dumps({"service": "ruby", "command": ["sh", "-c", script]})
    run = playbook("playbooks/run.yml", "-e", store.entries(), "-e", command)
    assert run.rc == 0, run.output[-4000:]
    assert any(name in lab.run(host, ["ls", VOLUME]).stdout for host in APP_HOSTS)


@pytest.mark.parametrize(("verb", "shown"), [("logs", "WEBrick"), ("releases", r"image of .*, \d+ days old")])
def test_logs_and_age_are_shown(store, verb, shown):
    run = playbook("playbooks/service.yml", "-e", store.entries(), "-e", f"service=ruby verb={verb}")
    assert re.search(shown, run.output), run.output[-4000:]


def test_no_request_fails_during_a_restart(browser, store):
    client, statuses = browser(), set()
    with ThreadPoolExecutor() as pool:
        words = ("-e", store.entries(), "-e", "service=ruby verb=restart")
        restart = pool.submit(playbook, "playbooks/service.yml", *words)
        while not restart.done():
            statuses.add(client.ask("POST", "/ruby/").status)
    assert restart.result().rc == 0 and restart.result().hosts_changed, restart.result().output[-4000:]
    assert statuses == {200}


def test_instances_follow_the_load(lab, browser, store):
    client = browser(lab.env()["edges"][0])
    deadline = time.monotonic() + SCALE_SECONDS
    while not any(lab.run(host, ["systemctl", "is-active", "php@2"]).returncode == 0 for host in APP_HOSTS):
        assert time.monotonic() < deadline
        for _ in range(50):
            assert client.ask("GET", "/php/").text == "php"


def test_a_new_release_and_the_way_back(lab, browser, store):
    client = browser(lab.env()["edges"][0])
    for kind in KINDS:
        store.push(kind, answer="newer")
    run = playbook("playbooks/deploy.yml", "-e", store.entries(), "-e", f"service={','.join(KINDS)}")
    assert run.rc == 0, run.output[-4000:]
    for kind in KINDS:
        assert client.ask("GET", f"/{kind}/").text == "newer"
        run = playbook("playbooks/rollback.yml", "-e", store.entries(), "-e", f"service={kind}")
        assert run.rc == 0, run.output[-4000:]
        assert client.ask("GET", f"/{kind}/").text == kind


def test_no_acknowledged_write_is_lost_with_a_host(lab, browser, store):
    stored, stop = {kind: [] for kind in KINDS}, threading.Event()
    lost = primary(lab)
    left = next(edge for edge in lab.env()["edges"] if edge != lab.env()["hosts"][lost]["address"])

    def write(kind):
        client = browser(left)
        while not stop.is_set():
            answer = client.ask("POST", f"/{kind}/")
            if answer.status == 200 and answer.text.isdecimal():
                stored[kind].append(int(answer.text))

    writers = [threading.Thread(target=write, args=(kind,)) for kind in KINDS]
    for writer in writers:
        writer.start()
    try:
        time.sleep(BEFORE_SECONDS)
        lab.kill(lost)
        time.sleep(2)  # for answers that were on their way
        before = {kind: len(numbers) for kind, numbers in stored.items()}
        time.sleep(AFTER_SECONDS)
    finally:
        stop.set()
        for writer in writers:
            writer.join()
        lab.boot(lost)
        lab.wait(lost)
    wait_settled(lab)
    for kind, numbers in stored.items():
        found = {int(number) for number in psql(lab, primary(lab), "select id from notes", kind).split()}
        print(f"{kind}: {len(numbers)} writes acknowledged, {len(numbers) - before[kind]} after the loss")
        assert set(numbers) <= found and len(numbers) > before[kind] > 0
