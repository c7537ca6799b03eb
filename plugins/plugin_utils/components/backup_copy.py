# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A copy of all backups in an S3 store, from each host that keeps backups."""

from __future__ import annotations

from typing import TypedDict

from ..component import Component, Model, Placement
from ..model.platform.backups import S3_SECRET
from ..model.platform.buckets import OWNER as BUCKETS
from ..model.platform.buckets import secret_name
from ..model.platform.inventory import Host
from ..model.project_files import absolute
from .buckets import StoreView
from .pgbackrest import backups_view


class BackupCopyView(StoreView):
    """The store for the copy, the `folder` in it, and all `hosts` that copy. `max_upload`: 0 for no limit."""

    max_upload: int
    folder: str
    hosts: list[str]


class ProvidedSecret(TypedDict):
    """As a secret in the catalog."""

    name: str
    kind: str
    public_of: None


class ProvidedView(TypedDict):
    """As a service in the catalog, with only secrets."""

    part_of: None
    secrets: list[ProvidedSecret]


def backup_copy_view(host: Host, model: Model) -> BackupCopyView | None:
    """Return the store; None on hosts without backups, and without `platform_backups.s3`."""
    store, hosts = model.platform.backups.s3, backups_view(model)["repositories"]
    if store is None or host.name not in hosts:
        return None
    return {
        "endpoint": store.endpoint,
        "bucket": store.bucket,
        "access_key_id": store.access_key_id,
        "region": store.region,
        "ca": absolute(model.platform.project_dir, store.ca) if store.ca else "",
        "max_upload": store.max_upload or 0,
        "folder": model.platform.name,
        "secret": f"services/{'/'.join(S3_SECRET)}",
        "hosts": hosts,
    }


def provided_secrets_view(model: Model) -> dict[str, ProvidedView]:
    """Return the secrets of the platform that its owner provides, in the form of a service of the catalog."""
    owner, name = S3_SECRET
    found = {
        owner: [name] if model.platform.backups.s3 else [],
        BUCKETS: [secret_name(bucket) for bucket in model.platform.buckets],
    }
    return {
        owner: {
            "part_of": None,
            "secrets": [{"name": name, "kind": "provided", "public_of": None} for name in secrets],
        }
        for owner, secrets in found.items()
        if secrets
    }


COMPONENT = Component(
    name="backup_copy",
    title="the copy of the backups",
    runs_on=Placement(
        "the hosts with backups, with `platform_backups.s3`",
        lambda host, model: backup_copy_view(host, model) is not None,
    ),
    alerts="backup_copy/files/backup_copy.yml",
    views={"provided_secrets": provided_secrets_view},
    host_views={"backup_copy": backup_copy_view},
)
