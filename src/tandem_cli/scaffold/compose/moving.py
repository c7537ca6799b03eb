"""The script that moves the data of containers to the platform."""

from __future__ import annotations

import hashlib
import json
import os
import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from tandem_cli.scaffold.compose.addresses import other_name, superuser
from tandem_cli.scaffold.compose.containers import POSTGRES, REDIS, Container
from tandem_cli.scaffold.compose.entries import Service

# Text of the Compose file reaches it only as quoted arguments, never in comments or messages.
SCRIPT = r"""#!/bin/sh
# Moves the data of a Compose project to this platform, and deploys. It stops at the first error; then run it again.
# Set DOCKER_HOST=ssh://SERVER if the project runs elsewhere, and COMPOSE_PROJECT_NAME if it has another name there.
set -eu
cd -- "$(dirname -- "$0")"
export {variables}
# Outside of the project, so that no release gets the data.
data="${{XDG_STATE_HOME:-$HOME/.local/state}}/tandem/moves/{name}"

fail() {{
  printf '%s\n' "$@" >&2
  exit 1
}}

# Whether one of these services runs.
runs() {{
  running=$(docker compose ps --services --status running) || fail 'Next: correct this, or set DOCKER_HOST'
  for service; do
    if printf '%s\n' "$running" | grep -qxF -e "$service"; then return 0; fi
  done
  return 1
}}

not_running() {{
  fail "The Compose project does not run, or not all of its servers do." \
    "Next: start it. If 'docker compose ls' shows another name, set COMPOSE_PROJECT_NAME; if none, DOCKER_HOST"
}}

# Give a copy its name when it is complete.
keep() {{
  [ -s "$copies/partial" ] || fail "The copy $1 is empty. Next: run this script again"
  mv "$copies/partial" "$copies/$1"
}}

case $data in
  [!/]* | *[\"\\\{{]*) fail "Ansible can't use the folder $data. Next: set XDG_STATE_HOME to a plain, absolute path" ;;
esac
if [ -e "$data/moved" ]; then
  echo "The data was moved before. Nothing was changed. To move it to other hosts, remove $data"
  exit 0
fi
copies="$data/copies"
began=$(date -u +%Y%m%d-%H%M%S)  # in the names of dumps: a database loads a file of each name only once
trap '[ -e "$data/moved" ] || echo "The data is not moved yet. Correct the error, and run this script again." >&2' EXIT

# Until a deployment begins, each run makes new copies: the old application may have run again.
if [ ! -e "$data/deploying" ]; then
  [ -d "$data" ] || runs {applications} || not_running
{servers}  tandem deploy --check
  rm -rf "$copies"
  mkdir -p "$copies"
  chmod 700 "$data"
  docker compose stop {applications}
{copies}  echo "$began" >"$copies/partial"
  mv "$copies/partial" "$data/deploying"
elif runs {applications}; then
  fail "The old application runs again, so the copies are outdated. The platform may have loaded them already." \
    "Next: to go on without its newer data, stop it. To begin again, delete the data on the platform, and $data"
else
  began=$(cat "$data/deploying")
{repeated}fi

if [ ! -e "$data/deployed" ]; then
  {deploy}
  touch "$data/deployed"
fi
{imports}
touch "$data/moved"
rm -rf "$copies"
echo "The data is moved. The old server still has its own."
"""
IMPORT_REDIS = """
import_redis() {
  file="$copies/$1.rdb"
  [ -e "$file" ] || return 0
  if [ "${is_repeated:-}" ]; then
    keys=$(tandem redis "$1" INFO keyspace)
    case $keys in
      *keys=*) fail "The Redis of $1 has keys, which may be newer than the copy." \\
        "To replace them: tandem redis $1 --import '$file'" "Next: after that, or to keep them, remove this file" ;;
    esac
  fi
  tandem redis "$1" --import "$file"
  rm "$file"
}
"""
PARTIAL = '"$copies/partial"'


def script(services: Sequence[Service], files: Sequence[Path], profiles: Sequence[str], file: Path) -> str:
    """Return the script for `file`, in the platform's folder; empty if there is no data.

    `files`, `profiles`: of the Compose project.
    """
    volumes = [(service.name, *volume) for service in services for volume in _volumes(service).items()]
    copies = [line for service in services for line in _dumps(service)]
    for _, place, source in volumes:
        copies += [
            f"docker compose cp {shlex.quote(source)} - >{PARTIAL}",
            f"tar -tf {PARTIAL} >/dev/null",
            f"keep {Path(place).name}.tar",
        ]
    if not copies:
        return ""
    # The files must be on the hosts before the program starts, and creates its own.
    copies += [
        f'tandem volume import {name}:{place} "$copies/{Path(place).name}.tar"' for name, place, _ in volumes
    ]
    variables = {
        "FILE": ":".join(os.path.relpath(one, file.parent) for one in files),
        "PROFILES": ",".join(profiles),
    }
    servers = {
        one.name for service in services for kind in (POSTGRES, REDIS) if (one := service.server(kind))
    }
    imports = [f"import_redis {service.name}\n" for service in services if service.server(REDIS)]
    return SCRIPT.format(
        variables=" ".join(
            f"COMPOSE_{key}={shlex.quote(value)}" for key, value in variables.items() if value
        ),
        name=f"{services[0].name}-{hashlib.sha256(bytes(file.resolve())).hexdigest()[:12]}",
        applications=shlex.join(one.name for service in services for one in service.members),
        servers=_indented(f"runs {shlex.quote(name)} || not_running" for name in sorted(servers)),
        copies=_indented(copies),
        repeated=_indented(["is_repeated=true"] if imports else []),
        deploy=_deploy(services),
        imports="".join([IMPORT_REDIS, *imports]) if imports else "",
    )


def not_moved(service: Service) -> Iterator[str]:
    """Yield a sentence for each piece of data that the script does not move."""
    for former in service.databases[1:]:
        yield f"its further database {other_name(former, service.databases[0])} starts empty"
    for volume in sorted({text for entry in service.entries.values() for text in entry.get("volumes", ())}):
        place, target, _ = volume.split(":")
        if place not in _volumes(service):
            yield f"the read-only volume {target} starts empty. Copy its files to {place} on the hosts"


def _indented(lines: Iterable[str]) -> str:
    return "".join(f"  {line}\n" for line in lines)


def _deploy(services: Sequence[Service]) -> str:
    init = {
        one.name: {"database": {"init": [f"$copies/{one.name}-$began.dump"]}}
        for one in services
        if one.server(POSTGRES)
    }
    return "tandem deploy" + (f" -e {json.dumps(json.dumps({'services_override': init}))}" if init else "")


def _dumps(service: Service) -> Iterator[str]:
    if postgres := service.server(POSTGRES):
        inside = f"docker compose exec -T {shlex.quote(postgres.name)}"
        login = shlex.join([f"--username={superuser(postgres)}", f"--dbname={service.databases[0]}"])
        yield f"{inside} pg_dump {login} --format=custom >{PARTIAL}"
        # A connection that breaks need not give an error.
        yield f"{inside} pg_restore --file=/dev/null <{PARTIAL}"
        yield f'keep "{service.name}-$began.dump"'
    if redis := service.server(REDIS):
        yield _save(redis)
        yield f"docker compose cp {shlex.quote(f'{redis.name}:/data/dump.rdb')} {PARTIAL}"
        yield f"keep {service.name}.rdb"


def _save(redis: Container) -> str:
    """Without `-e`, which Redis has since 6.2, the client succeeds after an error. `--askpass` needs the terminal."""
    client = shlex.join([redis.name, "valkey-cli" if redis.program == "valkey" else "redis-cli"])
    if "requirepass" in " ".join(redis.keys.get("command") or ()):
        return f"docker compose exec {client} --askpass -e save"
    return (
        f'said=$(docker compose exec -T {client} save); [ "$said" = OK ] || fail "Redis did not save: $said"'
    )


def _volumes(service: Service) -> dict[str, str]:
    """Return where `docker compose cp` finds each volume that an entry writes, by its folder on the hosts."""
    given = (text.split(":") for entry in service.entries.values() for text in entry.get("volumes", ()))
    writable = {place for place, _, mode in given if mode != "ro"}
    found: dict[str, str] = {}
    for name, mounts in service.mounts.items():
        for target, place in mounts.data.items():
            if place in writable:
                found.setdefault(place, f"{name}:{target}/.")
    return found
