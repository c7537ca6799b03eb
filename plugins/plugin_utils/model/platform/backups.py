# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Backups: what users set, and the settings of Postgres that archive the write-ahead log."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator, Field

from ...problems import Report, shown
from ..project_files import ProjectFiles, absolute
from ..schema import Strict, wrong

# Postgres waits for the command. While pgBackRest is not installed yet, the command fails and Postgres tries again.
ARCHIVE_SETTINGS = {
    "archive_mode": "on",
    "archive_command": "test -x /usr/bin/pgbackrest && pgbackrest --stanza=tandem archive-push %p",
    # At most this much is lost when all data hosts are lost.
    "archive_timeout": "60s",
}


def _time_of_day(value: str) -> str:
    if not re.fullmatch(r"([01]\d|2[0-3]):[0-5]\d", value):
        raise wrong(f"{value!r} is not a time of day", 'write hours and minutes in quotes, as in "02:00"')
    return value


# The owner provides it: `tandem secrets set platform_backups s3_secret_key`.
S3_SECRET = ("platform_backups", "s3_secret_key")


def endpoint(value: str) -> str:
    """Return the address of an S3 store."""
    if not re.fullmatch(r"https://[A-Za-z0-9.-]+(:[1-9]\d{0,4})?", value):
        raise wrong(
            f"{value!r} is not the address of an S3 store",
            "write it as https://s3.example.org or https://s3.example.org:9000, without the bucket",
        )
    return value


def bucket_name(value: str) -> str:
    """Return the name of a bucket."""
    if not re.fullmatch(r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]", value):
        raise wrong(f"{value!r} is not the name of a bucket", "use 3 to 63 of a-z, 0-9, . and -")
    return value


def word(value: str) -> str:
    """Return a value without spaces."""
    if not re.fullmatch(r"[!-~]+", value):
        raise wrong(f"{value!r} is empty or has spaces", "write it as the provider of the store shows it")
    return value


class S3(Strict):
    """A copy of all backups in an S3 store of another provider."""

    endpoint: Annotated[
        str,
        AfterValidator(endpoint),
        Field(
            description="Address of the store. The hosts with backups must be able to connect to it.",
            examples=["endpoint: https://s3.example.org"],
        ),
    ]
    bucket: Annotated[
        str,
        AfterValidator(bucket_name),
        Field(
            description="An existing bucket that keeps versions. Several platforms can share it.",
            examples=["bucket: shop-backups"],
        ),
    ]
    access_key_id: Annotated[
        str,
        AfterValidator(word),
        Field(
            description="Name of the access key. Its secret part: `tandem secrets set platform_backups s3_secret_key`.",
            examples=["access_key_id: AKIAIOSFODNN7EXAMPLE"],
        ),
    ]
    region: Annotated[str, AfterValidator(word), Field(description="Region of the bucket.")] = "us-east-1"
    ca: Annotated[
        str | None,
        Field(description="File with the CA of the store's certificate, if Debian does not know it."),
    ] = None
    max_upload: Annotated[
        int | None,
        Field(
            ge=1, le=100_000, description="Maximum upload of each of the two hosts with backups, in Mbit/s."
        ),
    ] = None


class Backups(Strict):
    """When backups are taken, how many are kept, and where a copy of them is."""

    time: Annotated[
        str,
        AfterValidator(_time_of_day),
        Field(
            description="Time of the daily backups, in the hosts' time zone. Once a week, that of the database is a "
            "full one, else a differential one."
        ),
    ] = "02:00"
    keep_full: Annotated[
        int,
        Field(
            ge=1,
            le=520,
            description="Number of sound full backups of the database to keep. Any moment since the oldest one can be "
            "restored. Backups of volumes are kept for as many weeks.",
        ),
    ] = 2
    data_host: Annotated[
        str | None,
        Field(
            description="The host of group `data` with backups, besides the host of the failover monitor; default: "
            "the last one. Name the host with which a platform began, so that its earlier backups stay available.",
            examples=["data_host: msk1"],
        ),
    ] = None
    s3: Annotated[
        S3 | None,
        Field(description="[Copy of all backups](../how-to/backups.md#copy-in-an-s3-store) in an S3 store."),
    ] = None


def check_backups(backups: Backups, project: str, files: ProjectFiles, report: Report) -> None:
    """Refuse a CA that does not exist."""
    if backups.s3 and backups.s3.ca and not files.exists(full := absolute(project, backups.s3.ca)):
        report.refuse(
            "platform_backups.s3.ca",
            f"{shown(backups.s3.ca)} does not exist (looked for {full})",
            "put the file there, or write its path from platform_project_dir",
        )
