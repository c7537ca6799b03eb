"""A monitor and two nodes of the real pg_auto_failover on loopback. Runs in the sandbox, as postgres."""

import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import psycopg2
from ansible_collections.tandem.platform.plugins.module_utils.postgres import follow

FOLDER = Path("/run/cluster")
PROGRAMS = Path("/usr/lib/postgresql/17/bin")
ENVIRONMENT = {
    "HOME": str(FOLDER),
    "XDG_RUNTIME_DIR": str(FOLDER / "runtime"),
    "PATH": f"{PROGRAMS}:/usr/bin",
    "LC_ALL": "C.UTF-8",
    "PGBACKREST_CONFIG": str(FOLDER / "pgbackrest.conf"),
}
MONITOR_URI = "postgres://autoctl_node@127.0.0.1:5431/pg_auto_failover"
COMMON = f"""
listen_addresses = '127.0.0.1'
hba_file = '{FOLDER}/hba.conf'
logging_collector = off
log_destination = stderr
fsync = off
checkpoint_completion_target = 0
shared_buffers = 16MB
"""
# WAL segments have 1 MiB here, so 1 MiB stands for the 16 MiB of the monitor.
MONITOR = f"""{COMMON}
pgautofailover.health_check_period = 500
pgautofailover.health_check_timeout = 500
pgautofailover.health_check_max_retries = 1
pgautofailover.health_check_retry_delay = 200
pgautofailover.node_considered_unhealthy_timeout = 3000
pgautofailover.primary_demote_timeout = 1000
pgautofailover.startup_grace_period = 1000
pgautofailover.promote_wal_log_threshold = {1 << 20}
pgautofailover.enable_sync_wal_log_threshold = {1 << 20}
"""
NODE = f"""{COMMON}
wal_retrieve_retry_interval = 200ms
wal_keep_size = 0
min_wal_size = 2MB
max_wal_size = 4MB
archive_mode = on
archive_command = 'pgbackrest --stanza=tandem archive-push %p'
restore_command = '/run/repository/roles/postgres/files/fetch_wal %f %p 5'
"""
PGBACKREST = f"""
[global]
repo1-path={FOLDER}/repository
log-level-file=off
lock-path={FOLDER}/lock
spool-path={FOLDER}/spool
archive-async=y
[tandem]
pg1-socket-path=/run/postgresql
"""


def wait(what, condition, seconds=90):
    """Return the first true result of a condition."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if result := condition():
                return result
        except psycopg2.Error:
            pass
        time.sleep(0.1)
    for log in sorted(FOLDER.glob("*.log")):
        print(f"--- {log.name}\n{log.read_text(errors='replace')[-3000:]}", file=sys.stderr)
    sys.exit(f"not within {seconds} s: {what}")


def run(*command):
    """Run a program to its end."""
    done = subprocess.run(
        command, env=ENVIRONMENT, capture_output=True, text=True, errors="replace", timeout=120, check=False
    )
    if done.returncode:
        sys.exit(f"{command}: {done.stdout}{done.stderr}")
    return done.stdout


def stop(process):
    """Stop a process and all that it has started; return them. Stopped ones start no others."""
    try:
        os.kill(process, signal.SIGSTOP)
        children = Path(f"/proc/{process}/task/{process}/children").read_text().split()
    except (FileNotFoundError, ProcessLookupError):
        return []  # It has ended by itself.
    return [process, *(other for child in children for other in stop(int(child)))]


class Server:
    """A Postgres with its pg_autoctl."""

    def __init__(self, name, port, settings):
        self.name, self.port = name, port
        self.data = FOLDER / name
        self.settings = FOLDER / f"{name}.conf"
        self.settings.write_text(settings)
        self.process = None

    def create(self, kind, *options, new=True):
        """Create it, and start it."""
        if new:
            run("initdb", "-D", str(self.data), "--no-sync", "--wal-segsize=1", "--auth=trust")
            with (self.data / "postgresql.conf").open("a") as file:
                file.write(f"include '{self.settings}'\n")
        command = ["pg_autoctl", "create", kind, "--pgdata", str(self.data), "--pgport", str(self.port)]
        command += ["--hostname", "127.0.0.1", "--skip-pg-hba", "--no-ssl", *options]
        follow.run(command, ENVIRONMENT, FOLDER / f"{self.name}.log", limit_s=90)
        self.start()

    def start(self):
        """Start pg_autoctl, as the unit does."""
        # The nodes share the runtime directory. That of a host is empty after a boot.
        (FOLDER / "runtime/not-streaming").unlink(missing_ok=True)
        with (FOLDER / f"{self.name}.log").open("a") as log:
            command = ["pg_autoctl", "run", "--pgdata", str(self.data)]
            environment = ENVIRONMENT | {"PGBACKREST_PG1_PATH": str(self.data)}
            self.process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)

    def kill(self):
        """End all processes at once, as when the host loses its power."""
        processes = stop(self.process.pid)
        for process in processes:
            with suppress(ProcessLookupError):  # It had ended, and only waited for its parent.
                os.kill(process, signal.SIGKILL)
        self.process.wait()
        wait("the end of the processes", lambda: not any(Path(f"/proc/{n}/exe").exists() for n in processes))
        (self.data / "postmaster.pid").unlink(missing_ok=True)

    def connect(self):
        """Open a connection in which each statement is a transaction."""
        database = "pg_auto_failover" if self.name == "monitor" else "postgres"
        connection = psycopg2.connect(
            host="/run/postgresql", port=self.port, dbname=database, user="postgres", connect_timeout=2
        )
        connection.autocommit = True
        return connection

    def ask(self, sql, *values):
        """Return the rows of a statement."""
        connection = self.connect()
        try:
            with connection.cursor() as cursor:
                cursor.execute(sql, values)
                return cursor.fetchall() if cursor.description else []
        finally:
            connection.close()


class Cluster:
    """One monitor, two nodes."""

    wait = staticmethod(wait)

    def __init__(self, more_settings=""):
        (FOLDER / "runtime").mkdir(parents=True)
        (FOLDER / "hba.conf").write_text(
            "local all all trust\nhost all all 127.0.0.1/32 trust\nhost replication all 127.0.0.1/32 trust\n"
        )
        self.monitor = Server("monitor", 5431, MONITOR)
        self.nodes = [Server("msk", 5432, NODE + more_settings), Server("spb", 5433, NODE + more_settings)]
        (FOLDER / "pgbackrest.conf").write_text(PGBACKREST)
        self.monitor.create("monitor")
        wait("the monitor", lambda: self.monitor.ask("select 1"))
        for node in self.nodes:
            options = ["--monitor", MONITOR_URI, "--name", node.name, "--dbname", "postgres"]
            node.create("postgres", *options, new=node is self.nodes[0])
        self.wait_states("primary", "secondary")
        # Postgres archives already, and both need the same lock.
        create = ("pgbackrest", "--stanza=tandem", f"--pg1-path={self.nodes[0].data}", "stanza-create")
        wait("the stanza", lambda: subprocess.run(create, env=ENVIRONMENT, check=False).returncode == 0)

    def states(self):
        """Return the states of the nodes; what has not been reached yet is in brackets."""
        rows = self.monitor.ask(
            "select reportedstate::text, goalstate::text from pgautofailover.node order by nodeport"
        )
        return tuple(reported if reported == goal else f"({goal})" for reported, goal in rows)

    def wait_states(self, *states, seconds=90):
        """Wait until the nodes, in their order, have reached these states."""
        wait(states, lambda: self.states() == states, seconds)

    def end(self):
        """End everything."""
        for server in (*self.nodes, self.monitor):
            if server.process and server.process.poll() is None:
                server.kill()
