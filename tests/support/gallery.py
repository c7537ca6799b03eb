"""Add the project `gallery` of projects.py to a user's platform, and ask it what its habits have become."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml

from lab import Lab
from tests.support import projects
from tests.support.controller import Controller
from tests.support.shop import Browser
from tests.support.waiting import wait

NAME = "gallery.example.org"
CATALOG = "inventory/group_vars/all/services.yml"
YEAR = "public, max-age=31536000, immutable"


def change(folder: Path, edit: Callable[[dict[str, Any]], object]) -> None:
    """Let a function change the catalog of an inventory's folder."""
    catalog = yaml.safe_load((folder / CATALOG).read_text())
    edit(catalog["services"])
    (folder / CATALOG).write_text(yaml.safe_dump(catalog, sort_keys=False))


def add(user: Controller) -> None:
    """Write the project, and its entry into the user's inventory."""
    project = projects.gallery(user.home / "gallery")
    user.tandem("new", ".", "--app", str(project), "--hostname", NAME)
    change(user.folder, lambda services: projects.complete_gallery(services["gallery"], user.folder))


def browser(lab: Lab, user: Controller, name: str = NAME) -> Browser:
    """Return a browser for a name of the user's platform."""
    found = Browser(lab, lab.env()["edges"][0], name)
    found.trust((user.folder / "inventory/.secrets/ca/ca.pem").read_text())
    return found


def check_static_files(client: Browser) -> None:
    """Assert what the build has seen, and how its files are served."""
    plain, hashed = (client.ask("GET", f"/static/{name}") for name in ("site.css", "site.0123456789ab.css"))
    assert (plain.text, plain.headers["cache-control"], hashed.headers["cache-control"]) == (
        "h1 {}",
        "no-cache",
        YEAR,
    )
    assert client.ask("GET", "/static/dynamic.css").text == "of the service"
    build = client.ask("GET", "/static/build.json").json()
    variables = build["variables"]
    assert (build["network"], build["processors"], variables["THEME"]) == (False, True, "dark")
    assert all(variables[name].startswith("Placeholder") for name in ("MAIL", "DB_PASSWORD"))


def check_uploads(client: Browser) -> None:
    """Assert that all processes share the volume, and that no upload is served as a page."""
    assert client.ask("GET", "/media/released.txt").text == "released"  # of the migration
    page = "<script>alert(1)</script>"
    for name, kind in (
        ("a.html", "application/octet-stream"),
        ("a.js", "application/octet-stream"),
        ("a.svg", "image/svg+xml"),
    ):
        assert client.ask("PUT", f"/upload/{name}", data=page).text == "stored"
        answer = client.ask("GET", f"/media/{name}")
        assert (answer.text, answer.headers["content-type"]) == (page, kind)
        assert answer.headers["content-security-policy"].startswith("sandbox;")
        assert answer.headers["x-content-type-options"] == "nosniff"
    wait(lambda: client.ask("GET", "/media/a.svg.txt").text == f"{len(page)} bytes", 30, "the worker's file")
    assert [client.ask("GET", f"/media/{path}").status for path in ("", "missing.png")] == [404, 404]
