"""What each service of a Compose file is: an application, a server that the platform has, or one that it lacks."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tandem_cli.scaffold.compose.reading import Project, env_file
from tandem_cli.scaffold.compose.syntax import ComposeError, texts
from tandem_cli.scaffold.dockerfile import Stage, program, read_stage

APP, POSTGRES, REDIS, RABBITMQ, PROXY, LACKING, TOOL = (
    "app",
    "Postgres",
    "Redis",
    "RabbitMQ",
    "proxy",
    "lacking",
    "tool",
)
# By the names of images.
KINDS = {
    POSTGRES: "pgautoupgrade|pgvector|postgis|postgres(ql)?",
    REDIS: "dragonfly|keydb|redis|valkey",
    RABBITMQ: "rabbitmq",
    PROXY: "acme-companion|caddy|certbot|haproxy|https-portal|httpd|nginx|nginx-proxy|nginx-unprivileged|traefik",
    LACKING: "cassandra|clickhouse.*|cockroach|couchdb|(cp-)?kafka|elasticsearch|mariadb.*|memcached|minio|mongo(db.*)?"
    "|(azure-sql-edge|mssql.*)|mysql.*|nats|opensearch|percona.*|redpanda|solr|timescaledb.*|(cp-)?zookeeper",
    TOOL: "adminer|cadvisor|grafana|loki|mail(catcher|dev|hog|pit)|mongo-express|node-exporter|pgadmin4|phpmyadmin"
    "|portainer.*|prometheus|promtail|redis-commander|watchtower",
}


@dataclass
class Container:
    """A service of the file. `keys`: those that nothing has translated yet. `stage`: of its Dockerfile.

    `variables`: of its env files and `environment`, which `own` names. `hostnames`: by which others reach it.
    """

    name: str
    keys: dict[str, Any]
    kind: str = APP
    image: str = ""
    build: dict[str, Any] = field(default_factory=dict)
    stage: Stage = field(default_factory=Stage)
    variables: dict[str, str] = field(default_factory=dict)
    own: set[str] = field(default_factory=set)
    env_files: list[Path] = field(default_factory=list)
    hostnames: set[str] = field(default_factory=set)
    needs: dict[str, Any] = field(default_factory=dict)

    @property
    def program(self) -> str:
        """The name of its image, or of the one that its Dockerfile begins with."""
        return program(self.stage.base if self.build else self.image)


def containers(project: Project) -> dict[str, Container]:
    """Return the services by name. Raises `ComposeError`."""
    found = {name: _container(name, dict(keys), project) for name, keys in project.services.items()}
    for one in found.values():
        for name, _, alias in (link.partition(":") for link in one.keys.pop("links", ())):
            one.needs.setdefault(name, {})
            if name in found and alias:
                found[name].hostnames.add(alias)
        built = next(
            (other for other in found.values() if other.build and other.image == one.image != ""), None
        )
        if built and not one.build:
            one.build, one.stage = built.build, built.stage
        one.kind = _kind(one)
    return found


def _container(name: str, keys: dict[str, Any], project: Project) -> Container:
    if name.startswith("-"):
        raise ComposeError(f"services.{name} would be an option for docker. Next: rename it")
    one = Container(name, keys, image=keys.pop("image", ""), needs=dict(keys.pop("depends_on", {})))
    if "build" in keys:
        one.build = {"context": project.folder, **keys.pop("build")}
        one.build["args"] = _with_shell(one.build.get("args", {}), project)
        file = Path(one.build["context"], one.build.get("dockerfile") or "Dockerfile")
        one.stage = read_stage(file, one.build.get("target", ""), one.build["args"])
    elif not one.image:
        raise ComposeError(
            f"services.{name} has neither `image` nor `build`. Next: name all of its files with --compose"
        )
    for file, is_required in keys.pop("env_file", {}).items():
        if file.is_file():
            one.variables |= env_file(file, project.variables)
            one.env_files.append(file)
        elif is_required:
            project.note(
                name,
                f"env_file: left out, because {file} does not exist. Create it, and write the entry again",
            )
    own = _with_shell(keys.pop("environment", {}), project)
    one.variables, one.own = one.variables | own, set(own)
    aliases = [
        alias
        for net in keys.get("networks", {}).values()
        for alias in texts(net.get("aliases"), f"{name}.networks")
    ]
    one.hostnames = {
        name,
        *aliases,
        *filter(None, (keys.pop(key, "") for key in ("container_name", "hostname"))),
    }
    return one


def _with_shell(values: dict[str, str | None], project: Project) -> dict[str, str]:
    """Return variables; a name without a value takes that of the shell or of .env, if it has one."""
    found = {name: project.variables.get(name) if value is None else value for name, value in values.items()}
    return {name: value for name, value in found.items() if value is not None}


def _kind(one: Container) -> str:
    name = "mssql" if "mssql/" in one.image else one.program
    kind = next((kind for kind, pattern in KINDS.items() if re.fullmatch(pattern, name)), APP)
    # An image with the pages of a front end.
    has_pages = re.search(r"(?m)^COPY .*(--from=|html|htdocs)", one.stage.text)
    return (
        APP if kind == PROXY and one.build and (has_pages or not (one.needs or name == "traefik")) else kind
    )
