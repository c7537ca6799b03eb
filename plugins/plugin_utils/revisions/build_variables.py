# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The variables of build commands: those of the service, with a placeholder for each secret.

What a build writes is readable by all services of a host, and often by browsers.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..model.catalog.secret_references import REFERENCE
from ..model.catalog.service_names import REPLACEABLE_NAMES
from ..model.copies.builds import PLACEHOLDER, for_build
from ..model.copies.variables import CONSTANT
from ..model.environment.database_references import with_database
from ..model.environment.environments import combined, fixed
from .revision import parse_environment


def build_variables(
    sources: Mapping[str, Any], env_files: Mapping[str, str], encrypted: Collection[str]
) -> dict[str, str]:
    """Return the variables of a build. Raises `RevisionError` for an env file that can't be read.

    `sources`: see views/releases.py; `env_files`: their texts by path; `encrypted`: paths whose values are all secret.
    """
    platform, port = sources["platform"], sources["port"]
    defaults = {name: value for name, value in platform.items() if name in REPLACEABLE_NAMES}
    own = {name: value for name, value in platform.items() if name not in defaults} | dict(
        sources["environment"]
    )
    files: dict[str, str] = {}
    for path, text in env_files.items():
        found = parse_environment(text, path, fixed(own, port).get, {**defaults, **files})
        files |= _hidden(found, path in encrypted)
    values = with_database(combined(_hidden(own), files, defaults, port), defaults.get("DATABASE_URL", ""))
    return {name: REFERENCE.sub(PLACEHOLDER, value) for name, value in values.items()}


def _hidden(values: Mapping[str, str], is_encrypted: bool = False) -> dict[str, str]:
    """Return variables without the secrets that people have written into them."""
    return {
        name: for_build(name, value, is_encrypted and not CONSTANT.fullmatch(value))
        for name, value in values.items()
    }
