"""The environment variables that Python code reads, and the values that the platform can give them."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from tandem_cli.scaffold.application import PUBLIC_NAME
from tandem_cli.scaffold.python_code import evaluated

NAME = re.compile(r"[A-Z][A-Z0-9_]*")
# Functions that read a variable, such as os.getenv, env.bool and envint. These three fail without a default.
READER = re.compile(r"(?i).*env.*|config")
STRICT = re.compile(r"env|env\.\w+|config")
# Variables that the platform or systemd sets.
PROVIDED = re.compile(
    r"(BROKER|CACHE)_URL|DATABASE_(READ_)?(URL|DSN)|DATABASE_POOL|VALKEY_\w+|BROKER_\w+|HOME|HOST_NAME|INSTANCE|PATH"
    r"|PLATFORM|PORT|SERVICE_NAME|SITE|USER|REDIS_(HOST|PASSWORD|PORT|URL)"
)
OWN = r"((APP|DJANGO|FLASK)_)?"
SECRET_KEY = re.compile(rf"{OWN}SECRET_KEY")
GENERATED = re.compile(rf"{OWN}SECRET(_KEY)?|(JWT|SESSION)_SECRET(_KEY)?|\w*(ADMIN|SUPERUSER)_PASSWORD")
VALUES = {
    rf"{OWN}DEBUG": "False",
    rf"{OWN}ALLOWED_HOSTS": PUBLIC_NAME,
    r"(APP|BASE|PUBLIC|SITE)_(ROOT|URL)": f"https://{PUBLIC_NAME}",
}
REDIS = re.compile(r"(\w+_)?REDIS(_\w+)?_(?P<part>HOST|PASSWORD|PORT|URI|URL)")
REDIS_DEFAULT = re.compile(r"redis://[^/]*(?P<database>/\d+)?/?")
DATABASE = r"(\w+_)?(DB|DATABASE|PG|POSTGRES|POSTGRESQL|SQL)_?"
DATABASE_PARTS = {
    "host": "HOST|HOSTNAME|SERVER",
    "port": "PORT",
    "name": "NAME|DATABASE|DB",
    "user": "USER|USERNAME",
    "password": "PASSWORD|PASS",
}


class Read(NamedTuple):
    """A variable; `is_required`: the code fails without it; `default`: its default, if that is a constant."""

    name: str
    is_required: bool
    default: Any = None


@dataclass
class Environment:
    """`values`: by variable; `secrets`: those that some refer to; `unknown`: required variables without a value."""

    values: dict[str, str] = field(default_factory=dict)
    secrets: list[str] = field(default_factory=list)
    unknown: list[str] = field(default_factory=list)
    has_redis: bool = False

    def generate(self, variable: str) -> None:
        """Give a variable a generated secret."""
        name = "secret_key" if SECRET_KEY.fullmatch(variable) else variable.lower()
        self.values[variable] = f"${{secret:{name}}}"
        self.secrets += [name] if name not in self.secrets else []

    @property
    def has_database(self) -> bool:
        """Whether it has the address of the database."""
        return any("${database:host}" in value for value in self.values.values())

    def keys(self) -> dict[str, Any]:
        """Return the keys of the catalog entry."""
        return {
            key: value for key, value in (("secrets", self.secrets), ("environment", self.values)) if value
        }


def reads(tree: ast.AST) -> Iterator[Read]:
    """Return the variables that a module, or a part of one, reads."""
    always = set(map(id, evaluated(tree)))
    for node in ast.walk(tree):
        if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Load):
            if ast.unparse(node.value).endswith("environ") and (name := _name(node.slice)):
                yield Read(name, id(node) in always)
        elif isinstance(node, ast.Call) and node.args and (name := _name(node.args[0])):
            function = ast.unparse(node.func)
            defaults = [*node.args[1:2], *(word.value for word in node.keywords if word.arg == "default")]
            if READER.fullmatch(function) and not function.endswith((".setdefault", ".pop")):
                is_required = bool(STRICT.fullmatch(function)) and not defaults and id(node) in always
                yield Read(name, is_required, getattr(defaults[0], "value", None) if defaults else None)
        elif isinstance(node, ast.ClassDef) and any(
            ast.unparse(base).endswith("BaseSettings") for base in node.bases
        ):
            yield from _fields(node)


def _name(node: ast.AST) -> str:
    value = node.value if isinstance(node, ast.Constant) else None
    return value if isinstance(value, str) and NAME.fullmatch(value) else ""


def _fields(settings: ast.ClassDef) -> Iterator[Read]:
    """Return the fields of a class of pydantic-settings."""
    prefix = re.search(r"env_prefix ?= ?'(\w*)'", ast.unparse(settings))
    for node in settings.body:
        if (
            isinstance(node, ast.AnnAssign)
            and isinstance(node.target, ast.Name)
            and node.target.id != "model_config"
        ):
            name = f"{prefix[1] if prefix else ''}{node.target.id}".upper()
            yield Read(name, node.value is None, getattr(node.value, "value", None))


def environment(trees: Iterable[ast.AST]) -> Environment:
    """Return the variables for these modules. Defaults for development must not stay: DEBUG, keys, localhost."""
    listed = list(trees)
    found = sorted((read for tree in listed for read in reads(tree)), key=lambda read: read.name)
    made = Environment(_database({read.name for read in found}, listed))
    for read in found:
        value = next((value for pattern, value in VALUES.items() if re.fullmatch(pattern, read.name)), None)
        if address := _redis(read):
            made.has_redis = True
            made.values |= {} if PROVIDED.fullmatch(read.name) else {read.name: address}
        elif GENERATED.fullmatch(read.name) and (
            SECRET_KEY.fullmatch(read.name) or read.is_required or read.default
        ):
            made.generate(read.name)
        elif value and _needs(read, value):
            made.values[read.name] = value
    required = {read.name for read in found if read.is_required and not PROVIDED.fullmatch(read.name)}
    made.unknown = sorted(required - made.values.keys())
    return made


def _redis(read: Read) -> str:
    """Return the value of a variable with the address of Redis, or a part of that; an empty text for others."""
    default, named = REDIS_DEFAULT.fullmatch(str(read.default)), REDIS.fullmatch(read.name)
    if default:
        return f"${{REDIS_URL}}{default['database'] or ''}"
    return f"${{REDIS_{named['part'].replace('URI', 'URL')}}}" if named else ""


def _needs(read: Read, value: str) -> bool:
    """Return whether a variable needs the platform's value."""
    if value == "False":  # some programs take every text for true
        return read.is_required or str(read.default).lower() in ("true", "1", "on", "yes")
    return read.is_required or (
        isinstance(read.default, str) and bool(re.search(r"localhost|127\.0\.0", read.default))
    )


def _database(names: set[str], trees: Iterable[ast.AST]) -> dict[str, str]:
    """Return the variables of a program that reads the address of its database in parts."""
    found = {
        name: f"${{database:{part}}}"
        for part, ends in DATABASE_PARTS.items()
        for name in sorted(names)
        if re.fullmatch(rf"{DATABASE}({ends})", name)
    }
    if "${database:host}" not in found.values() or "DATABASE_URL" in names:
        return {}
    # Such as DB_ENGINE, or DB: the code compares it with the name of its backend for Postgres.
    switches = [name for name in sorted(names) if re.fullmatch(rf"{DATABASE}(ENGINE|BACKEND|TYPE)?", name)]
    for node in (node for tree in trees for node in ast.walk(tree) if isinstance(node, ast.Compare)):
        text = ast.unparse(node)
        if backend := re.search(r"'(postgres(?:ql)?)'", text):
            found = {name: backend[1] for name in switches if re.search(rf"\b{name}\b", text)} | found
    return {name: "django.db.backends.postgresql" for name in switches if name.endswith("ENGINE")} | found
