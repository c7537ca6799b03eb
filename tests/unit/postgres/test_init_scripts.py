"""Files of `database.init`: dumps as people have them, with the real Postgres."""

import gzip
import json
import subprocess
from pathlib import Path

import ansible
import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.tandem.platform.plugins.lookup.init_script import LookupModule
from ansible_collections.tandem.platform.plugins.module_utils.postgres import dumps

from tests.support.host_sandbox import on_host
from tests.unit.derive.conftest import PROJECT, Case
from tests.unit.postgres.test_copying import ROOT, START


@pytest.fixture(scope="module")
def results(tmp_path_factory):
    command = on_host(
        tmp_path_factory.mktemp("dumps"),
        *("--tmpfs", "/tmp", "--unshare-ipc", "--clearenv", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *("--ro-bind", str(ROOT), "/run/repository"),
        *("--ro-bind", str(Path(ansible.__file__).parent), "/run/ansible"),
        *("sh", "-ec", START.replace("copied_database.py", "loaded_dumps.py")),
    )
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr[-4000:]
    return json.loads(done.stdout)


@pytest.mark.parametrize(
    "name",
    [
        *("-Fp", "-Fc", "-Ft", "-Z6", "--inserts", "--clean", "--create --clean --if-exists"),
        *("--use-set-session-authorization", "--encoding=LATIN1", "--no-owner --no-acl"),
        *("custom with gzip", "CR LF", "Notepad", "PowerShell"),
    ],
)
def test_a_dump_is_loaded_once_for_the_roles_of_the_service(results, name):
    text = results["text"]
    assert results[name] == {"rows": [[text, text, text, 1, "web_owner", True]], "again": []}


@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("cut in rows", "is incomplete"),
        ("cut between statements", "is incomplete"),
        ("cut before gzip", "is incomplete"),
        ("cut and large", "is incomplete"),
        ("empty", "is empty"),
        ("empty gzip", "is empty"),
        ("custom without data", "pg_restore: error"),
        ("cut gzip", "it again"),
        ("cut custom", "pg_restore: error"),
        ("custom by PowerShell", "pg_dump --file"),
        ("all", "pg_dumpall"),
        ("extension", "database.extensions"),
        ("extension", "--exclude-extension="),
        ("script", 'role "reports" does not exist'),  # only dumps are adapted
        ("appended", 'role "reports" does not exist'),
    ],
)
def test_a_failure_names_the_cause_and_leaves_nothing(results, name, cause):
    assert cause in results[name]["error"]
    assert results[name]["left"] == 0


@pytest.mark.parametrize("option", ["-Fc", "--inserts", "--quote-all-identifiers"])
def test_a_dump_of_a_provider_loads_and_what_it_lacks_is_named(results, option):
    assert results[f"hosted {option}"] == {"rows": [["heroku_ext.A"]], "again": []}
    assert results["hosted said"][-1].endswith("EXTENSION pg_stat_statements, EVENT TRIGGER on_drop")


@pytest.mark.parametrize(
    ("name", "option"), [("schema", "--exclude-schema=_provider"), ("publication", "--no-publications")]
)
def test_the_message_says_what_to_leave_out_of_a_dump(results, name, option):
    assert option in results[name]["error"] and results[name]["then"]["rows"] == [["heroku_ext.A"]]


def test_an_empty_file_that_was_recorded_stops_nothing_and_the_right_dump_loads_under_another_name(results):
    found = results["after an empty one"]
    unchanged, (warning,) = found["said"]
    assert unchanged == [] and "was empty" in warning and "rename it" in warning
    assert found["rows"] == [[results["text"]]]


def test_privileges_of_the_service_stay(results):
    assert results["grants"]["rows"] == [[True]]


def test_a_dump_can_replace_tables(results):
    assert results["replaced"]["rows"] == [[2]]


@pytest.mark.parametrize("encrypted", [False, True])
def test_the_lookup_passes_on_any_file_and_scripts_keep_their_checksums(tmp_path, encrypted):
    secrets = [("default", VaultSecret(b"password"))]
    loader = DataLoader()
    loader.set_vault_secrets(secrets)
    files = {tmp_path / "a.sql": "select 'é';\r\n\n".encode(), tmp_path / "b.dump": b"PGDMP\x01\x00\xe9 \n"}
    for path, content in files.items():
        path.write_bytes(VaultLib(secrets).encrypt(content) if encrypted else content)
    script, dump = LookupModule(loader).run([str(path) for path in files], {"ansible_search_path": []})
    assert script == "select 'é';"
    assert dumps.to_bytes(json.loads(json.dumps(dump))) == files[tmp_path / "b.dump"]


def derived(content, name="users.dump", secrets=()):
    case = Case()
    case.services["users"]["database"]["init"] = [name]
    case.files[f"{PROJECT}/{name}"] = content.decode(errors="surrogateescape")
    case.files |= {f"{case.platform['platform_secrets_dir']}/{secret}": "" for secret in secrets}
    return case.derive()


def problems(*file):
    return [str(problem) for problem in derived(*file).problems]


CUT = b"--\n-- PostgreSQL database dump\n--\n" + b"SELECT 1;\n" * 1000
WHOLE = CUT + b"--\n-- PostgreSQL database dump complete\n--\n\n\\unrestrict key\n"


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"--\n-- PostgreSQL database cluster dump\n", "pg_dumpall"),
        (gzip.compress(b"--\n-- PostgreSQL database cluster dump\n", mtime=0), "pg_dumpall"),
        (b"-- MySQL dump 10.13\n", "MySQL"),
        (b"SQLite format 3\0", "SQLite"),
        (b"PK\x03\x04", "zip"),
        (b"\x28\xb5\x2f\xfd", "zstd"),
        (b"version https://git-lfs.github.com/spec/v1\n", "git lfs pull"),
        ("PGDMP\x01".encode("utf-16"), "PowerShell"),
        *((empty, "is empty") for empty in (b"", b"\r\n", b"\xff\xfe", b"\xef\xbb\xbf", b"\0" * 512)),
        (gzip.compress(b"", mtime=0), "is empty"),
        (CUT, "is incomplete"),
        (CUT.decode().encode("utf-16"), "is incomplete"),
        (gzip.compress(CUT, mtime=0), "is incomplete"),
        (gzip.compress(WHOLE, mtime=0)[:-40], "is incomplete"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_validation_refuses_what_can_not_be_loaded(content, cause):
    (problem,) = problems(content)
    assert problem.startswith("services.users.database.init[0]: ") and cause in problem


def test_the_validation_accepts_dumps():
    in_parts = b"".join(map(gzip.compress, (b"", CUT, WHOLE.removeprefix(CUT))))
    large = CUT + b" " * dumps.CHECKED_BYTES + WHOLE.removeprefix(CUT)
    for content in (
        b"-- later",
        b"PGDMP\x01\x10\0",
        WHOLE + CUT[40:],
        in_parts,
        large,
        gzip.compress(large, 1),
    ):
        assert problems(content) == []


@pytest.mark.parametrize(
    ("name", "secrets", "is_refused"),
    [
        ("users.dump", [".platform.json", "postgres/users_owner"], False),
        ("users.sql", [], False),  # a new checkout
        ("users.sql", [".platform.json"], True),
    ],
)
def test_an_empty_file_that_may_have_run_gets_a_warning(name, secrets, is_refused):
    found = derived(b"", name, secrets)
    assert bool(found.problems) == is_refused != any("is empty" in text for text in found.warnings)


def test_the_validation_refuses_the_directory_format():
    case = Case()
    case.files[f"{PROJECT}/sql/users.sql/toc.dat"] = "PGDMP"
    (problem,) = case.derive().problems
    assert "is a folder" in problem.what and "pg_restore" in problem.fix
