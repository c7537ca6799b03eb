"""Log in to the lab's servers with given passwords and keys, from hosts that may connect to them."""

from __future__ import annotations

import json
from collections.abc import Mapping

from lab import Lab
from tests.support import log_store
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.instances import processes

INSTANCE = "welcome@1"
"""Of examples/events, with `valkey: true`: it may use Postgres, Valkey and RabbitMQ."""
SECRETS = {
    "postgres": "postgres/welcome",
    "valkey": "services/welcome/valkey_password",
    "rabbitmq": "services/welcome/broker_password_1",
}
BUNDLE, CA = "/etc/tandem/tls/haproxy/bundle.pem", "/etc/tandem/tls/ca.pem"
BALANCER_PORT = 7443
CURL_REFUSED = (35, 55, 56)
"""Exit codes of curl for a TLS alert, which arrives during or after the handshake."""
# With the variables and libraries of a process. Every error but a refused password ends it.
PROGRAM = r"""
import json, socket, ssl, sys
passwords = json.load(sys.stdin)
env = dict(item.split("=", 1) for item in open(f"/proc/{sys.argv[1]}/environ").read().split("\0") if item)
sys.path.insert(0, env["PYTHONPATH"])
import pika, psycopg2

def postgres(password):
    try:
        psycopg2.connect(env["DATABASE_DSN"], password=password).close()
    except psycopg2.OperationalError as error:
        assert "password authentication failed" in str(error), error
        return False
    return True

def cache(password):
    host, context = env["VALKEY_HOST"], ssl.create_default_context(cafile=env["VALKEY_CA"])
    opened = socket.create_connection((host, int(env["VALKEY_PORT"])), timeout=10)
    with context.wrap_socket(opened, server_hostname=host) as connection:
        connection.sendall(f"AUTH {env['VALKEY_USER']} {password}\r\n".encode())
        answer = connection.recv(1000)
    assert answer.startswith((b"+OK", b"-WRONGPASS")), answer
    return answer.startswith(b"+OK")

def broker(password):
    host, port = env["BROKER_HOSTS"].split(",")[0].split(":")
    tls = pika.SSLOptions(ssl.create_default_context(cafile=env["BROKER_CA"]), host)
    login = pika.PlainCredentials(env["BROKER_USER"], password)
    where = pika.ConnectionParameters(host, int(port), env["BROKER_VHOST"], login, ssl_options=tls)
    try:
        pika.BlockingConnection(where).close()
    except pika.exceptions.ProbableAuthenticationError:
        return False
    return True

logins = {"postgres": postgres, "valkey": cache, "rabbitmq": broker}
print(json.dumps({name: logins[name](password) for name, password in passwords.items()}))
"""


def of_service(lab: Lab, secrets: Mapping[str, str]) -> dict[str, bool]:
    """Return whether Postgres, Valkey and RabbitMQ accept a service's passwords among these secrets."""
    host = APP_HOSTS[0]
    passwords = {server: secrets[name] for server, name in SECRETS.items()}
    command = ["python3", "-c", PROGRAM, str(processes(lab, host)[INSTANCE])]
    done = lab.run(host, command, input=json.dumps(passwords))
    assert done.returncode == 0, done.stderr
    return dict(json.loads(done.stdout))


def to_log_store(lab: Lab, host: str, password: str) -> bool:
    """Return whether the log store of a host accepts a password."""
    url = f"https://{host}:{log_store.PORT}/select/logsql/query?query=*&limit=1"
    curl = ["curl", "-sS", "--config", "-", "--cacert", CA, "-o", "/dev/null", "-w", "%{http_code}", url]
    status = lab.run(host, curl, input=f"user = operator:{password}", check=True).stdout
    assert status in ("200", "401"), status
    return status == "200"


def edge_certificate(lab: Lab) -> str:
    """Return the certificate and key with which the first edge connects to load balancers."""
    return lab.run(EDGES[0], ["cat", BUNDLE], check=True).stdout


def to_load_balancer(lab: Lab, bundle: str) -> bool:
    """Return whether a load balancer accepts a certificate of the first edge."""
    script = 'file=$(mktemp); cat > "$file"; curl -sS --cert "$file" "$@"; code=$?; rm "$file"; exit $code'
    options = ["--cacert", CA, f"https://{APP_HOSTS[0]}:{BALANCER_PORT}/"]
    done = lab.run(EDGES[0], ["sh", "-c", script, "sh", *options], input=bundle)
    assert done.returncode in (0, *CURL_REFUSED), done.stderr
    return done.returncode == 0
