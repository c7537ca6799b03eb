"""Entries are added to a catalog without a change of the rest."""

import pytest

from tandem_cli.scaffold import catalog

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


def test_a_catalog_from_a_template_has_no_known_entries():
    assert catalog.read("services: '{{ a }}'\n") == {}


@pytest.mark.parametrize(("wanted", "name"), [("shop", "shop"), ("web", "web-2"), ("nginx", "nginx-2")])
def test_a_name_is_neither_taken_nor_reserved(wanted, name):
    assert catalog.new_name(wanted, {"web": {}}) == name
