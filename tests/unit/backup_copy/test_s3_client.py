"""What the client of S3 stores says, and which proxies it uses."""

import io
from types import SimpleNamespace
from urllib.error import HTTPError

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.s3_client import Client, StoreError

SETTINGS = {"endpoint": "https://127.0.0.1", "bucket": "b", "region": "r", "access_key_id": "k", "ca": ""}


@pytest.mark.parametrize(
    ("status", "code", "message"),
    [
        (400, "AuthorizationHeaderMalformed", "expecting 'eu-west-1'"),
        (404, "NoSuchBucket", "It does not exist"),
    ],
)
def test_an_error_has_the_message_of_the_store(monkeypatch, status, code, message):
    def refuse(*_, **__):
        body = f"<Error><Code>{code}</Code><Message>\n{message}</Message></Error>"
        raise HTTPError("", status, "", None, io.BytesIO(body.encode()))

    monkeypatch.setattr(Client, "_opener", SimpleNamespace(open=refuse))
    with pytest.raises(StoreError, match=f"answers {status} {code} .{message}.$"):
        Client(SETTINGS, "dummy").read("name")


def test_only_the_environment_names_proxies(monkeypatch):
    """On macOS, a question to the system ends a process of Ansible."""
    monkeypatch.setattr("urllib.request.getproxies", lambda: pytest.fail("the system was asked"))
    monkeypatch.setenv("https_proxy", "http://127.0.0.1:3128")
    proxies = [getattr(one, "proxies", {}) for one in Client(SETTINGS, "dummy")._opener.handlers]
    assert "http://127.0.0.1:3128" in [one.get("https") for one in proxies]
