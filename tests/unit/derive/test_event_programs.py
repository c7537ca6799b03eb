"""Services with events whose project can't send or receive them."""

import pytest

from .conftest import PROJECT, ROOT

CLIENT = "pika==1.4 \\\n    --hash=sha256:0\n"


@pytest.fixture
def notes(shop):
    """The official Flask example, which publishes an event that others consume."""
    shop.services["notes"] = {
        "app": "examples/flask",
        "hosts": "app",
        "port": 5200,
        "routes": ["/notes/"],
        "wsgi": "notes:app",
        "database": {"migrate": ["notes-migrate"]},
        "publishes": ["note.added"],
    }
    shop.services["notifications"]["consumes"].append("note.added")
    for service in shop.services.values():
        service.pop("volumes", None)  # they have a notice of their own
    folder = ROOT / "examples/flask"
    shop.files[f"{PROJECT}/examples/flask"] = None
    for path in folder.iterdir():
        if path.is_file():
            shop.files[f"{PROJECT}/examples/flask/{path.name}"] = path.read_text()
    return shop


def test_a_project_without_a_relay_is_refused_with_the_fix(notes):
    (problem,) = notes.problems
    assert problem.where == "services.notes.publishes"
    assert '["note.added"]' in problem.what and "examples/flask/requirements.lock" in problem.what
    assert "tandem-common" in problem.fix and "notes-relay" in problem.fix


def test_it_is_accepted_with_a_client_of_rabbitmq(notes):
    notes.files[f"{PROJECT}/examples/flask/requirements.lock"] += CLIENT
    assert notes.problems == []
    relay = notes.platform_views["views"]["msk-app1"]["services"]
    assert ["notes", "relay"] in [view["command"] for view in relay]


def test_an_entry_of_ones_own_is_accepted(notes):
    """Its program may be any."""
    notes.services["notes-relay"] = {"part_of": "notes", "command": ["/usr/bin/my-relay"]}
    assert notes.problems == []


def test_a_deployed_service_is_only_noticed(notes):
    """Its other processes work."""
    notes.files["/inventory/secrets/services/notes/broker_password_1"] = "secret"
    (notice,) = notes.platform_views["notices"]
    assert notice.startswith("services.notes.publishes: ") and "notes-relay" in notice


def test_a_consumer_without_a_client_is_noticed(notes):
    del notes.services["notes"]["publishes"]
    notes.services["notifications"]["consumes"].remove("note.added")
    notes.services["notes-events"] = {
        "part_of": "notes",
        "command": ["notes-consume"],
        "consumes": ["user.registered"],
    }
    (notice,) = notes.platform_views["notices"]
    assert notice.startswith("services.notes-events.consumes: ")
    notes.services["notes-events"]["command"] = ["/usr/bin/consume"]  # of the host
    assert notes.platform_views["notices"] == []
    notes.services["notes-events"]["command"] = ["notes-consume"]
    notes.files[f"{PROJECT}/examples/flask/requirements.lock"] += CLIENT
    assert notes.platform_views["notices"] == []


@pytest.mark.parametrize("package", ["amqplib", "rhea"])
def test_a_project_for_node_needs_a_client_too(notes, package):
    notes.files |= {
        f"{PROJECT}/node": None,
        f"{PROJECT}/node/package.json": "{}",
        f"{PROJECT}/node/package-lock.json": '{"packages": {}}',
    }
    entry = notes.services["notes"]
    del entry["wsgi"]
    entry |= {"app": "node", "command": ["/usr/bin/node", "server.js"], "jit": True, "database": {}}
    assert [problem.where for problem in notes.problems] == ["services.notes.publishes"]
    lock = f'{{"packages": {{"node_modules/{package}": {{}}}}}}'
    notes.files[f"{PROJECT}/node/package-lock.json"] = lock
    assert notes.problems == []
