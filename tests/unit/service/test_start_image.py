"""What is prepared in an image before its command starts."""

import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import start_image

PASSWD = (
    "root:x:0:0::/root:/bin/sh\nwww-data:x:33:33::/:/bin/sh\nrails:x:1000:1000::/home/rails:/bin/sh\nbad\n"
)
OWN = ["svc-shop", "x", "990", "980", "", "/tmp", "/bin/sh"]


@pytest.fixture
def image(tmp_path):
    (tmp_path / "image/views").mkdir(parents=True)
    (tmp_path / "image/views/page").write_text("of the image")
    (tmp_path / "image/log").symlink_to("/dev/stdout")
    (tmp_path / "volume").mkdir()
    return tmp_path / "image"


def test_an_empty_volume_gets_the_content_of_the_image_once(image, tmp_path):
    volume = tmp_path / "volume"
    start_image.fill_volume(image, volume)
    assert sorted(path.name for path in volume.iterdir()) == ["log", "views"]
    assert str((volume / "log").readlink()) == "/dev/stdout"
    (volume / "views/page").write_text("of the user")
    start_image.fill_volume(image, volume)
    assert (volume / "views/page").read_text() == "of the user"


def test_an_interrupted_copy_continues(image, tmp_path):
    volume = tmp_path / "volume"
    (volume / "views").mkdir()
    (volume / "views/page").write_text("of th")
    (volume / start_image.COPYING).touch()
    start_image.fill_volume(image, volume)
    assert (volume / "views/page").read_text() == "of the image"
    assert not (volume / start_image.COPYING).exists()


@pytest.mark.parametrize(
    ("user", "first"), [("rails", "rails"), ("1000", "rails"), ("", "svc-shop"), ("root", "svc-shop")]
)
def test_all_names_but_root_are_the_user_of_the_service(user, first):
    lines = [line.split(":") for line in start_image.accounts(PASSWD, OWN, user).splitlines()]
    assert lines[0][0] == first
    assert {line[0]: line[2:4] for line in lines} == {
        "root": ["0", "0"],
        **dict.fromkeys(("svc-shop", "rails", "www-data"), OWN[2:4]),
    }


def test_groups_keep_their_members():
    assert start_image.accounts("app:x:7:a,b\n", ["svc", "x", "980", ""], "") == "svc:x:980:\napp:x:980:a,b\n"


def test_the_output_can_be_opened_and_has_no_secrets(tmp_path):
    secrets = {"password": "p.*" + "x" * 20, "word": "admin", "key": "a long first line of a key\nand more"}
    for name, text in secrets.items():
        (tmp_path / name).write_text(text)
    script = f"""
import os, start_image
files = start_image.secrets({str(tmp_path)!r})
start_image.output_through([{shutil.which("mawk")!r}, "-W", "interactive", start_image.HIDE_SECRETS, *files])
with open("/dev/stderr", "w") as file:
    file.write({secrets["password"]!r} * 2 + " admin\\n" + "y" * 100_000 + {secrets["password"]!r} + "\\nthe end")
os._exit(0)
"""
    journal, output = socket.socketpair()
    with journal, output:
        subprocess.run(
            [sys.executable, "-c", script],
            cwd=Path(start_image.__file__).parent,
            stdout=output,
            check=True,
        )
        output.close()
        assert journal.makefile().read() == f"****** admin\n{'y' * 100_000}***\nthe end\n"
