"""Builds get no credentials: not from the variables of a service, and not from `build` of the original of a copy."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.build_variables import (
    PLACEHOLDER,
    build_variables,
)

from tests.unit.copies.test_harmless import made

RANDOM = "a1b2c3d4e5f6a7b8c9d0e1f2"


def copied(**build):
    (entry,) = made(build=build).entries.values()
    return entry["build"]


@pytest.mark.parametrize(
    ("name", "value", "result"),
    [
        *((name, "dummy", PLACEHOLDER) for name in ("STRIPE_KEY", "RAILS_MASTER_KEY", "NOT_PUBLIC_TOKEN")),
        ("SENTRY_AUTH_TOKEN", "dummy", PLACEHOLDER),
        ("MAPS", RANDOM, PLACEHOLDER),
        ("INDEX", "https://u:dummy@example.org/", f"https://u:{PLACEHOLDER}@example.org/"),
        *((name, RANDOM, RANDOM) for name in ("NEXT_PUBLIC_MAPS_KEY", "VITE_TOKEN", "STRIPE_PUBLIC_KEY")),
        ("NODE_OPTIONS", "--max-old-space-size=4096", "--max-old-space-size=4096"),
    ],
)
def test_all_keys_with_variables_agree(name, value, result):
    sources = {"platform": {}, "port": 5000, "environment": {}}
    assert build_variables(sources, {"plain.env": f"{name}={value}"}, [])[name] == result
    assert copied(environment={name: value}, args={name: value}) == {
        "environment": {name: result},
        "args": {name: result},
    }


@pytest.mark.parametrize(
    "command",
    [
        ["upload", "--token={}", "dist"],
        ["upload", "--quiet", "--auth-token", "{}", "--port", 8000],
        ["sh", "-c", "API_KEY='{}' make && upload --password {}; echo $TOKEN --token=$TOKEN"],
        ["pip", "install", "--index-url=https://u:{}@example.org/simple?a=b", "--no-input"],
        ["curl", "https://u:{}@example.org/"],
    ],
)
def test_commands_of_a_copy(command):
    def having(value):
        return [word.replace("{}", value) if isinstance(word, str) else word for word in command]

    found = copied(commands=[having("dummy")], check=having("dummy"))
    assert found == {"commands": [having(PLACEHOLDER)], "check": having(PLACEHOLDER)}
