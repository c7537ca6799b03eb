"""Find out from Python source code how an application starts. The code is parsed, never imported."""

from __future__ import annotations

import ast
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import PurePosixPath
from typing import NamedTuple

Modules = Mapping[str, ast.Module]

# Calls that return an application.
WSGI = {"APIFlask", "Bottle", "Dash", "Eve", "Flask", "default_app", "get_wsgi_application", "make_wsgi_app"}
ASGI = {"ASGIApp", "FastAPI", "Litestar", "ProtocolTypeRouter", "Quart", "Starlette", "get_asgi_application"}
ASGI |= {"FastHTML", "Sanic", "fast_app"}
ATTRIBUTES = ("app", "application")
ENTRY_MODULES = ("wsgi", "asgi")
LIKELY_MODULES = (*ENTRY_MODULES, "app", "main", "application", "api", "server")
# Calls that start a server for development, or read its settings.
OF_START = re.compile(
    r"run\w*|serve\w*|\w*_app|app_context|get\w*|int|bool|lower|print|exit|info|basicConfig|\w*[aA]rg\w*"
)
SETTINGS = re.compile(r"DJANGO_SETTINGS_MODULE'(?:, |\] = )'([\w.]+)'")
OF_TOOLS = re.compile(r"celery|worker|tasks|^manage$|^(scripts|tools|migrations)\.")


class Found(NamedTuple):
    """An application as `module:attribute`, or `module:function()` if a function creates it."""

    target: str
    is_asgi: bool

    @property
    def module(self) -> str:
        """The name of its module."""
        return self.target.partition(":")[0]


class Code(NamedTuple):
    """The modules of a project. `base`: the folder in which its imports begin. `servers`: the likeliest first."""

    base: str
    modules: Modules
    servers: list[Found]


def read_code(trees: Mapping[str, ast.Module]) -> Code:
    """Find the web applications of a project. `trees`: its modules by path."""
    has_source = "src/__init__.py" not in trees and any(name.startswith("src/") for name in trees)
    for base in ("src", ".") if has_source else (".",):
        if servers := applications(modules := modules_below(trees, base)):
            start = servers[0].module
            if root := import_root(modules, start, *SETTINGS.findall(ast.unparse(modules[start]))):
                base = posixpath.normpath(f"{base}/{root.replace('.', '/')}")
                servers = applications(modules := modules_below(trees, base))
            return Code(base, modules, servers)
    return Code(".", modules, [])


def modules_below(trees: Mapping[str, ast.Module], base: str) -> dict[str, ast.Module]:
    """Return the modules below a folder by name. `trees`: by path."""
    paths = {PurePosixPath(name): tree for name, tree in trees.items()}
    return {
        ".".join(path.relative_to(base).with_suffix("").parts).removesuffix(".__init__"): tree
        for path, tree in paths.items()
        if path.is_relative_to(base)
    }


def applications(modules: Modules) -> list[Found]:
    """Return all applications, the likeliest first."""
    kinds = dict.fromkeys(WSGI, False) | dict.fromkeys(ASGI, True)
    used = {name for tree in modules.values() for name in calls(tree)}
    only_asgi = bool(used & ASGI) and not used & WSGI
    ranked = []
    functions = {}
    for module, tree in modules.items():
        for node in statements(tree.body):
            created = calls(node) & kinds.keys()
            if created and isinstance(node, ast.FunctionDef) and returns_value(node):
                functions[node.name] = kind = any(kinds[name] for name in created)
                if not needs_arguments(node):
                    ranked.append(((True, *rank(module, "", True)), Found(f"{module}:{node.name}()", kind)))
    kinds |= functions
    for module, tree in modules.items():
        entry = module.rpartition(".")[2] if module.endswith(ENTRY_MODULES) else ""
        for node in statements(tree.body):
            created = calls(node) & kinds.keys()
            for name in bound(node):
                if created:
                    kind = any(kinds[creator] for creator in created)
                elif entry and name in ATTRIBUTES:
                    kind = only_asgi or entry == "asgi"
                else:
                    continue
                # Socket.IO puts its application around another one.
                place = rank(module, "app" if "ASGIApp" in created else name)
                ranked.append((("ASGIApp" not in created, *place), Found(f"{module}:{name}", kind)))
    return [found for _, found in sorted(ranked)]


def rank(module: str, attribute: str, is_factory: bool = False) -> tuple[bool, bool, bool, int, int]:
    """Return a value that is smaller for likelier applications. Modules of workers and tools create one, too."""
    last = module.rpartition(".")[2]
    order = LIKELY_MODULES.index(last) if last in LIKELY_MODULES else len(LIKELY_MODULES)
    is_unusual = not is_factory and attribute not in ATTRIBUTES and last not in ENTRY_MODULES
    return bool(OF_TOOLS.search(module)), is_unusual, is_factory, order, module.count(".")


def skipped_calls(module: ast.Module) -> list[str]:
    """Return what a module calls only as a script, beside its server and the functions that read its settings."""
    guards = (node for node in module.body if isinstance(node, ast.If) and "__name__" in ast.dump(node.test))
    return sorted(name for node in guards for name in calls(node) if not OF_START.fullmatch(name))


def statements(body: Iterable[ast.AST]) -> Iterator[ast.AST]:
    """Return the statements that an import runs, also those inside of `if`, `try` and `with`."""
    for node in body:
        if isinstance(node, ast.If | ast.Try | ast.With | ast.ExceptHandler):
            if not (isinstance(node, ast.If) and "__name__" in ast.dump(node.test)):
                yield from statements(ast.iter_child_nodes(node))
        else:
            yield node


def bound(node: ast.AST) -> list[str]:
    """Return the names to which a statement gives a value."""
    if isinstance(node, ast.ImportFrom):
        return [alias.asname or alias.name for alias in node.names]
    targets = node.targets if isinstance(node, ast.Assign) else [getattr(node, "target", None)]
    firsts = [one.elts[0] if isinstance(one, ast.Tuple) and one.elts else one for one in targets]
    return [target.id for target in firsts if isinstance(target, ast.Name)]


def calls(node: ast.AST) -> set[str]:
    """Return the names of the functions and classes that are called, without their modules."""
    called = [inner.func for inner in ast.walk(node) if isinstance(inner, ast.Call)]
    return {getattr(function, "attr", getattr(function, "id", "")) for function in called}


def returns_value(function: ast.FunctionDef) -> bool:
    """Return whether a function has a result."""
    return any(isinstance(node, ast.Return) and node.value for node in ast.walk(function))


def needs_arguments(function: ast.FunctionDef) -> bool:
    """Return whether a function can't be called without arguments."""
    given = function.args
    return len(given.posonlyargs + given.args) > len(given.defaults) or None in given.kw_defaults


def import_root(modules: Modules, start: str, *named: str) -> str:
    """Return the folder in which the imports of a module begin, as a name; empty if that is the project's.

    `named`: modules that it names in texts, such as Django's settings.
    """
    names = {name for node in ast.walk(modules[start]) for name in imported(node)} | set(named)
    parts = start.split(".")[:-1]
    for length in range(1, len(parts) + 1):
        place = ".".join(parts[:length])
        if any(not is_module(modules, name) and is_module(modules, f"{place}.{name}") for name in names):
            return place
    return ""


def imported(node: ast.AST) -> list[str]:
    """Return the modules that a statement imports, without relative ones."""
    if isinstance(node, ast.ImportFrom):
        return [node.module] if node.module and not node.level else []
    return [alias.name for alias in node.names] if isinstance(node, ast.Import) else []


def is_module(modules: Modules, name: str) -> bool:
    """Return whether a name is that of a module or a folder with modules."""
    return any(f"{module}.".startswith(f"{name}.") for module in modules)
