# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Buckets in S3 stores of the owner: what services get of them, and the hosts that test them."""

from __future__ import annotations

from typing import TypedDict

from ..component import Component, Model, Placement
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView
from ..model.catalog.service_names import BUCKET_KEY
from ..model.platform.buckets import OWNER, check_bucket_of, secret_name
from ..model.platform.inventory import Host
from ..model.project_files import absolute
from ..model.rules.link_rules import local_services
from ..problems import Report

FOLDER = "/etc/tandem/buckets"


class StoreView(TypedDict):
    """A bucket in an S3 store. `ca`: a file on the controller, or empty. `secret`: of the key, in the secret store."""

    endpoint: str
    bucket: str
    access_key_id: str
    region: str
    ca: str
    secret: str


class BucketView(StoreView):
    """A bucket for services, with its name in the inventory."""

    name: str


def _secret_path(bucket: str) -> str:
    return f"services/{OWNER}/{secret_name(bucket)}"


def buckets_view(host: Host, model: Model) -> list[BucketView]:
    """Return the buckets of the services on a host."""
    services = [model.catalog.services[name] for name in local_services(host, model.catalog, model.inventory)]
    used = {service.bucket for service in services}
    return [
        {
            "name": name,
            "endpoint": bucket.endpoint,
            "bucket": bucket.bucket,
            "access_key_id": bucket.access_key_id,
            "region": bucket.region,
            "ca": absolute(model.platform.project_dir, bucket.ca) if bucket.ca else "",
            "secret": _secret_path(name),
        }
        for name, bucket in model.platform.buckets.items()
        if name in used
    ]


def _environment(_owner: str, entry: Service, _host: Host, model: Model) -> dict[str, str]:
    """Return the variables that the SDKs of AWS read, and the name of the bucket."""
    if entry.bucket is None:
        return {}
    bucket = model.platform.buckets[entry.bucket]
    return {
        "AWS_ENDPOINT_URL_S3": bucket.endpoint,
        "AWS_REGION": bucket.region,
        "AWS_DEFAULT_REGION": bucket.region,
        "AWS_ACCESS_KEY_ID": bucket.access_key_id,
        "AWS_SECRET_ACCESS_KEY": reference(BUCKET_KEY),
        "BUCKET_NAME": bucket.bucket,
        **({"AWS_CA_BUNDLE": f"{FOLDER}/{entry.bucket}.pem"} if bucket.ca else {}),
    }


def _secrets(_owner: str, entry: Service, _model: Model) -> list[SecretView]:
    if entry.bucket is None:
        return []
    # It exists: a run without this provided secret has stopped before (views/secrets.py).
    path = _secret_path(entry.bucket)
    return [{"name": BUCKET_KEY, "path": path, "kind": "random", "public": False}]


def _check(model: Model, report: Report) -> None:
    services = model.catalog.services
    for name, service in services.items():
        # A part inherits the bucket, unless it has its own.
        if not service.part_of or service.bucket != services[service.part_of].bucket:
            check_bucket_of(name, service, model.platform.buckets, report)


COMPONENT = Component(
    name="buckets",
    title="the test of the buckets",
    runs_on=Placement(
        "the hosts of services with `bucket`", lambda host, model: bool(buckets_view(host, model))
    ),
    alerts="buckets/files/buckets.yml",
    host_views={"buckets": buckets_view},
    environment=_environment,
    secrets=_secrets,
    check=_check,
)
