"""Send one request again and again from `world`, while a test does something to the hosts."""

from __future__ import annotations

import tempfile
import uuid
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from lab import Lab

UNTIL_STOPPED = 'stop=$1; shift; while [ ! -e "$stop" ]; do "$@"; done; true'
ROUND_SECONDS = 3  # of one curl


@contextmanager
def steady_requests(
    lab: Lab, path: str, per_second: int, *options: str, addresses: Sequence[str] = (), ca: str = ""
) -> Iterator[Counter[int]]:
    """Send requests through each edge, and yield a counter that has their statuses afterwards; 0 is no response.

    `options`: of curl. `addresses`: of the edges, by default all. `ca`: the trusted CAs, by default the platform's.
    """
    env, files = lab.env(), f"/run/{uuid.uuid4().hex}"
    name, statuses = env["public_names"][0], Counter[int]()
    lab.run("world", ["tee", f"{files}.pem"], input=ca or Path(env["ca_file"]).read_text(), check=True)
    curl = ["curl", "-sS", "--cacert", f"{files}.pem", "--rate", f"{per_second}/s", "--max-time", "10"]
    curl += ["-o", "/dev/null", "-w", "%{http_code}\\n", *options]
    url = f"https://{name}{path}?[1-{per_second * ROUND_SECONDS}]"
    with ExitStack() as stack:
        clients = []
        for address in addresses or env["edges"]:
            output = stack.enter_context(tempfile.TemporaryFile("w+"))
            command = ["sh", "-c", UNTIL_STOPPED, "sh", f"{files}.stop", *curl]
            command += ["--resolve", f"{name}:443:{address}", url]
            clients.append((lab.popen("world", command, stdout=output, stderr=None), output))
        try:
            yield statuses
        finally:
            lab.run("world", ["touch", f"{files}.stop"], check=True)
        for process, output in clients:
            assert process.wait(timeout=120) == 0
            output.seek(0)
            statuses.update(map(int, output))
