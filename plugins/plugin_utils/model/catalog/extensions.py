# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Extensions of Postgres that a database can have, and Debian's packages that contain them."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator

from ..schema import wrong

# Part of the package of Postgres itself.
OF_POSTGRES = (
    *("btree_gin", "btree_gist", "citext", "cube", "dict_int", "earthdistance", "fuzzystrmatch", "hstore"),
    *("intarray", "isn", "lo", "ltree", "pg_trgm", "pgcrypto", "seg", "tablefunc", "tcn"),
    *("tsm_system_rows", "tsm_system_time", "unaccent", "uuid-ossp"),
)
POSTGIS = "postgresql-17-postgis-3"
PACKAGES = dict.fromkeys(OF_POSTGRES, "") | {
    "pgrouting": "postgresql-17-pgrouting",
    "postgis": POSTGIS,
    "postgis_raster": POSTGIS,
    "vector": "postgresql-17-pgvector",
}


def _known(value: str) -> str:
    if value not in PACKAGES:
        raise wrong(f"{value!r} is not a known extension", f"write one of {', '.join(sorted(PACKAGES))}")
    return value


Extension = Annotated[str, AfterValidator(_known)]
