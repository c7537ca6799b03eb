"""A host without a package repository: nothing is available, then the archive, a package, and the archive again."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import time
import uuid
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import scenario
from tests.support.log_archive import make_releases, served
from tests.support.scenario import on, said

SCENARIO = Path(__file__).resolve().parents[1]
UNIT = "tandem-victoria-logs"
STORE = 'curl -sS --fail -m 20 -u "operator:$(cat /etc/tandem/victoria-logs/password)" http://127.0.0.1:9429'
play = partial(scenario.play, SCENARIO / "converge.yml", "--limit=m-vlogs-bare")


@pytest.fixture
def host() -> Any:
    """The host without a package repository."""
    return on("m-vlogs-bare")


@pytest.fixture(scope="module")
def settings(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, str]]:
    """Variables with which the archive is available."""
    folder = tmp_path_factory.mktemp("releases")
    make_releases(folder)
    with served(folder) as url:
        yield {"victorialogs_releases_url": url, "victorialogs_checksums": str(folder / "checksums.txt")}


def write(host: Any) -> str:
    """Store an entry, and return its message."""
    message = f"mark{uuid.uuid4().hex}"
    entry = f"__REALTIME_TIMESTAMP=%s000000\\nMESSAGE={message}\\n\\n"
    kind = "-H 'Content-Type: application/vnd.fdo.journal' --data-binary @-"
    said(host, f"printf '{entry}' $(date +%s) | {STORE}/insert/journald/upload {kind}")
    return message


def has(host: Any, message: str) -> bool:
    """Whether the store has an entry, at the latest in 20 seconds."""
    end = time.monotonic() + 20
    while message not in said(host, f"{STORE}/select/logsql/query -d 'query={message}'"):
        if time.monotonic() > end:
            return False
        time.sleep(0.3)
    return True


def program(host: Any) -> str:
    """The path of the program that runs."""
    return said(host, f"readlink /proc/$(systemctl show -P MainPID {UNIT})/exe")


def test_nothing_is_available(host: Any) -> None:
    output = " ".join(play().split())
    assert (
        "VictoriaLogs is not installed: no package repository has victoria-logs 1.52.2, and http://127.0.0.1:9/"
        in output
    )
    assert "Next: deploy again when this machine reaches that address" in output
    assert "changed=0" in output
    assert not host.package("haproxy").is_installed
    assert not host.file(f"/etc/systemd/system/{UNIT}.service").exists


def test_the_archive_is_predicted_and_installed_once(host: Any, settings: dict[str, str]) -> None:
    assert "/usr/local/bin/victoria-logs: the program of" in play("--check", "--diff", **settings)
    assert not host.file("/usr/local/bin/victoria-logs").exists
    assert "Next: add this file to version control" in " ".join(play(**settings).split())
    assert program(host) == "/usr/local/bin/victoria-logs"
    assert has(host, write(host))
    for options in ((), ("--check",)):
        assert "changed=0" in play(*options, **settings)


def test_package_and_archive_replace_each_other(host: Any, settings: dict[str, str]) -> None:
    messages = [write(host)]
    play(molecule_repository=True)
    assert program(host) == "/usr/bin/victoria-logs"
    assert not host.file("/usr/local/bin/victoria-logs").exists
    messages.append(write(host))
    said(host, "apt-get remove -y victoria-logs")
    play(**settings)
    assert program(host) == "/usr/local/bin/victoria-logs"
    assert all(has(host, message) for message in messages)


def test_an_installed_store_stays(host: Any) -> None:
    output = " ".join(play(victorialogs_archive_version="1.55.0").split())
    assert "VictoriaLogs stays as it is" in output
    assert "changed=0" in output
    assert has(host, write(host))
