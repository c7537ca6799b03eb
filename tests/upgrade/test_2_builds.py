"""A runtime and what hosts have built before the upgrade stay in use, and a service returns to them."""

import subprocess

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.user_cache import user_cache

from tests.support import projects
from tests.support.hosts import APP_HOSTS
from tests.support.shop import visitor
from tests.support.versions import installed_releases

pytestmark = pytest.mark.format3

FILES = {
    "server.py": """
import http.server, json, os, pathlib, platform, rhymes

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        found = {"python": platform.python_version(), "rhyme": rhymes.rhyme()}
        self.wfile.write(json.dumps({**found, "build": pathlib.Path("out/build.txt").read_text()}).encode())

http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
""",
    # Each build has another result.
    "make.py": "import os, uuid\nos.mkdir('out')\nprint(uuid.uuid4(), file=open('out/build.txt', 'w'), flush=True)\n",
    "requirements.txt": "rhymes\n",
}
SHARED = "cd /opt/tandem/wheels; stat -c '%n %i' layer-*/root/bin/python3.14 */rhymes*.so"


def configure(lab, earlier, stack):
    folder = projects.write(earlier.checkout / "built", FILES)
    projects.sdist(folder / "vendor", "rhymes", projects.COMPILED)
    options = ["--universal", "--generate-hashes", "--find-links", "vendor", "--emit-find-links"]
    command = ["uv", "pip", "compile", "--quiet", *options, "requirements.txt", "-o", "requirements.lock"]
    subprocess.run(command, cwd=folder, check=True)
    entry = {
        "app": str(folder),
        "hosts": "app",
        "python": "3.14",
        "build": {"commands": [["python", "make.py"]]},
        "command": ["python", "server.py"],
        "port": 6400,
        "routes": ["/built/"],
        "static_files": {"/built/files/": "out"},
    }
    return {"services_override": {"built": entry}}


def answer(lab):
    """What the service says about itself. The edges must serve the file of the same build."""
    browser = visitor(lab)
    found = browser.ask("GET", "/built/").json()
    assert browser.ask("GET", "/built/files/build.txt").text.strip() == found["build"].strip()
    return found


def shared(lab):
    """The interpreter and the compiled module on each host, with the numbers of their inodes."""
    return {host: lab.run(host, SHARED, check=True).stdout.splitlines() for host in APP_HOSTS}


def lock(earlier):
    """The text of the runtime's lock, and when it was written."""
    (file,) = earlier.checkout.glob("runtimes/*")
    return file.read_text(), file.stat().st_mtime_ns


def store(lab, earlier):
    found = {"answer": answer(lab), "shared": shared(lab), "lock": lock(earlier)}
    earlier.tandem("maintenance", "on", "built")
    return found


def test_the_maintenance_of_the_service_continues_until_it_is_ended(lab, present):
    assert visitor(lab).ask("GET", "/built/").status == 503
    present.tandem("maintenance", "off", "built")
    assert visitor(lab).ask("GET", "/built/").status == 200


def test_the_result_of_the_build_runs_on_the_locked_runtime(lab, earlier, stored):
    found = answer(lab)
    assert (found, lock(earlier)) == (stored["answer"], stored["lock"])
    assert found["rhyme"] == "in C" and f"/python-{found['python']}-" in stored["lock"][0]


def test_a_controller_without_a_cache_builds_nothing_again(lab, present, stored, tmp_path, monkeypatch):
    (tmp_path / "tandem").mkdir()
    for name in ("lab", "packages"):
        (tmp_path / "tandem" / name).symlink_to(user_cache() / name)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    before = installed_releases(lab)
    present.tandem("deploy", "built")
    assert (installed_releases(lab), answer(lab)) == (before, stored["answer"])


def test_a_new_release_shares_the_runtime_and_the_wheel(lab, earlier, present, stored):
    projects.write(earlier.checkout / "built", {"new.py": ""})
    present.tandem("deploy", "built")
    assert answer(lab)["build"] != stored["answer"]["build"]
    assert (shared(lab), lock(earlier)) == (stored["shared"], stored["lock"])


def test_the_service_returns_to_the_earlier_result(lab, earlier, present, stored):
    (earlier.checkout / "built/new.py").unlink()
    present.tandem("rollback", "built")
    assert answer(lab) == stored["answer"]
