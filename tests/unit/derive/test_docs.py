"""The reference names every key that there is."""

import re

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.components.rabbitmq import RETRY_DELAYS_MS
from ansible_collections.tandem.platform.plugins.plugin_utils.model import reference
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog import entries as catalog
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service_names import (
    BROKER_NAMES,
    VALKEY_NAMES,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform import settings, timeout_profiles
from ansible_collections.tandem.platform.plugins.plugin_utils.model.schema import Strict

from tools import keys, ports


def models(model):
    """Return a model and those of its keys, at every depth."""
    inner = [
        found for field in model.model_fields.values() for _, found in reference.models_in(field.annotation)
    ]
    return {model}.union(*map(models, inner))


@pytest.fixture
def text(root):
    return "".join(path.read_text() for path in (root / "docs/reference").glob("*.md"))


@pytest.fixture
def words(text):
    """Every word that the reference shows as code."""
    return set(re.findall(r"\w+", " ".join(re.findall(r"`([^`\n]+)`", text))))


def test_tables_of_keys():
    stale = [path.name for path, rendered in keys.pages().items() if path.read_text() != rendered]
    assert stale == [], "run: .venv/bin/python -m tools.keys"


# The keys of Platform are variables with a prefix, and the last two are not written by users.
MODELS = {
    found
    for model in (settings.Platform, catalog.Service, timeout_profiles.Profile)
    for found in models(model)
} - {settings.Platform, timeout_profiles.Profile, timeout_profiles.Promise}


@pytest.mark.parametrize("model", sorted(MODELS, key=str), ids=lambda model: model.__name__)
def test_keys_of_a_model(words, model):
    assert set(model.model_fields) - words == set()


def test_a_key_without_a_description_is_an_error():
    class Undescribed(Strict):
        key: int = 1

    with pytest.raises(ValueError, match=r"Undescribed.key has no description"):
        list(reference.described(Undescribed, ["key"]))


def test_variables(words):
    known = {f"platform_{name}" for name in settings.Platform.model_fields} | set(settings.HOST_VARIABLES)
    assert known - words == set()


def test_profiles(words):
    assert {*timeout_profiles.PROFILES} - words == set()


def test_ports():
    assert ports.DOCUMENT.read_text() == ports.render(), "run: .venv/bin/python -m tools.ports"


def test_what_services_are_told_of_the_broker(words):
    assert BROKER_NAMES - words == set()


def test_what_services_are_told_of_valkey(words):
    assert VALKEY_NAMES - words == set()


def test_retry_delays(text, words):
    assert set(RETRY_DELAYS_MS) - words == set()
