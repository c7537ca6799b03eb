"""Variables of roles in an inventory are checked before any host is changed."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.role_variables import refused


class LaterError(Exception):
    """A variable that needs what is only known later."""


def problems(idle=(), **variables):
    def render(value):
        if isinstance(value, Exception):
            raise value
        return value

    return dict(refused(variables, render, LaterError, idle))


@pytest.mark.parametrize(
    "variables",
    [
        {"exporters_node_collectors": ["cpu"], "nginx_static_keep": "4", "nginx_acme": None},
        {"platform_name": 7, "nginx_of_somebody_else": {}, "service": "users"},
        {"exporters_node_collectors": LaterError()},
    ],
    ids=["accepted by the role", "of no role", "not known yet"],
)
def test_sound_variables(variables):
    assert problems(**variables) == {}


def test_wrong_variables_are_named_with_the_reason():
    found = problems(nginx_static_keep="many", exporters_run=["node", "windows"])
    assert set(found) == {"nginx_static_keep", "exporters_run"}
    assert "int" in found["nginx_static_keep"]
    assert "windows" in found["exporters_run"]


def test_roles_that_are_not_deployed_are_not_checked():
    assert problems(nginx_static_keep="many", idle=["nginx"]) == {}
