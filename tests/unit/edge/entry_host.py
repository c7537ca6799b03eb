"""Two hosts in a sandbox, an edge and an app host with two instances of each service: python3 entry_host.py FOLDER.

Runs the programs with the configurations in FOLDER, sends requests as users do, and prints what happened as JSON.
"""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path.insert(0, "/run/library")
from platform_services.haproxy import Haproxy

ADDRESSES = {"nginx": "10.1.0.11", "haproxy": "10.1.0.111"}
# Browsers send a WebSocket through their connection with HTTP/2 if the server offers that, as HAProxy does.
BROWSER = """
defaults
    mode http
    timeout connect 20s
    timeout client 20s
    timeout server 20s
    timeout tunnel 20s
listen browser
    bind 127.0.0.1:9000 ssl crt /run/entry/msk-edge1.bundle
    server ingress 10.1.0.111:443 ssl verify none alpn h2 ws h2
"""
PORTS = {"chat": 5000, "feed": 5010, "reports": 5020, "pages": 5030, "narrow": 5040, "wiki": 5050}
PAUSE = 4  # longer than an ordinary response may take here, shorter than a stream may be silent
MAGIC = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"  # RFC 6455
seen = {"unsafe": 0}
slow, most = Counter(), Counter()  # long requests by port: present ones, and the most at a time
servers = {}  # by port
later = Counter()  # requests by method that were not the first of their connection


class Instance(BaseHTTPRequestHandler):
    """An application that serves only HTTPS."""

    protocol_version = "HTTP/1.1"
    used = False

    def parse_request(self):
        """Count requests on kept connections, health checks have one of their own."""
        valid = super().parse_request()
        if valid and self.used:
            later[self.command] += 1
        self.used = True
        return valid

    def do_GET(self):
        if self.headers.get("X-Forwarded-Proto") != "https":
            return self.answer(301)
        kind = self.path.rpartition("/")[2]
        if self.headers.get("Upgrade"):
            return self.echo()
        if kind == "cookies":
            return self.cookies()
        if kind == "events":
            return self.events()
        if kind == "slow":
            port = self.server.server_port
            slow[port] += 1
            most[port] = max(most[port], slow[port])
            time.sleep(PAUSE)
            slow[port] -= 1
        return self.answer(200, self.headers.get("Upgrade", "") + kind)

    def do_POST(self):
        if self.path.endswith("crash"):
            seen["unsafe"] += 1
            self.close_connection = True
            return None
        size, left, begun = (
            int(self.headers["Content-Length"]),
            int(self.headers["Content-Length"]),
            time.time(),
        )
        while left:
            left -= len(self.rfile.read1(left))
        return self.answer(200, json.dumps({"size": size, "seconds": time.time() - begun}))

    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def cookies(self):
        """Set the cookies that have arrived."""
        self.send_response(200)
        for cookie in "; ".join(self.headers.get_all("Cookie")).split("; "):
            self.send_header("Set-Cookie", f"{cookie}; Path=/; Secure; HttpOnly; SameSite=Lax")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def echo(self):
        """Send back what arrives. Frames of a WebSocket are only data for the platform."""
        key = hashlib.sha1(f"{self.headers['Sec-WebSocket-Key']}{MAGIC}".encode(), usedforsecurity=False)
        self.send_response(101)
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(key.digest()).decode())
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.end_headers()
        while data := self.connection.recv(4096):
            self.connection.sendall(data)
        self.close_connection = True

    def events(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Connection", "close")
        self.end_headers()
        for number in range(2):
            self.wfile.write(f"data: {number}\n\n".encode())
            self.wfile.flush()
            time.sleep(0 if number else PAUSE)
        self.close_connection = True

    def log_message(self, *_):
        pass


class Instances(ThreadingHTTPServer):
    request_queue_size = 100
    daemon_threads = True

    def handle_error(self, request, client_address):
        """Clients may leave at any time."""


class Requests(ThreadPoolExecutor):
    """Sends requests at the same time; `results` has what they return, or their error, by name."""

    def __init__(self):
        super().__init__(40)
        self.waiting = {}

    def send(self, name, function, *arguments):
        self.waiting[name] = self.submit(function, *arguments)

    def results(self):
        errors = {name: future.exception() for name, future in self.waiting.items()}
        return {
            name: repr(errors[name]) if errors[name] else future.result()
            for name, future in self.waiting.items()
        }


def connect(ingress):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if ingress == "call":  # as another service
        return socket.create_connection(("127.0.0.2", PORTS["chat"]), timeout=20)
    address = ("127.0.0.1", 9000) if ingress == "http2" else (ADDRESSES[ingress], 443)
    raw = socket.create_connection(address, timeout=20)
    return context.wrap_socket(raw, server_hostname="shop.example.org")


def ask(ingress, method, path, body=None, headers=None):
    """Return status and text."""
    connection = http.client.HTTPSConnection(ADDRESSES[ingress], 443)
    connection.sock = connect(ingress)
    # A server may refuse a body before it has all of it.
    with contextlib.suppress(ConnectionError):
        connection.request(method, path, body, {"Host": "shop.example.org", **(headers or {})})
    answer = connection.getresponse()
    return [answer.status, answer.read().decode()]


def cookies(ingress, path, version):
    """Send 16 KiB of cookies; return the version of HTTP, the status, and whether the response sets all of them."""
    sent = [f"part{number}={os.urandom(2045).hex()}" for number in range(4)]
    command = [
        "curl",
        "--silent",
        "--insecure",
        "--include",
        f"--http{version}",
        "-H",
        f"Cookie: {'; '.join(sent)}",
    ]
    command += ["--resolve", f"shop.example.org:443:{ADDRESSES[ingress]}", f"https://shop.example.org{path}"]
    answer = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    return [*answer.split()[:2], all(cookie in answer for cookie in sent)]


class WebSocket:
    """A client that has changed the protocol."""

    def __init__(self, ingress, path, protocol="websocket"):
        self.connection = connect(ingress)
        head = [
            f"GET {path} HTTP/1.1",
            "Host: shop.example.org",
            "Connection: Upgrade",
            f"Upgrade: {protocol}",
        ]
        head += [
            "X-Forwarded-Proto: https",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
            "",
            "",
        ]
        self.connection.sendall("\r\n".join(head).encode())
        self.head = b""
        while not self.head.endswith(b"\r\n\r\n"):
            self.head += self.connection.recv(1) or b"\r\n\r\n"
        self.status = int(self.head.split()[1])

    def echo(self, text):
        try:
            self.connection.sendall(text)
            return self.connection.recv(100) == text
        except OSError:
            return False


def websocket(ingress, path):
    client = WebSocket(ingress, path)
    echoes = [client.echo(b"one")]
    time.sleep(PAUSE)
    return [client.status, *echoes, client.echo(b"two")]


def other_protocol(ingress, path):
    return WebSocket(ingress, path, "h2c").status


def events(ingress, path):
    """Return the status, and after how many seconds each event arrived."""
    connection, begun, times = connect(ingress), time.time(), []
    head = f"GET {path} HTTP/1.1\r\nHost: shop.example.org\r\nAccept: text/event-stream\r\n\r\n"
    connection.sendall(head.encode())
    text = b""
    while b"data: 1" not in text and (part := connection.recv(4096)):
        text += part
        times += [round(time.time() - begun, 1)] * part.count(b"data: ")
    return [int(text.split()[1]), times]


def upload(ingress, path, size, seconds=0):
    """Send a body in two parts; return the status and what the service says."""
    parts = iter([b"x" * (size // 2), b"x" * (size - size // 2)])

    def body():
        yield next(parts)
        time.sleep(seconds)
        yield next(parts)

    try:
        status, text = ask(
            ingress, "POST", path, body(), {"Content-Length": str(size), "Expect": "100-continue"}
        )
    except OSError as error:
        return [0, str(error)]
    return [status, json.loads(text) if status == 200 else {}]


def crowd(ingress, path):
    """Open more streams than an instance may have requests, then send a request."""
    clients = [WebSocket(ingress, f"{path}socket") for _ in range(4)]
    status = ask(ingress, "GET", f"{path}page")[0]
    return {"open": sum(client.echo(b"x") for client in clients), "page": status}


def drained(service, path):
    """Open streams, and drain their instances as a deployment does; return what it waits for, and who is left."""
    clients = [WebSocket("nginx", path) for _ in range(2)]
    for number in (1, 2):
        balancer().take_out(service, number)
    found = {"echoes": [client.echo(b"x") for client in clients]}
    found["requests"] = sum(server.sessions for server in balancer().servers(service).values())
    for number in (1, 2):
        balancer().close_streams(service, number)
    found["closed"] = [client.connection.recv(1) == b"" for client in clients]
    for number in (1, 2):
        balancer().put_back(service, number, healthy=True)
    return found


def on_demand(service):
    """Enable the second instance, as autoscaling does; return whether streams could use it before and after."""
    found = []
    for _ in range(2):
        lines = balancer().ask("show stat -1 4 -1").splitlines()
        found += [line.split(",")[17] for line in lines if line.startswith(f"streams_{service},i2,")]
        balancer().put_back(service, 2, healthy=True)
    return found


def crashed(service, path):
    """Stop an instance without a drain; return the statuses of requests."""
    port = PORTS[service] + 1
    servers[port].shutdown()
    servers[port].server_close()
    return list({ask("nginx", method, path, body)[0] for method, body in (("GET", None), ("POST", b"x")) * 4})


def router_log():
    """Return what the edge's HAProxy logs from now on; it sees this folder as its root."""
    path = Path("/var/lib/haproxy/dev/log")
    path.parent.mkdir(parents=True, exist_ok=True)
    journal = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    journal.bind(str(path))
    path.chmod(0o666)
    journal.settimeout(5)
    return journal


def logged():
    """Return an entry of NGINX, the names of a response's headers, and the paths that the router logs."""
    journal = router_log()
    # No other request has the first path: each worker of NGINX buffers its entries, so the log is not in order.
    for method, path in (("GET", "/reports/logged?through=nginx"), ("POST", "/chat/crash")):
        connection = http.client.HTTPSConnection(ADDRESSES["nginx"], 443)
        connection.sock = connect("nginx")
        connection.request(method, path, headers={"Host": "shop.example.org"})
        answer = connection.getresponse()
        answer.read()
    direct = http.client.HTTPConnection("127.0.0.1", 8080)
    direct.request("GET", "/reports/direct", headers={"Host": "shop.example.org"})
    direct.getresponse().read()
    entries = []
    # The app host logs to the same socket, and can be first.
    while not any("/reports/direct" in entry and '"router"' in entry for entry in entries):
        entries.append(journal.recv(8192).decode())
    time.sleep(1.5)  # NGINX writes its log once a second
    lines = [json.loads(line) for line in Path("/var/log/nginx/access.log").read_text().splitlines()]
    (entry,) = (line for line in lines if line["path"] == "/reports/logged")
    routed = [json.loads(text[text.index("{") :]) for text in entries if '"router"' in text]
    return {"nginx": entry, "headers": list(answer.headers), "router": [item["path"] for item in routed]}


def own_socket():
    """Return owner and mode of the socket through which a host's HAProxy calls the host's own services."""
    found = Path("/var/lib/haproxy/balancer.sock")
    return [found.owner(), oct(found.stat().st_mode & 0o777)]


def balancer():
    return Haproxy(Path("/run/app.sock"))


def make_certificates(folder):
    """Create a CA, and a certificate for each host."""
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"]
    ca = ["-CA", str(folder / "ca.pem"), "-CAkey", str(folder / "ca.key")]
    for name in ("ca", "msk-edge1", "msk-app1"):
        files = ["-keyout", str(folder / f"{name}.key"), "-out", str(folder / f"{name}.pem")]
        own = [] if name == "ca" else [*ca, "-addext", f"subjectAltName=DNS:{name}"]
        command = ["openssl", "req", "-x509", *key, *files, *own, "-subj", f"/OU=haproxy/CN={name}"]
        subprocess.run(command, check=True, capture_output=True)
        both = (folder / f"{name}.pem").read_text() + (folder / f"{name}.key").read_text()
        (folder / f"{name}.bundle").write_text(both)


def run(*command):
    return subprocess.Popen(command, stdout=sys.stderr)


def start(folder):
    """Start all programs, wait until they forward requests, and return them: two HAProxies, NGINX and the browser."""
    for address in (*ADDRESSES.values(), "10.1.0.21"):
        subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for port in PORTS.values():
        for number in range(2):
            server = Instances(("127.0.0.1", port + number), Instance)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            servers[port + number] = server
    make_certificates(folder)
    errors = Path("/etc/nginx/tandem/errors")
    errors.mkdir(parents=True)
    (errors / "413.json").write_text("{}")
    Path("/run/haproxy").mkdir(exist_ok=True)
    Path("/etc/haproxy/drain.map").touch()
    (folder / "browser.cfg").write_text(BROWSER)
    programs = [run("haproxy", "-W", "-f", str(folder / f"{name}.cfg")) for name in ("app", "edge")]
    programs.append(run("nginx", "-c", str(folder / "nginx.conf"), "-g", "daemon off;"))
    programs.append(run("haproxy", "-f", str(folder / "browser.cfg")))
    end = time.time() + 30
    while time.time() < end:
        try:
            if all(ask(*to)[0] == 200 for to in (("nginx", "GET", "/chat/"), ("haproxy", "GET", "/feed/"))):
                break
        except OSError:
            pass
        time.sleep(0.1)
    return programs


def main():
    programs = start(Path(sys.argv[1]))
    with Requests() as requests:
        for ingress, path in (("nginx", "/chat/"), ("haproxy", "/feed/")):
            requests.send(f"{ingress} websocket", websocket, ingress, f"{path}socket")
            requests.send(f"{ingress} events", events, ingress, f"{path}events")
            requests.send(f"{ingress} slow", ask, ingress, "GET", f"{path}slow")
            requests.send(f"{ingress} upload", upload, ingress, f"{path}file", 2_000_000, PAUSE)
            for version in ("1.1", "2"):
                requests.send(f"{ingress} cookies {version}", cookies, ingress, f"{path}cookies", version)
        requests.send("cached websocket", websocket, "nginx", "/chat/cached/socket")
        requests.send("cached events", events, "nginx", "/chat/cached/events")
        requests.send("call websocket", websocket, "call", "/socket")
        requests.send("http2 websocket", websocket, "http2", "/feed/socket")
        for number in range(3):
            requests.send(f"narrow {number}", ask, "nginx", "GET", "/narrow/slow")
        requests.send("h2c", other_protocol, "nginx", "/chat/page")
        requests.send("allowed slow", ask, "nginx", "GET", "/reports/slow")
        requests.send("allowed upload", upload, "nginx", "/reports/file", 2_000_000, PAUSE)
        requests.send("small upload", upload, "nginx", "/reports/file", 20_000, PAUSE)
        requests.send("too large upload", upload, "nginx", "/reports/file", 4_000_000)
        requests.send("haproxy too large upload", upload, "haproxy", "/feed/file", 4_000_000)
        requests.send("unsafe", ask, "nginx", "POST", "/chat/crash", b"x")
        results = requests.results()
    names = ("shop.example.org", "SHOP.example.org.:443", "a.wiki.example.org")
    names += ("other.example.org", "b.a.wiki.example.org", ADDRESSES["haproxy"])
    results["names"] = {
        name: ask("haproxy", "GET", "/feed/page", headers={"Host": name})[0] for name in names
    }
    results["unsafe times"] = seen["unsafe"]
    results["at a time"] = [most[PORTS["narrow"] + number] for number in range(2)]
    results["crowd"] = crowd("nginx", "/narrow/")
    results["on demand"] = on_demand("feed")
    results["drained"] = {name: drained(name, f"/{name}/socket") for name in ("chat", "pages")}
    results["crashed"] = crashed("reports", "/reports/page")
    results["own socket"] = own_socket()
    results["logged"] = logged()
    results["on kept connections"] = list(later)
    kept = {
        ingress: WebSocket(ingress, path) for ingress, path in (("nginx", "/chat/a"), ("haproxy", "/feed/a"))
    }
    for program in programs[:3]:
        program.send_signal(signal.SIGHUP if program is programs[2] else signal.SIGUSR2)
    time.sleep(PAUSE / 2)
    results["after a reload"] = {ingress: client.echo(b"still here") for ingress, client in kept.items()}
    print(json.dumps(results), flush=True)
    for program in programs:
        program.terminate()
        program.wait()
    os._exit(0)


if __name__ == "__main__":
    main()
