"""A chat over WebSockets, event streams and uploads through both ingresses, over reloads and deployments."""

import json
import time
from contextlib import ExitStack

import pytest

from tests.support.chatters import Chatters
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

PEOPLE = 20  # more than an instance may have requests at a time
UPLOAD_MB = 200


def entries(version):
    """Return the catalog entries of the chat for both ingresses."""
    shared = {
        "app": str(ROOT / "tests/e2e/apps/chat"),
        "hosts": "app",
        "command": ["chat"],
        "environment": {"VERSION": version},
        "requests": {"max_size": f"{UPLOAD_MB}M"},
    }
    services = {
        "chat": {**shared, "port": 5120, "routes": ["/chat/"]},
        "talk": {**shared, "port": 5130, "routes": ["/talk/"], "ingress": "haproxy"},
    }
    return json.dumps({"services_override": services})


@pytest.fixture(scope="module")
def chats(lab, logs):
    """Deploy the chat; return address and path for each ingress of the first edge."""
    run = playbook("site.yml", "-e", entries("one"), log=logs / "chat-added.log")
    assert run.rc == 0, run.output[-4000:]
    edge = next(host for item in lab.inventories() for host in item.hosts if host.ingress_address)
    yield {"nginx": (str(edge.address), "/chat/"), "haproxy": (str(edge.ingress_address), "/talk/")}
    run = playbook("site.yml", log=logs / "chat-removed.log")
    assert run.rc == 0, run.output[-4000:]


@pytest.fixture
def people(lab, public_name, chats):
    """Start people who talk at both ingresses; the context returns them by ingress."""

    def start(stack):
        return {
            ingress: stack.enter_context(Chatters(lab, address, public_name, f"{path}socket", PEOPLE))
            for ingress, (address, path) in chats.items()
        }

    return start


def test_reloads_interrupt_nobody(lab, people):
    hosts = [host for item in lab.inventories() for host in item.hosts if {"edge", "app"} & set(host.classes)]
    with ExitStack() as stack:
        chatters = people(stack)
        time.sleep(5)
        for host in hosts:
            lab.run(
                host.name, "systemctl reload haproxy; systemctl is-active nginx && systemctl reload nginx"
            )
        time.sleep(75)  # old processes ended after a minute
    for ingress, group in chatters.items():
        print(f"{ingress}, reloads: {group.talk.line()}")
        assert group.talk.heard == group.talk.said > 0 and not group.talk.ended


def test_a_deployment_says_goodbye_and_does_not_wait(people, logs):
    with ExitStack() as stack:
        chatters = people(stack)
        time.sleep(5)
        run = playbook("site.yml", "-e", entries("two"), log=logs / "chat-changed.log")
        assert run.rc == 0, run.output[-4000:]
        time.sleep(5)
    print(f"deployment: {run.seconds:.0f} s")
    for ingress, group in chatters.items():
        print(f"{ingress}, deployment: {group.talk.line()}")
        assert set(group.talk.ended) == {"goodbye"}
        assert group.talk.longest < 10


def ask(lab, name, chat, path, *options):
    """Return what curl prints on `world`."""
    address, route = chat
    resolve = ["--resolve", f"{name}:443:{address}"]
    command = ["curl", "-sSk", "--max-time", "170", *resolve, *options, f"https://{name}{route}{path}"]
    return lab.run("world", command, timeout=180).stdout


@pytest.mark.parametrize("ingress", ["nginx", "haproxy"])
def test_a_stream_with_a_pause(lab, public_name, chats, ingress):
    text = ask(lab, public_name, chats[ingress], "events", "-H", "Accept: text/event-stream")
    assert text.count("data: event") == 2


@pytest.mark.parametrize("ingress", ["nginx", "haproxy"])
def test_a_large_upload(lab, public_name, chats, ingress):
    lab.run("world", ["truncate", f"--size={UPLOAD_MB}M", "/tmp/upload"], check=True)
    text = ask(lab, public_name, chats[ingress], "upload", "--data-binary", "@/tmp/upload")
    assert text == str(UPLOAD_MB * 1024**2)
    lab.run("world", ["rm", "/tmp/upload"])
