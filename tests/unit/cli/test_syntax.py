"""Errors in the YAML of variables, for which Ansible names no file."""

import pytest

from tandem_cli.runner.syntax import PARSER_ERROR, errors, sources

from .conftest import Playbook

GOOD = "---\nservices:\n  web:\n    port: 5000\n    password: !vault hunter2\n"


@pytest.fixture
def services(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    path = tmp_path / "inventory" / "group_vars" / "all" / "services.yml"
    path.parent.mkdir(parents=True)
    path.write_text(GOOD)
    return path


@pytest.mark.parametrize(
    ("content", "place"),
    [
        (GOOD.replace("    port", "\tport"), ":4:1: "),
        (GOOD.replace("    password", "   password"), ":5:4: "),
        (GOOD.replace("5000", "{{ port }}"), ":4:12: "),
        (GOOD.replace("5000", 'a: "hunter2"'), ":4:12: "),
    ],
)
def test_file_and_line_are_named(services, content, place):
    services.write_text(content)
    (error,) = errors([services.parents[2]])
    assert error.startswith(f"inventory/group_vars/all/services.yml{place}")
    assert "hunter2" not in error


@pytest.mark.parametrize("encoding", ["utf-16", "latin-1"])
def test_another_encoding_is_named(services, encoding):
    services.write_bytes(f"{GOOD}# ü".encode(encoding))
    (error,) = errors([services.parents[2] / "hosts.yml"])
    assert error.endswith("services.yml: its encoding is not UTF-8. Next: save it as UTF-8")


def test_sound_files_have_no_errors(services):
    services.write_bytes(("\ufeff" + GOOD.replace("\n", "\r\n")).encode())
    (services.parent / "encrypted.yml").write_text("$ANSIBLE_VAULT;1.1;AES256\n0123\n")
    (services.parent / "notes.txt").write_text("\t: {")
    assert list(errors([services.parents[2]])) == []


def test_the_inventory_is_that_of_ansible(services, monkeypatch):
    assert sources(["a,b", "inventory"])[0].name == "inventory"
    assert all(source.is_absolute() for source in sources([]))


def test_a_command_names_them(run, services, monkeypatch):
    services.write_text(GOOD.replace("5000", "a: b"))
    monkeypatch.setattr(Playbook, "code", PARSER_ERROR)
    assert "services.yml:4:12: " in run("ps", "-i", "inventory").output
