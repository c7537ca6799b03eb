"""Apply the rules of the catalog to new entries, so that what they refuse becomes a TODO."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.inventory import Inventory
from ansible_collections.tandem.platform.plugins.plugin_utils.model.rules import file_rules, service_rules
from ansible_collections.tandem.platform.plugins.plugin_utils.model.rules.reading import read_catalog
from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Problem, Report

from tandem_cli.scaffold.catalog import Platform, flow
from tandem_cli.scaffold.signs import Entry

WHERE = re.compile(r"(?s)services\.([^.]+)\.?(\w*)(?:\[(\d+)\])?\.?(.*)")  # entry, key, item and inner key
OF_FILES = ("static_files", "uploads")
OF_ROUTES = ("routes", "hostnames", "allow_from", "redirect_from", "strip_prefix")
WITH_ITEMS = ("routes", "hostnames", "redirect_from", "volumes", "writable")  # of which one can be left out


def remove_refused(entries: Mapping[str, Entry], platform: Platform, todo: Callable[[str, str], None]) -> str:
    """Remove each value that is refused, and call `todo` with its entry's name and a text.

    Returns a problem that no removal solves, or an empty text. Without its host names, a route is closed.
    """
    while problem := _first_problem(entries, platform):
        name, key, number, inner = WHERE.findall(problem.where)[0]
        keys, text = entries[name].keys, f"this is left out of {name}.{key}: {problem.what}; {problem.fix}"
        if key not in keys or key in ("app", "image"):
            return f"{name}: {problem.what}. Next: {problem.fix}"
        if key in OF_FILES:
            text += f". Then add  {key}: {flow(keys.pop(key))}"
        elif number and key in WITH_ITEMS and len(keys[key]) > 1:
            del keys[key][int(number)]
        elif isinstance(keys[key], dict) and inner in keys[key] and len(keys[key]) > 1:
            del keys[key][inner]
        else:
            for one in OF_ROUTES if key in ("routes", "hostnames", "allow_from") else (key,):
                keys.pop(one, None)
        todo(name, text)
    return ""


def _first_problem(entries: Mapping[str, Entry], platform: Platform) -> Problem | None:
    report, groups = Report(), platform.groups
    own = {name: entry.keys for name, entry in entries.items()}
    read = read_catalog({**platform.services, **own}, None, report)
    service_rules.check_hostnames(read, {platform.public: "the platform's public name"}, report)
    service_rules.check_routes(read, report)
    file_rules.check_file_paths(read, Inventory({}, groups, frozenset(groups.get("platform", ()))), report)
    return next((one for one in report.problems if f"{one.where}.".split(".")[1] in own), None)
