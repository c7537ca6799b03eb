# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Names that are derived from a service's entry, each in one place."""

from __future__ import annotations

from collections.abc import Sequence

from ..names import WILDCARD, example
from .service import Service, mounts

PLATFORM_COMPONENTS = frozenset({"postgres", "rabbitmq"})  # what depends_on may name beside services

# Variables that the platform sets for every service; a service's own environment must not contradict it.
COMMON_NAMES = frozenset({"SERVICE_NAME", "HOST_NAME", "SITE", "PLATFORM"})
# Programs take it for their public name, so `environment` can replace it. An env file of a developer's machine can't.
HOST_NAME = "HOST_NAME"
DATABASE_NAMES = frozenset({"DATABASE_DSN", "DATABASE_READ_DSN", "DATABASE_POOL"})
REDIS_NAMES = ("REDIS_HOST", "REDIS_PASSWORD", "REDIS_PORT", "REDIS_URL")
# A service may replace these, if it needs another form.
REPLACEABLE_NAMES = frozenset(
    {
        *("BROKER_URL", "CACHE_URL", "DATABASE_READ_URL", "DATABASE_URL"),
        *("AWS_ACCESS_KEY_ID", "AWS_CA_BUNDLE", "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL_S3", "AWS_REGION"),
        *("AWS_SECRET_ACCESS_KEY", "BUCKET_NAME"),
        *REDIS_NAMES,
    }
)
BUCKET_KEY = "bucket_secret_key"
REDIS_KEY = "redis_password"
BROKER_NAMES = frozenset(
    {
        *("BROKER_CA", "BROKER_CONNECT_TIMEOUT_S", "BROKER_CONSUMES", "BROKER_HEARTBEAT_S", "BROKER_HOSTS"),
        *("BROKER_PUBLISHES", "BROKER_TCP_USER_TIMEOUT_MS", "BROKER_USER", "BROKER_VHOST"),
    }
)
VALKEY_NAMES = frozenset({"VALKEY_CA", "VALKEY_HOST", "VALKEY_PORT", "VALKEY_USER"})
# What the service's unit sets for the process, its interpreter and each instance.
PROCESS_NAMES = frozenset(
    {
        *(
            "CREDENTIALS_DIRECTORY",
            "INSTANCE",
            "LEASE_TOKEN",
            "METRICS_SOCKET",
            "NOTIFY_SOCKET",
            "PORT",
            "SCHEDULED_AT",
            "SPT_NOENV",
        ),
        *("LD_LIBRARY_PATH", "LD_PRELOAD", "PYTHONDONTWRITEBYTECODE", "PYTHONHOME", "PYTHONNOUSERSITE"),
        *("PYTHONPATH", "PYTHONSAFEPATH", "PYTHONUNBUFFERED"),
    }
)
PROCESS_PREFIXES = ("TANDEM_",)
PLATFORM_SETS = "has no effect, because the platform sets this variable itself. Next: remove it, or rename it"
# Of these, each value means the same to Python.
PYTHON_FLAGS = frozenset(
    {"PYTHONDONTWRITEBYTECODE", "PYTHONNOUSERSITE", "PYTHONSAFEPATH", "PYTHONUNBUFFERED"}
)


def url_name(service: str) -> str:
    """Return the variable with a called service's URL: ``order-processing`` gives ORDER_PROCESSING_URL."""
    return service.upper().replace("-", "_") + "_URL"


def has_same_user(service: Service) -> bool:
    """Return whether an entry is a part that runs as the Unix user of its service."""
    if service.same_user is None:
        return bool(service.part_of) and any(one.is_in_app and one.is_writable for one in mounts(service))
    return bool(service.part_of) and service.same_user


def unix_user(name: str, service: Service) -> str:
    """Return the Unix user of an entry's processes."""
    if service.part_of and not has_same_user(service):
        return f"svc-{name}"
    return f"svc-{service.renamed_from or service.part_of or name}"


def build_user(name: str) -> str:
    """Return the Unix user of a service's builds."""
    return f"svc-{name}-build"


def owner_role(database: str) -> str:
    """Return the role that owns a database's objects and runs its migrations."""
    return f"{database}_owner"


def runtime_role(database: str) -> str:
    """Return the role with which the service works."""
    return database


def broker_user(service: str, generation: int) -> str:
    """Return the broker's user of a service and its parts; a new generation of passwords is a new user."""
    return f"{service}.{generation}"


def broker_secret(service: str, generation: int) -> str:
    """Return where the controller keeps the password of a broker's user."""
    return f"services/{service}/broker_password_{generation}"


def valkey_secret(service: str) -> str:
    """Return where the controller keeps the password of a service and its parts at Valkey."""
    return f"services/{service}/valkey_password"


def internal_token(service: str) -> str:
    """Return where the controller keeps the token of calls to a service's paths below /internal/."""
    return f"services/{service}/internal_token"


def main_hostname(service: Service, public_names: Sequence[str]) -> str:
    """Return the first host name at which users reach a service with routes, if possible no wildcard."""
    found = [name for name in service.hostnames if not name.startswith(WILDCARD)]
    return example([*found, *service.hostnames, *public_names][0])


def health_host(name: str, service: Service, public_names: Sequence[str]) -> str:
    """Return the header Host of health checks: a name that users have, as Django and others require."""
    return main_hostname(service, public_names) if service.routes else name


def metrics_socket(service: str, number: str) -> str:
    """Return where an instance without a port shows its metrics, below /run/tandem-metrics."""
    return f"{service}/{number}.sock"


def queue_name(service: str, event: str, site: str | None) -> str:
    """Return the queue of an event at a service, for one site when every site has one of its own."""
    return f"{service}:{event}" if site is None else f"{service}:{event}:{site}"


def internal_credentials(name: str, service: Service) -> dict[str, str]:
    """Return the services whose internal tokens a service gets, by credential: its own, and those that it calls."""
    own = {"internal_token": name} if service.port is not None else {}
    return own | {f"internal_token_{called.replace('-', '_')}": called for called in service.calls}


def credentials(name: str, service: Service) -> set[str]:
    """Return the names of the credentials that a service gets."""
    found = {secret.name for secret in service.secrets} | set(internal_credentials(name, service))
    for credential, present in (
        ("database_password", service.database),
        ("broker_password", service.uses_broker),
        ("valkey_password", service.valkey),
        (BUCKET_KEY, service.bucket),
        (REDIS_KEY, service.redis),
    ):
        if present:
            found.add(credential)
    return found


def is_of_unit(variable: str, port: int | None) -> bool:
    """Return whether a unit sets a variable for its process, or keeps it away; PORT only if the service has one."""
    if variable == "PORT":
        return port is not None
    return variable in PROCESS_NAMES or variable.startswith(PROCESS_PREFIXES)


def derived_names(service: Service) -> set[str]:
    """Return the variables that the platform sets for a service, beside those of its unit."""
    found = set(COMMON_NAMES)
    if service.database:
        found |= DATABASE_NAMES
    if service.has_events:
        found |= BROKER_NAMES
    if service.broker:
        found.add("BROKER_CA")
    if service.valkey:
        found |= VALKEY_NAMES
    return found | {url_name(called) for called in service.calls}


def replaceable_names(service: Service) -> list[str]:
    """Return the addresses that the platform gives a service, and that it may replace."""
    present = {
        "BROKER_URL": service.broker,
        "CACHE_URL": service.valkey,
        "DATABASE_READ_URL": service.database and service.database.local_port,
        "DATABASE_URL": service.database,
        **dict.fromkeys(service.database.other_names if service.database else (), True),
        **dict.fromkeys(REDIS_NAMES, service.redis),
    }
    return [name for name, value in present.items() if value]


def own_environment(service: Service) -> dict[str, str]:
    """Return the variables of an entry that have an effect."""
    return {
        name: value
        for name, value in service.environment.items()
        if name == HOST_NAME or not is_derived(name, service)
    }


def is_derived(variable: str, service: Service) -> bool:
    """Return whether the platform sets this variable for this service."""
    return variable in derived_names(service) or is_of_unit(variable, service.port)
