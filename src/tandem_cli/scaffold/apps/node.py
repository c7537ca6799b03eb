"""Projects for Node.js: a server, a worker or a static site."""

from __future__ import annotations

import os
import re
import shlex
from pathlib import Path

from tandem_cli.scaffold.apps import deciding, node_locks, processes, shell, sites, stores, variables
from tandem_cli.scaffold.apps.application import NO_COMMAND, Application
from tandem_cli.scaffold.apps.platforms import Declared, declared
from tandem_cli.scaffold.apps.project import NotReady, Project, is_workspace, read_package, section
from tandem_cli.scaffold.apps.tables import Framework
from tandem_cli.scaffold.catalog import label

STARTS = ("start:prod(uction)?", "serve:ssr.*", "start", "prod", "serve", "server")  # scripts, in this order
MAINS = ("server.js", "index.js", "app.js", "src/server.js")
# They serve pages while people write them.
DEVELOPMENT = re.compile(
    r"(astro|craco|docusaurus|eleventy|ember|expo|gatsby|hexo|nest|ng|parcel|react-scripts|rsbuild|vite|vitepress"
    r"|vue-cli-service|webpack)\b.*|\S+ (dev|develop|preview)\b.*|next|nuxt"
)
# They only serve what the build of a site has written.
OF_FILES = re.compile(r"$|(serve|http-server|sirv|next start|react-router-serve|remix-serve)\b")
OF_APPS = ("index.html", "next.config.*", "nuxt.config.*", "astro.config.*", "svelte.config.*")


def start_line(project: Project) -> tuple[Declared | None, str]:
    """Return the line that starts a project in production, and its last command."""
    names = [name for pattern in STARTS for name in project.scripts if re.fullmatch(pattern, name)]
    own = (Declared(("package.json", "scripts", name), f"npm run {name}") for name in names)
    for line in (*declared(project.signs, "web"), *own):
        last = shell.VARIABLES.sub("", "".join(shell.steps_of(line.text, project.scripts)[-1:]), count=1)
        if last and not DEVELOPMENT.fullmatch(last):
            return line, last
    return None, ""


def framework(project: Project) -> Framework | None:
    """Return the framework that decides about the kind of a project."""
    return next(iter(project.frameworks("node", "server", "site")), None)


def leads_elsewhere(project: Project) -> bool:
    """Return whether a project starts no program itself, but a tool or a script in another folder."""
    if last := start_line(project)[1]:
        return shell.programs(last)[-1] in processes.TOOLS or last.startswith("cd ")
    return is_workspace(project.folder) or not (framework(project) or _main(project))


def _main(project: Project) -> str:
    names = (str(project.package.get("main")), *MAINS)
    return next((name.removeprefix("./") for name in names if (project.folder / name).is_file()), "")


def member(project: Project) -> str:
    """Return the folder below that has the application, if the project only leads there. Raises `NotReady`."""
    apps = [name for name in project.signs.names("project") if _is_app(project.folder / name)]
    words = set(re.findall(r"[\w@][\w/.-]*", start_line(project)[1]))
    named = [name for name in apps if words & {name, str(read_package(project.folder / name)["name"])}]
    found = (named or apps) if leads_elsewhere(project) else []
    if len(found) > 1:
        folders = ", ".join(str(project.folder / name) for name in found)
        raise NotReady(f"Name one of these folders, and then each other one that it needs: {folders}")
    if is_workspace(project.folder):
        for name in project.signs.names("project"):
            if name not in apps and project.glob(f"{name}/package.json"):
                project.signs.use("project", name)  # a library, which the build of the workspace has
    return found[0] if found else ""


def _is_app(folder: Path) -> bool:
    package = read_package(folder)
    has_start = any(re.fullmatch("|".join(STARTS), name) for name in section(package, "scripts"))
    is_own = package and not package.keys() & {"exports", "peerDependencies"}
    return bool(is_own) and (has_start or any(any(folder.glob(pattern)) for pattern in OF_APPS))


def decide(app: Application) -> Application:
    """Complete the application of a project for Node.js. Raises `NotReady`."""
    project, app.language, app.path = app.project, "node", app.project.root
    row, (line, last) = framework(project), start_line(project)
    app.name = label(str(project.package["name"]).rpartition("/")[2], app.name)
    app.use("manifest", "package.json")
    is_bot = "worker" in [one.kind for one in app.take("server", "site", "worker")] or app.declared("process")
    has_page = project.glob("index.html") and ".listen(" not in project.text
    is_plain = has_page and not row and "build" not in project.scripts
    if OF_FILES.match(last) and (is_plain or (row and row.kind == "site")):
        return sites.decide(app, project.folder, row.name if row else "")
    tool = node_locks.package_manager(project)
    app.set("node", *node_locks.version(project))
    if project.root != project.folder:
        app.set("working_dir", os.path.relpath(project.folder, project.root), "its folder in the workspace")
    app.set("environment.NODE_ENV", "production", "for Node.js")
    app.is_web = bool(row or app.declared("web") or not is_bot or ".listen(" in project.text)
    if row:
        deciding.apply(app, row)
    if app.is_web or not app.declared("process"):
        _start(app, row, line)
    processes.add_declared(app)
    add_build(app, tool, row)
    stores.add_database(app)
    if project.glob(".env.production"):
        app.set("env_file", project.folder / ".env.production", "the project has it")
    return deciding.finish(app)


def _start(app: Application, row: Framework | None, line: Declared | None) -> None:
    if line:
        text = re.sub(r"^nodemon (?=\S+$)", "node ", " && ".join(processes.steps(app, line.text)))
        processes.start(app, text, app.use(*line.place))
    elif row and row.command:
        processes.start(app, row.command, row.name)
    elif main := _main(app.project):
        processes.start(app, f"node {shlex.quote(main)}", "its main file; there is no script `start`")
    else:
        app.set("command", NO_COMMAND, "none was found")
        app.todo("write its `command`. For a site, keep only `app` and `routes`, and add  static: true")
        return
    words = app.keys["command"]
    if re.search(r"\bnext start(?!.* (-H|--hostname)\b)[^&;]*$", " ".join(words)):
        # Otherwise it lists the host's addresses, which the sandbox does not allow.
        if words[0] == "sh":
            words[-1] += " --hostname 127.0.0.1"
        else:
            words += ["--hostname", "127.0.0.1"]
    if not row or not row.environment:  # the others read PORT themselves
        variables.check_port(app)


def add_build(app: Application, tool: str, row: Framework | None = None) -> None:
    """Add the scripts of package.json to the build, unless releases run exactly these anyway."""
    project, scripts, is_node = app.project, app.project.scripts, app.language == "node"
    own = [name for name in ("heroku-postbuild", "build") if name in scripts][:1]
    names = ["postinstall", *own] if is_node and "postinstall" in scripts else own
    # The text of these scripts, and of those that they name.
    lines = " ".join(scripts.get(f"{when}{name}", "") for name in names for when in ("pre", "", "post"))
    lines += "".join(f" {scripts.get(name, '')}" for name in re.findall(r"[\w:-]+", lines))
    commands, is_usual = [[tool, "run", name] for name in names], is_node and own != ["heroku-postbuild"]
    if project.root != project.folder:
        of_root = section(read_package(project.root), "scripts")
        commands, is_usual = [_workspace_build(project, tool, "build" in of_root)], not of_root
    downloads = project.frameworks("node", "download")
    for one in downloads:
        app.use("framework", one.name)
    before = [one.build.split() for one in downloads if one.build not in lines]
    after = [row.build.split()] if row and row.build and not own else []
    if not is_usual or before or after or app.get("build.commands"):
        for words in reversed([*before, *commands, *after]):
            app.add("build.commands", words, "package.json", first=True)
    if downloads or re.search(r"\bp?npm\b[^&;]* (install|ci|i)\b", lines):
        app.set("build.network", True, f"it downloads {downloads[0].name if downloads else 'packages'}")
    node_locks.check_tools(app, lines, tool)
    if re.search(r"migrate|db[: ]push|check-db", lines):
        app.todo("builds can't reach the database: write build.commands without the step for `migrate`")
    app.use("script", "heroku-postbuild")
    for name in app.signs.names("project"):
        if re.search(rf"\b{re.escape(name)}\b", f"{lines} {app.get('command')}"):
            app.use("project", name)


def _workspace_build(project: Project, tool: str, has_script: bool) -> list[str]:
    """Return the command that builds a member and its libraries. `has_script`: the root has one for that."""
    if tool == "pnpm":
        options = ["--filter", f"{project.package['name'] or '{.}'}..."]
    else:
        options = ["--prefix", os.path.relpath(project.root, project.folder)]
        options += [] if has_script else ["--workspaces"]
    return [tool, *options, "--if-present", "run", "build"]
