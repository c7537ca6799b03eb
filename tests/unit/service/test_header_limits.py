"""The real servers of services accept the largest headers that HAProxy forwards."""

import os
import socket
import subprocess
import sys
import time
from contextlib import contextmanager

import pytest

from tests.support.service_views import RELEASE, inputs, view
from tests.unit.edge.test_connections import render

COOKIES = "; ".join(f"part{number}={'x' * 4000}" for number in range(9))
APPLICATIONS = """
def wsgi(environ, start_response):
    start_response("200 OK", [("Seen", str(len(environ["HTTP_COOKIE"])))])
    return []

async def asgi(scope, receive, send):
    headers = [(b"seen", b"%d" % len(dict(scope["headers"])[b"cookie"]))]
    await receive()
    if scope["type"] == "websocket":
        return await send({"type": "websocket.accept", "headers": headers})
    await send({"type": "http.response.start", "status": 200, "headers": headers})
    await send({"type": "http.response.body"})
"""
NODE = """require("http").createServer((request, response) => {
  response.setHeader("Seen", request.headers.cookie.length).end()
}).listen(process.env.PORT, "127.0.0.1")"""
WEBSOCKET = (
    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
)
WITH_NODE = RELEASE | {"runtimes": {"node": {"programs": {"node": "bin/node"}, "layer": "node"}}}


@contextmanager
def server(folder, command, environment):
    """Start a server, and return a connection to it."""
    (folder / "web.py").write_text(APPLICATIONS)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    variables = {**os.environ, **environment, "PATH": os.environ["PATH"], "PORT": str(port)}
    words = [word.replace("${PORT}", str(port)) for word in command]
    with subprocess.Popen(words, cwd=folder, env=variables) as process, socket.socket() as connection:
        try:
            while connection.connect_ex(("127.0.0.1", port)):
                assert process.poll() is None
                time.sleep(0.05)
            yield connection
        finally:
            connection.close()
            process.terminate()


def assert_accepts_cookies(connection, headers=""):
    connection.sendall(f"GET / HTTP/1.1\r\nHost: a\r\n{headers}Cookie: {COOKIES}\r\n".encode())
    time.sleep(0.3)  # uvicorn limits only headers that arrive in parts
    connection.sendall(b"\r\n")
    with connection.makefile("rb") as answer:
        lines = list(iter(lambda: answer.readline().decode().strip().lower(), ""))
    assert f"seen: {len(COOKIES)}" in lines


def test_gunicorn(tmp_path):
    (tmp_path / "conf.py").write_text(
        render("service", "gunicorn.conf.py.j2", service=view(bind="127.0.0.1"), ansible_managed="")
    )
    with server(tmp_path, [sys.executable, "-m", "gunicorn", "-c", "conf.py", "web:wsgi"], {}) as connection:
        assert_accepts_cookies(connection)


@pytest.mark.parametrize("headers", ["", WEBSOCKET], ids=["request", "websocket"])
def test_uvicorn(tmp_path, headers):
    command = ["uvicorn", "web:asgi", "--port", "${PORT}", "--http", "h11", "--lifespan", "off"]
    environment = inputs(command=command, wsgi=None).environment()
    with server(tmp_path, [sys.executable, "-m", *command], environment) as connection:
        assert_accepts_cookies(connection, headers)


def test_node(tmp_path):
    environment = inputs(release=WITH_NODE, command=["node", "web.js"], wsgi=None).environment()
    with server(tmp_path, ["node", "-e", NODE], environment) as connection:
        assert_accepts_cookies(connection)


def test_other_programs_and_own_values_stay_as_they_are():
    own = {"NODE_OPTIONS": "--max-old-space-size=200"}
    assert inputs(command=["serve"], wsgi=None, environment={}).environment() == {}
    assert own.items() <= inputs(release=WITH_NODE, environment=own).environment().items()
    assert "NODE_OPTIONS" not in inputs(release=WITH_NODE, port=None).environment()
