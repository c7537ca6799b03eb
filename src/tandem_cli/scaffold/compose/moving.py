"""The script that moves the data of containers to the platform."""

from __future__ import annotations

import hashlib
import json
import os
import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from tandem_cli.scaffold.compose.addresses import settings
from tandem_cli.scaffold.compose.containers import POSTGRES, REDIS, Container
from tandem_cli.scaffold.compose.reading import UNSET
from tandem_cli.scaffold.compose.services import Service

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
# Bitnami's Postgres asks also local clients for the password.
LOGGED_IN = r"""sh -c "PGPASSWORD=\${POSTGRESQL_PASSWORD:-\$POSTGRES_PASSWORD} \"\$@\"" sh """
PARTIAL = '"$copies/partial"'


def script(services: Sequence[Service], files: Sequence[Path], profiles: Sequence[str], file: Path) -> str:
    """Return the script for `file`, in the platform's folder; empty if there is no data.

    `files`, `profiles`: of the Compose project.
    """
    volumes = [(service.name, *volume) for service in services for volume in service.storage.copies.items()]
    copies = [line for service in services for line in _dumps(service)]
    for _, place, source in volumes:
        copies += [f"docker compose cp {shlex.quote(source)} - >{PARTIAL}", f"tar -tf {PARTIAL} >/dev/null"]
        copies += [f"keep {Path(place).name}.tar"]
    if not copies:
        return ""
    # The files must be on the hosts before the program starts, and creates its own.
    for name, place, _ in volumes:
        copies += [f'tandem volume import {name}:{place} "$copies/{Path(place).name}.tar"']
    paths = ":".join(os.path.relpath(one, file.parent) for one in files)
    variables = {"COMPOSE_FILE": paths, "COMPOSE_PROFILES": ",".join(profiles)}
    servers = {it.name for one in services for it in (one.server(POSTGRES), one.server(REDIS)) if it}
    imports = [f"import_redis {service.name}\n" for service in services if service.server(REDIS)]
    return SCRIPT.format(
        variables=" ".join(f"{key}={shlex.quote(value)}" for key, value in variables.items() if value),
        name=f"{services[0].name}-{hashlib.sha256(bytes(file.resolve())).hexdigest()[:12]}",
        applications=shlex.join(one.name for service in services for one in service.members),
        servers=_indented(f"runs {shlex.quote(name)} || not_running" for name in sorted(servers)),
        copies=_indented(copies),
        repeated=_indented(["is_repeated=true"] if imports else []),
        deploy=_deploy(services),
        imports="".join([IMPORT_REDIS, *imports]) if imports else "",
    )


def _indented(lines: Iterable[str]) -> str:
    return "".join(f"  {line}\n" for line in lines)


def _deploy(services: Sequence[Service]) -> str:
    names = [one.name for one in services if one.databases]
    init = {name: {"database": {"init": [f"$copies/{name}-$began.dump"]}} for name in names}
    return "tandem deploy" + (f" -e {json.dumps(json.dumps({'services_override': init}))}" if init else "")


def _dumps(service: Service) -> Iterator[str]:
    if service.databases:
        postgres, database = service.databases[0]
        inside = f"docker compose exec -T {shlex.quote(postgres.name)}"
        user = UNSET.sub("", settings(postgres)["user"]) or "postgres"
        login = shlex.join([f"--username={user}", f"--dbname={UNSET.sub('', database) or user}"])
        start = LOGGED_IN if "bitnami" in postgres.image else ""
        yield f"{inside} {start}pg_dump {login} --format=custom >{PARTIAL}"
        # A connection that breaks need not give an error.
        yield f"{inside} pg_restore --file=/dev/null <{PARTIAL}"
        yield f'keep "{service.name}-$began.dump"'
    if redis := service.server(REDIS):
        yield _save(redis)
        folder = f"/bitnami/{redis.program}/data" if "bitnami" in redis.image else "/data"
        yield f"docker compose cp {shlex.quote(f'{redis.name}:{folder}/dump.rdb')} {PARTIAL}"
        yield f"keep {service.name}.rdb"


def _save(redis: Container) -> str:
    """Without `-e`, which Redis has since 6.2, the client succeeds after an error. `--askpass` needs the terminal."""
    client = shlex.join([redis.name, "valkey-cli" if redis.program == "valkey" else "redis-cli"])
    if "requirepass" in redis.command or ("bitnami" in redis.image and settings(redis)["password"]):
        return f"docker compose exec {client} --askpass -e save"
    return (
        f'said=$(docker compose exec -T {client} save); [ "$said" = OK ] || fail "Redis did not save: $said"'
    )
