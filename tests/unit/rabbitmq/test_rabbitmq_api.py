"""The connection to RabbitMQ's HTTP API."""

import http.server
import ssl
import threading

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq import api

from tests.support.s3_store import CA, KEY, create_certificate


class Handler(http.server.BaseHTTPRequestHandler):
    """Answers with the client's port. Like RabbitMQ, it closes an idle connection without a word."""

    protocol_version = "HTTP/1.1"
    timeout = api.IDLE_S + 0.5

    def do_GET(self):
        port = str(self.client_address[1]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(port)))
        self.end_headers()
        self.wfile.write(port)

    def finish(self):
        super().finish()
        self.server.closed.set()


@pytest.fixture
def server(tmp_path):
    create_certificate(tmp_path, api.ADDRESS)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / CA, tmp_path / KEY)
    with http.server.ThreadingHTTPServer((api.ADDRESS, 0), Handler) as server:
        server.closed = threading.Event()
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_a_request_after_a_slow_command_has_a_new_connection(server, tmp_path):
    where = {"port": server.server_port, "name": api.ADDRESS, "ca": tmp_path / CA}
    client = api.Api(where, "tandem", "dummy")
    first = client.get("whoami")
    assert server.closed.wait(60)
    assert client.get("nodes") != first
    client.connection.close()
