"""Env files are read as Docker Compose reads them; the expected values are those of its own parser."""

import json
import os
import shutil
import subprocess
from pathlib import Path
from random import Random

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import environment_files
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.env_files import read_env_file
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.revision import (
    RevisionError,
    environment_text,
    parse_environment,
)

from tests.support.service_views import inputs

GENERATOR = Path("/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator")
KEY = "-----BEGIN PRIVATE KEY-----\nbm90IGEga2V5==\n-----END PRIVATE KEY-----\n"


@pytest.mark.parametrize(
    ("line", "value"),
    [
        ("X=300      # five minutes", "300"),
        ("X=300\t# five minutes", "300"),
        ('X="a # b"  # c', "a # b"),
        ("X=a#b", "a#b"),
        ("X=#ff8800", "#ff8800"),
        ("X=", ""),
        ("X=''", ""),
        ("X = spaced ", "spaced"),
        ("export X=a=b", "a=b"),
        ("X: yaml", "yaml"),
        (r"X='it\'s \n $A'", r"it's \n $A"),
        (r'X="a\nb\tc \"d\" \\e \$A \q"', 'a\nb\tc "d" \\e $A \\q'),
        (r"X=a\nb", r"a\nb"),
        (r"X='C:\dir\\'  # a folder", r"C:\dir\\"),
        ("X=un'quo'ted\"", "un'quo'ted\""),
        ("X=$A-${A}", "1-1"),
        ("X=${NONE:-${A}b}c ${EMPTY:-d} ${EMPTY-e}", "1bc d "),
        ("X=${A:+set}${NONE+set}", "set"),
        ("X=a$1b$ $(cmd) `cmd`", "a$1b$ $(cmd) `cmd`"),
        ("X='pa$$w0rd$'", "pa$$w0rd$"),
        (r'X="\$A"', "$A"),
        ('X={"a": "b"}', '{"a": "b"}'),
        ('X=\'{"a": "b\\n"}\'', '{"a": "b\\n"}'),
    ],
)
def test_values_are_those_of_compose(line, value):
    found = read_env_file(f"A=1\nEMPTY=\n{line}\nLAST=1\n")
    assert (found.values["X"], found.values["LAST"]) == (value, "1")
    assert found.problems == found.notices == []


@pytest.mark.parametrize(
    ("line", "value", "notice"),
    [
        # A comment where a value is missing. Compose takes it for the value.
        ("X= #abc", "", "begins a comment"),
        ("X=pa$$word", "pa$word", "one dollar sign"),
        # Compose leaves these out, or stops.
        ("X=pass$word", "pass$word", "stays as written"),
        ("X=${NONE}", "${NONE}", "stays as written"),
        ("X=${NONE:?}", "${NONE:?}", "stays as written"),
        ("X='it's fine'", "it's fine", "after its closing quote"),
        ('X="abc', '"abc', "no end"),
        ("X='C:\\dir\\'", "C:\\dir\\", "no end"),
        ("X=\u201cabc\u201d", "\u201cabc\u201d", "typographic"),
        ("mail.host=x\nX=1", "1", "left out"),
    ],
)
def test_what_a_reader_could_mean_otherwise_is_named(line, value, notice):
    found = read_env_file(f"A=1\n{line}\nLAST=1\n")
    assert (found.values["X"], found.values["LAST"], found.problems) == (value, "1", [])
    (remark,) = found.notices
    assert remark.line == 2
    assert notice in remark.what


def test_an_empty_value_with_a_comment_is_empty():
    found = read_env_file("X=   # set it in production\n")
    assert (found.values, found.notices) == ({"X": ""}, [])


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("start", ["", "\ufeff"])
def test_a_value_in_quotes_has_several_lines(start, end):
    text = f"""{start}A=1\nKEY="{KEY}"  # a key\nB='x\n y '\nC=2""".replace("\n", end)
    assert read_env_file(text).values == {"A": "1", "KEY": KEY, "B": "x\n y ", "C": "2"}


@pytest.mark.parametrize(
    ("text", "line", "what"),
    [
        (f"A=1\nKEY={KEY}B=2", 2, "several lines without quotes"),
        ("A=1\nhunter2 hunter2", 2, "is not NAME=value"),
        (f'A=1\nKEY="{KEY}', 2, "no end"),
        ("A=1\nhunter2", 2, "has no value"),
        ("hunter2 = ü".encode("utf-16-le").decode("utf-8", "surrogateescape"), 1, "UTF-16"),
        ("A=1\nB=hunter2é".encode("latin-1").decode("utf-8", "surrogateescape"), 2, "Windows-1252"),
    ],
)
def test_what_can_not_be_read_is_refused_without_repeating_it(text, line, what):
    with pytest.raises(RevisionError) as error:
        parse_environment(text, "shop.env")
    assert str(error.value).startswith(f"shop.env:{line}: ")
    assert what in str(error.value)
    assert not any(secret in str(error.value) for secret in ("hunter2", "BEGIN", "bm90"))


def test_references_see_the_catalog_then_the_files_then_the_platform():
    made = inputs(
        environment={
            "HOST": "live",
            "LEVEL": "${LEVEL:-info}",
            "ALL": "${LEVEL} ${URL}",
            "PW": "${secret:key}",
        },
        env_files={
            "a.env": "HOST=test\nURL=http://$HOST:${PORT}\nLEVEL=debug\nPORT=8000\nTANDEM_REVISION=x",
            "b.env": "NEXT=${URL}/next\nDB=${DATABASE_URL}?x\nFULL=http://x:$PW@y\nOTHER='${secret:other}'",
        },
        default_environment={"DATABASE_URL": "postgres://x:${secret:key}@"},
        credentials={"key": "a/$b"},
    )
    assert made.environment() == {
        "HOST": "live",
        "LEVEL": "debug",
        "ALL": "debug http://live:5000",
        "URL": "http://live:5000",
        "NEXT": "http://live:5000/next",
        "PW": "a/$b",
        "FULL": "http://x:a%2F%24b@y",
        "DATABASE_URL": "postgres://x:a%2F%24b@",
        "DB": "postgres://x:a%2F%24b@?x",
        "OTHER": "${secret:other}",
    }


def test_only_secrets_in_urls_are_encoded():
    given = {
        "ARGS": "--url=https://${secret:key}@x/ --key ${secret:key}",
        "JSON": '["https://x","${secret:key}"]',
    }
    found = inputs(environment=given, credentials={"key": "a/b"}).environment()
    assert found == {"ARGS": "--url=https://a%2Fb@x/ --key a/b", "JSON": '["https://x","a/b"]'}


def test_references_in_the_catalog_have_braces():
    given = {"A": "$HOME $$ $${HOME} ${HOME}", "HOME": "/srv", "SELF": "${SELF}"}
    found = inputs(environment=given).environment()
    assert found == {"A": "$HOME $$ ${HOME} /srv", "HOME": "/srv", "SELF": "${SELF}"}


def test_a_worker_has_the_port_of_its_env_file():
    made = inputs(port=None, environment={}, env_files={"a.env": "PORT=8000\nPYTHONPATH=src"})
    assert made.environment() == {"PORT": "8000"}


@pytest.mark.skipif(not GENERATOR.exists(), reason="needs a program of systemd")
def test_systemd_reads_every_value_as_it_is(tmp_path):
    values = {"KEY": KEY, "QUOTES": "a \"b\" 'c' `d` \\e %n # f", "TAB": "a\tb\r\n", "LAST": "1"}
    (tmp_path / "environment.d").mkdir()
    (tmp_path / "environment.d" / "a.conf").write_bytes(environment_text(values).encode())
    done = subprocess.run(
        [GENERATOR], env={"XDG_CONFIG_HOME": str(tmp_path)}, capture_output=True, text=True, check=True
    )
    # It prints them for a shell, with the escapes of C.
    found = dict(line.partition("=")[::2] for line in done.stdout.splitlines())
    assert {name: json.loads(found[name]) for name in ("KEY", "TAB")} == {"KEY": KEY, "TAB": values["TAB"]}
    assert found["QUOTES"] == '"a \\"b\\" \'c\' \\`d\\` \\\\e %n # f"'
    assert found["LAST"] == "1"


def test_a_shell_passes_on_every_value_as_it_is(tmp_path):
    """Under supervisord, a shell starts the instance, with the environment of the unit."""
    program = [shutil.which("env") or "env", "-0"]
    done = subprocess.run(
        ["sh", "-c", 'set -a; . "$0"; exec "$@"', "/dev/null", *program],
        env={"PATH": os.environ["PATH"], "KEY": KEY},
        capture_output=True,
        check=True,
    )
    assert f"KEY={KEY}".encode() in done.stdout.split(b"\0")


def test_a_key_without_quotes_is_one_problem():
    assert len(read_env_file(f"KEY={KEY}B\n").problems) == 2


def test_a_line_with_a_value_is_never_refused_and_leaves_the_others_alone():
    """Earlier versions deployed each of them."""
    random = Random(28)
    pieces = [
        *"aA $=:#'\"\\{}[],%-1",
        "${",
        "${A}",
        "${N:-",
        "${A:+",
        "$$",
        " #",
        "\\n",
        "\\'",
        "http://",
        "é",
    ]
    for _ in range(3000):
        quote = random.choice(["", "'", '"'])
        value = "".join(random.choices(pieces, k=random.randint(0, 7)))
        found = read_env_file(f"A=1\nX={quote}{value}{quote}\nLAST=1\n")
        assert (found.problems, found.values["LAST"], found.lines["X"]) == ([], "1", 2), value


def test_a_variable_is_read_as_it_was_written():
    values = {"A": 'x\nDSN="other"\n', "DSN": 'host=a "b" $c \\ `d`'}
    text = environment_files.environment_text(values)
    assert {name: environment_files.variable(text, name) for name in values} == values
