"""All passwords and keys are changed under load, while a host is off (docs/runbooks/stolen-controller.md)."""

import json
import os
import shlex
import subprocess
import sys
import time
import uuid
from functools import partial

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import archive
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of

from tests.support import logins
from tests.support.cluster import primary, psql, standby, wait_settled
from tests.support.code_blocks import code_blocks
from tests.support.hosts import of
from tests.support.load import Load
from tests.support.log_store import LogStore
from tests.support.observers import Observer, observers
from tests.support.playbook import INVENTORY, ROOT, observed, playbook
from tests.support.secrets import SECRETS, generated, secret
from tests.support.tokens import Key

pytestmark = pytest.mark.full

PAGE = "docs/runbooks/stolen-controller.md"
HOSTS = of("edge", "app", "data", "obs", "witness")
CLIENT, UNCACHED = "gateway/clients/partner-b", "/users/.well-known/jwks.json"
SIGNING_KEY = "services/users/jwt_key"
ARRIVES_SECONDS, BOOTS_SECONDS = 90, 420
COPY = "/var/lib/tandem-secrets/secrets.vault"
CHANGED = {"ca", "gateway", "pgbackrest", "postgres", "rabbitmq", "recovery-key", "services", "valkey"}


def rotate(log, *arguments):
    """Run the command, and return its output.

    The lab's machines share their cores. So the controller yields to the hosts, and works on few of them at once.
    """
    tandem = ["nice", "-n10", sys.executable, "-m", "tandem_cli"]
    command = [*tandem, "secrets", "rotate", f"--inventory={INVENTORY}", *arguments]
    env = {**os.environ, "ANSIBLE_FORKS": "3"}
    started = time.monotonic()
    with log.open("w+") as output:
        done = subprocess.run(
            command, cwd=ROOT, env=env, stdout=output, stderr=subprocess.STDOUT, check=False
        )
    text = log.read_text()
    print(f"rotate {' '.join(arguments)}: {time.monotonic() - started:.0f} s")
    assert done.returncode == 0, text[-4000:]
    return text


def load(lab, log, ca, off):
    """Load on the edges that are on, from clients that trust these CAs.

    Few orders: one a second overloads two slow cores while all instances restart, and the shop then answers 503.
    """
    made = Load(lab, log, seconds=7200, orders=0.3, reads=3, users=3, patience=15)
    made.settings["ca"] = ca
    made.settings["addresses"] = [edge for edge in made.settings["addresses"] if edge != off]
    return made


def wait_alone(lab, timeout=90):
    """Wait until the primary no longer waits for the standby, which is off."""
    deadline = time.monotonic() + timeout
    while psql(lab, primary(lab), "show synchronous_standby_names"):
        assert time.monotonic() < deadline
        time.sleep(1)


def wait_for_targets(observer, deadline):
    """Wait until Prometheus reaches all instances and exporters. `deadline`: of `time.monotonic`."""
    while down := observer('up{on_demand!="true"} == 0'):
        assert time.monotonic() < deadline, down
        time.sleep(5)


def keys_of_callers():
    """The present key of an API client, and the one that signs tokens."""
    return secret(CLIENT), Key.of(secret(SIGNING_KEY).encode())


@pytest.fixture(scope="module")
def before(lab, logs):
    """The secrets, the recovery key and a certificate that a thief has. Nobody has revoked the keys before those."""
    earlier = keys_of_callers()
    rotate(logs / "rotate-0.log", CLIENT, SIGNING_KEY)
    return {
        "time": time.time(),
        "callers": [earlier, keys_of_callers()],
        "secrets": generated(SECRETS),
        "key": key_of(SECRETS),
        "ca": (SECRETS / "ca/ca.pem").read_text(),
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
        tandem = [sys.executable, "-m", "tandem_cli", verb, f"--inventory={INVENTORY}"]
        subprocess.run([*tandem, *words], cwd=ROOT, check=True, stdin=subprocess.DEVNULL)
        for host in HOSTS:
            login = ["ssh", "-i", key, *env["ssh"]["options"], f"{user}@{env['hosts'][host]['address']}"]
            assert (subprocess.run([*login, "true"], capture_output=True).returncode == 0) == accepted, host


def test_all_are_changed_while_a_host_is_off(lab, logs, before):
    host = standby(lab)
    address = lab.env()["hosts"][host]["address"]
    lab.kill(host)
    wait_alone(lab)
    # The first step changes only the secret store. From then on, clients can trust both CAs.
    run = playbook("playbooks/rotate.yml", "-e", "rotate=all", "-e", "begin=true", log=logs / "rotate-1.log")
    assert run.rc == 0, run.output[-4000:]
    both = (SECRETS / "ca/trusted.pem").read_text()
    assert before["ca"] in both
    with load(lab, logs / "rotate-load.log", both, address) as made:
        assert f"{host} did not respond" in rotate(logs / "rotate-2.log", "--all")
        lab.boot(host)
        # It has only the old values, and works with them before any deployment.
        wait_settled(lab, 300)
        if observed():
            wait_for_targets(Observer(lab, primary(lab)), time.monotonic() + BOOTS_SECONDS)
        for node in of("data"):
            refused = ["journalctl", "-qbu", "tandem-postgres", "--grep=password authentication failed"]
            assert lab.run(node, refused).stdout == ""
        rotate(logs / "rotate-3.log", "--all")
        wait_settled(lab)
        made.stop()
    print(made.summary())
    assert made.lost_or_doubled() == []
    assert made.ledger.failures() == []


def test_servers_accept_only_the_new_values(lab, before):
    old = (before["secrets"], before["certificate"], False)
    new = (generated(SECRETS), logins.edge_certificate(lab), True)
    for secrets, certificate, accepted in (old, new):
        found = logins.of_service(lab, secrets)
        found["load balancer"] = logins.to_load_balancer(lab, certificate)
        for host in of("obs") if observed() else ():
            found[f"log store of {host}"] = logins.to_log_store(lab, host, secrets[f"victorialogs/{host}"])
        assert found == dict.fromkeys(found, accepted)


def test_metrics_and_logs_still_arrive(lab):
    if not observed():
        pytest.skip("the lab has no metrics and logs")
    mark = uuid.uuid4().hex
    for host in HOSTS:
        lab.run(host, ["logger", mark], check=True)
    deadline = time.monotonic() + ARRIVES_SECONDS
    for observer in observers(lab):
        wait_for_targets(observer, deadline)
        while len(entries := LogStore(lab, observer.host).query(f"{mark} | uniq by (_HOSTNAME)")) < len(
            HOSTS
        ):
            assert time.monotonic() < deadline, entries
            time.sleep(5)


def test_the_old_values_are_useless(lab, logs, before, browser):
    def answers():
        ask = partial(browser().ask, "GET", UNCACHED)
        return [
            (ask(X_API_Key=key).status, ask(Authorization=f"Bearer {signing.token()}").status)
            for key, signing in [*before["callers"], keys_of_callers()]
        ]

    assert answers() == [(200, 200), (200, 200), (200, 200)]
    rotate(logs / "rotate-4.log", "--revoke", "api-clients", "signing-keys")
    assert answers() == [(401, 401), (401, 401), (200, 200)]
    after = generated(SECRETS)
    # Former services of the lab have left secrets, which nobody accepts any more.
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


def test_the_platform_is_converged(lab, logs):
    run = playbook("site.yml", log=logs / "rotate-5.log")
    assert run.rc == 0, run.output[-4000:]
    assert not run.hosts_changed, run.changed_tasks()
    listed = rotate(logs / "rotate-6.log")
    assert "still valid" not in listed
    assert "databases: 0 days old" in listed
