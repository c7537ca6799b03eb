"""A CDN in front of the edges."""

from __future__ import annotations

import json
from dataclasses import dataclass

import pytest

from lab import Lab
from tests.support.playbook import playbook

FOLDER = "/run/cdn"
PORT = 8088
INSTALL = (
    "test -x /usr/sbin/nginx || "
    "{ apt-get update -q && apt-get install -q -y nginx && systemctl disable --now nginx; }"
)
CONFIG = """
pid {folder}/pid;
error_log {folder}/error.log;
events {{}}
http {{
    access_log off;
    proxy_cache_path {folder}/cache keys_zone=cdn:1m;
    upstream edges {{ {servers} }}
    server {{
        listen {port};
        location / {{
            proxy_pass https://edges;
            proxy_ssl_server_name on;
            proxy_ssl_name $host;
            proxy_set_header Host $host;
            proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
            proxy_cache cdn;
            proxy_cache_key $host$request_uri;
            # A request with this header replaces the stored response.
            proxy_cache_bypass $http_x_purge;
            add_header X-CDN $upstream_cache_status always;
        }}
    }}
}}
"""


@dataclass(frozen=True)
class Answer:
    """A response; names of headers are in lower case."""

    status: int
    headers: dict[str, str]
    body: str


class Cdn:
    """A second NGINX on the client host, as the CDN. Its users connect from 127.0.0.1."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        env = lab.env()
        self.name = env["public_names"][0]
        self.edges = env["edges"]
        self.address = env["hosts"][env["world"]]["address"]

    def start(self) -> None:
        """Install and start it."""
        servers = " ".join(f"server {edge}:443;" for edge in self.edges)
        config = CONFIG.format(folder=FOLDER, port=PORT, servers=servers)
        self.lab.run("world", INSTALL, timeout=300).check_returncode()
        self.lab.run("world", f"mkdir -p {FOLDER}; cat >{FOLDER}/nginx.conf", input=config).check_returncode()
        started = self.lab.run(
            "world", f"systemd-run --unit=cdn nginx -g 'daemon off;' -c {FOLDER}/nginx.conf"
        )
        assert started.returncode == 0, started.stderr

    def ask(self, path: str, *options: str) -> Answer:
        """Request a path as a user of the CDN."""
        return ask(self.lab, "world", f"http://127.0.0.1:{PORT}{path}", "-H", f"Host: {self.name}", *options)


def ask(lab: Lab, host: str, url: str, *options: str) -> Answer:
    """Request a URL on a host of the lab, with further options of curl."""
    done = lab.run(host, ["curl", "-sSik", "--max-time", "15", *options, url])
    assert done.returncode == 0, done.stderr
    head, _, body = done.stdout.replace("\r\n", "\n").partition("\n\n")
    first, *lines = head.splitlines()
    headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
    return Answer(int(first.split()[1]), headers, body)


@pytest.fixture(scope="module")
def cdn(lab, logs):
    """The CDN, and edges that are behind it. The command for purges notes when it began."""
    running = Cdn(lab)
    refresh = f"curl -sSf -o /dev/null -H 'X-Purge: yes' -H 'Host: {running.name}' http://{running.address}:{PORT}$path"
    command = f"date +%s.%N >{logs}/purged; for path; do {refresh}; done"
    settings = {"networks": [f"{running.address}/32"], "purge": ["sh", "-c", command, "purge"]}
    running.variables = json.dumps({"platform_cdn": settings})
    running.start()
    done = playbook("site.yml", "--tags", "nginx", "-e", running.variables, log=logs / "on.log")
    assert done.rc == 0, done.output[-4000:]
    return running
