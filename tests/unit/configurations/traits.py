"""What an inventory can have: each key there and not there, and each value of types that list theirs."""

from __future__ import annotations

from typing import Annotated, Literal, get_args, get_origin

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service import Service
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.settings import Platform
from pydantic import BaseModel

from tests.unit.configurations.example import PREFIX

EVERY = object()


def visit(annotation, key, data=EVERY):
    """Yield the traits of a value: keys that are there or not, and values of types that list theirs; of EVERY, all."""
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is Literal or annotation is bool:
        values = arguments or (True, False)
        yield from (f"{key}={value}" for value in values if data is EVERY or value == data)
    elif origin is dict:
        yield from visit_all(arguments[0], key, data)
        yield from visit_all(arguments[1], key, data if data is EVERY else data.values())
    elif origin is list:
        yield from visit_all(arguments[0], key, data)
    elif origin is not None:  # Annotated, or a union
        for item in arguments[:1] if origin is Annotated else arguments:
            if data is EVERY or (data is None) == (item is type(None)):
                yield from visit(item, key, data)
    elif isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield from visit_model(annotation, data)


def visit_model(model, data):
    """Yield the traits of a model's keys."""
    for name, info in model.model_fields.items():
        field = f"{model.__name__}.{name}"
        if data is EVERY or name in data:
            yield field
            yield from visit(info.annotation, field, data if data is EVERY else data[name])
        if not info.is_required() and (data is EVERY or name not in data):
            yield f"no {field}"


def visit_all(annotation, key, data):
    """Yield the traits of several values of a type."""
    for item in [EVERY] if data is EVERY else data:
        yield from visit(annotation, key, item)


def traits(example):
    """Return what of `ALL_TRAITS` an example has."""
    variables = example.variables
    platform = {key.removeprefix(PREFIX): value for key, value in variables.items() if key.startswith(PREFIX)}
    override = variables.get("services_override", {})
    found = set(visit(Platform, "", platform))
    for name, entry in variables["services"].items():
        found.update(visit(Service, "", entry | override.get(name, {})))
    return found


ALL_TRAITS = {*visit(Platform, ""), *visit(Service, "")}
