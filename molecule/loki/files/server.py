#!/usr/bin/python3
"""Stand-in for Loki and Promtail: reads the same configuration, and tells clients with a certificate what it has.

As Promtail, it sends its host's name to Loki's address every few seconds. As Loki, it lists the names that it got.
"""

from __future__ import annotations

import json
import os
import re
import ssl
import sys
import threading
import time
import urllib.request
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

FILE = next(word.removeprefix("-config.file=") for word in sys.argv if word.startswith("-config.file="))
CONFIG = Path(FILE).read_text()
HOSTS: set[str] = set()


def setting(name: str) -> str:
    """The first value of this name, which is that of the server."""
    found = re.search(rf"^ +{name}: (\S+)$", CONFIG, re.MULTILINE)
    return found[1] if found else sys.exit(f"{FILE}: {name} is missing")


class Handler(BaseHTTPRequestHandler):
    """One request."""

    def do_GET(self) -> None:
        sources = re.findall(r"^ +(?:__path__|path): (/\S+)$", CONFIG, re.MULTILINE)
        told = {
            "readable": {path: os.access(path, os.R_OK) for path in sources},
            "logs": sorted(path.name for path in Path("/var/log").iterdir()),
            "urls": re.findall(r"url: (\S+)", CONFIG),
        }
        is_query = self.path.startswith("/loki/api/v1/label/host/values")
        self.answer({"status": "success", "data": sorted(HOSTS)} if is_query else told)

    def do_POST(self) -> None:
        streams = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["streams"]
        HOSTS.update(stream["stream"]["host"] for stream in streams)
        self.answer({})

    def answer(self, body: object) -> None:
        content = json.dumps(body).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


def push(url: str) -> None:
    """Send a stream without lines, for ever."""
    context = ssl.create_default_context(cafile=setting("ca_file"))
    context.load_cert_chain(setting("cert_file"), setting("key_file"))
    body = json.dumps({"streams": [{"stream": {"host": setting("host")}, "values": []}]}).encode()
    while True:
        with suppress(OSError):
            urllib.request.urlopen(url, body, timeout=5, context=context).close()
        time.sleep(3)


def main() -> None:
    """Check the configuration, or serve for ever."""
    address = (setting("http_listen_address"), int(setting("http_listen_port")))
    names = [setting(name) for name in ("cert_file", "key_file", "client_ca_file")]
    if "-verify-config" in sys.argv or "-check-syntax" in sys.argv:
        return
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*names[:2])
    context.load_verify_locations(names[2])
    context.verify_mode = ssl.CERT_REQUIRED
    server = ThreadingHTTPServer(address, Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    for url in re.findall(r"url: (\S+/push)", CONFIG):
        threading.Thread(target=push, args=[url], daemon=True).start()
    server.serve_forever()


if __name__ == "__main__":
    main()
