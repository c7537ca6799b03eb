"""Requests through an edge, after a deployment."""

import http.server
import ssl
import subprocess
import threading

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.edge import smoke


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    """An edge that has a certificate for another name."""
    folder = tmp_path_factory.mktemp("edge")
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc"]
    files = ["-keyout", folder / "key.pem", "-out", folder / "certificate.pem"]
    subprocess.run([*command, *files, "-subj", "/CN=old.test"], check=True, capture_output=True)
    server = http.server.HTTPServer(("127.0.0.1", 0), http.server.SimpleHTTPRequestHandler)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield server.server_port
    server.shutdown()


@pytest.mark.parametrize("verify", [True, False])
def test_a_new_name_without_a_certificate(port, verify):
    answer = smoke.ask("new.test", "127.0.0.1", port, "/none", smoke.tls("", verify))
    assert smoke.failed(answer) == verify
    assert ("certificate verify failed" in answer) == verify
