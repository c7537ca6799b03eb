"""The payment provider gets the API key."""

import uuid

import pytest
from order_processing.provider import Provider
from pydantic import SecretStr
from support.world import payments
from tandem_common.problems import Unavailable


def test_only_the_right_key_pays(tmp_path):
    with payments(tmp_path) as running:
        running.provider.api_key = "right"
        for key in (None, SecretStr("wrong")):
            with pytest.raises(Unavailable, match="401"):
                Provider(running.url, 5, key).pay(uuid.uuid4(), 100, "RUB")
        assert Provider(running.url, 5, SecretStr("right")).pay(uuid.uuid4(), 100, "RUB").status == "accepted"
