"""Find the environment variables that a project reads, in any language."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import NamedTuple

NAME = r"(?!HTTP_X_|PATH_INFO)[A-Z][A-Z0-9_]+"
COMPUTED = "(computed)"  # a default that is no constant
# In Python: functions such as os.getenv, env.bool and envint. The strict ones fail without a default.
READER, STRICT = re.compile(r"(?i).*env.*(?<!setdefault)(?<!pop)|config"), re.compile(r"env(\.\w+)?|config")
VALUE = r"""(?P<default>"[^"\n]*"|'[^'\n]*'|[^\s,;)]+)"""
OTHERWISE = rf"(?:(?P<strict>!(?!=))|\s*(?:\|\||\?\?|\?:|\{{(?= ?[\"'\d]))\s*{VALUE})?"
CALL = r"""(?:[eE]nv|ENV|onfig\w*\.get)[\w.:!<>]{0,24}\(\s*["']NAME["']\s*"""
SCHEMA = r"(?m)^\s*NAME: (?:(?:z|Env)\s*\.|(?:str|num|bool|url|host|port)\()"
REST = r"(?:(?!\n\s*[A-Z_]+:)[^;]){0,200}?"
IN_TEXT = (
    rf"\b[eE]nv\.NAME\b(?! *=[^=]){OTHERWISE}",  # process.env.PORT || 80
    rf"""(?:env|ENV)\[["']NAME["']\](?! *=[^=]){OTHERWISE}""",  # ENV["PORT"]
    rf"{CALL}\){OTHERWISE}",  # os.Getenv("PORT")
    rf"{CALL},\s*{VALUE}",  # env("PORT", 80)
    r"""(?P<strict>ENV\.fetch|fetch_env!|getOrThrow\S*)\(\s*["']NAME["']\s*\)(?! *(\{|do))""",
    r"(?P<strict>!)[\w.]*env\.NAME\)\s*\{?\s*throw",  # if (!env.KEY) throw
    rf"{SCHEMA}(?:{REST}(?:default[(:]|optional)\s*{VALUE.replace(')]', ']')}|(?P<strict>))",  # KEY: z.string()
    rf"(?m)^\s*NAME: Joi\.(?:{REST}(?:(?P<strict>required)|default\({VALUE}))?",
    r'env(?:config)?:"NAME',  # a tag in Go
    r"(?m)^[\w .-]+[:=] *\$\{NAME(?::(?P<default>[^}]*))?\}\s*$",  # settings of Spring
)
# As in `const {PORT} = process.env`, and in SvelteKit.
UNPACKED = re.compile(r"""\{([^{}]*)\}\s*(?:= *process\.env\b(?!\.)|(from) ["']\$env/static)""")
# Settings of Flask that variables replace without naming each: from_prefixed_env(), from_env(prefix="SHOP_").
PREFIX = re.compile(r"""(?:env\w*\([^()]*prefix[^()=]*= *|from_prefixed_env\()(?:["']([A-Z_]+?)_?["']|\))""")
OF_FLASK = re.compile(r"\b((?:WTF_CSRF_)?SECRET_KEY|SQLALCHEMY_DATABASE_URI)\W{0,3}[=:] ?(.*)")


class Read(NamedTuple):
    """A place that reads a variable. `is_required`: the code fails without it. `is_example`: `value` is no default."""

    name: str
    file: str = ""
    value: str | None = None
    is_required: bool = False
    is_example: bool = False


def flask_prefix(code: str) -> str:
    """Return the prefix of the variables that replace the settings of Flask; empty if none do."""
    found = PREFIX.search(code) if "flask" in code else None
    return (found[1] or "FLASK") if found else ""


def in_example(file: str, text: str) -> Iterator[Read]:
    """Return the variables of a file such as .env.example."""
    for name, value in re.findall(rf"(?m)^(?:export +)?({NAME}) *=(.*)", text):
        yield Read(name, file, re.sub(r"(^|\s)#.*", "", value).strip().strip("\"'"), is_example=True)


def in_text(file: str, text: str) -> Iterator[Read]:
    """Return the variables that code in another language than Python reads."""
    code = re.sub(r"(?m)^[ \t]*(//|#|\* ).*", "", text)
    for pattern in (one.replace("NAME", f"(?P<name>{NAME})") for one in IN_TEXT):
        for found in map(re.Match.groupdict, re.finditer(pattern, code)):
            given = found.get("default")
            if found.get("strict") is not None or given == "raise":
                yield Read(found["name"], file, is_required=True)
            else:
                is_constant = given and re.match(r"""["'\d]|true|false|\w+:|localhost""", given)
                yield Read(found["name"], file, given and (given.strip("\"'") if is_constant else COMPUTED))
    for names, is_static in UNPACKED.findall(code):
        for name, default in re.findall(rf"\b({NAME})\b(?: *= *([^,\n]+))?", names):
            yield Read(name, file, default.strip("\"' ") if default else None, bool(is_static))


def in_python(file: str, tree: ast.AST, prefix: str = "") -> Iterator[Read]:
    """Return the variables that a module, or a part of one, reads. `prefix`: of those that replace Flask's settings."""
    always, nodes, code = set(map(id, _evaluated(tree))), list(ast.walk(tree)), ast.unparse(tree)
    otherwise = {id(node.values[0]): node.values[-1] for node in nodes if isinstance(node, ast.BoolOp)}
    # Such a module can take each of its keys from a variable.
    reads_any = "config" in file and re.search(r"os\.(getenv|environ\.get)\([a-z]\w*\)", code)
    if prefix:
        yield from (Read(f"{prefix}_{name}", file, text.strip("'")) for name, text in OF_FLASK.findall(code))
    for node in nodes:
        if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Load) and (name := _name(node.slice)):
            if (is_direct := ast.unparse(node.value).endswith("environ")) or reads_any:
                yield Read(name, file, None if is_direct else COMPUTED, is_direct and id(node) in always)
        elif isinstance(node, ast.Call) and node.args and (name := _name(node.args[0])):
            given = [*node.args[1:2], *(word.value for word in node.keywords if word.arg == "default")]
            default = next(iter(given), otherwise.get(id(node)))
            if READER.fullmatch(function := ast.unparse(node.func)):
                is_strict = STRICT.fullmatch(function) and id(node) in always
                is_checked = re.search(rf"(?m)^ *(el)?if .*not \S*\b{name}\b.*\n *raise ", code)
                yield Read(name, file, _text(default), not default and bool(is_strict or is_checked))
        elif isinstance(node, ast.ClassDef) and "Settings'" in str(list(map(ast.unparse, node.bases))):
            start = "".join(re.findall(r"env_prefix ?= ?'(\w*)'", ast.unparse(node))[:1])  # pydantic-settings
            for one in (one for one in node.body if isinstance(one, ast.AnnAssign)):
                yield Read(f"{start}{ast.unparse(one.target)}".upper(), file, _text(one.value), not one.value)


def _name(node: ast.AST) -> str:
    value = node.value if isinstance(node, ast.Constant) else None
    return value if isinstance(value, str) and re.fullmatch(NAME, value) else ""


def _text(default: ast.AST | None) -> str | None:
    if isinstance(default, ast.Constant):
        return "" if default.value is None else str(default.value)
    return COMPUTED if default else None


def _evaluated(node: ast.AST) -> Iterator[ast.AST]:
    """Return the nodes that every import evaluates."""
    yield node
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda | ast.If | ast.Try):
            yield from _evaluated(child)
