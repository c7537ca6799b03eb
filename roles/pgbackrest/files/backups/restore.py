"""Restore the whole database to a moment, on the node that leads. The other node keeps its data until `rewind`.

Each step can be repeated: what is done is in the state file ``restore.json``.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence

from . import archive, passwords, pgbackrest, psql, state
from .archive import Archive
from .node import running
from .planning import STATE_FILE, Refused, moment, timelines
from .records import Backup, Timeline, follows, intact, missing, position, segment_of
from .state import BINARIES, DATA

LATEST = "latest"
RECOVERY_SETTINGS = (
    *("recovery_target_time", "recovery_target_action", "recovery_target_timeline", "restore_command"),
)
# Nobody connects before the cluster runs again, and there is no standby that could confirm a commit.
ALONE = "-c listen_addresses= -c synchronous_standby_names= -c log_destination=stderr -c log_timezone=UTC"
LOG = state.STATE / "restore.log"
# What pg_autoctl says after a node was rewound: that it writes the settings, unless there were none before. Then it
# waits 10 s for Postgres, which only the unit starts.
REWOUND = (
    'postgresql-auto-failover-standby.conf" have changed, overwriting',
    "Failed to start postgres after rewind",
)
TLS = "/etc/tandem/tls"


def restore(to: str) -> None:
    """Restore this node, whose unit is stopped, to the planned moment. Raises `Refused`."""
    known = state.read(STATE_FILE)
    if known.get("target") != moment(to).isoformat():
        raise Refused("no plan for this time; run `plan` first")
    if known["done"]:
        return
    if running():
        raise Refused("Postgres runs; stop tandem-postgres.service first")
    # One that was killed leaves the file, and pgBackRest takes it for a sign that Postgres runs.
    (DATA / "postmaster.pid").unlink(missing_ok=True)
    pgbackrest.run(
        f"--repo={known['repository']}",
        f"--set={known['label']}",
        "--delta",
        "--type=time",
        f"--target={known['target']}",
        f"--target-timeline={known['timeline']}",
        "--target-action=promote",
        "restore",
    )
    _recover(known.get("passwords", {}))
    state.write(STATE_FILE, json.dumps({**known, "done": True}))


def restore_latest(repositories: list[str]) -> str:
    """Restore the newest archived state after all nodes were lost; return as text what is restored.

    The data directory must be empty, or left by an interrupted call. Raises `Refused`.
    """
    known = state.read(STATE_FILE)
    if known.get("target") != LATEST:
        if DATA.exists() and any(DATA.iterdir()):
            raise Refused(f"{DATA} is not empty. Nothing was changed")
        known = {"target": LATEST, "done": False}
        state.write(STATE_FILE, json.dumps(known))
    if not known["done"]:
        archives = archive.read(repositories)
        if not archives:
            raise Refused(f"there is no backup on {' or '.join(repositories)}")
        source, backup = newest(archives, timelines(archives))
        if running():
            _run("pg_ctl", "stop", "--mode=immediate", f"--pgdata={DATA}")
        shutil.rmtree(DATA, ignore_errors=True)
        DATA.mkdir(mode=0o700, parents=True)
        pgbackrest.run(f"--repo={source.number}", f"--set={backup.label}", "restore")
        _recover({})
        gaps = bool(missing(source.files, backup.first_segment))
        text = outcome(source.host, max(source.segments()), gaps, LOG.read_text())
        known |= {"done": True, "text": text}
        state.write(STATE_FILE, json.dumps(known))
    return str(known["text"])


def newest(archives: Sequence[Archive], known: Mapping[int, Timeline]) -> tuple[Archive, Backup]:
    """Return the archive with the newest WAL segment, and its newest intact backup from which this can be reached."""
    chosen = max(archives, key=lambda archive_: (max(archive_.segments()), -archive_.number))
    last = max([*known, *(int(backup.last_segment[:8], 16) for backup in chosen.backups)])
    reaching = [backup for backup in chosen.backups if follows(backup, last, known)]
    return chosen, (intact(reaching) or reaching or chosen.backups)[-1]


def outcome(host: str, newest: str, gaps: bool, log: str) -> str:
    """Return what a recovery has restored, from its log.

    Raises `Refused` if it ended before the newest segment, although none is missing: Postgres takes a repository that
    does not respond for the end of the archive.
    """
    end = re.search(r"redo done at (\w+/\w+)", log)
    last = re.search(r"last completed transaction was at log time (\S+ [\d:.]+)", log)
    complete = end is None or segment_of(end[1]) >= position(newest)
    if not complete and not gaps:
        raise Refused(
            f"the recovery ended before the newest WAL segment, {newest}. Run it again.\n{log[-3000:]}"
        )
    text = f"Restored from {host}: all transactions until {last[1] if last else 'the end of the backup'} UTC."
    if not complete:
        text += f" A WAL segment is missing, so that later ones could not be restored. The newest one is {newest}."
    return text


def _recover(kept_passwords: Mapping[str, str]) -> None:
    """Replay the WAL until Postgres accepts writes, set these passwords, and stop it. Raises `Refused`."""
    LOG.write_text("")
    try:
        _run(
            "pg_ctl",
            "start",
            "--wait",
            "--timeout=86400",
            f"--log={LOG}",
            f"--pgdata={DATA}",
            f"--options={ALONE} -c max_connections={_connections()}",
        )
        while psql.execute("select pg_is_in_recovery()") != "f":
            time.sleep(0.3)
        # With these settings the node could not start as a standby later.
        for name in RECOVERY_SETTINGS:
            psql.execute(f"alter system reset {name}")
        passwords.write(kept_passwords)
    except subprocess.CalledProcessError:
        raise Refused(f"The recovery failed:\n{LOG.read_text()[-3000:]}") from None
    finally:
        if (DATA / "postmaster.pid").exists():
            _run("pg_ctl", "stop", "--mode=fast", f"--pgdata={DATA}")


def _connections() -> int:
    """Return `max_connections` for the recovery, which needs at least the value of the primary in the backup."""
    configured = _output("postgres", "-C", "max_connections", "-D", str(DATA))
    found = re.search(
        r"^max_connections setting: +(\d+)$", _output("pg_controldata", str(DATA)), re.MULTILINE
    )
    return max(int(configured), int(found[1]) if found else 0)


def rewind(primary: str) -> bool:
    """Bring this node, whose unit is stopped, to the timeline of the restored one; return whether that worked.

    It needs the node's own WAL since the moment of the restore, which may have been removed.
    """
    rewound = False
    with tempfile.TemporaryDirectory() as runtime:
        environment = {
            **os.environ,
            "PG_AUTOCTL_DEBUG": "1",  # without it the command does not exist
            "XDG_RUNTIME_DIR": runtime,
            "PGSSLMODE": "verify-full",
            "PGSSLROOTCERT": f"{TLS}/ca.pem",
            "PGSSLCERT": f"{TLS}/postgres/certificate.pem",
            "PGSSLKEY": f"{TLS}/postgres/key.pem",
        }
        command = ["pg_autoctl", "do", "standby", "rewind", primary, "5432", "--pgdata", str(DATA)]
        # Whether the node follows is seen when its unit runs.
        with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as process:
            for line in process.stderr or ():
                print(line, end="", file=sys.stderr, flush=True)
                if any(text in line for text in REWOUND):
                    rewound = True
                    time.sleep(1)
                    process.terminate()
    return rewound


def _run(program: str, *arguments: str) -> None:
    subprocess.run([str(BINARIES / program), *arguments], stdout=subprocess.DEVNULL, check=True)


def _output(program: str, *arguments: str) -> str:
    command = [str(BINARIES / program), *arguments]
    return subprocess.run(
        command, env={**os.environ, "LC_ALL": "C"}, stdout=subprocess.PIPE, text=True, check=True
    ).stdout
