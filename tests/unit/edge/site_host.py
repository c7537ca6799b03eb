"""An edge in a sandbox: python3 site_host.py FOLDER. Installs static sites, and prints the responses."""

import http.client
import io
import json
import ssl
import subprocess
import sys
import tarfile
import time
from pathlib import Path

sys.path.insert(0, "/run/library")
from edge import static_sets

SHOWN = ("cache-control", "content-type", "etag", "location", "content-encoding")


def deploy(release, sites, services):
    """Install the files of sites and services, as the module static_files does."""
    every = sites | services
    changes = static_sets.plan(dict.fromkeys(every, release), (), 3, sites=tuple(sites))
    with tarfile.open("/run/bundle.tar", "w") as outer:
        for name, files in every.items():
            inner = io.BytesIO()
            with tarfile.open(fileobj=inner, mode="w") as archive:
                for path, text in files.items():
                    add(archive, path, text.encode())
            add(outer, f"{name}.tar", inner.getvalue())
    static_sets.apply(changes, Path("/run/bundle.tar"))


def add(archive, name, content):
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    entry.mtime = 315532800 + sum(content)
    archive.addfile(entry, io.BytesIO(content))


def ask(name, path, method="GET", headers=None):
    """Return status, text and some headers."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection("10.1.0.11", 443, timeout=10, context=context)
    connection.request(method, path, headers={"Host": name, **(headers or {})})
    answer = connection.getresponse()
    text = answer.read().decode(errors="replace")
    return [answer.status, text, {key: answer.getheader(key) for key in SHOWN if answer.getheader(key)}]


def main(folder):
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=edge"]
    files = ["-keyout", f"{folder}/edge.key", "-out", f"{folder}/edge.pem"]
    subprocess.run(["openssl", "req", "-x509", *key, *files], check=True, capture_output=True)
    subprocess.run(["ip", "address", "add", "10.1.0.11/32", "dev", "lo"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    errors = Path("/etc/nginx/tandem/errors")
    errors.mkdir(parents=True)
    for status in (404, 405, 503):
        (errors / f"{status}.json").write_text(f"edge {status}")
    for language in ("en", "ru"):
        (errors / f"403.{language}.html").write_text("page 403")
    plan = json.loads((folder / "plan.json").read_text())
    deploy("r1", *plan["releases"][0])
    subprocess.run(["nginx", "-c", str(folder / "nginx.conf")], check=True, stdout=sys.stderr)
    results = []
    for number in range(len(plan["releases"])):
        if number:
            deploy(f"r{number + 1}", *plan["releases"][number])
        end = time.time() + 10
        while True:
            try:
                ask("docs.example.org", "/")
                break
            except OSError:
                if time.time() > end:
                    raise
                time.sleep(0.05)
        results.append({json.dumps(request): ask(*request) for request in plan["requests"]})
    tag = ask("docs.example.org", "/")[2]["etag"]
    results.append(ask("docs.example.org", "/", "GET", {"If-None-Match": tag})[0])
    print(json.dumps(results))


main(Path(sys.argv[1]))
