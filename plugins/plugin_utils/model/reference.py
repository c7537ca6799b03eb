# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The keys that users write, with their descriptions and defaults: for the manual and for `tandem docs`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator
from typing import Annotated, Any, NamedTuple, get_args, get_origin

from pydantic.fields import FieldInfo

from .catalog.service import Service
from .platform import settings
from .schema import Strict

PREFIX = settings.PREFIX
Model = type[Strict]


class Described(NamedTuple):
    """A key's default and description, in Markdown."""

    default: str
    description: str


def all_keys() -> dict[str, Described]:
    """Return the keys of a catalog entry and the platform's variables, with all keys below them."""
    platform = settings.Platform
    return dict(
        [*described(Service, Service.model_fields), *described(platform, platform.model_fields, PREFIX)]
    )


def described(
    model: Model, keys: Iterable[str], prefix: str = "", done: set[Model] | None = None
) -> Iterator[tuple[str, Described]]:
    """Yield some keys of a model and those below them. Raises `ValueError` if one has no description.

    With `done`, the models in it are left out, and each further one is added to it.
    """
    for key in keys:
        field = model.model_fields[key]
        if not field.description:
            raise ValueError(f"{model.__name__}.{key} has no description")
        yield prefix + key, Described(default_of(field), field.description)
        for path, inner in models_in(field.annotation):
            if inner not in (done or ()):
                if done is not None:
                    done.add(inner)
                yield from described(inner, inner.model_fields, f"{prefix}{key}{path}.", done)


def default_of(field: FieldInfo) -> str:
    """Return the default of a key in the notation of YAML."""
    if isinstance(field.json_schema_extra, dict) and "x-default" in field.json_schema_extra:
        return str(field.json_schema_extra["x-default"])
    if field.is_required():
        return "required"
    value = field.get_default(call_default_factory=True, validated_data={})
    if isinstance(value, Strict):
        return ""
    return "none" if value in (None, [], {}) else f"`{written(value)}`"


def written(value: Any) -> str:
    """Return a value in the notation of YAML."""
    if isinstance(value, list):
        return f"[{', '.join(map(written, value))}]"
    if isinstance(value, float):
        return f"{value:g}"
    return value if isinstance(value, str) and not re.fullmatch(r"[\d.:]+", value) else json.dumps(value)


def models_in(annotation: Any, path: str = "") -> Iterator[tuple[str, Model]]:
    """Yield the models inside a type, with what stands between the key and theirs: `.NAME` for a mapping."""
    if isinstance(annotation, type) and get_origin(annotation) is None and issubclass(annotation, Strict):
        yield path, annotation
        return
    arguments = get_args(annotation)
    inner = {list: "[]", dict: ".NAME"}.get(get_origin(annotation), "")
    for argument in arguments[:1] if get_origin(annotation) is Annotated else arguments:
        yield from models_in(argument, path + inner)
