"""Small projects with the habits of real ones, written into a folder."""

import io
import subprocess
import tarfile
from pathlib import Path
from typing import Any

GALLERY = """
import os, pathlib, sys

import flask, psycopg2, rhymes

app = flask.Flask(__name__)
MEDIA = pathlib.Path(__file__).parent / "media"


def query(statement):
    parts = {key: os.environ["DB_" + key.upper()] for key in ("host", "port", "user", "password")}
    with psycopg2.connect(dbname=os.environ["DB_NAME"], **parts) as connection, connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchall() if cursor.description else None


@app.get("/health")
def health():
    return {
        "python": "%d.%d" % sys.version_info[:2],
        "rhyme": rhymes.rhyme(),
        "releases": query("select count(*) from released")[0][0],
        "settings": __import__("local").TITLE,
    }


@app.get("/")
def index():
    return health()


@app.get("/static/dynamic.css")
def dynamic():
    return "of the service"


@app.put("/upload/<name>")
def upload(name):
    (MEDIA / "private").mkdir(exist_ok=True)
    (MEDIA / "public" / name).write_bytes(flask.request.data)
    # As tempfile does it.
    with open(os.open(MEDIA / "private" / name, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        file.write(flask.request.data)
    return "stored"


if os.environ.get("BROKEN"):
    raise LookupError("the gallery lacks its frames")
"""
# The names by which `tandem new` knows the variables.
SETTINGS = "import os\n" + "".join(
    f'os.getenv("DB_{key}")\n' for key in ("HOST", "PORT", "NAME", "USER", "PASSWORD")
)
RELEASE = """
from app import MEDIA, query

query("create table if not exists released (at timestamptz); insert into released values (now())")
(MEDIA / "public").mkdir(exist_ok=True)
(MEDIA / "public/released.txt").write_text("released")
"""
WORKER = """
import time

from app import MEDIA

while True:
    for path in MEDIA.glob("private/*"):
        (MEDIA / "public" / f"{path.name}.txt").write_text(f"{len(path.read_bytes())} bytes")
        path.unlink()
    time.sleep(0.2)
"""
BUILD = """
import json, os, pathlib, socket

try:
    socket.create_connection(("127.0.0.1", 22), 1)
    network = True
except OSError:
    network = False
folder = pathlib.Path("collected")
folder.mkdir()
(folder / "site.css").write_text("h1 {}")
(folder / "site.0123456789ab.css").write_text("h1 {}")
seen = {"network": network, "processors": os.path.exists("/proc/cpuinfo"), "variables": dict(os.environ)}
(folder / "build.json").write_text(json.dumps(seen))
"""
PURE = {"rhymes.py": "def rhyme():\n    return 'in Python'\n"}
COMPILED = {
    "rhymes.c": """
#include <Python.h>
static PyObject *rhyme(PyObject *self, PyObject *none) { return PyUnicode_FromString("in C"); }
static PyMethodDef methods[] = {{"rhyme", rhyme, METH_NOARGS, NULL}, {NULL}};
static struct PyModuleDef module = {PyModuleDef_HEAD_INIT, "rhymes", NULL, -1, methods};
PyMODINIT_FUNC PyInit_rhymes(void) { return PyModule_Create(&module); }
"""
}


def write(folder: Path, files: dict[str, str]) -> Path:
    """Write files into a folder, and return it."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def sdist(folder: Path, name: str, files: dict[str, str], version: str = "1.0") -> Path:
    """Write the source archive of a package with one module, in Python or in C."""
    source = next(iter(files))
    module = (
        f"ext_modules=[Extension({name!r}, [{source!r}])]"
        if source.endswith(".c")
        else f"py_modules=[{name!r}]"
    )
    own = {
        "PKG-INFO": f"Metadata-Version: 2.2\nName: {name}\nVersion: {version}\n",
        "setup.py": f"from setuptools import Extension, setup\nsetup(name={name!r}, version={version!r}, {module})\n",
    }
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{name}-{version}.tar.gz"
    with tarfile.open(path, "w:gz") as archive:
        for file, text in (own | files).items():
            entry = tarfile.TarInfo(f"{name}-{version}/{file}")
            entry.size, entry.mtime = len(text.encode()), 1_700_000_000
            archive.addfile(entry, io.BytesIO(text.encode()))
    return path


def gallery(folder: Path) -> Path:
    """Write a project from Heroku, with its own Python, a worker, uploads, and dependencies in C without wheels."""
    archive = sdist(folder / "vendor", "rhymes", COMPILED)
    files = {
        "app.py": GALLERY,
        "database.py": SETTINGS,
        "release.py": RELEASE,
        "worker.py": WORKER,
        "make_styles.py": BUILD,
        "Procfile": "web: gunicorn app:app --workers 3\nworker: python worker.py\nrelease: python release.py\n",
        "requirements.txt": "flask\nrhymes\npsycopg2\nuwsgi",
        ".python-version": "3.14",
    }
    write(folder, files)
    options = ["--universal", "--generate-hashes", "--find-links", archive.parent.name, "--emit-find-links"]
    command = ["uv", "pip", "compile", "--quiet", *options, "requirements.txt", "-o", "requirements.lock"]
    subprocess.run(command, cwd=folder, check=True)
    return folder


def complete_gallery(entry: dict[str, Any], inventory: Path) -> None:
    """Add to the entry that `tandem new` has written what only the user can know."""
    write(inventory, {"settings/gallery.py": "TITLE = 'of the inventory'\n"})
    entry |= {
        "files": {"local.py": "settings/gallery.py"},
        "build": {"commands": [["python", "make_styles.py"]]},
        "static_files": {"/static/": "collected"},
        "volumes": ["/srv/gallery:media"],
        "uploads": {"/media/": "media/public"},
        "secrets": ["mail_key"],
    }
    entry["environment"] |= {"MAIL": "${secret:mail_key}", "THEME": "dark"}
