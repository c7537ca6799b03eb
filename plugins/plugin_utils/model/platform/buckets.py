# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Buckets in S3 stores that the owner of the platform provides for services."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field

from ...problems import Report, did_you_mean, listing, shown
from .. import names
from ..catalog.service import Service
from ..catalog.service_names import BUCKET_KEY
from ..project_files import ProjectFiles, absolute
from ..schema import Strict, wrong
from .backups import bucket_name, endpoint, word

OWNER = "platform_buckets"  # of the secrets, in `tandem secrets set platform_buckets NAME_secret_key`


def _name(value: str) -> str:
    if not names.is_dns_label(value):
        raise wrong(f"{value!r} is not a name", "use a-z, 0-9 and -, at most 63 characters")
    return value


BucketKey = Annotated[str, AfterValidator(_name)]


class Bucket(Strict):
    """A bucket, and the key with which services use it."""

    endpoint: Annotated[
        str,
        AfterValidator(endpoint),
        Field(
            description="Address of the store. The hosts of the services must be able to connect to it.",
            examples=["endpoint: https://s3.example.org"],
        ),
    ]
    bucket: Annotated[
        str,
        AfterValidator(bucket_name),
        Field(description="An existing bucket.", examples=["bucket: shop-uploads"]),
    ]
    access_key_id: Annotated[
        str,
        AfterValidator(word),
        Field(
            description="Name of the access key. Its secret part: `tandem secrets set platform_buckets "
            "NAME_secret_key`, with `_` for `-` in the name.",
            examples=["access_key_id: AKIAIOSFODNN7EXAMPLE"],
        ),
    ]
    region: Annotated[str, AfterValidator(word), Field(description="Region of the bucket.")] = "us-east-1"
    ca: Annotated[
        str | None,
        Field(description="File with the CA of the store's certificate, if Debian does not know it."),
    ] = None


def secret_name(bucket: str) -> str:
    """Return the name of the secret part of a bucket's key."""
    return f"{bucket.replace('-', '_')}_secret_key"


def check_buckets(buckets: dict[str, Bucket], project: str, files: ProjectFiles, report: Report) -> None:
    """Refuse a CA that does not exist."""
    for name, bucket in buckets.items():
        if bucket.ca and not files.exists(full := absolute(project, bucket.ca)):
            report.refuse(
                f"{OWNER}.{name}.ca",
                f"{shown(bucket.ca)} does not exist (looked for {full})",
                "put the file there, or write its path from platform_project_dir",
            )


def check_bucket_of(name: str, service: Service, buckets: dict[str, Bucket], report: Report) -> None:
    """Refuse a bucket that the inventory does not have, and a secret with the name of its key."""
    if service.bucket is not None and any(secret.name == BUCKET_KEY for secret in service.secrets):
        report.refuse(
            f"services.{name}.secrets",
            f"{BUCKET_KEY} is the credential of its bucket",
            "give the secret another name",
        )
    if service.bucket is not None and service.bucket not in buckets:
        fix = f"write one of {listing(buckets)}, or add it to {OWNER}" if buckets else f"add it to {OWNER}"
        report.refuse(
            f"services.{name}.bucket",
            f"{shown(service.bucket)} is not in {OWNER}",
            did_you_mean(service.bucket, buckets, fix),
        )
