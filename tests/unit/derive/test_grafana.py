"""`platform_grafana`: which packages come from Grafana's repository."""

from pathlib import Path

import pytest
import yaml


@pytest.mark.parametrize(
    ("variables", "packages", "has_loki"),
    [
        ({}, None, False),
        ({"platform_grafana": False}, None, False),
        ({"platform_grafana": True, "platform_observability": False}, None, False),
        ({"platform_grafana": True}, ["grafana"], False),
        ({"platform_grafana": {"loki": True}}, ["grafana", "loki", "promtail"], True),
        (
            {"platform_grafana": True, "platform_logs": {"store": "loki"}},
            ["grafana", "loki", "promtail"],
            True,
        ),
        ({"platform_logs": {"store": "loki"}}, None, True),
    ],
)
def test_the_packages(case, variables, packages, has_loki):
    case.platform |= variables
    case.groups["obs"] = list(case.groups["data"])
    views = case.platform_views
    assert (views["grafana_repository"] and views["grafana_repository"]["source"]["packages"]) == packages
    assert bool(views["logs"]["lokis"]) is has_loki


def test_the_key_of_grafana_is_the_one_that_its_manual_names(case):
    case.platform["platform_grafana"] = True
    assert case.platform_views["grafana_repository"]["key_url"] == "https://apt.grafana.com/gpg-full.key"


def test_a_mirror_and_a_fingerprint_as_gpg_prints_it(case):
    case.platform["platform_grafana"] = {
        "url": "http://mirror.example.org/grafana/",
        "fingerprint": "ab12 " * 10,
    }
    found = case.platform_views["grafana_repository"]
    assert (found["key_url"], found["fingerprint"]) == (
        "http://mirror.example.org/grafana/gpg.key",
        "AB12" * 10,
    )
    assert found["source"]["hosts"] == ["mirror.example.org"]


def test_the_versions_that_are_tried_are_the_defaults_of_the_roles(case):
    case.platform["platform_grafana"] = True
    for name, version in case.platform_views["grafana_repository"]["versions"].items():
        defaults = Path(__file__).parents[3] / "roles" / name / "defaults/main.yml"
        assert yaml.safe_load(defaults.read_text())[f"{name}_version"] == version
