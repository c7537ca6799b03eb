"""Dumps of other versions are converted by the Valkey of the hosts, or refused with the reason."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
import redis_agent
import yaml

from tests.support.host_sandbox import on_host

DUMPS = yaml.safe_load(Path(__file__).with_name("dumps.yml").read_text())
DUMPS |= {"damaged": DUMPS["Redis 8.8"].replace(b"text", b"test"), "cut": DUMPS["Redis 8.8"][:-20]}
DUMPS |= {"empty": b"", "text": b"REDIS_URL=redis://localhost"}
PROGRAM = """
import json, pathlib
from redis_agent import commands, valkey

def convert(source):
    try:
        keys = commands._convert(source, pathlib.Path("/run/dump.rdb"), {"maxmemory": "100000000"})
    except OSError as error:
        return str(error)
    with valkey.trial("--dir", "/run") as server:
        return [keys, server.call("GET", "s"), server.call("EXPIRETIME", "t"), server.call("HGETALL", "h")]

print(json.dumps({path.stem: convert(path) for path in pathlib.Path().glob("*.rdb")}))
"""


@pytest.fixture(scope="module")
def results(tmp_path_factory):
    folder = tmp_path_factory.mktemp("dumps")
    shutil.copytree(Path(redis_agent.__file__).parent, folder / "redis_agent")
    for name, content in DUMPS.items():
        (folder / f"{name}.rdb").write_bytes(content)
    command = on_host(folder, "--chdir", "/srv", "/usr/bin/python3", "-Ec", PROGRAM)
    return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


@pytest.mark.parametrize("name", [name for name in DUMPS if name.startswith(("Redis", "Valkey"))])
def test_each_format_is_loaded(results, name):
    assert results[name] == [6, "text", 4102444800, ["f", "v"]]


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("stream of Redis 8.8", "has a stream of Redis 8.6 or later"),
        ("expiring field of Redis 7.4", "has a hash whose fields expire"),
        ("expiring field of Valkey 9.1", "has a hash whose fields expire"),
        ("damaged", "Wrong RDB checksum"),
        ("cut", "Unexpected EOF"),
        ("empty", "is no dump.rdb"),
        ("text", "is no dump.rdb"),
    ],
)
def test_what_cannot_be_loaded_is_named(results, name, reason):
    assert reason in results[name]
