# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The JSON Schema of a file with the catalog, for editors. It accepts all that is valid, but has none of the rules."""

from __future__ import annotations

from typing import Any

from pydantic.json_schema import GenerateJsonSchema
from pydantic_core import core_schema

from .entries import FIRST, SECOND, SHARED_PREFIX
from .service import Service

Schema = dict[str, Any]
# Any value can be an expression of Ansible; null removes a key in the override.
ANYWHERE: list[Schema] = [{"type": "string", "pattern": r"\{[{%]"}, {"type": "null"}]


class Generator(GenerateJsonSchema):
    """Describes what users write, and not what the models make of it."""

    def function_before_schema(self, schema: core_schema.BeforeValidatorFunctionSchema) -> Schema:
        """Accept short forms, such as `redis: true`: values of another type than the model's."""
        inner = super().function_before_schema(schema)
        return {"anyOf": [inner, {"not": {"type": sorted(_types(inner))}}]}

    def model_field_schema(self, schema: core_schema.ModelField) -> Schema:
        """Accept expressions and null."""
        return {"anyOf": [super().model_field_schema(schema), *ANYWHERE]}

    def field_is_required(self, field: Any, total: bool) -> bool:
        """Require nothing: a part or an override has only some keys."""
        return False

    def field_title_should_be_set(self, schema: Any) -> bool:
        """Leave out titles, which only repeat the key."""
        return False


def _types(schema: Schema) -> set[str]:
    if "anyOf" in schema:
        return {name for one in schema["anyOf"] if "not" not in one for name in _types(one)}
    return {schema.get("type", "object")}


def catalog_schema() -> Schema:
    """Return the schema of a file with `services` or `services_override`."""
    entry = Service.model_json_schema(schema_generator=Generator)
    catalog = {
        "type": "object",
        "patternProperties": {f"^{SHARED_PREFIX}": {}},
        "additionalProperties": {"anyOf": [{"$ref": "#/$defs/Service"}, *ANYWHERE]},
    }
    return {
        "$schema": Generator.schema_dialect,
        "title": "Service catalog of Tandem",
        "$defs": {**entry.pop("$defs"), "Service": entry},
        "properties": {name: {"anyOf": [catalog, *ANYWHERE]} for name in (FIRST, SECOND)},
    }
