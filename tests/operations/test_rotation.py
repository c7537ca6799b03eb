"""All passwords and keys are changed under load, while a host is off (docs/runbooks/stolen-controller.md).

examples/events and an API client give the platform each kind of secret that it lacks.
"""

import json
import shlex
import subprocess
import time
import uuid
from functools import partial

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of

from tests.support import logins
from tests.support.cli import tandem
from tests.support.cluster import primary, psql, standby, wait_settled
from tests.support.code_blocks import code_blocks
from tests.support.hosts import of
from tests.support.log_store import LogStore
from tests.support.notes_load import NotesLoad
from tests.support.observers import Observer, observers
from tests.support.playbook import ROOT, Run, play
from tests.support.secrets import SECRETS, generated, secret
from tests.support.steady_requests import steady_requests
from tests.support.tokens import AUDIENCE, ISSUER, Key
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small-observed")

PAGE = "docs/runbooks/stolen-controller.md"
HOSTS = of("edge", "app", "data", "obs", "witness")
CLIENT, SIGNING_KEY = "gateway/clients/partner", "services/signup/jwt_key"
ARRIVES_SECONDS, BOOTS_SECONDS, TOKEN_SECONDS = 90, 420, 7200
COPY = "/var/lib/tandem-secrets/secrets.vault"
CHANGED = {
    *("ca", "gateway", "pgbackrest", "postgres", "rabbitmq"),
    *("recovery-key", "services", "valkey", "victorialogs"),
}
# The examples have no metrics.
DOWN = 'up{on_demand!="true", job!="service"} == 0'
NICE = 10  # the lab's hosts share their cores with the controller


def additions():
    """Return the option that adds the services, their signing key and the API client."""
    services = yaml.safe_load((ROOT / "examples/events/services.yml").read_text())["services"]
    for service in services.values():
        service["app"] = "examples/events"
    services["welcome"]["valkey"] = True
    services["signup"]["secrets"] = [
        {"name": "jwt_key", "kind": "ec-p256"},
        {"name": "jwt_public", "public_of": "signup/jwt_key"},
    ]
    gateway = {
        "tokens": {"keys_of": "signup/jwt_key", "issuer": ISSUER, "audience": AUDIENCE},
        "clients": {"partner": {"requests": 5000, "per": 10}},
    }
    return f"--extra-vars={json.dumps({'services_override': services, 'platform_gateway': gateway})}"


def rotate(log, *arguments):
    """Run the command, and return its output."""
    return tandem("secrets", "rotate", *arguments, additions(), log=log, nice=NICE).text


def keys_of_callers():
    """The present key of the API client, and a token of the present signing key."""
    return secret(CLIENT), Key.of(secret(SIGNING_KEY).encode()).token(exp=int(time.time()) + TOKEN_SECONDS)


@pytest.fixture(scope="module")
def before(lab, logs):
    """The secrets, the recovery key and a certificate that a thief has."""
    play("site.yml", additions(), log=logs / "additions.log")
    wait_settled(lab)
    return {
        "time": time.time(),
        "key": key_of(SECRETS),
        "ca": (SECRETS / "ca/ca.pem").read_text(),
        "callers": keys_of_callers(),
        "secrets": generated(SECRETS),
        "certificate": logins.edge_certificate(lab),
    }


def test_the_ssh_key_is_removed(lab, tmp_path):
    env, key = lab.env(), tmp_path / "key"
    user = env["ssh"]["user"]
    subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", key], check=True)
    documented = code_blocks(PAGE, "What to do")[0]
    kind, public, *_ = key.with_suffix(".pub").read_text().split()
    addition = f"tandem ssh platform sh -c '(echo; echo {kind} {public}) >> ~{user}/.ssh/authorized_keys'"
    removal = documented.replace("USER", user).replace("KEY", public)
    for command, accepted in ((addition, True), (removal, False)):
        _, verb, *words = shlex.split(command)
        tandem(verb, *words)
        for host in HOSTS:
            login = ["ssh", "-i", key, *env["ssh"]["options"], f"{user}@{env['hosts'][host]['address']}"]
            assert (subprocess.run([*login, "true"], capture_output=True).returncode == 0) == accepted, host


def test_all_are_changed_while_a_host_is_off(lab, logs, before):
    """Clients verify the edge's certificate, and use the old keys. Each member that signs up is an event."""
    host, leading = standby(lab), primary(lab)
    lab.kill(host)
    wait(lambda: not psql(lab, leading, "show synchronous_standby_names"), 90, "the primary to commit alone")
    # The first step changes only the secret store. From then on, clients can trust both CAs.
    play("playbooks/rotate.yml", additions(), "-e", "rotate=all begin=true", log=logs / "begin.log")
    both = (SECRETS / "ca/trusted.pem").read_text()
    assert before["ca"] in both
    edges = [edge for edge in lab.env()["edges"] if edge != lab.env()["hosts"][host]["address"]]
    requests, (key, token) = partial(steady_requests, lab, addresses=edges, ca=both), before["callers"]
    with (
        NotesLoad(lab, addresses=edges, pause=0.5) as load,
        requests("/signup/", 1, "-H", f"X-API-Key: {key}", "--json", '{"name": "Ann"}') as signups,
        requests("/nothing", 1, "-H", f"Authorization: Bearer {token}") as reads,
    ):
        assert f"{host} did not respond" in rotate(logs / "host-off.log", "--all")
        lab.boot(host)
        # It has only the old values, and works with them before any deployment.
        wait_settled(lab, 300)
        wait(lambda: not Observer(lab, leading)(DOWN), BOOTS_SECONDS, "all exporters")
        for node in of("data"):
            refused = ["journalctl", "-qbu", "tandem-postgres", "--grep=password authentication failed"]
            assert lab.run(node, refused).stdout == ""
        rotate(logs / "all-hosts.log", "--all")
        wait_settled(lab)
    print(f"{len(load.notes)} notes, statuses of signups {dict(signups)}, of reads {dict(reads)}")
    assert load.lost_or_doubled() == []
    assert load.failed == []
    assert (set(signups), set(reads)) == ({201}, {404})
    members = psql(lab, primary(lab), "select count(*) from member", "signup")
    assert int(members) >= signups[201]
    greetings = partial(psql, lab, primary(lab), "select count(*) from greeting", "welcome")
    wait(lambda: greetings() == members, ARRIVES_SECONDS, f"one greeting for each of {members} members")


def test_servers_accept_only_the_new_values(lab, before):
    old = (before["secrets"], before["certificate"], False)
    new = (generated(SECRETS), logins.edge_certificate(lab), True)
    for secrets, certificate, accepted in (old, new):
        found = logins.of_service(lab, secrets)
        found["load balancer"] = logins.to_load_balancer(lab, certificate)
        for host in of("obs"):
            found[f"log store of {host}"] = logins.to_log_store(lab, host, secrets[f"victorialogs/{host}"])
        assert found == dict.fromkeys(found, accepted)


def test_metrics_and_logs_still_arrive(lab):
    mark = uuid.uuid4().hex
    for host in HOSTS:
        lab.run(host, ["logger", mark], check=True)

    def arrived(observer):
        hosts = LogStore(lab, observer.host).query(f"{mark} | uniq by (_HOSTNAME)")
        return len(hosts) == len(HOSTS) and not observer(DOWN)

    wait(lambda: all(map(arrived, observers(lab))), ARRIVES_SECONDS, "metrics and logs of all hosts")


def test_the_old_values_are_useless(lab, logs, before, browser, monkeypatch):
    def answers():
        ask = partial(browser().ask, "GET", "/nothing")
        return [
            (ask(X_API_Key=key).status, ask(Authorization=f"Bearer {token}").status)
            for key, token in (before["callers"], keys_of_callers())
        ]

    assert answers() == [(404, 404), (404, 404)]
    with monkeypatch.context() as patch:
        patch.setenv("ANSIBLE_STDOUT_CALLBACK", "default")
        shown = rotate(logs / "revoke.log", "--revoke", "api-clients", "signing-keys")
    deployment, step, _ = shown.partition("PLAY [Do the next step]")
    assert step and Run(0, 0, deployment, {}).changed_tasks() == [], "the platform was not converged"
    assert answers() == [(401, 401), (404, 404)]
    after = generated(SECRETS)
    changed = [name for name, at in json.loads(secret("rotation/dates")).items() if at > before["time"]]
    assert {name.partition("/")[0] for name in changed} >= CHANGED
    assert [name for name in changed if name in after and after[name] == before["secrets"].get(name)] == []
    assert [name for name in after if name.endswith((".next", ".previous"))] == []
    for host in HOSTS:
        copy = lab.run(host, ["cat", COPY]).stdout
        assert archive.decrypt(copy, before["key"]) is None, host
        assert archive.decrypt(copy, key_of(SECRETS)) is not None, host
    roles = psql(lab, standby(lab), "select count(*) from pg_roles where rolname like '%.next'")
    assert roles == "0"
    listed = rotate(logs / "list.log")
    assert "still valid" not in listed
    assert "databases: 0 days old" in listed
