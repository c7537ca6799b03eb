"""Makes an inventory valid: of keys that contradict each other, it removes the one that `derive` names."""

from __future__ import annotations

import re


def repaired(example):
    """Remove what contradicts other keys, one key at a time."""
    for _ in range(500):
        refusals = example.refusals()
        if not refusals:
            return example
        if not remove(example.variables, refusals[-1].where):
            break
    example.problems = [str(problem) for problem in refusals]
    return example


def remove(variables, where):
    """Remove the key that a problem names, or the innermost one around it that exists; return whether there was any."""
    if where in ("services", "platform_postgres.parameters.max_connections"):
        return enlarge_postgres(variables)
    node, rest, found = variables, where, None
    while rest:
        if isinstance(node, dict):
            keys = [key for key in node if re.match(re.escape(str(key)) + r"(?=[.\[]|$)", rest)]
            key = max(keys, key=len, default=None)
            length = len(key or "")
        else:
            index = re.match(r"\[(\d+)]", rest) if isinstance(node, list) else None
            key, length = (int(index[1]), index.end()) if index and int(index[1]) < len(node) else (None, 0)
        if key is None:
            break
        found, node, rest = (node, key), node[key], rest[length:].removeprefix(".")
    if found is not None and found[1] != "services":
        del found[0][found[1]]
        return True
    # The entry is in the other file only, or derived: the relay of a service with events.
    name = where.split(".")[1] if where.startswith("services.") else ""
    for entries, key in (
        (variables.get("services_override", {}), name),
        (variables["services"].get(name.removesuffix("-relay"), {}), "publishes"),
    ):
        if key in entries:
            del entries[key]
            return True
    return False


def enlarge_postgres(variables):
    """Accept as many connections as possible; after that, remove services."""
    parameters = {"parameters": {"max_connections": 5000}}
    if variables.get("platform_postgres") == parameters:
        return bool(variables["services"].popitem())
    variables["platform_postgres"] = parameters
    return True
