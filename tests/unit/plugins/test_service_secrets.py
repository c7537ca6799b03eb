"""Secrets that people provide: any characters, never shown, only those of the catalog."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.service_secrets import (
    described,
    listing,
    load,
    save,
    secret_name,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError, Store

VALUE = " p\"a's$HOME ${secret:x} {{ x }} %n \\ `id` #;é€\r\nsecond line "


def secret(name, kind=None, public_of=None):
    return {"name": name, "kind": kind, "public_of": public_of}


SERVICES = {
    "weather": {"part_of": None, "secrets": [secret("api_key"), secret("signing", kind="ec-p256")]},
    "weather-jobs": {"part_of": "weather", "secrets": [secret("api_key")]},
    "orders": {"part_of": None, "secrets": [secret("public", public_of="weather/signing")]},
}


@pytest.fixture
def store(tmp_path):
    return Store(tmp_path / "store", lambda plain: plain, lambda path: path.read_bytes())


def test_any_text_is_stored_and_read_unchanged(store, tmp_path):
    given, read = tmp_path / "given", tmp_path / "read"
    given.write_bytes(VALUE.encode())
    name = secret_name(SERVICES, "weather", "api_key")
    assert save(store, name, given) is True
    assert save(store, name, given) is False
    assert store.get(name) == VALUE
    load(store, name, read)
    assert read.read_bytes() == VALUE.encode()
    assert read.stat().st_mode & 0o077 == 0


def test_a_part_has_the_secret_of_its_service():
    assert secret_name(SERVICES, "weather-jobs", "api_key") == "services/weather/api_key"


@pytest.mark.parametrize(
    ("service", "name", "reason"),
    [
        ("wether", "api_key", "no service 'wether'"),
        ("weather", "key", "it has: api_key, signing"),
        ("weather", "signing", "rotate"),
        ("orders", "public", "rotate"),
    ],
)
def test_others_are_refused(service, name, reason):
    with pytest.raises(SecretError, match=reason):
        secret_name(SERVICES, service, name)


@pytest.mark.parametrize("content", [b"", b" \n", b"a\0b", b"\xff\xfe"])
def test_values_that_services_could_not_receive_are_refused(store, tmp_path, content):
    file = tmp_path / "value"
    file.write_bytes(content)
    with pytest.raises(SecretError):
        save(store, "services/weather/api_key", file)


def test_the_list_has_no_values(store):
    store.put("services/weather/api_key", VALUE)
    lines = listing(store, SERVICES)
    assert [line.partition(":")[0] for line in lines] == [
        *("weather/api_key", "weather/signing", "weather-jobs/api_key", "orders/public"),
    ]
    assert "p\"a's" not in "".join(lines)
    assert listing(store, SERVICES, "orders") == ["orders/public: public key of weather/signing"]


def test_the_owner_provides_a_secret_of_the_platform(store):
    """It is never generated."""
    entry = {"part_of": None, "secrets": [secret("s3_secret_key", kind="provided")]}
    name = secret_name({"platform_backups": entry}, "platform_backups", "s3_secret_key")
    command = "tandem secrets set platform_backups s3_secret_key"
    with pytest.raises(SecretError, match=command):
        store.ensure(name, "provided")
    assert command in listing(store, {"platform_backups": entry})[0]
    store.put(name, VALUE)
    store.ensure(name, "provided")
    assert store.get(name) == VALUE


def test_the_document_has_states_and_no_values(store):
    store.put("services/weather/api_key", VALUE)
    services = {**SERVICES, "mail": {"part_of": None, "secrets": [secret("key", kind="provided")]}}
    found = described(store, services)
    assert [one["state"] for one in found] == ["set", "pending", "set", "public_key", "missing"]
    assert found[0]["changed"].endswith("Z") and "second line" not in str(found)
