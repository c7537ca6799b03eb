# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""RabbitMQ: a cluster with one node on each data host and one on the witness site; exchanges and queues for events.

An event is a fanout exchange; a consumer's queue is bound to it. A message that fails goes to the exchange
``retry:DELAY`` with the name of its queue as the routing key, waits in ``retry:DELAY:QUEUE`` and returns; after the
last retry it goes to ``QUEUE:dead``. Each queue has its own retry queues, because RabbitMQ sends nothing more from a
retry queue while 32 of its messages are rejected. Only people remove messages from a queue ``:dead``, so dead letters
can't loop.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NotRequired, TypedDict

from ..component import CA_FILE, Certificate, Component, Listener, Model, Placement, TargetView
from ..model.catalog.entries import Catalog
from ..model.catalog.events import Consumption
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView
from ..model.catalog.service_names import broker_secret, broker_user, queue_name
from ..model.platform.inventory import Host, Inventory, own_site_first
from ..model.platform.parameters import as_text, check_parameters
from ..model.schema import Dumped
from ..problems import Report
from .platform_exporter import forwarded_target

PORT = 5671
VHOST = "tandem"
# RabbitMQ can't compare the names of client certificates: the platform exporter, which can, forwards its metrics.
METRICS = Listener("metrics", 15692, local=True, job="rabbitmq")
# RabbitMQ shows the metrics of each queue only on request.
QUEUE_FAMILIES = ["queue_coarse_metrics", "queue_consumer_count"]
DEAD = "dead"
RETRY_DELAYS_MS = {"1s": 1000, "5s": 5000, "30s": 30_000, "2m": 120_000, "10m": 600_000}
RETRIES = {f"retry:{delay}": milliseconds for delay, milliseconds in RETRY_DELAYS_MS.items()}
# Exchanges to which consumers publish, with the types that they had in the first release. RabbitMQ checks the routing
# keys of users at topic exchanges only.
FORMER_TYPES = {DEAD: "direct"} | dict.fromkeys(RETRIES, "fanout")
# Deliveries that end without an answer, as when a consumer crashes; after the last one the message is a dead letter.
DELIVERY_LIMIT = 20
# A dead letter that people look at is delivered, too; over a limit it would be dropped.
NO_DELIVERY_LIMIT = 1_000_000_000
# Milliseconds in which a consumer must acknowledge a message in a service's own virtual host, where a message can be a
# long task. RabbitMQ's default, half an hour, stays for events.
TASK_TIMEOUT_MS = 24 * 3600 * 1000
# With at-least-once and reject-publish, no dead letter is lost when its queue can't take it.
SAFE = {"dead-letter-strategy": "at-least-once", "overflow": "reject-publish"}
# Parameters that an inventory can't set, and what to do instead.
MANAGED = {
    r"(\S+\.)?listeners\.\S+|(ssl_options|management|prometheus|stream|mqtt|stomp|web_\w+)\.\S+": "remove it: "
    "clients connect with TLS, to the ports in docs/reference/ports.md",
    r"(auth_|anonymous_|loopback_|(load_)?definitions|password_|default_(user|pass|perm|vhost))\S*": "remove it: "
    "users and permissions follow from the catalog",
    r"(cluster_|quorum_queue\.|raft\.adaptive|queue_\w+_locator|default_(policies|queue_type))\S*": "remove it: "
    "no message may be lost with a host or a site",
    r"heartbeat|net_ticktime": "set it in platform_timeouts.rabbitmq",
    r"log\.(console|file|syslog|exchange|dir)\S*": "remove it: logs go to the journal",
    r"vm_memory_high_watermark(\.relative)?": "write vm_memory_high_watermark.absolute, as in 2GiB",
    r"disk_free_limit\.relative": "write disk_free_limit.absolute, as in 4GiB",
}


Policy = dict[str, str | int]


class NodeView(TypedDict):
    """A node of the cluster."""

    host: str
    name: str
    address: str
    site: str


class ExchangeView(TypedDict):
    """An exchange. `former_type`: the one that it had in the first release."""

    name: str
    type: str
    former_type: NotRequired[str]


class QueueView(TypedDict):
    """A quorum queue."""

    name: str
    policy: Policy


class BindingView(TypedDict):
    """A binding of a queue."""

    exchange: str
    queue: str
    routing_key: str


class VhostView(TypedDict):
    """The virtual host of a service with `broker: own`."""

    name: str
    user: str
    policy: Policy


class UserView(TypedDict):
    """A user, with its permissions as regular expressions; `routing_keys` by exchange."""

    name: str
    secret: str
    configure: str
    write: str
    read: str
    routing_keys: dict[str, str]


class RabbitmqView(TypedDict):
    """The cluster, and the objects in it."""

    nodes: list[NodeView]
    vhost: str
    exchanges: list[ExchangeView]
    queues: list[QueueView]
    bindings: list[BindingView]
    own_vhosts: list[VhostView]
    users: list[UserView]
    timeouts: Dumped
    parameters: dict[str, str]


def rabbitmq_view(model: Model) -> RabbitmqView:
    """Return the nodes, and every object that the catalog's events need."""
    catalog, inventory, platform = model.catalog, model.inventory, model.platform
    events = {event: None for service in catalog.services.values() for event in service.publishes}
    queues = list(_queues(catalog, inventory))
    return {
        "nodes": [
            {"host": host.name, "name": f"rabbit@{host.fqdn}", "address": host.address, "site": host.site}
            for host in broker_hosts(model)
        ],
        "vhost": VHOST,
        "exchanges": [
            *(ExchangeView(name=event, type="fanout") for event in events),
            *(
                ExchangeView(name=name, type="topic", former_type=former)
                for name, former in FORMER_TYPES.items()
                if queues
            ),
        ],
        "queues": [item for _, _, name, consumption in queues for item in _queues_of(name, consumption)],
        "bindings": [binding for _, event, name, _ in queues for binding in _bindings(event, name)],
        # A service with `broker: own` may declare everything in a virtual host of its name.
        "own_vhosts": [
            {
                "name": name,
                "user": broker_user(name, platform.rabbitmq.password_generation),
                "policy": {"consumer-timeout": _task_timeout(platform.rabbitmq.parameters)},
            }
            for name in catalog.services
            if catalog.service_of(name) == name and _has_own_vhost(name, catalog)
        ],
        "users": _users(catalog, queues, platform.rabbitmq.password_generation),
        "timeouts": model.profile.rabbitmq.model_dump(),
        "parameters": as_text(platform.rabbitmq.parameters, "true", "false"),
    }


def is_used(catalog: Catalog) -> bool:
    """Return whether an entry of the catalog uses the broker."""
    return any(entry.uses_broker for entry in catalog.services.values())


def broker_hosts(model: Model) -> list[Host]:
    """Return the hosts of the broker: those of the database and its monitor, so that a majority survives each of them.

    Of two nodes, none could be lost; one alone is as safe and simpler.
    """
    if not model.runs("rabbitmq", is_used(model.catalog)):
        return []
    hosts = model.inventory.of("data", "witness")
    return hosts if len(hosts) != 2 else model.inventory.of("witness")


def _task_timeout(parameters: Mapping[str, object]) -> int:
    """Return the timeout in own virtual hosts; a value that an inventory sets for all consumers applies there, too."""
    value = str(parameters.get("consumer_timeout", ""))
    return int(value) if value.isdecimal() else TASK_TIMEOUT_MS


def _queues(catalog: Catalog, inventory: Inventory) -> Iterator[tuple[str, str, str, Consumption]]:
    """Return service, event, name and settings of every consumer's queue."""
    for name, entry in catalog.services.items():
        service = catalog.service_of(name)
        sites = dict.fromkeys(host.site for host in inventory.in_group(entry.hosts))
        for event, consumption in entry.consumes.items():
            for site in sites if consumption.per == "site" else (None,):
                yield service, event, queue_name(service, event, site), consumption


def _queues_of(name: str, consumption: Consumption) -> list[QueueView]:
    """Return a consumer's queue, the one of its dead letters, and those in which its retries wait."""
    return [
        {
            "name": name,
            "policy": {
                "dead-letter-exchange": DEAD,
                "dead-letter-routing-key": name,
                **SAFE,
                "delivery-limit": DELIVERY_LIMIT,
                "max-length": consumption.max_length,
            },
        },
        {
            "name": f"{name}:{DEAD}",
            "policy": {
                "overflow": SAFE["overflow"],
                "delivery-limit": NO_DELIVERY_LIMIT,
                "max-length": consumption.max_length,
            },
        },
        *(
            QueueView(
                name=f"{retry}:{name}",
                # The default exchange leads to the queue that the routing key names.
                policy={
                    "message-ttl": milliseconds,
                    "dead-letter-exchange": "",
                    "dead-letter-routing-key": name,
                    **SAFE,
                },
            )
            for retry, milliseconds in RETRIES.items()
        ),
    ]


def _bindings(event: str, name: str) -> list[BindingView]:
    """Return the bindings of the queues of one consumer."""
    return [
        _binding(event, name),
        _binding(DEAD, f"{name}:{DEAD}", name),
        *(_binding(retry, f"{retry}:{name}", name) for retry in RETRIES),
    ]


def _binding(exchange: str, queue: str, routing_key: str = "") -> BindingView:
    return {"exchange": exchange, "queue": queue, "routing_key": routing_key}


def _users(
    catalog: Catalog, queues: list[tuple[str, str, str, Consumption]], generation: int
) -> list[UserView]:
    """Return one user per service that uses the broker; its parts use the same."""
    users: list[UserView] = []
    for service in catalog.services:
        events = {
            event: None for process in catalog.processes(service).values() for event in process.publishes
        }
        own = [name for owner, _, name, _ in queues if owner == service]
        if catalog.service_of(service) != service or not (events or own or _has_own_vhost(service, catalog)):
            continue
        users.append(
            {
                "name": broker_user(service, generation),
                "secret": broker_secret(service, generation),
                "configure": "^$",
                "write": _only([*events, *(FORMER_TYPES if own else [])]),
                "read": _only(name for queue in own for name in (queue, f"{queue}:{DEAD}")),
                "routing_keys": dict.fromkeys(FORMER_TYPES, _only(own)) if own else {},
            }
        )
    return users


def _has_own_vhost(service: str, catalog: Catalog) -> bool:
    return any(process.broker == "own" for process in catalog.processes(service).values())


def _only(names: Iterable[str]) -> str:
    """Return a regular expression of RabbitMQ's permissions that exactly these names match."""
    escaped = [re.escape(name) for name in names]
    return f"^({'|'.join(escaped)})$" if escaped else "^$"


def broker_environment(service: str, entry: Service, host: Host, model: Model) -> dict[str, str]:
    """Return the variables of an entry that uses the broker; ``service`` is its parent, or itself."""
    nodes = own_site_first(broker_hosts(model), host.site)
    timeouts, generation = model.profile.rabbitmq, model.platform.rabbitmq.password_generation
    own = {}
    if entry.broker == "own":
        account = f"{broker_user(service, generation)}:{reference('broker_password')}"
        # One URL per node: kombu connects to the next one if a node does not respond.
        urls = [f"amqps://{account}@{node.fqdn}:{PORT}/{service}" for node in nodes]
        own = {"BROKER_URL": ";".join(urls), "BROKER_CA": CA_FILE}
    if not entry.has_events:
        return own
    consumes = {
        event: {
            "queue": queue_name(service, event, host.site if consumption.per == "site" else None),
            "retries": consumption.retries,
        }
        for event, consumption in entry.consumes.items()
    }
    return own | {
        "BROKER_HOSTS": ",".join(f"{node.fqdn}:{PORT}" for node in nodes),
        "BROKER_USER": broker_user(service, generation),
        "BROKER_VHOST": VHOST,
        "BROKER_CA": CA_FILE,
        "BROKER_HEARTBEAT_S": str(timeouts.heartbeat_s),
        "BROKER_TCP_USER_TIMEOUT_MS": str(timeouts.tcp_user_timeout_ms),
        "BROKER_CONNECT_TIMEOUT_S": str(timeouts.connect_timeout_s),
        "BROKER_PUBLISHES": ",".join(entry.publishes),
        "BROKER_CONSUMES": json.dumps(consumes),
    }


def broker_secrets(service: str, entry: Service, model: Model) -> list[SecretView]:
    """Return the credential of an entry that uses the broker."""
    if not entry.uses_broker:
        return []
    generation = model.platform.rabbitmq.password_generation
    path, user = broker_secret(service, generation), broker_user(service, generation)
    return [{"name": "broker_password", "path": path, "kind": "random", "public": False, "user": user}]


def _queue_metrics(host: Host, _model: Model) -> Iterator[TargetView]:
    found = forwarded_target(host, "rabbitmq", METRICS, "/metrics/detailed")
    yield found | {"scrape": "rabbitmq-queues", "params": {"family": QUEUE_FAMILIES}}


def _check(model: Model, report: Report) -> None:
    check_parameters("platform_rabbitmq.parameters", model.platform.rabbitmq.parameters, MANAGED, report)


NODES = {"rabbitmq": ("data", "witness")}


def _passwords(model: Model) -> list[str]:
    if not broker_hosts(model):
        return []
    users = [user["secret"] for user in rabbitmq_view(model)["users"]]
    return ["rabbitmq/erlang_cookie", "rabbitmq/tandem", *users]


COMPONENT = Component(
    name="rabbitmq",
    title="RabbitMQ",
    runs_on=Placement("data, witness, if a service uses it", lambda host, model: host in broker_hosts(model)),
    packages=("rabbitmq-server",),
    listeners=(
        Listener("clients", PORT, {"services": ("app",)}),
        Listener("epmd", 4369, NODES),
        Listener("cluster", 25672, NODES),
        Listener("commands", 35672, NODES, last_port=35682),
        METRICS,
        Listener("management", 15671, local=True, last_port=15672),
        Listener("clients without TLS", 5672, local=True, reserved=True),
    ),
    takes_over=("/etc/rabbitmq/rabbitmq.conf", "/var/lib/rabbitmq/mnesia/*"),
    certificates=(Certificate("rabbitmq", reload=("tandem-rabbitmq.service",)),),
    reserved_names=("epmd", "rabbitmq-server"),
    used=is_used,
    created="rabbitmq/erlang_cookie",
    views={"rabbitmq": rabbitmq_view},
    check=_check,
    targets=_queue_metrics,
    jobs=("rabbitmq-queues",),
    environment=broker_environment,
    secrets=broker_secrets,
    passwords=_passwords,
)
