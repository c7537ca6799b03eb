"""Static sites. The callers have a positive sign for one: an index.html, or a generator of sites."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources import folders
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.static import server_code
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.static.static_sites import OUTPUTS

from tandem_cli.scaffold.apps import node_locks, processes, variables
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import NotReady

COPIED = ("public/", "static/")  # bundlers publish these folders as they are
REDIRECTS = ("netlify.toml", "vercel.json", "_redirects", "public/_redirects")
# The target of all addresses of a single-page application.
FALLBACK = re.compile(r"(/\*\s+)?/index\.html(\s+200)?")
SERVES_FILES = re.compile(r"(^|\s)(serve|http[-.]server|sirv|dev|preview|start)($|\s)")
OF_SERVERS = ("api/*.[jt]s", "functions/*.[jt]s", "server/*.[jt]s", "server.[jt]s", "server/api")
OUTPUT = re.compile(r"""\b(?:outDir|distDir|buildDirectory)["']?\s*:\s*["'](?:\./)?([^"']*?)/?["']""")


def folder_of_pages(app: Application) -> Path | None:
    """Return the folder with a project's index.html, unless its Dockerfile runs the code in there."""
    named = [one for one in app.declared("root") if re.fullmatch(r"\w[\w/-]*", one.text)]
    folder = Path(app.project.folder, *(one.text for one in named))
    if not (folder / "index.html").is_file() or (app.project.dockerfile and _published_code(folder)):
        return None
    for one in named:
        app.use(*one.place)
    return folder


def _published_code(folder: Path, is_built: bool = False) -> str:
    """Return the files with code for a server that a site would publish. Deployments also check what it builds."""
    names = [name for name in folders.read_site(folder) if not is_built or name.startswith(COPIED)]
    return str(server_code.in_folder(folder, names))


def decide(app: Application, folder: Path, generator: str = "") -> Application:
    """Make an application the site in a folder, which `generator` builds. Raises `NotReady`."""
    project, app.path, app.is_web = app.project, folder, False
    if found := _published_code(folder, bool(generator)):
        fix = f"{server_code.FIX[0].upper()}{server_code.FIX[1:]}"
        raise NotReady(f"{fix}: {server_code.PROBLEM.format(names=found)}", f"Or, {server_code.DOWNLOADS}")
    if generator and (project.root != folder or "build" not in project.scripts):
        reason = "Tandem builds a site only outside of a workspace, with its script `build`"
        raise NotReady(f"Build {folder} yourself: {reason}", "Name the folder with its pages, such as dist")
    app.set("static", True, generator or "it has an index.html")
    for line in (*app.declared("web"), *app.declared("build")):
        rest = [step for step in processes.steps(app, line.text) if not processes.INSTALLS.fullmatch(step)]
        if all(step in project.scripts.get("build", "") or SERVES_FILES.search(step) for step in rest):
            app.note(f"{line.place[0]}: a site needs no  {line.text}", *line.place)
    for place in (place for file in REDIRECTS for place in app.signs.places(file) or [(file,)]):
        if FALLBACK.fullmatch(str(app.signs.get(*place) or project.read(place[0])).strip()):
            app.note(f"{place[0]}: unknown addresses get index.html here, too", *place[:-1] or place)
    clients = [row.name for row in app.take("postgres", "sqlite", "other database")]
    if code := project.glob(*OF_SERVERS) or clients:
        app.todo(f"it has {code[0]}, but a site runs no code. If it needs a server, write a script `start`")
    if generator:
        _check_build(app, node_locks.package_manager(project))
    return app


def _check_build(app: Application, tool: str) -> None:
    if (output := OUTPUT.search(app.project.config)) and output[1] not in OUTPUTS:
        app.todo(f"its build may write into {output[1]}, but the pages must be in dist, build, out or public")
    for row in app.take("download"):
        app.todo(f"the build of a site has no network, and may fail to download {row.name}")
    node_locks.check_tools(app, app.project.scripts["build"], tool)
    needed = [one.name for one in variables.like(app, ".*") if one.is_needed or "localhost" in one.default]
    own = app.project.read(".env") + app.project.read(".env.local")
    needed = [name for name in needed if f"{name}=" not in own] + re.findall(r"(?m)^(\w+)=.*localhost", own)
    if missing := [name for name in needed if f"{name}=" not in app.project.read(".env.production")]:
        app.todo(f"write the values for its build into the project's .env.production: {', '.join(missing)}")
