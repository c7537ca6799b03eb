"""`tandem secrets`: a value is the same, whichever program has saved it."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from tandem_cli.commands import secrets

ROOT = Path(__file__).resolve().parents[3]
SAVED = {
    "Linux": lambda text: text.encode(),
    "Notepad": lambda text: text.replace("\n", "\r\n").encode(),
    "Notepad with a mark": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "PowerShell": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "piped by PowerShell": lambda text: text.encode().removesuffix(b"\n") + b"\r\n",
}
saved = pytest.mark.parametrize("save", SAVED.values(), ids=SAVED)


@pytest.fixture
def store(monkeypatch):
    """What the playbook has found in its files; it answers with `file`."""
    found = {}

    def execute(_playbook, _options, plays, step="", **given):
        if step in ("get", "show"):
            Path(given["file"]).write_bytes(found["file"])
        else:
            files = {name: path for name, path in given.items() if name.endswith("file")}
            for name, path in files.items():
                found[name] = Path(path).read_bytes()
        return 0

    monkeypatch.setattr(secrets, "execute", execute)
    monkeypatch.delenv("TANDEM_RECOVERY_KEY", raising=False)
    return found


def tandem(*words, content=b""):
    result = CliRunner().invoke(secrets.secrets, words, input=content)
    assert result.exit_code == 0, result.output
    return result.stdout_bytes


@saved
@pytest.mark.parametrize("value", ["k3y", " kéy ", "-----BEGIN KEY-----\nabc\n-----END KEY-----"])
@pytest.mark.parametrize("end", ["", "\n"])
def test_a_value_is_stored_without_what_its_editor_adds(store, save, value, end):
    tandem("set", "web", "key", content=save(value + end))
    assert store["file"] == value.encode()


@pytest.mark.parametrize("content", [b"a\r\nb\nc", b"a\rb", b"caf\xe9", b"\xff\xfea"])
def test_other_content_is_passed_on_as_it_is(store, content):
    tandem("set", "web", "key", content=content + b"\n" * (len(content) > 3))
    assert store["file"] == content


@pytest.mark.parametrize(("content", "named"), [(b"k \n", True), (b"k\r\n\r\n", True), (b"k\r\n", False)])
def test_white_space_at_the_end_is_named(store, content, named):
    result = CliRunner().invoke(secrets.secrets, ["set", "web", "key"], input=content)
    assert ("ends with a space" in result.stderr) is named


@saved
def test_an_editor_of_windows(store, monkeypatch, save):
    store["file"] = b"old"
    monkeypatch.setattr(click, "edit", lambda filename: Path(filename).write_bytes(save("a\nb\n")))
    tandem("edit", "web", "key")
    assert store["file"] == b"a\nb"


def test_a_value_that_is_shown_or_not_edited_stays_as_it_is(store, monkeypatch):
    store["file"] = b"a\r\nb\r"
    monkeypatch.setattr(click, "edit", lambda filename: None)
    tandem("edit", "web", "key")
    assert tandem("show", "services/web/key") == b"a\r\nb\r\n"


@saved
def test_recovery_keys_from_files(store, save):
    tandem("join", content=save("first\n"))
    tandem("restore", "--s3", content=save("first\nsecond\n"))
    assert store == {"file": b"first", "key_file": b"first", "s3_key_file": b"second"}


def test_a_secret_is_stored_before_any_host_answers(tmp_path):
    shutil.copytree(ROOT / "inventories/example/three-hosts", tmp_path / "inventory")
    (tmp_path / "ssh").write_text(
        '#!/bin/sh\ncase " $* " in *" -G "*) printf "hostname none\\nport 22\\nproxycommand false\\n"; exit;; esac\n'
        'echo "ssh: connect to host none port 22: Connection refused" >&2; exit 255\n'
    )
    (tmp_path / "ssh").chmod(0o755)
    variables = {"platform_project_dir": str(ROOT), "platform_secrets_dir": f"{tmp_path}/secrets"}
    variables["services_override"] = {"orders": {"secrets": ["key"]}}
    (tmp_path / "inventory/group_vars/all/zz.yml").write_text(json.dumps(variables))
    done = subprocess.run(
        [sys.executable, "-m", "tandem_cli", "secrets", "set", "orders", "key", "-i", "inventory"],
        input=b"k3y\r\n",
        cwd=tmp_path,
        env={
            "PATH": f"{tmp_path}:{os.environ['PATH']}",
            "HOME": str(tmp_path),
            "LANG": "C.UTF-8",
            "PYTHONPATH": f"{ROOT}/src",
            "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/collections",
        },
        capture_output=True,
        check=False,
    )
    assert done.returncode == 0, (done.stdout + done.stderr).decode()
    assert (tmp_path / "secrets/services/orders/key").exists()
