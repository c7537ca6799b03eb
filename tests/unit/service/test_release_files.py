"""Releases have all files of the projects that people bring, and keep their ids."""

import json
import subprocess
import zipfile
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.filter.service_machines import service_machines
from ansible_collections.tandem.platform.plugins.plugin_utils.builds import build as releases
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    App,
    ReleaseError,
    common_machine,
    make_all,
    read_inputs,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.tool_output import cause
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python.missing_files import left_out
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python.wheel import Wheel
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.folders import (
    read_node,
    read_project,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.lock_commands import (
    lock_advice,
    lock_command,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.requirements_lock import (
    Commit,
    LockError,
    local_folders,
    parse_lock,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target

PACKAGE = '[project]\nname = "shop"\nversion = "1"\n'
HATCH = f'{PACKAGE}[build-system]\nrequires = ["hatchling"]\nbuild-backend = "hatchling.build"\n'
UV = f'{PACKAGE}[build-system]\nrequires = ["uv_build>=0.9.5,<0.10.0"]\nbuild-backend = "uv_build"\n'
POETRY = '[tool.poetry]\nname = "my-shop"\n[build-system]\nbuild-backend = "poetry.core.masonry.api"\n'


@pytest.fixture
def write(tmp_path):
    """Write files into the folder of an app, and return it."""

    def make(files, name="app"):
        for file, text in files.items():
            path = tmp_path / name / file
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return tmp_path / name

    return make


@pytest.fixture
def packed(tmp_path):
    """Build the release of a folder, and return its description and the names in its own wheel."""

    def make(folder):
        cache = Cache(tmp_path / "cache")
        (release,) = make_all([App("shop", "folder", str(folder))], cache)
        description = json.loads(Path(release.archive).read_text())
        with zipfile.ZipFile(cache.wheel(Wheel(**description["wheels"][0]))) as archive:
            names = {name for name in archive.namelist() if ".dist-info/" not in name}
        return description, names

    return make


def test_the_ids_of_complete_projects_stay(write):
    """These ids are those of deployed releases: another one restarts all instances."""
    noise = dict.fromkeys(["tests/test_a.py", "dist/shop-1.tar.gz", "build/lib/shop/web.py"], "x")
    python = {
        "pyproject.toml": PACKAGE,
        "requirements.lock": "",
        "shop/__init__.py": "",
        "README.md": "Shop\n",
    }
    folder = write(python | noise | {"shop/web.py": "app = 1\n", ".gitignore": "dist\n"})
    assert read_inputs(App("shop", "folder", str(folder))).id == "0df93543c0b6"
    node = {"package.json": '{"scripts": {"build": "vite build"}}', "package-lock.json": "{}", "src/a.js": ""}
    noise = dict.fromkeys(["dist/server.js", "node_modules/a/index.js"], "x")
    folder = write(node | noise | {"server.js": "1\n", ".npmrc": "a=b\n", ".gitignore": "dist\n"}, "node")
    assert read_inputs(App("shop", "folder", str(folder))).id == "05d7d945a276"


@pytest.mark.parametrize(
    "project",
    [
        {"requirements.txt": "flask\n"},
        {"pyproject.toml": "[tool.ruff]\nline-length = 100\n"},
        {"pyproject.toml": PACKAGE},
        {"pyproject.toml": POETRY},
        {"pyproject.toml": f"{HATCH}[tool.tandem]\npackage = false\n"},
        {"pyproject.toml": f"{HATCH}[tool.uv]\npackage = false\n"},
        {"pyproject.toml": HATCH.replace("shop", "other")},
        {"pyproject.toml": UV},
    ],
)
def test_an_application_that_is_no_package_is_installed_with_its_whole_folder(write, packed, project):
    files = [
        "shop/__init__.py",
        "shop/templates/index.html",
        "migrations/env.py",
        "static/dist/a.js",
        "dist/b.js",
    ]
    noise = [
        ".env",
        "env/pyvenv.cfg",
        "env/lib/x.py",
        "db.sqlite3",
        "web.log",
        "tests/test_a.py",
        "build/lib/x.py",
    ]
    folder = write(project | dict.fromkeys(["requirements.lock", *files, *noise], ""))
    if "requirements.txt" in project:
        (folder / "requirements.txt").write_text("")
    description, names = packed(folder)
    assert names == {*files, *project}
    assert description["programs"] == {}  # its processes start in the folder


def test_a_project_for_other_versions_of_python_is_refused_with_the_setting(write, packed):
    settings = f"{PACKAGE}requires-python = '>=3.9,<3.13'\n"
    folder = write({"pyproject.toml": settings, "requirements.lock": "", "a/x.py": "", "b/x.py": ""})
    with pytest.raises(
        ReleaseError, match=r"pyproject.toml: requires-python is >=3.9,<3.13, .* have Python 3.13"
    ):
        packed(folder)


def test_only_the_folder_of_flask_named_instance_is_left_out(write, packed):
    names = ["instance/config.py", "cloud/instance/models.py", "requirements.txt"]
    assert packed(write(dict.fromkeys(["requirements.lock", *names], "")))[1] == set(names[1:])


def test_files_that_git_has_not_fetched_are_named(write, tmp_path):
    pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12345\n"
    folder = write(
        {"requirements.txt": "", "requirements.lock": "", "model.bin": pointer, "a/b.txt": "version"}
    )
    for place in (".git", "app/theme", "app/full/x", "other"):
        (tmp_path / place).mkdir(parents=True)
    modules = "".join(f"[submodule]\n\tpath = {path}\n" for path in ("app/theme", "app/full", "other"))
    (tmp_path / ".gitmodules").write_text(modules)
    (release,) = make_all([App("shop", "folder", str(folder))], Cache(tmp_path / "cache"))
    assert [notice.partition(" Next: ")[2] for notice in release.notices] == [
        f"git -C {folder} lfs pull",
        f"git -C {folder} submodule update --init --recursive",
    ]
    assert "model.bin" in release.notices[0] and "theme" in release.notices[1]


def test_modules_in_src_are_found_with_and_without_this_name(write, packed):
    folder = write(
        dict.fromkeys(["requirements.lock", "requirements.txt", "src/main.py", "src/templates/a.html"], "")
    )
    assert packed(folder)[1] >= {"src/main.py", "main.py", "templates/a.html"}


def test_packages_that_requirements_txt_names_must_be_locked(write, packed):
    folder = write(
        {"requirements.txt": "--pre\nflask>=3  # web\n-e .\n", "requirements.lock": "", "app.py": ""}
    )
    with pytest.raises(
        ReleaseError, match=r"the lock lacks flask>=3 .* Next: .*uv pip compile .*requirements\.txt -o"
    ):
        packed(folder)


@pytest.mark.parametrize(
    ("settings", "files"),
    [
        (HATCH, ["shop/__init__.py", "shop/a.html"]),
        (POETRY.replace("my-", ""), ["shop/__init__.py", "shop/a.html"]),
        (PACKAGE, ["shop/__init__.py", "shop/a.py"]),
        (PACKAGE, ["src/shop/__init__.py", "src/other/a.py"]),
        # With the lock of this backend, which the platform does not have.
        (UV, ["src/shop/__init__.py", "build-requirements.lock"]),
        (f"{UV}[tool.uv.build-backend]\nmodule-root = 'lib'\n", ["lib/shop/__init__.py"]),
        (f"{PACKAGE}[tool.setuptools]\npackages = ['shop']\n", ["shop/__init__.py", "migrations/env.py"]),
    ],
)
def test_packages_are_built_by_their_backend(write, settings, files):
    assert read_project(write({"pyproject.toml": settings} | dict.fromkeys(files, ""))).is_package


def test_folders_named_dist_and_linked_folders_belong_to_a_package(write, tmp_path):
    files = ["shop/__init__.py", "shop/static/dist/a.js", "dist/shop.whl", "frontend/dist/b.js"]
    folder = write({"pyproject.toml": HATCH} | dict.fromkeys(files, ""))
    write({"common/c.py": "", "common/back/d.py": ""}, "lib")
    (folder / "shop/common").symlink_to("../../lib/common")
    (tmp_path / "lib/common/back/around").symlink_to("..")
    (folder / "shop/secrets").symlink_to("/etc")
    (folder / "shop/lost").symlink_to("nowhere")
    names = [name for name in read_project(folder).files if name.endswith((".js", ".whl", ".py"))]
    assert names == [
        *("shop/__init__.py", "shop/common/back/d.py", "shop/common/c.py", "shop/static/dist/a.js"),
    ]
    (folder / "pyproject.toml").write_text(
        f'{HATCH}[tool.hatch.build]\ninclude = ["shop", "frontend/dist"]\n'
    )
    assert "frontend/dist/b.js" in read_project(folder).files
    (folder / "pyproject.toml").write_text(f'{HATCH}[tool.hatch.build.targets.wheel]\ninclude = ["*"]\n')
    assert "frontend/dist/b.js" in read_project(folder).files
    assert "dist/shop.whl" not in read_project(folder).files


def test_what_npm_reads_belongs_to_a_project_for_node(write):
    files = [
        "build/tools.js",
        "dist/out.js",
        "public/dist/a.js",
        ".env.production",
        ".babelrc",
        ".git/config",
    ]
    files += ["public/.well-known/assetlinks.json"]
    folder = write(
        {"package.json": '{"scripts": {"build": "node build/tools.js"}}'} | dict.fromkeys(files, "")
    )
    assert set(read_node(folder)) == {"package.json", *files} - {"dist/out.js", ".git/config"}


def test_files_that_a_backend_leaves_out_are_named(write, tmp_path, write_wheel):
    files = {
        "shop/__init__.py": "a",
        "shop/pages/index.html": "b",
        "shop/web.py": "c",
        "migrations/env.py": "d",
    }
    files |= {"README.md": "e", "scripts/x.py": "f", "shop/README.md": "g", "moved/h.txt": "h"}
    folder = write(files)
    wheel = write_wheel(tmp_path, "shop", files={"shop/__init__.py": "a", "shop/web.py": "c", "x/h.txt": "h"})
    assert left_out(folder, files, wheel) == ["migrations/", "shop/pages/"]


def test_a_lock_of_uv_export_is_read(tmp_path):
    (tmp_path / "packages/common").mkdir(parents=True)
    text = "-e .\n-e ./packages/common\n    # via shop\n"
    for lock in (text, text.replace("./", "")):
        found = parse_lock(lock, Target(), tmp_path)
        assert found.pins == found.options == ()
        assert local_folders(lock, tmp_path) == [tmp_path / "packages/common"]
    with pytest.raises(LockError, match="is not a folder"):
        local_folders("common @ file:///nowhere/common ; python_version > '3'", tmp_path)


def test_members_of_a_workspace_have_its_lock(write):
    """uv writes folders relative to the workspace."""
    root = write({"uv.lock": "", "apps/web/pyproject.toml": "", "libs/common/pyproject.toml": ""})
    web = root / "apps/web"
    assert local_folders("-e ./libs/common\n", web) == [root / "libs/common"]
    files = {"pyproject.toml": PACKAGE, "../../uv.lock": "", "../../pyproject.toml": "[tool.uv.workspace]"}
    assert lock_command("/web", ["pyproject.toml"], files.get, "3.13").startswith("uv export --project /web ")
    files["../../pyproject.toml"] = PACKAGE
    assert lock_command("/web", ["pyproject.toml"], files.get, "3.13").startswith("uv pip compile ")


@pytest.mark.parametrize("start", ["rules @ ", "", "-e ", "--editable="])
def test_packages_from_git_in_the_locks_of_all_tools(tmp_path, start):
    """Poetry and Pipenv write them with `-e`."""
    line = f"{start}git+ssh://git@example.org/me/rules.git@{'a' * 40}#egg=rules&subdirectory=lib ; python_version > '3'"
    found = parse_lock(line, Target(), tmp_path)
    assert found.commits == (Commit("rules", "ssh://git@example.org/me/rules.git", "a" * 40, "lib"),)
    assert found.options == ()
    with pytest.raises(LockError, match="#egg="):
        parse_lock(f"-e git+https://example.org/me/rules@{'a' * 40}", Target(), tmp_path)


def test_a_package_from_git_is_built_from_its_commit(tmp_path, write, monkeypatch, write_wheel):
    source = write(
        {"lib/pyproject.toml": HATCH.replace("shop", "rules"), "lib/rules/__init__.py": ""}, "rules"
    )
    run = ["git", "-C", str(source), "-c", "user.name=a", "-c", "user.email=a@example.org"]
    for words in (["init", "-q"], ["add", "."], ["commit", "-qm", "First"], ["tag", "v1.2"]):
        subprocess.run([*run, *words], check=True)
    commit = subprocess.run(
        [*run, "rev-parse", "HEAD"], capture_output=True, text=True, check=True
    ).stdout.strip()
    line = f"rules @ git+file://{source}@{commit}#subdirectory=lib"
    assert parse_lock(line, Target(), tmp_path).commits == (
        Commit("rules", f"file://{source}", commit, "lib"),
    )
    versions = []

    def build(folder, destination, backends, sandbox, variables):
        versions.append(variables["SETUPTOOLS_SCM_PRETEND_VERSION"])
        write_wheel(destination, "rules")

    monkeypatch.setattr(releases.pip, "download_backends", lambda *_: None)
    monkeypatch.setattr(releases.packaging_hooks, "build", build)
    folder = write({"requirements.txt": "", "requirements.lock": line, "app.py": ""})
    (made,) = make_all([App("shop", "folder", str(folder))], Cache(tmp_path / "cache"))
    assert next(wheel["name"] for wheel in json.loads(Path(made.archive).read_text())["wheels"]) == "rules"
    assert versions == ["1.2"]
    with pytest.raises(LockError, match="does not name the whole commit"):
        parse_lock(f"rules @ git+file://{source}@main", Target(), tmp_path)


def test_hosts_of_a_service_have_the_same_processors():
    views = {
        "a": {"services": [{"name": "shop"}, {"name": "users"}]},
        "b": {"services": [{"name": "worker", "release_of": "shop"}]},
        "c": {"services": [{"name": "users"}]},
    }
    states = {
        "a": {"host_state": {"machine": "x86_64"}},
        "b": {"deploy_found": {"machine": "aarch64"}},
        "c": {},
    }
    machines = service_machines(views, states, list(views))
    assert machines == {"shop": {"x86_64": ["a"], "aarch64": ["b"]}, "users": {"x86_64": ["a"]}}
    assert (common_machine("users", machines["users"]), common_machine("new", {})) == ("x86_64", "")
    with pytest.raises(ReleaseError, match="aarch64: b; x86_64: a"):
        common_machine("shop", machines["shop"])


def test_the_cause_of_an_error_is_shown_without_stack_frames():
    frames = "".join(f'  File "/x/{number}.py", line 1, in run\n    run({number})\n' for number in range(50))
    help_text = "".join(f"      {number}. do this\n" for number in range(25))
    output = f"error: Multiple top-level packages\n{help_text}"
    output += f"Traceback (most recent call last):\n{frames}ValueError: x\n"
    shown = cause(output)
    assert shown.startswith("error: Multiple top-level packages") and shown.endswith("ValueError: x")
    assert "run(1)" not in shown


@pytest.mark.parametrize("line", ["-e .", "-e lib/core", "--editable=./lib/core[fast]"])
def test_folders_of_a_project_are_found_by_the_command_that_locks(line):
    """uv takes them relative to its own folder."""
    files = {"requirements.txt": f"flask\n{line}\n"}
    command = lock_command("/my app", files, files.get, "3.13", ["gunicorn"])
    assert command.startswith("cd '/my app' && echo gunicorn | uv pip compile ")
    assert command.endswith(" requirements.txt - -o requirements.lock")


@pytest.mark.parametrize(
    ("output", "advice"),
    [
        ("Error: pg_config executable not found.", "install libpq-dev"),
        ("cause: Git sources cannot be editable", "without -e"),
        ("no internet", ""),
    ],
)
def test_errors_of_the_command_that_locks_have_an_advice(output, advice):
    assert advice in lock_advice(output)
    assert bool(lock_advice(output)) == bool(advice)
