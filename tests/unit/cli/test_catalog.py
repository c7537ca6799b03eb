"""Entries are added to a catalog without a change of the rest."""

from pathlib import Path

import pytest
import yaml

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.application import Application

ENTRY = "shop:\n  app: shop\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("services: {}\n", "services:\n  shop:\n    app: shop\n"),
        ("services: {}  # none\n# end\n", "services:  # none\n  shop:\n    app: shop\n# end\n"),
        ("services:\n", "services:\n  shop:\n    app: shop\n"),
        ("services: null\n\nother: 1\n", "services:\n  shop:\n    app: shop\n\nother: 1\n"),
        ("services:\n  a: {b: 1}\n...\n", "services:\n  a: {b: 1}\n  shop:\n    app: shop\n...\n"),
        ("services:\n    a: {b: 1}", "services:\n    a: {b: 1}\n    shop:\n      app: shop\n"),
        (
            "services:\n  a:\n    b: !vault |\n      12\n  # last\n\n# Others\nother: 1\n",
            "services:\n  a:\n    b: !vault |\n      12\n  # last\n  shop:\n    app: shop\n\n# Others\nother: 1\n",
        ),
    ],
)
def test_an_entry_is_added_at_the_end_of_services(before, after):
    assert catalog.add(before, ENTRY) == after


@pytest.mark.parametrize("text", ["services: {a: {b: 1}}\n", "other: 1\n", "", "services: '{{ a }}'\n"])
def test_another_form_is_left_alone(text):
    with pytest.raises(ValueError):
        catalog.add(text, ENTRY)


def test_each_service_has_its_own_name_port_and_route():
    services = {"web": {"app": "other", "port": 5230, "routes": ["/"]}, "job": {"command": ["work"]}}
    keys = {"wsgi": "web:app"}
    entry = yaml.safe_load(
        catalog.new_entry(Application("web", Path("/shop/web"), keys), services, Path("/shop"))
    )
    assert entry == {
        "web-2": {
            **{"app": "web", "hosts": "app", "port": 5300, "routes": ["/web-2/"], "strip_prefix": True},
            **{"wsgi": "web:app", "health": "tcp"},
        }
    }


def test_a_catalog_from_a_template_has_no_known_entries():
    assert catalog.read("services: '{{ a }}'\n") == {}


def test_an_application_is_added_once():
    services = {"renamed": {"app": "../web"}}
    assert catalog.new_entry(Application("web", Path("/web"), {}), services, Path("/shop")) == ""


def test_a_site_has_neither_hosts_nor_port():
    entry = catalog.new_entry(Application("web", Path("/shop/web"), {"static": True}), {}, Path("/shop"))
    assert yaml.safe_load(entry) == {"web": {"app": "web", "static": True, "routes": ["/"]}}
    entry = catalog.new_entry(
        Application("web", Path("/shop/web"), {"static": True}), {"a": {"routes": ["/"]}}, Path("/shop")
    )
    assert yaml.safe_load(entry)["web"]["routes"] == ["/web/"]


def test_the_path_of_an_image():
    web = Application("web", Path("/inventory/web"), {}, source="image")
    entry = catalog.new_entry(web, {}, Path("/inventory"))
    assert entry.splitlines()[:4] == ["web:", "  image: web", "  hosts: app", "  port: 5000"]
    assert catalog.new_entry(web, {"web": {"image": "web"}}, Path("/inventory")) == ""


def test_a_program_that_answers_no_requests_sends_some():
    bot = Application("bot", Path("/shop/bot"), {"command": ["bot"]}, is_web=False)
    entry = yaml.safe_load(catalog.new_entry(bot, {}, Path("/shop")))
    assert entry == {"bot": {"app": "bot", "hosts": "app", "command": ["bot"], "connects": ["internet"]}}
