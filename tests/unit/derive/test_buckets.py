"""Buckets of S3 stores: what services and hosts get, and what is refused."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.environments import combined

STORE = {"endpoint": "https://s3.example.org", "bucket": "shop-uploads", "access_key_id": "AKIA"}
PATH = "services/platform_buckets/my_uploads_secret_key"


@pytest.fixture
def shop(case):
    case.platform["platform_buckets"] = {"my-uploads": STORE}
    case.services["users"]["bucket"] = "my-uploads"
    return case


def test_a_service_gets_what_common_libraries_read(shop):
    views = shop.platform_views["views"]["msk-app1"]
    users, *others = sorted(views["services"], key=lambda item: item["name"] != "users")
    found = {key: text for key, text in users["default_environment"].items() if "DATABASE" not in key}
    assert found == {
        "AWS_ENDPOINT_URL_S3": "https://s3.example.org",
        "AWS_REGION": "us-east-1",
        "AWS_DEFAULT_REGION": "us-east-1",
        "AWS_ACCESS_KEY_ID": "AKIA",
        "AWS_SECRET_ACCESS_KEY": "${secret:bucket_secret_key}",
        "BUCKET_NAME": "shop-uploads",
    }
    secret = {"name": "bucket_secret_key", "path": PATH, "kind": "random", "public": False}
    assert secret in users["secrets"]
    assert not any("AWS_REGION" in item["default_environment"] for item in others)


def test_its_hosts_test_the_bucket(shop):
    found = shop.platform_views
    (bucket,) = found["views"]["msk-app1"]["buckets"]
    assert bucket == {"name": "my-uploads", **STORE, "region": "us-east-1", "ca": "", "secret": PATH}
    assert found["views"]["msk-data1"]["buckets"] == []
    assert {"name": PATH, "kind": "provided"} in found["secrets"]
    assert "platform_buckets" in found["provided_secrets"]


def test_an_unknown_bucket_is_refused(shop):
    shop.services["users"]["bucket"] = "uploads"
    (problem,) = shop.problems
    assert (problem.where, problem.fix) == ("services.users.bucket", "write my-uploads")


def test_a_secret_with_the_name_of_the_key_is_refused(shop):
    shop.services["users"]["secrets"].append("bucket_secret_key")
    (problem,) = shop.problems
    assert problem.where == "services.users.secrets"


def test_an_unknown_bucket_of_a_part_is_refused(shop):
    shop.services["worker"] = {"part_of": "users", "command": ["users", "work"]}
    assert shop.problems == []
    shop.services["worker"]["bucket"] = "other"
    (problem,) = shop.problems
    assert problem.where == "services.worker.bucket"


def test_node_gets_the_ca_of_the_store_as_documented(shop):
    shop.platform["platform_buckets"]["my-uploads"] = STORE | {"ca": "/inventory/s3.pem"}
    shop.files["/inventory/s3.pem"] = ""
    shop.services["users"].setdefault("environment", {})["NODE_EXTRA_CA_CERTS"] = "${AWS_CA_BUNDLE}"
    services = shop.platform_views["views"]["msk-app1"]["services"]
    (users,) = (item for item in services if item["name"] == "users")
    found = combined(users["environment"], {}, users["default_environment"], None)
    assert found["NODE_EXTRA_CA_CERTS"] == "/etc/tandem/buckets/my-uploads.pem"
