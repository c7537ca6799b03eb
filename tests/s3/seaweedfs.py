"""SeaweedFS, a real S3 server, on loopback. It comes from conda-forge, once per user."""

import json
import socket
import subprocess
import time
from contextlib import ExitStack, contextmanager

from ansible_collections.tandem.platform.plugins.plugin_utils.builds import conda, runtimes
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, default_folder

from lab.world import s3
from tests.support.s3_store import CA, KEY, create_certificate

PACKAGE = f"{conda.CHANNEL}/linux-64/seaweedfs-4.18-hfc2019e_0.conda"
SHA256 = "9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288"
LISTENERS = [f"-{part}.port{kind}" for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]


def program():
    cache = Cache(default_folder())

    def install(folder):
        words = ("install", "linux-64", str(folder), str(folder), f"{PACKAGE}#{SHA256}")
        runtimes._conda(cache, "SeaweedFS can't be downloaded from conda-forge", *words)

    return cache.tool(SHA256, install) / "bin/weed"


def free_ports(count):
    with ExitStack() as stack:
        return [
            stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)
        ]


@contextmanager
def on_loopback(folder):
    """Yield the port of a server with one access key, which may do everything. Its CA and log are in the folder."""
    create_certificate(folder, "127.0.0.1")
    key = {"accessKey": s3.KEY_ID, "secretKey": s3.SIGNING_KEY}
    owner = {"name": "owner", "credentials": [key], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [owner]}))
    ports = free_ports(len(LISTENERS))
    # It creates sockets in /tmp.
    command = ["bwrap", "--ro-bind", "/", "/", "--dev", "/dev", "--tmpfs", "/tmp", "--die-with-parent"]
    command += ["--bind", str(folder), str(folder), "--chdir", str(folder), "--clearenv"]
    command += [str(program()), "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1"]
    command += ["-master.telemetry=false", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0"]
    # Of the default of 8 volumes, the first bucket takes 7 and its log one. Then other buckets get status 500.
    command += ["-volume.max=100"]
    command += [f"-s3.cert.file={CA}", f"-s3.key.file={KEY}"]
    command += [f"{name}={port}" for name, port in zip(LISTENERS, ports, strict=True)]
    with (folder / "log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            while not listens(ports[0]):
                assert process.poll() is None, (folder / "log").read_text()
                time.sleep(0.2)
            yield ports[0]
        finally:
            process.kill()


def listens(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0
