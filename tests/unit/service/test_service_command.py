"""The unit that runs a service's command by hand, and who is asked for dead letters."""

from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.filter.dead_letter_hosts import dead_letter_hosts
from ansible_collections.tandem.platform.plugins.module_utils.services.command import (
    terminal_words,
    unit_text,
)
from jinja2 import Environment, FileSystemLoader, StrictUndefined

from tests.support.service_views import inputs

RELEASE = "/opt/tandem/services/orders/releases/abc123"

TEMPLATES = Path(__file__).parents[3] / "roles/service/templates"


@pytest.fixture
def own():
    """The service's unit for commands, rendered as on a deployment."""
    release = {"service": "orders", "id": "abc123", "scripts": {"orders": "orders.cli:main"}}
    described = inputs(release, {"broker_password": "x"}, wsgi=None, command=["orders", "consume"])
    environment = Environment(
        loader=FileSystemLoader(TEMPLATES), trim_blocks=True, undefined=StrictUndefined, autoescape=False
    )
    template = environment.get_template("command.unit.j2")
    return template.render(described.context(revision="abc"), ansible_managed="")


def lines(own: str, words: list[str]) -> list[str]:
    return unit_text("users", own, words, Path("/run/here"), 60).splitlines()


def test_it_has_the_services_user_credentials_and_sandbox(own):
    text = lines(own, ["orders", "dead-letters", "list"])
    for kept in (
        "User=svc-users",
        "LoadCredential=broker_password:/etc/tandem/services/users/revisions/abc/credentials/broker_password",
        "ProtectSystem=strict",
        "EnvironmentFile=/etc/tandem/services/users/revisions/abc/environment",
        f"Environment=PYTHONPATH={RELEASE}/site INSTANCE=0",
    ):
        assert kept in text
    assert f"ExecStart={RELEASE}/bin/orders dead-letters list" in text


def test_it_runs_once_and_is_not_installed(own):
    text = lines(own, ["orders", "dead-letters", "list"])
    assert [line for line in text if line.startswith("Type=")] == ["Type=oneshot"]
    assert not [line for line in text if line.startswith(("Restart", "RuntimeDirectory", "[Install]"))]
    assert not [line for line in text if "instance-%i" in line]


def test_a_terminal_gets_the_same_user_and_sandbox(own):
    words = terminal_words(own, ["orders", "shell", "$HOME %n"])
    assert words[0] == "systemd-run" and words[-4:] == ["--", f"{RELEASE}/bin/orders", "shell", "$HOME %n"]
    given = {word.removeprefix("--property=") for word in words if word.startswith("--property=")}
    settings = own.partition("[Service]")[2].splitlines()
    assert given == {
        line for line in settings if "=" in line and not line.startswith(("#", "Type", "ExecStart"))
    }
    assert "User=svc-users" in given


def test_nothing_in_arguments_is_expanded(own):
    start = next(
        line for line in lines(own, ["orders", 'a "b" $HOME %n \\']) if line.startswith("ExecStart=")
    )
    assert start == rf'ExecStart={RELEASE}/bin/orders "a \"b\" $$HOME %%n \\"'


@pytest.mark.parametrize(
    ("first", "written"),
    [("x\nUser=other", r"x\nUser=other"), ("x\0User=other", r"x\x00User=other"), ("a b ; %n", "a b ; %%n")],
)
def test_the_first_word_stays_one_word(own, first, written):
    added = set(lines(own, [first, ";"])) - set(lines(own, ["orders"]))
    assert added == {f'ExecStart="{RELEASE}/bin/{written}" ";"'}
    assert terminal_words(own, [first])[-2:] == ["--", f"{RELEASE}/bin/{first}"]


def platform():
    runs = {
        "msk-app1": ["a", "a-events"],
        "msk-app2": ["a-events", "a-sites"],
        "spb-app1": ["a-events", "a-sites"],
    }
    consumes = {"a-events": {"x": {"per": "platform"}}, "a-sites": {"x": {"per": "site"}}}
    return {
        "services": {
            name: {"consumes": consumes.get(name, {}), "part_of": None if name == "a" else "a"}
            for name in ("a", "a-events", "a-sites")
        },
        "hosts": {host: {"site": host.split("-")[0]} for host in runs},
        "views": {host: {"services": [{"name": name} for name in names]} for host, names in runs.items()},
    }


def test_one_host_is_asked_for_a_consumer_and_one_of_each_site_for_queues_of_sites():
    hosts = ["msk-app1", "msk-app2", "spb-app1"]
    assert dead_letter_hosts(platform(), "a", hosts) == {
        "msk-app1": ["a-events"],
        "msk-app2": ["a-sites"],
        "spb-app1": ["a-sites"],
    }
    assert dead_letter_hosts(platform(), "a-events", hosts[1:]) == {"msk-app2": ["a-events"]}
    assert dead_letter_hosts(platform(), "b", hosts) == {}


def test_what_a_change_says_goes_to_the_services_log(own):
    text = unit_text("users", own, ["orders", "x"], None, 60)
    assert "Standard" not in text
    assert "SyslogIdentifier=users-command" in text
