"""Collect all signs of a project. Nothing is decided here, and no code of the project runs.

The branches of the signs are `manifest`, `lock`, `framework`, `variable`, `folder` (for data), `project` (in a folder
below), `script` (of npm), and one for each file of another platform.
"""

from __future__ import annotations

import ast
import json
import os
import re
import warnings
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import reader
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import layout, lock_commands
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps import platforms, reads, tables
from tandem_cli.scaffold.signs import Signs

# Neither tests, nor what tools create.
LEFT_OUT = re.compile(
    r"\..*|_*(build|tests?)_*|benchmarks?|coverage|cypress|dist|docs?|e2e|examples?|node_modules|obj|site-packages"
    r"|spec|target|testdata|vendor|venv"
)
SOURCE = re.compile(
    r"(?!tests?[_.]|conftest|\d|.*[._](test|spec|min|d)\.|(playwright|vitest|jest|cypress)\.|dev\.exs)"
    r"(.*\.([cm]?[jt]sx?|astro|svelte|vue|prisma|py|go|rb|php|exs?|rs|java|kt|cs)|(application|database)\.\w+|www)"
)
# Production does not run these.
OF_TOOLS = re.compile(
    r"(scripts|tools|extra|docker)/|.*(settings[/_.](dev|docker|local|test|ci)|(dev|test)_settings)"
)
LONGEST = 300_000  # bytes; longer source files are generated
CONFIGS = ("*.config.*", "uwsgi.ini", "*/uwsgi.ini")
EXAMPLE = re.compile(r"\.?(env[.-](example|sample|template|dist)|(example|sample)\.env)")
COMPOSE = ("compose*.y*ml", "docker-compose*.y*ml")
DOCKERFILES = ("Dockerfile", "Containerfile", "Dockerfile.prod*", "docker/Dockerfile")
LOCKS = (*layout.NODE_LOCKS, *layout.OTHER_LOCKS)
INNER = ("package.json", "pyproject.toml", "requirements.txt", "manage.py", "go.mod", "Gemfile", "*.csproj")
SCRIPTS = re.compile(r"poststart|heroku-\w+|(start:|prod:)?(workers?|cron|queue|scheduler)(:start|:prod)?")
DATA = r"(?!public/storage)(?:[\w-]+/)?(?:data|uploads?|storage|instance|logs)"  # the first is a link


class NotReady(Exception):
    """An application can't be deployed yet. Its arguments are the steps to do before."""


class NotLocked(NotReady):
    """Only the lock is missing. `command` writes it; without one, pnpm imports the lock of Yarn or Bun."""

    def __init__(self, folder: Path, command: str = "") -> None:
        super().__init__(f"Lock its packages: {command}")
        self.folder, self.command = folder, command


@dataclass
class Project:
    """A folder and its signs. `root`: of its workspace. `sources`, `trees`: by path. `packages`: by language.

    `package`: its package.json. `text`: all source code. `config`: the settings of frameworks, and the script `build`.
    """

    folder: Path
    root: Path
    package: dict[str, Any] = field(default_factory=dict)
    signs: Signs = field(default_factory=Signs)
    sources: dict[str, str] = field(default_factory=dict)
    trees: dict[str, ast.Module] = field(default_factory=dict)
    packages: dict[str, dict[str, str]] = field(default_factory=dict)
    text: str = ""
    config: str = ""

    def read(self, name: str) -> str:
        """Return the text of one of its files; an empty one if there is none."""
        return read_text(self.folder / name)

    def glob(self, *patterns: str) -> list[str]:
        """Return the paths that fit, without those in folders that are left out."""
        paths = (path.relative_to(self.folder) for one in patterns for path in sorted(self.folder.glob(one)))
        return [path.as_posix() for path in paths if not any(map(LEFT_OUT.fullmatch, path.parts[:-1]))]

    def frameworks(self, language: str, *kinds: str) -> list[tables.Framework]:
        """Return its frameworks and libraries of these kinds that count for a language, without using them."""
        found = self.signs.get("framework", default={}).values()
        return [row for row in found if row.kind in kinds and row.language in (language, "any")]

    @property
    def scripts(self) -> dict[str, str]:
        """The scripts of its package.json."""
        return section(self.package, "scripts")

    @property
    def dockerfile(self) -> str:
        """The path of its Dockerfile; empty if it has none."""
        return next(iter(self.glob(*DOCKERFILES)), "")


def collect(folder: Path) -> Project:
    """Return the project in a folder. Raises `NotReady` if its package.json can't be read."""
    # A folder with a lock is not a member of a workspace above it.
    above = () if any((folder / name).exists() for name in LOCKS) else folder.resolve().parents
    package = read_package(folder)
    project = Project(folder, next(filter(is_workspace, above), folder), package)
    _read_sources(project)
    others = project.glob(*(one.manifest for one in tables.languages()))
    inner = project.glob(*(f"{depth}{name}" for depth in ("*/", "*/*/") for name in INNER))
    names = {
        "manifest": [*project.glob(*layout.PYTHON_FILES, "package.json", *DOCKERFILES, *COMPOSE), *others],
        "lock": [name for name in LOCKS if project.package and (project.root / name).exists()],
        "script": list(filter(SCRIPTS.fullmatch, project.scripts)),
        "project": [path.rpartition("/")[0] for path in inner if not OF_TOOLS.match(path)],
        "folder": _data_folders(project),
    }
    project.signs.collect({branch: dict.fromkeys(found) for branch, found in names.items() if found})
    platforms.collect(folder, project.signs)
    for read in _variables(project):
        place = ("variable", read.name)
        project.signs.collect([*project.signs.get(*place, default=[]), read], *place)
    project.packages["other"] = _other_packages(project)
    project.packages["python"] = _python_packages(folder)
    project.packages["node"] = section(package, "dependencies") | section(package, "devDependencies")
    _find_frameworks(project)
    return project


def section(package: dict[str, Any], key: str) -> dict[str, str]:
    """Return a mapping of texts in a package.json; an empty one for anything else."""
    found = package.get(key)
    return {name: str(value) for name, value in found.items()} if isinstance(found, dict) else {}


def read_package(folder: Path) -> dict[str, Any]:
    """Return the content of a package.json; an empty mapping if there is none. Raises `NotReady`."""
    try:
        text = read_text(folder / "package.json")
        return {"name": ""} | json.loads(text) if text else {}
    except (ValueError, TypeError) as error:
        raise NotReady(f"Correct {folder / 'package.json'}, which must have one object: {error}") from None


def is_workspace(folder: Path) -> bool:
    """Return whether a folder is the root of a workspace for Node.js."""
    texts = [read_text(folder / name) for name in ("package.json", layout.PNPM_WORKSPACE)]
    return '"workspaces"' in texts[0] or "packages:" in texts[1]


def _read_sources(project: Project) -> None:
    for place, folders, names in os.walk(project.folder):
        own = (name for name in folders if not Path(place, name, "pyvenv.cfg").exists())
        folders[:] = sorted(name for name in own if not LEFT_OUT.fullmatch(name))
        for path in (Path(place, name) for name in sorted(names) if SOURCE.fullmatch(name)):
            name = path.relative_to(project.folder).as_posix()
            is_for_browsers = re.search(r"(^|/)(static|assets|public)/.*js$", name)
            if path.is_file() and path.stat().st_size < LONGEST and not is_for_browsers:
                project.sources[name] = read_text(path)
    for name, text in project.sources.items():
        with suppress(SyntaxError, ValueError, RecursionError), warnings.catch_warnings(action="ignore"):
            if name.endswith(".py"):
                project.trees[name] = ast.parse(text)
    project.text = "\n".join(text for name, text in project.sources.items() if not OF_TOOLS.match(name))
    config = "\n".join([*map(project.read, project.glob(*CONFIGS)), project.scripts.get("build", "")])
    project.config = re.sub(r"(?m)(^|\s)//.*|^\s*/?\*.*", "", config)


def _variables(project: Project) -> Iterator[reads.Read]:
    prefix = reads.flask_prefix(project.text)
    for name, text in project.sources.items():
        if not OF_TOOLS.match(name) and re.search(r"(?i)env|config|settings|secret|\$\{", text):
            if name in project.trees:
                yield from reads.in_python(name, project.trees[name], prefix)
            else:
                yield from reads.in_text(name, text)
    for name in filter(EXAMPLE.fullmatch, project.glob("*env*")):
        yield from reads.in_example(name, project.read(name))
    for name in project.signs.names("app.json", "env"):
        if project.signs.get("app.json", "env", name, "required") is not False:
            yield reads.Read(name, "app.json", "", is_example=True)


def _data_folders(project: Project) -> list[str]:
    """Return the folders that the code names, and whose content is not in the repository."""
    ignored = re.findall(rf"(?m)^/?({DATA})(?:/?\*{{0,2}}|/\*\.\w+)\s*$", project.read(".gitignore"))
    kept = (path.rpartition("/")[0] for path in project.glob("*/.*keep", "*/*/.*keep", "*/.gitignore"))
    return [
        name
        for name in (*ignored, *filter(re.compile(DATA).fullmatch, kept))
        if not project.glob(*(f"{name}/*.{end}" for end in ("py", "js", "ts", "json", "csv", "yml")))
        and re.search(rf"""["'`/]{name.rpartition("/")[2]}(/|["'`]\s*[,)])""", project.text)
    ]


def _find_frameworks(project: Project) -> None:
    everything = {name for names in project.packages.values() for name in names}
    for row in tables.frameworks():
        names = [name for name in row.packages if name in project.packages.get(row.language, everything)]
        fits = (names or not row.packages) and (not row.files or project.glob(*row.files))
        config = fits and re.search(row.config, project.config)
        if config and (code := re.search(row.code, project.text)):
            found = row._replace(name=row.name.format(*names, *config.groups(), *code.groups()))
            if not project.signs.get("framework", found.name):
                project.signs.collect(found, "framework", found.name)


def _other_packages(project: Project) -> dict[str, str]:
    """Return all words in the manifests of other languages, which could be names of packages."""
    manifests = project.glob(*(one.manifest for one in tables.languages() if not one.site))
    text = re.sub(r"(?m)^\s*#.*", "", "\n".join(map(project.read, manifests)))
    return dict.fromkeys(re.findall(r"[\w.-]+", text.lower()), "")


def _python_packages(folder: Path) -> dict[str, str]:
    """Return the versions of the locked packages by name; before there is a lock, all words that could be names."""
    lock = read_text(folder / lock_commands.lock_file([one.name for one in folder.iterdir()], reader(folder)))
    found = re.findall(r"(?m)^(\w[\w.-]*)(?:\[.*\])? *(?:==|@) *(\S+)", lock)
    words = [] if lock else re.findall(r"([A-Za-z][\w.-]*)()", python_requirements(folder))
    return {re.sub(r"[_.]", "-", name.lower()): version for name, version in (*found, *words)}


def python_requirements(folder: Path) -> str:
    """Return the text of the files that name the packages of a project in Python, also of those included with -r."""
    names = ("pyproject.toml", *lock_commands.REQUIREMENTS, "Pipfile", "setup.cfg", "setup.py")
    files = [*(folder / name for name in names), *folder.glob("*.dist-info/METADATA")]
    for file in files:
        included = re.findall(r"(?m)^-r\s*(\S+)", read_text(file))
        files += [path for name in included if (path := (file.parent / name).resolve()) not in files]
    return re.sub(r"(?m)^\s*#.*", "", "\n".join(map(read_text, files)))
