"""Each sign is used or named."""

import random

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.signs import Entry, Remark, Signs, count_todos

UNKNOWN = Remark("unknown", is_todo=True)


def left(signs):
    return signs.remarks(lambda _: UNKNOWN).get(UNKNOWN, [])


def test_what_no_rule_uses_is_named():
    signs = Signs()
    signs.collect({"deploy": {"release_command": "migrate", "strategy": "canary"}}, "fly.toml")
    assert signs.get("fly.toml", "deploy", "strategy") == "canary"
    assert signs.take("fly.toml", "deploy", "release_command") == "migrate"
    assert left(signs) == [("fly.toml", "deploy", "strategy")]


def test_a_branch_can_be_named_but_not_used_as_a_whole():
    signs = Signs()
    signs.collect({"labels": {"a": 1, "b": 2}}, "web")
    signs.use("web", "labels")
    assert signs.take("web", "labels", default="none") == "none"
    assert left(signs) == [("web", "labels", "a"), ("web", "labels", "b")]
    signs.note("labels are left out", "web", "labels")
    assert signs.remarks(lambda _: UNKNOWN) == {Remark("labels are left out", False, ("web", "labels")): []}


def test_each_sign_of_any_tree_is_used_or_named():
    chance = random.Random(1)
    for _ in range(50):
        signs = Signs()
        places = {tuple(chance.choices("abc", k=3)) for _ in range(9)}
        for place in sorted(places):
            signs.collect(chance.choice([None, "", 0, [], {}, ["x"]]), *place)
        used = set(chance.sample(sorted(places), 2))
        for place in used:
            signs.take(*place)
        assert set(left(signs)) == places - used


def test_sources_become_comments_and_todos_are_counted():
    entry = Entry()
    entry.set("command", ["serve"], "Procfile: web")
    entry.set("environment.MODE", "production", "fly.toml:\nenv.MODE")
    entry.set("database.migrate", ["migrate"], "Procfile: release")
    text = catalog.entries_text({"shop": entry}, ["decide\nthis"])
    assert text.splitlines() == [
        "shop:",
        "  command: [serve]  # Procfile: web",
        "  environment:",
        "    MODE: production  # fly.toml: env.MODE",
        "  database:",
        "    migrate: [migrate]  # Procfile: release",
        "  # TODO: decide this",
    ]
    assert count_todos(text) == 1
