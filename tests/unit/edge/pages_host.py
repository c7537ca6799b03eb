"""An edge in a sandbox: python3 pages_host.py FOLDER. Prints the responses in each state of maintenance."""

import http.client
import json
import shutil
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path.insert(0, "/run/library")
import smoke

ADDRESS = "10.1.0.11"
CONTEXT = smoke.tls("", verify=False)


class Router(BaseHTTPRequestHandler):
    """Every service works."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Cache-Control", "public, s-maxage=600")
        self.send_header("Content-Length", "7")
        self.end_headers()
        self.wfile.write(b"service")

    do_POST = do_GET

    def log_message(self, *_):
        pass


def ask(url, method="GET", headers=None):
    """Return status, bytes (as Latin-1) and headers."""
    name, slash, path = url.partition("/")
    connection = http.client.HTTPSConnection(ADDRESS, 443, timeout=10, context=CONTEXT)
    connection.request(method, slash + path, headers={"Host": name, **(headers or {})})
    answer = connection.getresponse()
    return [answer.status, answer.read().decode("latin-1"), dict(answer.getheaders())]


def main(folder):
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=edge"]
    files = ["-keyout", f"{folder}/edge.key", "-out", f"{folder}/edge.pem"]
    subprocess.run(["openssl", "req", "-x509", *key, *files], check=True, capture_output=True)
    subprocess.run(["ip", "address", "add", f"{ADDRESS}/32", "dev", "lo"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for top in ("etc/nginx/tandem", "var/lib/tandem"):
        shutil.copytree(folder / top, f"/{top}", dirs_exist_ok=True)
    router = ThreadingHTTPServer(("127.0.0.1", 8080), Router)
    threading.Thread(target=router.serve_forever, daemon=True).start()
    subprocess.run(["nginx", "-c", str(folder / "nginx.conf")], check=True, stdout=sys.stderr)
    plan, results = json.loads((folder / "plan.json").read_text()), {}
    for state, paths in plan["states"].items():
        for path in map(Path, paths):
            path.parent.mkdir(exist_ok=True)
            path.touch()
        results[state] = {json.dumps(request): ask(*request) for request in plan["requests"]}
        answer = smoke.ask("shop.example.org", ADDRESS, 443, "/users/", CONTEXT)
        results[state]["smoke"] = [answer, smoke.failed(answer)]
        for path in map(Path, paths):
            path.unlink()
    results["log"] = Path("/var/log/nginx/error.log").read_text()
    print(json.dumps(results))


main(Path(sys.argv[1]))
