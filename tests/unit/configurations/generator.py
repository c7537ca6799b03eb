"""Valid inventories with catalogs, from the smallest to the largest.

The keys and the kinds of their values come from the models that read them. A new key needs a line in `examples.py` only
if it takes text of a certain shape, or refers to something.
"""

from __future__ import annotations

import copy
import random
import types
from typing import Annotated, ClassVar, Literal, Union, get_args, get_origin

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.events import Consumption
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.release_values import (
    OF_DOCKERFILE,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service import Service
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.settings import Platform
from pydantic import BaseModel

from tests.unit.configurations.example import PREFIX, Example
from tests.unit.configurations.examples import EXAMPLES, PROGRAMS, event, hostnames, port
from tests.unit.configurations.project import DOMAINS
from tests.unit.configurations.repair import repaired
from tests.unit.configurations.topology import Topology
from tests.unit.configurations.traits import ALL_TRAITS, traits

SERVICES = ("shop", "users", "order-processing", "wiki", "a", "twenty-characters-xy")
# The inventory is random in this many ways; the last one has most keys.
DENSITIES = (0.0, 0.1, 0.3, 0.5, 0.8)
CANDIDATES = 6
# Hosts of every sixth example, if they are in one datacenter.
NEAR = (0, 1, 0, 2, 0, 3)
# Keys of a service that users reach.
OF_ROUTES = {"cache", "hostnames", "ingress", "redirect_from", "static_files", "strip_prefix", "uploads"}
# Keys that a static site can have.
OF_SITES = {"hostnames", "redirect_from", "routes", "static"}


def generate(seed, count, project, secrets):
    """Yield examples that have all traits as soon as possible: each is the one of several with most new ones."""
    chance, missing = random.Random(seed), set(ALL_TRAITS)
    for number in range(count):
        near = NEAR[number % len(NEAR)]
        candidates = [Maker(chance, missing, near).example(project, secrets) for _ in range(CANDIDATES)]
        best = max(candidates, key=lambda example: len(traits(example) & missing))
        missing -= traits(best)
        yield best


class Maker:
    """Makes values for the fields of models. `topology` and `service` are for values that depend on other ones."""

    def __init__(self, chance, missing, near=0):
        self.random, self.missing = chance, missing
        self.topology = Topology(chance, large=not missing and chance.random() < 0.1, near=near)
        self.density = chance.choice(DENSITIES)
        self.services = chance.sample(SERVICES, chance.choice([0, 1, 1, 2, 4, len(SERVICES)]))
        if not self.topology.groups.get("app"):
            self.services = []
        self.service, self.catalog = "", {}

    def example(self, project, secrets):
        override = {}
        for name in self.services:
            self.service = name
            self.catalog[name] = entry = self.entry()
            if self.random.random() < 0.1:
                key = self.random.choice(list(entry))
                override[name] = {key: entry.pop(key)}
        self.service = ""
        platform = self.model(Platform) | {
            "sites": self.topology.sites,
            "project_dir": str(project),
            "secrets_dir": str(secrets),
        }
        if (platform.get("acme") or {}).get("challenge") == "dns-01":
            platform |= {"dns": platform.get("dns") or {"zones": list(DOMAINS)}, "edge_certificate": None}
        variables = {PREFIX + key: value for key, value in platform.items()}
        variables |= {"services": self.catalog} | ({"services_override": override} if override else {})
        return repaired(Example(variables, self.topology.groups, self.topology.hosts))

    def entry(self):
        """Return a catalog entry that could run: it has a port or a command."""
        entry = self.model(Service)
        if entry.get("static"):
            kept = {key: value for key, value in entry.items() if key in OF_SITES}
            return {"routes": ["/site/"], **kept, "app": "apps/site"}
        if entry.get("part_of") or "port" not in entry:
            key = "command" if entry.get("part_of") else self.random.choice(["port", "port", "command"])
            entry[key] = self.value(f"Service.{key}", Service.model_fields[key].annotation)
        if (entry.get("autoscale") or {}).get("metric") == "queue_length":
            for key in ("port", "schedule", "instances", "manager"):
                entry.pop(key, None)
            entry |= {
                "command": ["worker"],
                "consumes": {event(self): self.model(Consumption)},
                "database": {},
            }
        if entry.keys() & OF_ROUTES:
            entry = {"port": port(self), "routes": ["/own/"], **entry}
        if "allow_from" in entry:
            entry = {"port": port(self), "routes": ["/own/"], "hostnames": hostnames(self), **entry}
        if (entry.get("build") or {}).keys() & OF_DOCKERFILE and self.random.random() < 0.3:
            entry["image"] = "apps/image"
        if "uploads" in entry:
            entry["volumes"] = [*entry.get("volumes", []), f"/srv/{self.service}:media"]
        if "command" in entry and self.random.random() < 0.3:
            # Applications that are no Python packages need both.
            entry |= {"app": self.random.choice(PROGRAMS), "jit": True}
        return entry

    def model(self, model):
        found = {}
        for name, info in model.model_fields.items():
            key = f"{model.__name__}.{name}"
            if info.is_required() or self.random.random() < self.probability(key):
                found[name] = self.value(key, info.annotation, info.metadata)
        return found

    def probability(self, key):
        """Return how probable a key is: more so while no example has it, less while all have it."""
        wanted, unwanted = key in self.missing, f"no {key}" in self.missing
        return self.density if wanted == unwanted else (1 + wanted * 2) / 4

    def value(self, key, annotation, metadata=()):
        """Return a value of a type. `key` names the field, as in Service.port."""
        checks = [item.func for item in metadata if hasattr(item, "func")]
        for known in (key, *(f"{check.__module__.rpartition('.')[2]}.{check.__name__}" for check in checks)):
            if known in EXAMPLES:
                examples = EXAMPLES[known]
                return copy.deepcopy(examples(self) if callable(examples) else self.random.choice(examples))
        if annotation in (int, float):
            return annotation(self.number(metadata))
        if isinstance(annotation, type) and issubclass(annotation, BaseModel):
            return self.model(annotation)
        origin = bool if annotation is bool else get_origin(annotation)
        if origin not in self.KINDS:
            raise LookupError(f"examples.py has no example for {key}")
        return self.KINDS[origin](self, key, get_args(annotation))

    def number(self, metadata):
        """Return one of the lowest numbers, seldom the highest."""
        bounds = {
            name: getattr(item, name) for item in metadata for name in ("ge", "le") if hasattr(item, name)
        }
        low = bounds.get("ge", 0)
        high = bounds.get("le", low + 9)
        return self.random.choice([*[low, low + 1, min(low + 9, high)] * 3, high])

    def annotated(self, key, arguments):
        return self.value(key, arguments[0], arguments[1:])

    def one_of(self, key, arguments):
        """Return a value of one of several types, seldom null."""
        types_ = [item for item in arguments if item is not type(None)]
        return (
            None
            if len(types_) < len(arguments) and self.random.random() < 0.2
            else self.value(key, types_[0])
        )

    def listed(self, key, arguments):
        """Return one of the values that a type lists, first those that no example has."""
        values = arguments or (True, False)
        return self.random.choice([value for value in values if f"{key}={value}" in self.missing] or values)

    def several(self, key, arguments):
        count = self.random.choice([1, 1, 2, 3] * 8 + [70])
        values = [self.value(key, arguments[0]) for _ in range(count)]
        return [value for number, value in enumerate(values) if value not in values[:number]]

    def mapping(self, key, arguments):
        return dict(
            (self.value(f"{key}.key", arguments[0]), self.value(key, arguments[1]))
            for _ in range(self.random.choice([1, 1, 2, 3]))
        )

    KINDS: ClassVar = {
        Annotated: annotated,
        Union: one_of,
        types.UnionType: one_of,
        Literal: listed,
        bool: listed,
        list: several,
        dict: mapping,
    }
