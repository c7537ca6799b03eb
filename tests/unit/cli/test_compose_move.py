"""The script that moves the data of a Compose project, with substitutes for `docker` and `tandem`."""

import io
import json
import subprocess
import tarfile
from pathlib import Path

import pytest

from tandem_cli.scaffold.compose.writing import Import

# Their state is in the files of $WORLD. The call with the number $FAIL fails, `early` or `late`: after its effect.
SUBSTITUTE = r"""#!/bin/sh
set -eu
cd "$WORLD"
echo >>calls
printf '%s\0' "$@" >>words
[ "$(wc -l <calls)" = "$FAIL" ] || WHEN=never
if [ "$WHEN" = early ]; then printf PGD; exit 1; fi
case "${0##*/} $*" in
  "docker compose ps "*) cat servers applications ;;
  "docker compose stop "*) : >applications ;;
  "docker compose exec "*" pg_dump "*) cat dump ;;
  "docker compose exec "*" pg_restore "*) grep -q 'end$' ;;
  "docker compose exec "*" save") cat saved ;;
  "docker compose cp "*" -") cat uploads.tar ;;
  "docker compose cp "*) printf 'old keys' >"$4" ;;
  "tandem deploy --check") ;;
  "tandem volume import "*) cp "$4" volume ;;
  "tandem deploy -e "*) printf %s "$3" >override; test -e database || cp "$(echo "$3" | cut -d '"' -f 10)" database ;;
  "tandem redis web INFO keyspace") if [ -e keys ]; then echo db0:keys=1; fi ;;
  "tandem redis web --import "*) cp "$4" keys ;;
  *) exit 2 ;;
esac
[ "$WHEN" != late ]
"""
CALLS = 12  # up to the deployment


class Move:
    def __init__(self, folder, web="web", db="db", **variables):
        self.world, self.shop = folder / "world", folder / "notes/shop"
        self.world.mkdir()
        self.shop.mkdir(parents=True)
        services = {
            web: {
                "image": "a",
                "ports": ["80:80"],
                "depends_on": [db, "queue"],
                "volumes": ["uploads:/uploads"],
            },
            db: {"image": "postgres", "environment": variables},
            "queue": {"image": "redis"},
        }
        file = self.shop.with_name("compose.yaml")
        file.write_text(json.dumps({"services": services}))
        self.made = Import([file], [], self.shop, "")
        self.made.read({})
        self.made.write_script()
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w") as tar:
            tar.addfile(tarfile.TarInfo("./upload"))
        (self.world / "uploads.tar").write_bytes(archive.getvalue())
        self.write(docker=SUBSTITUTE, tandem=SUBSTITUTE, dump="PGDMP end", saved="OK")
        self.write(applications=f"{web}\n", servers=f"{db}\nqueue\n")
        for name in ("docker", "tandem"):
            (self.world / name).chmod(0o755)

    def write(self, **files):
        for name, text in files.items():
            (self.world / name).write_text(text)

    def read(self, *names):
        return [(self.world / name).read_text() if (self.world / name).exists() else None for name in names]

    def run(self, fail=0, when="early"):
        self.write(calls="")
        variables = {"PATH": f"{self.world}:/usr/bin:/bin", "HOME": self.world, "WORLD": self.world}
        variables |= {"FAIL": str(fail), "WHEN": when}
        command = ["sh", self.made.script_file]
        done = subprocess.run(
            command, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True
        )
        self.calls, self.said = self.read("calls")[0].count("\n"), done.stdout + done.stderr
        return done.returncode

    def is_moved(self):
        return self.read("database", "keys", "volume") == ["PGDMP end", "old keys", *self.read("uploads.tar")]


@pytest.fixture
def move(tmp_path):
    return Move(tmp_path)


def test_a_second_run_changes_nothing_and_no_copy_stays(move):
    assert move.run() == 0 and move.is_moved() and move.calls == CALLS + 1, move.said
    assert move.run() == 0 and move.calls == 0
    assert not [path for path in move.world.glob(".local/**/*") if path.suffix in (".dump", ".rdb", ".tar")]


def test_the_copies_are_private_and_outside_of_the_project(move):
    assert move.run(CALLS, "late") and list(move.shop.iterdir()) == [move.made.script_file]
    dump = Path(json.loads(*move.read("override"))["services_override"]["web"]["database"]["init"][0])
    assert dump.is_relative_to(move.world) and dump.parents[1].stat().st_mode & 0o777 == 0o700


@pytest.mark.parametrize("when", ["early", "late"])
@pytest.mark.parametrize("number", range(1, CALLS + 1))
def test_it_stops_at_each_error_and_can_be_repeated(move, number, when):
    assert move.run(number, when) and move.calls == number
    assert {path.read_text() for path in move.world.rglob("*.dump")} <= {"PGDMP end"}
    assert move.run() == 0 and move.is_moved(), move.said


def test_a_repetition_replaces_no_keys_of_redis(move):
    assert move.run(CALLS + 1) and move.run(2) and move.run(3) and move.read("keys") == [None]
    move.write(keys="newer")
    assert move.run() and "may be newer" in move.said and move.read("keys") == ["newer"]
    next(move.world.rglob("web.rdb")).unlink()
    assert move.run() == 0 and move.read("keys") == ["newer"]


@pytest.mark.parametrize(
    "wrong",
    [{"dump": ""}, {"dump": "PGDMP"}, {"saved": "NOAUTH"}, {"uploads.tar": ""}, {"uploads.tar": "a" * 600}],
)
def test_a_bad_copy_without_an_error_is_not_used(move, wrong):
    move.write(**wrong)
    assert move.run() and move.read("database", "volume") == [None, None]
    assert {path.read_text() for path in move.world.rglob("*.dump")} <= {"PGDMP end"}


@pytest.mark.parametrize("stopped", [{"applications": ""}, {"servers": "db-2\nqueue\n"}])
def test_the_project_must_run(move, stopped):
    move.write(**stopped)
    assert move.run() and "COMPOSE_PROJECT_NAME" in move.said and "stop" not in move.read("words")[0]


def test_copies_are_not_used_after_the_old_application_has_run_again(move):
    assert move.run(CALLS - 1)
    move.write(applications="web\n", dump="PGDMP newer end")
    assert move.run(CALLS, "late") and move.read("database") == ["PGDMP newer end"]
    move.write(applications="web\n")
    assert move.run() and "outdated" in move.said and move.calls == 1


def test_text_of_the_file_stays_text(tmp_path):
    text = "a'\"; touch made; `touch made` $(touch made) {0} \x1b[2J #"
    move = Move(tmp_path, f"w{text}", f"d{text}", POSTGRES_USER=text, POSTGRES_DB=f"-x\ntouch made\n{text}")
    move.write(tandem="#!/bin/sh\n")
    assert move.run() == 0, move.said
    expected = {f"w{text}", f"d{text}", f"--username={text}", f"--dbname=-x\ntouch made\n{text}"}
    assert expected <= set(move.read("words")[0].split("\0")) and not list(tmp_path.rglob("made"))
    assert "\x1b" not in move.said + move.made.report()


def test_shellcheck_accepts_it(move):
    subprocess.run(["shellcheck", move.made.script_file], check=True)
