"""What each service of a Compose file is: an application, a server that the platform has, or one that it lacks."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import chain, islice
from pathlib import Path
from typing import Any

from tandem_cli.scaffold.compose import coolify
from tandem_cli.scaffold.compose.reading import Project, env_file
from tandem_cli.scaffold.compose.syntax import ITEM, ComposeError, Mount, texts
from tandem_cli.scaffold.images import Stage, program, read_stage

APP, SITE, PROXY, LACKING, TOOL, BACKUP, JOB = "app", "site", "proxy", "lacking", "tool", "backup", "job"
POSTGRES, POOLER, REDIS, RABBITMQ = "Postgres", "pooler", "Redis", "RabbitMQ"
# By the names of images.
KINDS = {
    POSTGRES: "paradedb|pgautoupgrade|pgvecto-rs|pgvector|postgis|postgres(ql)?|timescaledb.*",
    POOLER: "odyssey|pgbouncer|pgcat|pgpool",
    REDIS: "dragonfly|keydb|redis|valkey",
    RABBITMQ: "rabbitmq",
    PROXY: "acme-companion|caddy(-docker-proxy)?|certbot|cloudflared|haproxy|https-portal|httpd|swag|traefik"
    "|nginx(-proxy|-proxy-manager|-unprivileged)?|(letsencrypt-)?nginx-proxy-companion",
    LACKING: "cassandra|clickhouse.*|cockroach|couchdb|(cp-)?kafka|elasticsearch|mariadb.*|memcached|minio|mongo(db.*)?"
    "|(azure-sql-edge|mssql.*)|mysql.*|nats|opensearch|percona.*|redis-stack.*|redpanda|solr|(cp-)?zookeeper",
    BACKUP: "(docker-)?(db|volume|postgres(ql)?)-backup.*|pgbackups.*",
    TOOL: "adminer|autoheal|cadvisor|grafana|loki|mail(catcher|dev|hog|pit)|mongo-express|node-exporter|pgadmin4"
    "|phpmyadmin|portainer.*|prometheus|promtail|redis-commander|redisinsight|watchtower",
}
REPLACED = {
    POSTGRES: "replaced by the platform's Postgres",
    POOLER: "left out: services connect to the platform's Postgres",
    REDIS: "replaced by a Redis for each service that uses it",
    RABBITMQ: "replaced by a virtual host in the platform's RabbitMQ, without its messages",
    PROXY: "replaced by the platform's edges, which have their own certificates",
    SITE: "replaced by the platform's edges",
    LACKING: "left out: the platform has no such server",
    TOOL: "left out: the platform has its own monitoring, and tools for development should not be public",
    BACKUP: "left out: the platform makes backups. For a copy elsewhere, see docs/how-to/backups.md",
    JOB: "left out: it ran once, with an image of its own. Do its work by hand, or in database.migrate",
}
CONFIGURATION = re.compile(r"(?i)conf|caddyfile|\.(cfg|env|inc|ini|json|properties|template|toml|xml|ya?ml)$")
MOST_FILES, LONGEST = 50, 100_000  # of a folder with configuration; bytes of each


@dataclass(eq=False)
class Container:
    """A service of the file, and the way to its signs. `context`, `stage`: of its build.

    `variables`: of its env files and `environment`. `hostnames`: by which others reach it. `needs`: `depends_on`.
    """

    name: str
    project: Project
    kind: str = APP
    image: str = ""
    context: Path | None = None
    stage: Stage = field(default_factory=Stage)
    variables: dict[str, str] = field(default_factory=dict)
    hostnames: set[str] = field(default_factory=set)
    needs: list[Container] = field(default_factory=list)

    def get(self, *place: str, default: Any = None) -> Any:
        """Look at a sign or a branch."""
        return self.project.signs.get("services", self.name, *place, default=default)

    def take(self, *place: str, default: Any = None) -> Any:
        """Use a sign, and return its value."""
        return self.project.signs.take("services", self.name, *place, default=default)

    def names(self, *place: str) -> list[str]:
        """Return the names in a branch."""
        return self.project.signs.names("services", self.name, *place)

    def items(self, *place: str) -> dict[str, Any]:
        """Look at its ports, volumes or files."""
        return {name: self.get(*place, name, ITEM) for name in self.names(*place)}

    def note(self, text: str) -> None:
        """Tell the user what is changed."""
        self.project.signs.note(text, "services", self.name, ITEM)

    def todo(self, text: str) -> None:
        """Ask the user for a decision."""
        self.project.signs.todo(text, "services", self.name, ITEM)

    @property
    def program(self) -> str:
        """The name of its image, or of the one that its Dockerfile begins with."""
        return program(self.stage.base if self.context else self.image)

    @property
    def command(self) -> str:
        """Its entrypoint and command as one text."""
        return " ".join(word for key in ("entrypoint", "command") for word in self.get(key) or ())

    @property
    def mounts(self) -> dict[str, Mount]:
        """Its volumes and configs, by target."""
        found: dict[str, Mount] = self.items("volumes")
        for target, name in self.items("configs").items():
            file, text = (self.project.signs.get("configs", name, key) for key in ("file", "content"))
            content = text if isinstance(text, str) else None
            found[f"/{target.lstrip('/')}"] = Mount(file or Path(name), is_read_only=True, content=content)
        return found

    @property
    def has_address(self) -> bool:
        """Whether it asks Traefik or Coolify for a public address."""
        return ".rule" in str(self.names("labels")) or any(map(coolify.site, self.names("environment")))

    @property
    def pages(self) -> Path | None:
        """The folder of a static site that it mounts."""
        folders = (mount.source for mount in self.mounts.values() if isinstance(mount.source, Path))
        return next((folder for folder in folders if (folder / "index.html").is_file()), None)

    def settings(self) -> Iterator[tuple[str, str]]:
        """Yield the name and text of each file of configuration that it mounts, or that a web server's image gets."""
        places = {name: one.source for name, one in self.mounts.items() if isinstance(one.source, Path)}
        if self.context and re.fullmatch(KINDS[PROXY], self.program):
            copied = re.findall(r"(?m)^(?:COPY|ADD) (?:--ch\S+ )*([^-\s]\S*) (\S+)", self.stage.text)
            places |= {f"{target}/{name}": self.context / name for name, target in copied}
        yield from ((name, one.content) for name, one in self.mounts.items() if one.content is not None)
        for target, place in places.items():
            with suppress(OSError):
                inside = sorted(islice(chain(place.glob("*"), place.glob("*/*")), MOST_FILES))
                for file in (place, *inside):
                    if file.is_file() and (CONFIGURATION.search(file.name) or CONFIGURATION.search(target)):
                        with file.open("rb") as stream:
                            yield file.name, stream.read(LONGEST).decode("utf-8-sig", "replace")


Containers = Mapping[str, Container]


def containers(project: Project) -> dict[str, Container]:
    """Return the services that run, by name. Raises `ComposeError`."""
    active = [name for name in project.signs.names("services") if name not in project.inactive]
    found = {name: _container(name, project) for name in active}
    for one in found.values():
        for text in one.names("links"):
            name, _, alias = text.partition(":")
            if name in found:
                one.take("links", text)
                one.needs.append(found[name])
                found[name].hostnames.add((alias or name).lower())
        for name in (name for name in one.names("depends_on") if name in found):
            one.take("depends_on", name)
            one.take("depends_on", name, "condition")
            one.needs.append(found[name])
        # It can have the image that another service builds.
        built = (it for it in (one, *found.values()) if it.context and (it is one or it.image == one.image))
        one.context, one.stage = next(((it.context, it.stage) for it in built), (None, one.stage))
        one.kind = _kind(one)
    _settle(found)
    return found


def _settle(found: Containers) -> None:
    """Decide what depends on the kinds of all containers."""
    has_app = any(one.kind in (APP, SITE) for one in found.values())
    for one in found.values():
        one.kind = APP if one.kind in (TOOL, LACKING) and not has_app else one.kind
        servers = [other for other in (*one.needs, *found.values()) if other.kind == POSTGRES]
        if one.kind == POOLER and servers:
            # Whoever names the pooler means the server behind it.
            servers[0].hostnames, one.hostnames = servers[0].hostnames | one.hostnames, set()
            for other in found.values():
                other.needs = [servers[0] if needed is one else needed for needed in other.needs]


def _container(name: str, project: Project) -> Container:
    if name.startswith("-"):
        raise ComposeError(f"services.{name} would be an option for docker. Next: rename it")
    one = Container(name, project)
    one.image = one.take("image", default="").rstrip(":@")
    if one.get("build") is not None:
        _read_build(one)
    elif not one.image:
        raise ComposeError(f"services.{name} has no `image` or `build`. Next: name all files with --compose")
    for file in filter(Path.is_file, map(Path, one.names("env_file"))):
        one.variables |= env_file(file, project.variables)
    one.variables |= with_shell(one.get("environment", default={}), project)
    aliases = [one.take("networks", network, "aliases") for network in one.names("networks")]
    given = [name, one.take("container_name"), one.take("hostname")]
    given += [alias for listed in aliases for alias in texts(listed, f"services.{name}.networks")]
    one.hostnames = {text.lower() for text in given if text}
    return one


def _read_build(one: Container) -> None:
    one.take("build")
    context = one.take("build", "context", default=one.project.folder)
    file = Path(context, one.get("build", "dockerfile") or "Dockerfile")
    if isinstance(context, Path) and file.is_file():
        arguments = with_shell(one.get("build", "args", default={}), one.project)
        one.context, one.stage = context, read_stage(file, one.get("build", "target", default=""), arguments)
    elif one.image:
        one.todo(f"{file} is not here, so it gets the image {one.image}: check that a registry has that")
    else:
        raise ComposeError(f"{one.name} is built from {file}, which is not here. Next: put its project there")


def with_shell(values: Mapping[str, str | None], project: Project) -> dict[str, str]:
    """Return variables; a name without a value takes that of the shell or of .env, if it has one."""
    found = {name: project.variables.get(name) if value is None else value for name, value in values.items()}
    return {name: value for name, value in found.items() if value is not None}


def _kind(one: Container) -> str:
    name = "mssql" if "mssql/" in one.image else one.program
    kind = next((kind for kind, pattern in KINDS.items() if re.fullmatch(pattern, name)), APP)
    if kind == APP and "POSTGRES_PASSWORD" in one.variables and "/var/lib/postgresql/data" in one.mounts:
        return POSTGRES
    if kind in (LACKING, TOOL) and one.has_address and not one.needs:
        return APP
    # An image with the pages of a front end.
    has_pages = re.search(r"(?m)^(COPY|ADD) .*(--from=|html|htdocs|/srv|/www)", one.stage.text)
    if kind == PROXY and one.context and (has_pages or not (one.needs or name == "traefik")):
        return APP
    return SITE if kind == PROXY and one.pages and not any(one.pages.glob("*.php")) else kind
