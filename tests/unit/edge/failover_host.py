"""Runs in a sandbox: marks the primary down while HAProxy connects to it, and prints what each client sees.

Usage: failover_host.py FOLDER, with haproxy.cfg and ports.json: by backend, its address and the tracked backend.
"""

import json
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

sys.path.insert(0, "/run/library")
from platform_services.haproxy import Haproxy, HaproxyError

NODE = ("127.0.0.3", 5432)
ask = Haproxy().ask


def wait_for(condition):
    end = time.time() + 30
    while True:
        with suppress(HaproxyError):
            if condition():
                return
        assert time.time() < end, ask("show sess")
        time.sleep(0.05)


def connect_and_fail_over(backend, address, checked):
    """Return "closed" or "open": the state of a connection that HAProxy was forwarding."""
    ask(f"disable health {checked}/one; set server {checked}/one health up")
    with socket.create_connection(tuple(address), 10) as client:
        client.sendall(b"hello")
        wait_for(lambda: f"be={backend} srv=one" in ask("show sess"))
        ask(f"set server {checked}/one health down")
        try:
            with suppress(ConnectionResetError):
                assert client.recv(1) == b""
        except TimeoutError:
            return "open"
    return "closed"


def main(folder):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-"]
    bundle = subprocess.check_output(["openssl", "req", "-x509", *key, "-subj", "/CN=one"])
    (folder / "bundle.pem").write_bytes(bundle)
    Path("/run/haproxy").mkdir(exist_ok=True)
    Path("/etc/haproxy/redis.map").write_text("check password\n")
    # With a full backlog, the node answers no SYN, like a host without power.
    with socket.create_server(NODE, backlog=0), socket.create_connection(NODE):
        subprocess.Popen(["haproxy", "-f", str(folder / "haproxy.cfg")], stdout=sys.stderr)
        wait_for(lambda: ask("show info"))
        ports = json.loads((folder / "ports.json").read_text())
        print(json.dumps({backend: connect_and_fail_over(backend, *rest) for backend, rest in ports.items()}))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
