"""The layers of images from before the upgrade: a service returns to them, and a new release shares them."""

import os
import subprocess
from functools import cache

import pytest

from packages import debian, toolchains
from tests.support import images
from tests.support.hosts import APP_HOSTS
from tests.support.shop import visitor

pytestmark = pytest.mark.format2

SERVER = """package main

import (
	"net/http"
	"os"
)

func main() { http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.FileServer(http.Dir("/pages"))) }
"""
# Other services have layers, too.
LAYERS = "cd /opt/tandem/wheels; stat -c '%n %i' layer-*/root/server layer-*/root/pages/pages/text"


@cache
def server(earlier):
    """The program that serves the folder /pages."""
    folder = earlier.checkout / "image"
    folder.mkdir()
    (folder / "server.go").write_text(SERVER)
    command = [toolchains.go(debian.architecture()), "build", "server.go"]
    subprocess.run(command, cwd=folder, env={**os.environ, "CGO_ENABLED": "0"}, check=True)
    return (folder / "server").read_bytes()


def configure(lab, earlier, stack):
    write_image(earlier, "first")
    entry = {
        "image": str(earlier.checkout / "image/pages.tar"),
        "hosts": "app",
        "port": 6300,
        "routes": ["/pages/"],
        "health": "/",
    }
    return {"services_override": {"pages": entry}}


def write_image(earlier, text):
    """The server in one layer, and its page in another one."""
    folder = earlier.checkout / "image"
    layers = [
        images.layer({"server": server(earlier)}),
        images.layer({"pages/pages/text": text}),
    ]
    images.write(folder / text, layers, Cmd=["/server"])
    images.archive(folder / text, folder / "pages.tar")


def page(lab):
    return visitor(lab).ask("GET", "/pages/text").text


def layers(lab):
    """The files of its layers on a host, with the numbers of their inodes."""
    return set(lab.run(APP_HOSTS[0], LAYERS, check=True).stdout.splitlines())


def store(lab, earlier):
    write_image(earlier, "second")
    earlier.tandem("deploy", "pages")
    return layers(lab)


def test_the_service_returns_to_the_first_image(lab, present, stored):
    assert page(lab) == "second"
    assert layers(lab) == stored
    present.tandem("rollback", "pages")
    assert page(lab) == "first"


def test_a_new_image_shares_their_layers(lab, earlier, present, stored):
    write_image(earlier, "third")
    present.tandem("deploy", "pages")
    assert page(lab) == "third"
    assert len(stored) == 3
    assert len(layers(lab) - stored) == 1
