"""What belongs to the platform enters no release, site or build context; server code enters no new site."""

import gzip
import json
import lzma
import tarfile
import zipfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import ReleaseError, make_all
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images import dockerfiles
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import App, read_inputs
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python.wheel import Wheel
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.settings import Settings

CUSTOM = b"PGDMP\x01\x10\x00 dummy rows"
ROWS = b"INSERT INTO users VALUES ('dummy');\n"
SCHEMA = b"--\n-- PostgreSQL database dump\n--\nCREATE TABLE users (name text);\n"
PLAIN = SCHEMA + b"COPY public.users (name) FROM stdin;\ndummy\n\\.\n"
PACKAGE = '[project]\nname = "web"\nversion = "1"\n[tool.tandem]\npackage = true\n'
# The kind of each app, and its files.
APPS = {
    "folder": ("folder", {"requirements.lock": "", "main.py": ""}),
    "package": ("folder", {"requirements.lock": "", "pyproject.toml": PACKAGE}),
    "node": ("folder", {"package.json": "{}", "package-lock.json": "{}"}),
    "site": ("site", {"index.html": ""}),
    "image": ("image", {"Dockerfile": "FROM scratch\nCOPY . /app\n"}),
}
DATA = {
    "shop/keys/postgres/web": "dummy",
    "shop/web.dump": CUSTOM,
    "shop/web.rdb": b"REDIS0011",
    "shop/first.sql": "CREATE TABLE moved (i int);",
    "shop/uploads/passport.jpg": "",
    "shop/uploads.tar": "",
    "old/main": CUSTOM,
    "old/packed.bin": gzip.compress(CUSTOM),
    "old/converted": lzma.compress(PLAIN + b"ALTER TABLE users OWNER TO web_owner;\n"),
    "customers.sql": ROWS,
    "other-store/.platform.json": '{"platform": "1", "encrypted": false}',
    "other-store/postgres/web": "dummy",
}
SETTINGS = {
    "shop/ansible.cfg": "",
    "shop/inventory/hosts.yml": "",
    "shop/notes.txt": "",
    "config/live": "A=1",
}


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())


def app(folder, kind="folder", /, **changes):
    """Return the app in a folder, whose platform is in its folder `shop`."""
    private = {
        "folder": f"{folder}/shop",
        "store": f"{folder}/shop/keys",
        "files": [f"{folder}/config/live"],
        "init": [f"{folder}/{name}" for name in ("shop/first.sql", "customers.sql", "db/schema.sql")],
        "owners": ["web_owner"],
        "moved": [f"{folder}/shop/uploads"],
    }
    return App("web", kind, str(folder), settings=Settings(private=private | changes))


def names(inputs):
    if inputs.app.kind == "image":
        dockerfile = dockerfiles.Dockerfile(inputs.app.folder, **inputs.app.image_build)
        return set(dockerfiles.context(dockerfile))
    return set(inputs.files or inputs.projects[0].files)


@pytest.mark.parametrize("strict", [False, True])
@pytest.mark.parametrize(("kind", "own"), APPS.values(), ids=APPS)
def test_secrets_and_data_change_neither_files_nor_id(tmp_path, kind, own, strict):
    write(tmp_path, own)
    earlier = read_inputs(App("web", kind, str(tmp_path)))
    write(tmp_path, DATA)
    (tmp_path / "linked").symlink_to("shop/keys")
    (tmp_path / "password").symlink_to("shop/keys/postgres/web")
    (tmp_path / "latest").symlink_to("shop/web.dump")
    found = read_inputs(app(tmp_path, kind, strict=strict))
    assert (names(found), found.id, found.notices) == (set(own), earlier.id, ())
    assert "are left out" in found.removals[0]


@pytest.mark.parametrize(("kind", "own"), APPS.values(), ids=APPS)
def test_other_files_of_the_platform_need_the_key(tmp_path, kind, own):
    write(tmp_path, own | SETTINGS)
    (tmp_path / "variables").symlink_to("config/live")
    existing, new = (read_inputs(app(tmp_path, kind, strict=strict)) for strict in (False, True))
    assert existing.id == read_inputs(App("web", kind, str(tmp_path))).id
    assert "config/live, shop, variables. Next: add  strict_files: true" in existing.notices[0]
    assert (names(new), new.notices) == (set(own), ())


@pytest.mark.parametrize(("kind", "own"), APPS.values(), ids=APPS)
def test_a_platform_in_the_folder_of_the_app(tmp_path, kind, own):
    own = own | {"runtimes/engine.js": "", "inventories/list.html": ""}
    platform = [
        "ansible.cfg",
        "prod.env",
        "images.lock",
        "runtimes/node-24-x86_64.lock",
        "inventory/hosts.yml",
    ]
    platform += [
        "inventory/group_vars/all/a.yml",
        "inventory/.secrets/ca/ca.key",
        "inventories/test/group_vars/a",
    ]
    write(tmp_path, own | dict.fromkeys(platform, "") | {"web-20270104-031500.dump": CUSTOM})
    assert names(read_inputs(app(tmp_path, kind, folder=str(tmp_path), strict=True))) == set(own)


def test_an_app_in_the_folder_of_the_platform(tmp_path):
    own = APPS["folder"][1] | {"defaults.env": ""}
    write(tmp_path / "web", own)
    write(tmp_path, {"inventory/group_vars/all/a.yml": "", "prod.env": ""})
    (tmp_path / "web/hosts").symlink_to("../inventory")
    (tmp_path / "web/variables").symlink_to("../prod.env")
    assert names(read_inputs(app(tmp_path / "web", folder=str(tmp_path), strict=True))) == set(own)


def test_the_platform_in_the_checkout_of_a_branch(tmp_path):
    own = APPS["folder"][1]
    write(tmp_path, own | {"shop/inventory/group_vars/all/platform.yml": "", "shop/variables": ""})
    assert names(read_inputs(app(tmp_path, folder="/elsewhere", strict=True))) == set(own)


def test_a_package_with_the_name_of_the_platform_stays(tmp_path):
    own = APPS["folder"][1] | {"shop/__init__.py": "", "shop/views.py": ""}
    write(tmp_path, own | {"shop/inventory/group_vars/all/a.yml": ""})
    assert names(read_inputs(app(tmp_path, strict=True))) == set(own)


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ({"db/schema.sql": SCHEMA}, []),
        ({"db/schema.sql": ROWS, "main.py": 'open("db/schema.sql")'}, []),
        ({"db/schema.sql": ROWS, "main.py": 'Path("db").glob("*.sql")'}, []),
        ({"db/schema.sql": ROWS}, ["--file=db/schema.sql"]),
        ({"shop/first.sql": ROWS, "main.py": 'open("shop/first.sql")'}, []),
        ({"migrations/1.sql": PLAIN}, []),
    ],
)
@pytest.mark.parametrize("strict", [False, True])
@pytest.mark.parametrize(("kind", "own"), [APPS["folder"], APPS["image"]])
def test_the_apps_own_sql_stays(tmp_path, files, words, strict, kind, own):
    write(tmp_path, own | files)
    earlier = read_inputs(App("web", kind, str(tmp_path)))
    write(tmp_path, {"shop/ansible.cfg": ""} if strict else {})
    found = read_inputs(app(tmp_path, kind, strict=strict, words=words))
    assert (found.id, found.notices) == (earlier.id, ())
    assert names(found) >= set(files)


@pytest.mark.parametrize(
    ("content", "naming", "strict", "stays"),
    [
        (CUSTOM, "main.py", False, True),
        (CUSTOM, "main.py", True, False),
        (CUSTOM, "README.md", False, False),
        (CUSTOM, "docker-compose.yml", False, False),
        (CUSTOM + b"\0web_owner\0", "main.py", False, False),
        (PLAIN, "README.md", False, True),
        (PLAIN, "README.md", True, False),
    ],
)
def test_a_dump_that_an_existing_app_may_need(tmp_path, content, naming, strict, stays):
    write(tmp_path, APPS["folder"][1] | {"demo.data": content, naming: "load('demo.data')"})
    found = read_inputs(app(tmp_path, strict=strict))
    assert ("demo.data" in names(found)) is stays
    assert "demo.data" in (found.notices if stays else found.removals)[0]


def test_a_local_package_has_no_dump(tmp_path):
    write(
        tmp_path, {"web/pyproject.toml": '[tool.tandem]\nlocal = ["../common"]', "web/requirements.lock": ""}
    )
    write(tmp_path, {"common/pyproject.toml": PACKAGE, "common/copy": CUSTOM})
    assert read_inputs(app(tmp_path / "web")).projects[1].files == ("pyproject.toml",)


def test_a_release_is_built_without_them(tmp_path):
    write(tmp_path / "web", APPS["folder"][1] | DATA | SETTINGS)
    cache = Cache(tmp_path / "cache")
    (release,) = make_all([app(tmp_path / "web", strict=True)], cache)
    wheel = Wheel(**json.loads(Path(release.archive).read_text())["wheels"][0])
    with zipfile.ZipFile(cache.wheel(wheel)) as archive:
        assert [name for name in archive.namelist() if ".dist-info/" not in name] == ["main.py"]
    assert "customers.sql" in release.notices[0]
    assert make_all([app(tmp_path / "web", strict=True)], cache)[0].notices == ()


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("submit.php", "<?php $password = 'dummy';"),
        ("forms/Mail.ASPX", ""),
        ("contact.html", "<p><?php echo 1; ?>"),
        ("cgi-bin/count", ""),
        ("app.py", "import os\nfrom flask import Flask\n"),
        ("server.js", "const express = require('express');"),
    ],
)
def test_a_site_with_server_code(tmp_path, name, text):
    harmless = {"index.html": "&lt;?php ", "example.py": "print(1)", "prism.php.js": "'<?php '"}
    write(tmp_path / "site", harmless)
    cache, (existing, new) = (
        Cache(tmp_path / "cache"),
        (app(tmp_path / "site", "site", strict=one) for one in (0, 1)),
    )
    assert make_all([new], cache)[0].notices == ()
    write(tmp_path / "site", {name: text})
    (release,) = make_all([existing], cache)
    assert f"everybody can download {name} (" in release.notices[0]
    with tarfile.open(release.static) as archive:
        assert name in archive.getnames()
    with pytest.raises(ReleaseError, match=f"everybody can download {name} "):
        make_all([new], cache)
