# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a key of a catalog entry declares besides its type: how parts, copies and deployments treat it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from pydantic import BaseModel


@dataclass(frozen=True, kw_only=True)
class Key:
    """The properties of a key. Rules, parts, copies and the reference take their lists of keys from here."""

    # What a part has unless it sets the key: the value of its service, that value merged with its own, or the default.
    parts: Literal["inherited", "merged", "own"]
    # What staging and previews get. `changed` needs code in copies/entries.py.
    copies: Literal["kept", "changed", "left out"]
    # What a change configures: only the entry's processes, which `tandem deploy SERVICE` can deploy, or also other
    # components. New keys take `platform if set`: `platform` would change the hash that deployed services have.
    affects: Literal["process", "platform", "platform if set"]
    # What the entry must have for it. Parts have neither a port nor a release of their own.
    needs: Literal["port", "release", "schedule"] | None = None
    # Whether a static site, which has no process, can have it.
    static_sites: bool = False
    # The fix if an entry with `image` has it; empty if that is possible.
    not_with_image: str = ""


def declared(model: type[BaseModel]) -> dict[str, Key]:
    """Return the `Key` of each field of a model. Raises `TypeError` if a field has none."""
    found = {
        name: key
        for name, field in model.model_fields.items()
        for key in field.metadata
        if isinstance(key, Key)
    }
    if missing := model.model_fields.keys() - found.keys():
        raise TypeError(f"{model.__name__}: add Key(...) to the annotation of {', '.join(sorted(missing))}")
    return found
