# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the catalog says about the release of a service (builds/settings.py), and the variables of its build."""

from __future__ import annotations

import posixpath
import re
from typing import Any

from ..model.catalog.entries import Catalog
from ..model.catalog.release_values import OF_DOCKERFILE
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service, mounts
from ..model.catalog.service_names import (
    REPLACEABLE_NAMES,
    build_user,
    derived_names,
    own_environment,
    owner_role,
    replaceable_names,
)
from ..model.platform.settings import Platform
from ..model.project_files import absolute
from ..model.rules.image_rules import commands
from ..model.rules.link_rules import called_urls

RUNTIMES = "runtimes"  # the folder with their locks
NOWHERE = "127.0.0.1:9"  # the port of the discard protocol
NUMBER = re.compile(r"_(S|MS|PORT|POOL)$")


def release_settings(name: str, catalog: Catalog, platform: Platform) -> dict[str, Any]:
    """Return the settings of a service's release; those that the catalog does not have are left out."""
    service, family = catalog.services[name], catalog.processes(name).values()
    folders = {path for entry in family for path in (*(one.target for one in mounts(entry)), *entry.writable)}
    settings: dict[str, Any] = {
        "python": service.python,
        "node": service.node,
        "working_dir": service.working_dir,
        "files": {target: absolute(platform.project_dir, path) for target, path in service.files.items()},
        "static_files": service.static_files,
        "folders": sorted(folders),
        "build": service.build.model_dump(exclude=OF_DOCKERFILE) if service.build else None,
        "programs": sorted(
            {words[0] for entry in family for _, words in commands(entry)}
            | ({"gunicorn"} if service.serves_wsgi else set())
        ),
        "variables": _variables(name, service, catalog, platform),
        "user": build_user(name),
        "locks": absolute(platform.project_dir, RUNTIMES),
    }
    chosen = {} if service.package is None else {"package": service.package}
    return {key: value for key, value in settings.items() if value} | chosen


def private_files(name: str, catalog: Catalog, platform: Platform) -> dict[str, Any]:
    """Return the files of the platform, which a service's release must not have (builds/sources/private_files.py)."""
    entries, own = catalog.services.values(), catalog.processes(name).values()
    databases = [entry.database for entry in entries if entry.database]
    builds = [entry.build for entry in entries if entry.build]
    secrets = [
        one["file"] for build in builds for one in build.model_dump()["secrets"].values() if one.get("file")
    ]
    paths = {
        "files": [*(path for entry in entries for path in entry.env_file), *secrets],
        "init": [path for database in databases for path in database.init],
        "moved": [posixpath.basename(mount.source) for entry in entries for mount in mounts(entry)],
    }
    lines = [words for entry in own for _, words in commands(entry)]
    lines += [words for entry in own if entry.build for words in entry.build.commands or ()]
    lines += [[*(entry.entrypoint or ()), *entry.environment.values()] for entry in own]
    return {
        "strict": catalog.services[name].strict_files,
        "folder": platform.project_dir,
        "store": platform.secrets_dir,
        **{
            key: sorted({absolute(platform.project_dir, path) for path in found})
            for key, found in paths.items()
        },
        "owners": sorted({owner_role(database.name or "") for database in databases}),
        "words": sorted({word for words in lines for word in words if "." in word}),
    }


def _variables(name: str, service: Service, catalog: Catalog, platform: Platform) -> dict[str, Any]:
    """Return the sources of a build's variables. Those of the platform are the same on all hosts, and lead nowhere."""
    database = service.database.name if service.database else ""
    url = f"postgresql://{database}:{reference('database_password')}@{NOWHERE}/{database}?sslmode=disable"
    dsn = f"host=127.0.0.1 port=9 dbname={database} user={database}"
    known = {
        **{"SERVICE_NAME": name, "PLATFORM": platform.name, **called_urls(service, catalog)},
        **{"DATABASE_URL": url, "DATABASE_READ_URL": url, "DATABASE_DSN": dsn, "DATABASE_READ_DSN": dsn},
        **{"BROKER_URL": f"amqp://{NOWHERE}/", "CACHE_URL": f"redis://{NOWHERE}/0"},
        **{"REDIS_URL": f"redis://{NOWHERE}", "REDIS_HOST": "127.0.0.1", "REDIS_PORT": "9"},
        **{"AWS_ENDPOINT_URL_S3": f"https://{NOWHERE}", "BROKER_CONSUMES": "", "BROKER_PUBLISHES": ""},
    }
    of_bucket = [one for one in REPLACEABLE_NAMES if one.startswith(("AWS_", "BUCKET_"))]
    names = {*derived_names(service), *replaceable_names(service), *(of_bucket if service.bucket else ())}
    return {
        "platform": {one: known.get(one, "1" if NUMBER.search(one) else "build") for one in sorted(names)},
        "environment": own_environment(service),
        "env_files": [absolute(platform.project_dir, path) for path in service.env_file],
        "port": service.port,
    }
