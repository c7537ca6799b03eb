"""Entries of files and units that are the same for each item of a list."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.actions.for_each import for_each

SITES = [{"site": "msk", "port": 1}, {"site": "spb", "port": 2}]


def test_texts_contain_the_item():
    assert for_each(["a", "b"], {"name": "x@{}.service", "enabled": True}) == [
        {"name": "x@a.service", "enabled": True},
        {"name": "x@b.service", "enabled": True},
    ]
    assert [entry["path"] for entry in for_each(SITES, {"path": "/{[site]}.yml"})] == ["/msk.yml", "/spb.yml"]


def test_templates_get_the_item():
    entries = for_each(SITES, {"path": "/{[site]}", "vars": {"user": "x"}}, ["target"])
    assert [entry["vars"] for entry in entries] == [{"user": "x", "target": site} for site in SITES]


def test_items_can_have_parts():
    entries = for_each([(SITES[0], "timer")], {"path": "/{0[site]}.{1}"}, ["target", "kind"])
    assert entries == [{"path": "/msk.timer", "vars": {"target": SITES[0], "kind": "timer"}}]


def test_braces_in_items_are_no_formats():
    assert for_each([("a", "{b}")], {"path": "{0}", "content": "{1}"}) == [{"path": "a", "content": "{b}"}]


def test_missing_keys_and_names_are_errors():
    with pytest.raises(KeyError):
        for_each(SITES, {"path": "/{[host]}"})
    with pytest.raises(ValueError, match="longer"):
        for_each([(1, 2)], {}, ["one"])
