"""A static site, and WebSockets, event streams and uploads through both ingresses, over reloads and deployments.

Connections must outlast a reload by more than a minute. Other tests run meanwhile.
"""

import shutil
import time
from contextlib import ExitStack, contextmanager

import pytest

from tests.support.chatters import Chatters
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.overrides import Overrides
from tests.support.playbook import ROOT
from tests.support.repeated import repeated
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

APPS = ROOT / "tests/e2e/apps"
NAME, ASSET = "docs.tandem.test", "/app.3f2a9c1b.js"
CHAT_PORTS = {"nginx": 5120, "haproxy": 5130}
PEOPLE = 20  # more than an instance may have requests at a time
UPLOAD_MB = 200
RELOADED_SECONDS = 70


def chat_entries(version):
    """Return the entries of a chat for each ingress, at the route /INGRESS/."""
    return {
        f"chat-{ingress}": {
            "app": str(APPS / "chat"),
            "hosts": "app",
            "command": ["chat"],
            "port": port,
            "routes": [f"/{ingress}/"],
            "ingress": ingress,
            "environment": {"VERSION": version},
            "requests": {"max_size": f"{UPLOAD_MB}M"},
        }
        for ingress, port in CHAT_PORTS.items()
    }


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """A copy of the site, which the tests change."""
    return shutil.copytree(APPS / "site", tmp_path_factory.mktemp("site") / "site")


@pytest.fixture(scope="module")
def platform(site, logs):
    return Overrides(logs, {"docs": {"app": str(site), "static": True, "hostnames": [NAME], "routes": ["/"]}})


@pytest.fixture
def readers(lab, browser):
    """A client of the site for each edge."""
    clients = [browser(edge) for edge in lab.env()["edges"]]
    for client in clients:
        client.name = NAME
    return clients


class Chats:
    """The chats at the first edge."""

    def __init__(self, lab, name):
        edge = next(host for item in lab.inventories() for host in item.hosts if host.ingress_address)
        self.lab, self.name = lab, name
        self.addresses = {"nginx": str(edge.address), "haproxy": str(edge.ingress_address)}

    def curl(self, ingress, path, *options):
        """Start curl on `world`."""
        command = [
            "curl",
            "-sSk",
            "--max-time",
            "170",
            "--resolve",
            f"{self.name}:443:{self.addresses[ingress]}",
        ]
        return self.lab.popen("world", [*command, *options, f"https://{self.name}/{ingress}/{path}"])

    def wait_for_people(self):
        def connections(port):
            command = f"ss -Htn state established sport = :{port}"
            return sum(len(self.lab.run(host, command).stdout.splitlines()) for host in APP_HOSTS)

        wait(lambda: min(map(connections, CHAT_PORTS.values())) >= PEOPLE, 30, "the people's connections")

    @contextmanager
    def people(self):
        """Let people talk; yield them by ingress."""
        with ExitStack() as stack:
            groups = {
                ingress: stack.enter_context(
                    Chatters(self.lab, address, self.name, f"/{ingress}/socket", PEOPLE)
                )
                for ingress, address in self.addresses.items()
            }
            self.wait_for_people()
            yield groups
        for ingress, group in groups.items():
            print(f"{ingress}: {group.talk.line()}")


@pytest.fixture(scope="module")
def chats(lab, public_name):
    return Chats(lab, public_name)


@pytest.fixture(scope="module")
def reloaded(lab, chats):
    """Open WebSockets and event streams, and reload all proxies. The function returns people and streams at the end."""
    with ExitStack() as stack:
        streams = [chats.curl(ingress, "events", "-H", "Accept: text/event-stream") for ingress in CHAT_PORTS]
        people = stack.enter_context(chats.people())
        for host in EDGES:
            lab.run(host, "systemctl reload haproxy && systemctl reload nginx", check=True)
        end = time.monotonic() + RELOADED_SECONDS

        def finish():
            time.sleep(max(0, end - time.monotonic()))
            stack.close()
            return people, [stream.communicate(timeout=60)[0] for stream in streams]

        yield finish


def test_a_new_site_needs_a_deployment_of_the_platform(platform):
    early = platform.attempt("deploy", service="docs")
    assert early.rc != 0 and "new on this edge" in early.output, early.output[-4000:]
    platform.services |= chat_entries("one")
    platform.run("site")


def test_a_second_run_changes_nothing(platform, reloaded):
    platform.check_unchanged()


def test_every_edge_serves_the_site(readers):
    for client in readers:
        assert "Start" in client.ask("GET", "/").text
        assert client.ask("GET", "/guide").headers["location"] == f"https://{NAME}/guide/"
        missing = client.ask("GET", "/nothing")
        assert missing.status == 404 and "Missing" in missing.text


def test_a_new_release_replaces_the_site_without_a_failed_request(readers, site, platform):
    """Deleted pages disappear, and scripts stay for open pages."""
    (site / "index.html").write_text("<!doctype html><title>Site</title><p>Second</p>\n")
    (site / "guide/index.html").unlink()
    (site / ASSET[1:]).unlink()
    with repeated(lambda path: readers[0].ask("GET", path).status, ["/"]) as statuses:
        platform.run("deploy", service="docs")
    assert set(statuses["/"]) == {200}
    for client in readers:
        assert "Second" in client.ask("GET", "/").text
        assert client.ask("GET", "/guide/").status == 404
        assert client.ask("GET", ASSET).status == 200


def test_commands_for_processes_name_the_fix(platform):
    assert "Static sites, which have no instances: docs" in platform.run("service", verb="ps").output
    for name, given in (("service", {"verb": "restart"}), ("rollback", {}), ("run", {"command": "ls"})):
        run = platform.attempt(name, service="docs", **given)
        assert run.rc != 0 and "docs is a static site" in run.output, run.output[-4000:]


@pytest.mark.parametrize("ingress", CHAT_PORTS)
def test_a_large_upload(lab, chats, ingress):
    lab.run("world", ["truncate", f"--size={UPLOAD_MB}M", "/tmp/upload"], check=True)
    text, errors = chats.curl(ingress, "upload", "--data-binary", "@/tmp/upload").communicate()
    assert text == str(UPLOAD_MB * 1024**2), errors


def test_reloads_interrupt_no_websocket_and_no_stream_with_a_pause(reloaded):
    people, streams = reloaded()
    for group in people.values():
        assert group.talk.heard == group.talk.said > 0 and not group.talk.ended
    assert [text.count("data: event") for text in streams] == [2, 2]


def test_a_deployment_says_goodbye_and_does_not_wait(chats, platform):
    platform.services = chat_entries("two")  # without the site
    with chats.people() as people:
        platform.run("site")
        chats.wait_for_people()
    for group in people.values():
        assert set(group.talk.ended) == {"goodbye"}
        assert group.talk.longest < 10


def test_the_removed_site_has_left_nothing(lab, readers):
    for client in readers:
        assert client.ask("GET", "/").status != 200
    for host in EDGES:
        left = lab.run(host, ["ls", "/var/lib/tandem/sites", "/var/lib/tandem/static-sets"]).stdout
        assert "docs" not in left
