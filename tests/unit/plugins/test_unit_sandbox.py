"""The sandbox of the platform's units."""

from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.unit_sandbox import unit_sandbox

ROLES = Path(__file__).resolve().parents[3] / "roles"
# Their settings have another order or spelling, and any change of a unit restarts it.
WRITTEN_OUT = {
    "haproxy/templates/unit.conf.j2",
    "nginx/templates/unit.conf.j2",
    "pgbackrest/templates/job.service.j2",
    "postgres/templates/postgres.service.j2",
    "rabbitmq/templates/epmd.service.j2",
    "rabbitmq/templates/rabbitmq.service.j2",
    "restic/templates/check.service.j2",
    "service/templates/autoscale.service.j2",
    "service/templates/sandbox.j2",
}


def test_no_further_template_has_a_sandbox_of_its_own():
    found = {path for path in ROLES.glob("*/templates/*.j2") if "\nProtectSystem=" in path.read_text()}
    assert {str(path.relative_to(ROLES)) for path in found} == WRITTEN_OUT


def test_strict_has_all_of_basic():
    assert set(unit_sandbox("basic").split("\n")) < set(unit_sandbox("strict").split("\n"))


def test_settings_are_replaced_added_and_left_out():
    text = unit_sandbox(
        "strict",
        without=["PrivateDevices"],
        first="ProtectHome",
        comments={"ProcSubset": "Why."},
        ProtectHome="read-only",
        ProcSubset="pid",
        SystemCallFilter=["one", "two"],
    )
    assert text.startswith("ProtectHome=read-only\nCapabilityBoundingSet=\n")
    assert "NoNewPrivileges=yes\nPrivateTmp=yes\nPrivateUsers=yes\n# Why.\nProcSubset=pid\n" in text
    assert text.endswith("=native\nSystemCallFilter=one\nSystemCallFilter=two")
    assert text.count("ProtectHome") == 1


@pytest.mark.parametrize(
    "arguments",
    [{"without": ["PrivateUsers"]}, {"first": "PrivateUsers"}, {"comments": {"PrivateUsers": ""}}],
)
def test_a_setting_that_the_level_lacks_is_refused(arguments):
    with pytest.raises(ValueError, match="basic has no PrivateUsers"):
        unit_sandbox("basic", **arguments)


def test_an_unknown_level_is_refused():
    with pytest.raises(ValueError, match="one of basic, strict"):
        unit_sandbox("full")
