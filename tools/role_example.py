"""The example playbook in a role's README: the plays of its molecule scenario that apply the role.

It has the variables that the role requires, or the first one that the scenario sets if none is required. Addresses and
names of the lab are replaced by those that are reserved for documentation.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

MOLECULE = Path(__file__).resolve().parents[1] / "molecule"
INCLUDE = "ansible.builtin.include_role"
KEPT = ("hosts", "serial", "any_errors_fatal")
# The networks of the lab's sites, its domain, and the beginning of its hosts' names.
REPLACED = {
    r"\b10\.61\.0\.": "192.0.2.",
    r"\b10\.62\.0\.": "198.51.100.",
    r"\b10\.63\.0\.": "203.0.113.",
    r"\bfd6([123])::": r"2001:db8:\1::",
    r"\btandem\.test\b": "example.org",
    r"\bm-(?=[a-z])": "",
}
ONE_LINE = 115  # characters of a list or mapping that is written in one line
PLAIN = re.compile(r"[\w./@^ ,|-]+")

Play = dict[str, Any]


def example(role: str, options: Mapping[str, Any]) -> str:
    """Return the plays as YAML; empty if the scenario runs playbooks of the platform, or builds what the role needs.

    `options` are those of the role's main entry point.
    """
    scenario = MOLECULE / role / "converge.yml"
    whole = list(_plays(scenario)) if scenario.exists() else []
    plays = [play for play in whole if _applies(play, role)]
    if not plays:
        return ""
    known = _group_variables(role)
    for play in plays:
        known |= play.get("vars", {}) | _in_roles(play, role)
    variables = {name: _resolved(value, known) for name, value in _chosen(known, options).items()}
    short = [_shortened(play, role) for play in plays]
    if not variables or "molecule_" in str(variables):
        return ""
    before = ", ".join(_roles_before(whole, role))
    heading = f"# Before it, the scenario applies: {before}.\n" if before else ""
    if len(short) > 1:  # all of them need the variables
        return _general(f"# group_vars/{role}.yml\n{_text(variables)}\n{heading}{_text(short)}")
    ending = {key: short[0].pop(key) for key in ("roles", "tasks") if key in short[0]}
    return _general(heading + _text([{**short[0], "vars": _Block(variables), **ending}]))


def _plays(path: Path) -> Iterator[Play]:
    """Yield the plays of a playbook, and of those in the same folder that it imports."""
    for play in yaml.safe_load(path.read_text()):
        imported = play.get("import_playbook")
        if imported is None:
            yield play
        elif "/" not in imported:
            yield from _plays(path.with_name(imported))


def _roles_before(plays: list[Play], role: str) -> list[str]:
    """Return the other roles up to the first use of this one."""
    names = [
        name.removeprefix("tandem.platform.")
        for play in plays
        for name in (
            *(entry["role"] for entry in play.get("roles", [])),
            *(task[INCLUDE]["name"] for task in play.get("tasks", []) if INCLUDE in task),
        )
    ]
    return names[: names.index(role)]


def _applies(play: Play, role: str) -> bool:
    return bool(_in_roles(play, role) or _tasks(play, role))


def _in_roles(play: Play, role: str) -> dict[str, Any]:
    """Return the role in the play's `roles`, with its variables; empty if it is not there."""
    name = f"tandem.platform.{role}"
    return next((entry for entry in play.get("roles", []) if entry["role"] == name), {})


def _tasks(play: Play, role: str) -> list[dict[str, Any]]:
    name = f"tandem.platform.{role}"
    return [task for task in play.get("tasks", []) if task.get(INCLUDE, {}).get("name") == name]


def _shortened(play: Play, role: str) -> Play:
    """Return the play with this role alone. If it is in `roles`, the play's tasks only prepare its tests."""
    name = f"Deploy {role}" if play["name"] == "Converge" else play["name"]
    short = {"name": name, **{key: play[key] for key in KEPT if key in play}, "become": True}
    if _in_roles(play, role):
        return {**short, "roles": [f"tandem.platform.{role}"]}
    return {**short, "tasks": _tasks(play, role)}


def _group_variables(role: str) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for folder in (MOLECULE / "inventory", MOLECULE / role):
        path = folder / "group_vars" / f"{role}.yml"
        found |= yaml.safe_load(path.read_text()) if path.exists() else {}
    return found


def _chosen(known: Mapping[str, Any], options: Mapping[str, Any]) -> dict[str, Any]:
    """Return the required variables, or the beginning of the first one that is set."""
    required = {name: known[name] for name, option in options.items() if option.get("required")}
    first = [name for name in options if name in known][:1]
    return required or {name: _beginning(known[name]) for name in first}


def _beginning(value: Any) -> Any:
    """Return the first entry of a list, or a mapping with the first two entries of its lists."""
    if isinstance(value, Mapping):
        return {key: item[:2] if isinstance(item, list) else item for key, item in value.items()}
    return value[:1] if isinstance(value, list) else value


def _resolved(value: Any, known: Mapping[str, Any]) -> Any:
    """Replace references to variables of the scenario by their values."""
    if isinstance(value, Mapping):
        return {key: _resolved(item, known) for key, item in value.items()}
    if isinstance(value, list):
        return [_resolved(item, known) for item in value]
    reference = re.fullmatch(r"{{ (\w+) }}", value) if isinstance(value, str) else None
    return _resolved(known[reference[1]], known) if reference and reference[1] in known else value


class _Block(dict[str, Any]):
    """A mapping that is always written in several lines."""


class _Dumper(yaml.SafeDumper):
    """Writes YAML in the style of the repository."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        """Indent lists in mappings."""
        super().increase_indent(flow, indentless=False)

    def represent_mapping(self, tag: str, mapping: Any, flow_style: bool | None = None) -> yaml.MappingNode:
        """Write short mappings in one line, but not tasks."""
        block = isinstance(mapping, _Block) or "{{" in str(mapping) or "tandem.platform." in str(mapping)
        return super().represent_mapping(tag, mapping, not block and len(str(mapping)) < ONE_LINE)

    def represent_sequence(
        self, tag: str, sequence: Any, flow_style: bool | None = None
    ) -> yaml.SequenceNode:
        """Write short lists of texts and numbers in one line."""
        simple = not any(isinstance(item, dict) for item in sequence) and "tandem.platform." not in str(
            sequence
        )
        return super().represent_sequence(tag, sequence, simple and len(str(sequence)) < ONE_LINE)


def _quoted(dumper: _Dumper, text: str) -> yaml.ScalarNode:
    plain = PLAIN.fullmatch(text) and yaml.safe_load(text) == text
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, None if plain else '"')


_Dumper.add_representer(str, _quoted)
_Dumper.add_representer(_Block, _Dumper.represent_dict)


def _text(value: Any) -> str:
    return yaml.dump(value, Dumper=_Dumper, sort_keys=False, width=1000).replace("\n- name:", "\n\n- name:")


def _general(text: str) -> str:
    for pattern, replacement in REPLACED.items():
        text = re.sub(pattern, replacement, text)
    return text
