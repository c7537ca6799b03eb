"""The commands that move the data of containers to the platform. Users run them in the platform's folder."""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Iterator, Sequence
from pathlib import Path

from tandem_cli.scaffold.compose.addresses import other_name, superuser
from tandem_cli.scaffold.compose.containers import POSTGRES, REDIS, Container
from tandem_cli.scaffold.compose.entries import Service


def commands(
    services: Sequence[Service], files: Sequence[Path], profiles: Sequence[str], folder: Path
) -> list[str]:
    """Return lines for a shell; none if there is no data. `files`, `profiles`: of the Compose project."""
    variables = {
        "FILE": ":".join(os.path.relpath(file, folder) for file in files),
        "PROFILES": ",".join(profiles),
    }
    export = " ".join(f"COMPOSE_{name}={shlex.quote(value)}" for name, value in variables.items() if value)
    copies = [line for service in services for line in (*_dumps(service), *_volumes(service))]
    if not copies:
        return []
    init = {
        one.name: {"database": {"init": [f"{one.name}.dump"]}} for one in services if one.server(POSTGRES)
    }
    deploy = ["tandem", "deploy", *(["-e", json.dumps({"services_override": init})] if init else [])]
    return [
        f"export {export}",
        f"docker compose stop {shlex.join(one.name for service in services for one in service.members)}",
        *copies,
        shlex.join(deploy),
        *(f"tandem redis {one.name} --import {one.name}.rdb" for one in services if one.server(REDIS)),
    ]


def _dumps(service: Service) -> Iterator[str]:
    if postgres := service.server(POSTGRES):
        dump = [
            "exec",
            "-T",
            postgres.name,
            "pg_dump",
            f"--username={superuser(postgres)}",
            "--format=custom",
        ]
        yield f"docker compose {shlex.join([*dump, service.databases[0]])} > {service.name}.dump"
        for former in service.databases[1:]:
            other = other_name(former, service.databases[0])
            yield f"# {service.name}: its further database {other} starts empty."
    if redis := service.server(REDIS):
        yield f"docker compose {shlex.join(['exec', redis.name, *_client(redis), 'save'])}"
        yield f"docker compose {shlex.join(['cp', f'{redis.name}:/data/dump.rdb', f'{service.name}.rdb'])}"


def _client(redis: Container) -> list[str]:
    has_password = "requirepass" in " ".join(redis.keys.get("command") or ())
    return [
        "valkey-cli" if redis.program == "valkey" else "redis-cli",
        *(["--askpass"] if has_password else []),
    ]


def _volumes(service: Service) -> Iterator[str]:
    """The files must be on the hosts before the program starts, and creates its own."""
    data = {
        place: f"{name}:{target}/."
        for name, found in service.mounts.items()
        for target, place in found.data.items()
    }
    for place, source in data.items():
        name = Path(place).name
        yield f"docker compose cp {shlex.quote(source)} {name} && tar -cf {name}.tar -C {name} ."
        yield f"tandem volume import {service.name}:{place} {name}.tar"
