"""A host with backups that runs the program of the role backup_copy."""

import json
import subprocess
from pathlib import Path

from lab.world import s3
from tools import host_packages

ROOT = Path(__file__).parents[3]
SOURCE = ROOT / "roles/backup_copy/files/backup_copy.py"
CLIENT = ROOT / "plugins/module_utils/s3_client.py"
RECORD = "tandem-secrets/platform.json"
FILES = {
    "pgbackrest/backup/tandem/backup.info": "precious backup",
    "pgbackrest/archive/tandem/17-1/000000010000000000000001.zst": "precious segment",
    "restic/msk1/config": "precious volume",
    "restic/msk1/snapshots/abc": "1",
    "tandem-secrets/secrets.vault": "$ANSIBLE_VAULT;1.1;AES256",
}
REPOSITORIES = {path: text for path, text in FILES.items() if "secrets" not in path}
ETC = "/etc/tandem/backup-copy"
PGBACKREST = """\
[global]
repo1-path=/var/lib/pgbackrest
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=secret
repo1-bundle=y
repo1-block=y
start-fast=y
log-level-file=off
lock-path=/tmp/lock
[tandem]
pg1-path=/var/lib/postgresql/data
pg1-socket-path=/tmp
"""
SYSTEMCTL = '#!/bin/sh\necho "$*" >>/var/cache/systemctl\n'
POSTGRES = """\
export PGBACKREST_CONFIG=/run/pgbackrest.conf PGBACKREST_STANZA=tandem PGHOST=/tmp
export PATH=/usr/lib/postgresql/17/bin:/usr/bin PGDATA=/var/lib/postgresql/data
start() { pg_ctl -w -l /tmp/log -o "-c listen_addresses= -c unix_socket_directories=/tmp $1" start >&2; }
"""
BACK_UP = """\
initdb -A trust --no-sync >&2
start "-c archive_mode=on -c archive_command='pgbackrest archive-push %p'"
pgbackrest stanza-create
pgbackrest backup
psql -qc 'create table answers as select 42' postgres
pg_ctl stop >&2
"""
RESTORE = """\
pgbackrest restore
start
until [ "$(psql -Atc 'select pg_is_in_recovery()' postgres)" = f ]; do sleep 0.2; done
psql -Atc 'select * from answers' postgres
pg_ctl -m immediate stop >&2
"""


class Host:
    """A host with its programs in a sandbox. Only /var/lib and /var/cache are kept between calls."""

    def __init__(self, folder, name, files, port, certificate, /, **changed):
        self.library, self.cache, etc = (folder / name / part for part in ("lib", "cache", "etc"))
        for path in (self.library, self.cache, etc):
            path.mkdir(parents=True)
        for path, text in files.items():
            (self.library / path).parent.mkdir(parents=True, exist_ok=True)
            (self.library / path).write_text(text)
        settings = {
            "host": name,
            "hosts": ["wit1", "spb1"],
            "endpoint": f"https://127.0.0.1:{port}",
            "bucket": "backups",
            "folder": "shop",
            "region": "us-east-1",
            "access_key_id": s3.KEY_ID,
            "secret_key": s3.SIGNING_KEY,
            "ca": f"{ETC}/ca.pem",
            "password": "it's",
            "max_upload": 0,
        }
        (etc / "store.json").write_text(json.dumps(settings | changed))
        (etc / "ca.pem").write_text(certificate)
        (etc / "pgbackrest.conf").write_text(PGBACKREST)
        (etc / "systemctl").write_text(SYSTEMCTL)
        (etc / "systemctl").chmod(0o755)
        (self.cache / "systemctl").touch()
        self.sandbox = ["bwrap", "--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"]
        self.sandbox += ["--dev", "/dev", "--proc", "/proc", "--perms", "1777", "--tmpfs", "/dev/shm"]
        self.sandbox += ["--bind", str(self.library), "/var/lib", "--bind", str(self.cache), "/var/cache"]
        self.sandbox += ["--ro-bind", str(etc), ETC, "--ro-bind", str(SOURCE), "/run/backup_copy.py"]
        self.sandbox += ["--ro-bind", str(etc / "pgbackrest.conf"), "/run/pgbackrest.conf"]
        self.sandbox += ["--ro-bind-try", str(CLIENT), f"/run/{CLIENT.name}"]
        self.sandbox += ["--ro-bind", str(etc / "systemctl"), "/usr/bin/systemctl"]
        self.sandbox += ["--cap-add", "ALL", "--die-with-parent", "--clearenv"]

    def execute(self, *command, code=0):
        done = subprocess.run([*self.sandbox, *command], capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stderr if code else done.stdout

    def run(self, *arguments, code=0):
        return self.execute("/usr/bin/python3", "-I", "/run/backup_copy.py", *arguments, code=code)

    def postgres(self, script):
        folders = "/var/lib/postgresql/data /var/lib/pgbackrest"
        make = f"mkdir -pm 700 {folders}; chown postgres:postgres {folders}"
        self.execute("/bin/sh", "-c", make)
        user = ("--reuid=postgres", "--regid=postgres", "--clear-groups")
        return self.execute("/usr/bin/setpriv", *user, "/bin/sh", "-ec", POSTGRES + script)

    def files(self):
        return {path: (self.library / path).read_text() for path in FILES if (self.library / path).exists()}

    def unit_commands(self):
        return (self.cache / "systemctl").read_text().splitlines()

    def state(self):
        return json.loads(self.run("list"))

    def belongs_to(self, platform):
        (self.library / RECORD).write_text(json.dumps({"platform": platform}))
        return self

    def check_is_due(self):
        path = self.library / "tandem-backup-copy/state.json"
        state = json.loads(path.read_text())
        state["verified"]["at"] = 0
        path.write_text(json.dumps(state))
