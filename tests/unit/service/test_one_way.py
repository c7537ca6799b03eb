"""The code for builds starts processes and opens addresses only in the sandbox."""

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images import image_tools

ROOT = Path(__file__).resolve().parents[3]
FILES = [
    *sorted((ROOT / "plugins/plugin_utils/builds").rglob("*.py")),
    *sorted((ROOT / "plugins/plugin_utils/projects").rglob("*.py")),
    *(ROOT / f"plugins/action/{name}.py" for name in ("build_releases", "preview")),
    ROOT / "src/tandem_cli/scaffold/locks.py",
]
WAYS = (
    *("subprocess.", "os.system", "os.popen", "os.exec", "os.spawn", "os.posix_spawn", "os.fork", "pty."),
    *("multiprocessing", "concurrent.futures.Process", "asyncio.", "ctypes", "runpy", "ensurepip", "pip."),
    *("urllib.request", "http.", "ftplib", "socket.", "ssl.", "requests", "urllib3", "httpx"),
    *("ansible.module_utils.urls", "upstream.download", "os.path.expandvars", "image_tools."),
)
OWN_FOLDERS = re.compile(r"^(.*\bbuilds\.)?((python|images)\.(?=[a-z_]+(\.|$)))?")
HARMLESS = {
    *(f"subprocess.{name}" for name in ("CompletedProcess", "TimeoutExpired", "PIPE", "STDOUT", "DEVNULL")),
    "socket.gethostname",
}
ALLOWED = {
    "sandbox.py": ("subprocess.run",),
    # Tools for images, which need namespaces or an engine of their own.
    "image_tools.py": ("subprocess.run",),
    "images.py": ("image_tools.",),
    "image_builds.py": ("image_tools.",),
    # Programs that run in the sandbox.
    "sdist_download.py": ("urllib.request", "ssl."),
    "conda.py": ("asyncio.",),
}


def used(text):
    """Return the full names of all that code imports from modules, or uses in them."""
    nodes = list(ast.walk(ast.parse(text)))
    names = {}
    for node in nodes:
        for one in node.names if isinstance(node, ast.Import | ast.ImportFrom) else ():
            if isinstance(node, ast.ImportFrom):
                full = f"{node.module}.{one.name}" if node.module else one.name
                if node.level or "plugin_utils." in full:
                    full = OWN_FOLDERS.sub("", full)
                    full = "own" if full.split(".")[0] == "pip" else full
                names[one.asname or one.name] = full
            else:
                names[one.asname or one.name.split(".")[0]] = (
                    one.name if one.asname else one.name.split(".")[0]
                )
    paths = (ast.unparse(node).partition(".") for node in nodes if isinstance(node, ast.Attribute))
    found = {*names.values(), *(f"{names[first]}.{rest}" for first, _, rest in paths if first in names)}
    return {name.rpartition("plugin_utils.")[2] for name in found}


def other_ways(text, allowed=()):
    return sorted(
        one for one in used(text) - HARMLESS if one.startswith(WAYS) and not one.startswith(allowed)
    )


def test_there_is_no_other_way():
    found = {file.name: other_ways(file.read_text(), ALLOWED.get(file.name, ())) for file in FILES}
    assert {name: ways for name, ways in found.items() if ways} == {}


def test_programs_for_the_sandbox_are_not_imported():
    assert not [
        file.name
        for file in FILES
        if any(name.split(".")[0] in ("sdist_download", "conda") for name in used(file.read_text()))
    ]


@pytest.mark.parametrize(
    "text",
    [
        "import subprocess as s\ns.Popen(['npm'])",
        "from os import system",
        "import urllib.request\nurllib.request.urlopen(url)",
        "from . import image_tools\nimage_tools.run(['docker'])",
        "from ..images.image_tools import run",
        "from ..upstream.download import fetch",
    ],
)
def test_another_way_is_found(text):
    assert other_ways(text)


@pytest.mark.parametrize("program", ["pip", "uv", "npm", "pnpm", "git", "/bin/sh", "env", "./docker"])
def test_the_exception_is_only_for_tools_for_images(program):
    with pytest.raises(ValueError, match="must run in the sandbox"):
        image_tools.run([program, "--version"])


@pytest.mark.parametrize("option", [{"executable": "git"}, {"shell": True}])
def test_no_option_starts_another_program(option):
    with pytest.raises(ValueError, match="must run in the sandbox"):
        image_tools.run(["skopeo"], **option)
