"""What users can write for Tandem: modules, roles, playbooks, plugins, keys of the inventory, flags of `tandem`.

It is read from the collection and the command on `sys.path`, so that `record.py` can read those of an earlier version.
"""

from __future__ import annotations

import ast
import importlib
import json
import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any
from unittest import mock

import click
import yaml

PLATFORM = "ansible_collections.tandem.platform.plugins"
# The facts of an item: required (bool), default, choices, types, and `all_of`: names of which none may be removed.
Item = dict[str, Any]
Items = Iterator[tuple[str, Item]]
PLUGINS = ("module", "filter", "lookup", "callback")
# After `ansible-playbook`, it is the name of a playbook.
PLUGIN_NAME = re.compile(r"(?<!ansible-playbook )tandem\.platform\.(\w+)")
# At the start of code in a sentence, or a key in YAML.
CODE_NAME = re.compile(r"(?m)`(\w+)[`:=]|^ *(\w+):")


def surface(root: Path) -> dict[str, Item]:
    """Return every item by its name, as `role dns.dns_zones`; the part before the last dot is what it belongs to."""
    found = [
        *(*modules(root), *plugins(root), *roles(root), *playbooks(root), *routes(root)),
        *(*settings(), *commands()),
    ]
    return dict(sorted(found))


def promised(items: Mapping[str, Item], released: Collection[str], manual: str) -> dict[str, Item]:
    """Return the items that are not internal (docs/reference/playbooks.md).

    `released`: the names that earlier versions promise. `manual`: the text of the pages for users.
    """
    plugin_names = set(PLUGIN_NAME.findall(manual))
    code_names = {name for found in CODE_NAME.findall(manual) for name in found}

    def is_listed(name: str) -> bool:
        kind, _, path = name.partition(" ")
        owner, *options = path.split(".")
        if kind == "role":
            return (options[0] if options else owner) in code_names
        return kind not in PLUGINS or owner in plugin_names

    def is_promised(name: str) -> bool:
        if name in released or is_listed(name):
            return True
        # Without its required options, users can't use what is promised.
        return bool(items[name].get("required")) and is_promised(name.rpartition(".")[0])

    return {name: item for name, item in items.items() if is_promised(name)}


def modules(root: Path) -> Items:
    """Yield the modules and their options: as the module accepts them, or as documented if an action has them."""
    for called, path in names_of_modules(root):
        name = f"module {called}"
        if (root / "plugins" / "action" / path.name).exists():
            yield name, {}
            yield from options(name, documentation(path).get("options", {}))
        else:
            accepted = arguments_of(path.stem)
            rules = {
                key: value for key, value in accepted.items() if key.startswith(("required_", "mutually_"))
            }
            yield name, {"rules": [f"{key} {value}" for key, value in sorted(rules.items()) if value]}
            yield from options(name, accepted["argument_spec"])


def names_of_modules(root: Path) -> Iterator[tuple[str, Path]]:
    """Yield each name of a module with its file; former names redirect to it, as that of its action plugin does."""
    folder = root / "plugins" / "modules"
    for path in sorted(folder.glob("*.py")):
        yield path.stem, path
    routing = yaml.safe_load((root / "meta" / "runtime.yml").read_text()).get("plugin_routing", {})
    for name, route in routing.get("modules", {}).items():
        if "redirect" not in route:
            continue
        path = folder / f"{route['redirect'].rpartition('.')[2]}.py"
        if (
            routing.get("action", {}).get(name) == route
            or not (root / "plugins" / "action" / path.name).exists()
        ):
            yield name, path


def arguments_of(module: str) -> dict[str, Any]:
    """Return the arguments with which a module creates its AnsibleModule."""
    code = importlib.import_module(f"{PLATFORM}.modules.{module}")
    with mock.patch.object(code, "AnsibleModule", side_effect=InterruptedError) as created:
        try:
            code.main()
        except InterruptedError:
            return dict(created.call_args.kwargs)
    raise AssertionError(f"{module} did not create an AnsibleModule")


def plugins(root: Path) -> Items:
    """Yield filters, lookups and callbacks with their documented options."""
    for kind in ("filter", "lookup", "callback"):
        for path in sorted((root / "plugins" / kind).glob("*.py")):
            name = f"{kind} {path.stem}"
            yield name, {}
            yield from options(name, documentation(path).get("options", {}))


def documentation(path: Path) -> dict[str, Any]:
    """Return the documentation of a plugin."""
    for node in ast.parse(path.read_text()).body:
        if isinstance(node, ast.Assign) and getattr(node.targets[0], "id", "") == "DOCUMENTATION":
            return dict(yaml.safe_load(ast.literal_eval(node.value)))
    raise AssertionError(f"{path} has no documentation")


def roles(root: Path) -> Items:
    """Yield the variables of each role with the defaults that apply."""
    for path in sorted((root / "roles").glob("*/meta/argument_specs.yml")):
        defaults = path.parents[1] / "defaults" / "main.yml"
        values = yaml.safe_load(defaults.read_text()) if defaults.exists() else {}
        for entry, spec in yaml.safe_load(path.read_text())["argument_specs"].items():
            name = f"role {path.parents[1].name}" + ("" if entry == "main" else f" {entry}")
            yield name, {}
            yield from options(name, spec.get("options", {}), values or {})


def options(owner: str, specs: Mapping[str, Any], defaults: Mapping[str, Any] | None = None) -> Items:
    """Yield options in Ansible's notation, also those of the mappings inside."""
    for option, spec in specs.items():
        name, default = f"{owner}.{option}", (defaults or {}).get(option, spec.get("default"))
        kinds = [str(spec.get(key)) for key in ("type", "elements") if spec.get(key)]
        yield (
            name,
            known(
                types=[" of ".join(kinds) or "str"],
                required=spec.get("required", False),
                default=default,
                choices=spec.get("choices"),
                all_of=[*spec.get("aliases", []), *(item["name"] for item in spec.get("env", []))],
            ),
        )
        yield from options(name, spec.get("options") or spec.get("suboptions") or {})


def known(**facts: Any) -> Item:
    """Return the facts that say something."""
    return {key: value for key, value in facts.items() if value not in (None, False, [], {})}


def playbooks(root: Path) -> Items:
    """Yield the playbooks that run on their own, and the tags with which a part of them runs."""
    for path in sorted((root / "playbooks").glob("*.yml")):
        tags = {tag for play in yaml.safe_load(path.read_text()) for tag in play.get("tags", [])}
        yield f"playbook {path.stem}", known(all_of=sorted(tags))


def routes(root: Path) -> Items:
    """Yield the requests that the shop's services answer, with their parameters and the keys of their bodies."""
    for path in sorted((root / "apps").glob("*/openapi.json")):
        api = json.loads(path.read_text())
        models = api.get("components", {}).get("schemas", {})
        for route, methods in api["paths"].items():
            for method in methods.keys() & {"get", "post", "put", "patch", "delete"}:
                name = f"{method.upper()} {route} of {path.parent.name}"
                yield name, {}
                for parameter in methods[method].get("parameters", []):
                    yield from keys(
                        f"{name}.{parameter['name']}",
                        parameter["schema"],
                        models,
                        parameter.get("required", False),
                    )
                for content in methods[method].get("requestBody", {}).get("content", {}).values():
                    yield from keys(f"{name}.body", content["schema"], models)


def of_model(name: str) -> Any:
    """Return a module of the model; released versions have no folders there."""
    package = importlib.import_module(f"{PLATFORM}.plugin_utils.model")
    folder = Path(next(iter(package.__path__)))
    (file,) = folder.rglob(f"{name}.py")
    return importlib.import_module(
        ".".join([package.__name__, *file.relative_to(folder).with_suffix("").parts])
    )


def settings() -> Items:
    """Yield the variables of the inventory and the keys of the catalog."""
    model = of_model("settings")
    profiles = of_model("timeout_profiles")
    catalog = of_model("service")
    names = of_model("service_names")
    yield "host", {"all_of": list(model.HOST_VARIABLES)}
    yield "timeout profiles", {"all_of": sorted(profiles.PROFILES)}
    yield "components in depends_on", {"all_of": sorted(names.PLATFORM_COMPONENTS)}
    profile = type(profiles.PROFILES["normal"])
    for name, entry in (
        ("platform", model.Platform),
        ("service", catalog.Service),
        ("platform_timeouts", profile),
    ):
        whole = entry.model_json_schema()
        for key, item in keys(name, whole, whole.get("$defs", {})):
            if entry is profile:  # users give some of the values
                item.pop("required", None)
            yield key, item


def keys(name: str, schema: Mapping[str, Any], models: Mapping[str, Any], required: bool = False) -> Items:
    """Yield a key in the notation of JSON Schema, and those below it."""
    forms = [resolved(form, models) for form in schema.get("anyOf", [schema])]
    limits = {
        key: value for form in forms for key, value in form.items() if key.startswith(("min", "max", "excl"))
    }
    yield (
        name,
        known(
            types=sorted({form.get("type", "any") for form in forms}),
            required=required,
            default=schema.get("default"),
            choices=[
                choice
                for form in forms
                for choice in form.get("enum", [form["const"]] if "const" in form else [])
            ],
            limits=limits,
        ),
    )
    for form in forms:
        for key, value in form.get("properties", {}).items():
            yield from keys(f"{name}.{key}", value, models, key in form.get("required", []))
        for key, inside in (("items", "[]"), ("additionalProperties", "*"), ("patternProperties", "*")):
            if isinstance(form.get(key), Mapping):
                yield from keys(f"{name}.{inside}", form[key], models)


def resolved(schema: Mapping[str, Any], models: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a schema, or the model to which it refers."""
    return models[schema["$ref"].rpartition("/")[2]] if "$ref" in schema else schema


def commands() -> Items:
    """Yield the commands of `tandem` with their arguments and options."""
    return command("tandem", importlib.import_module("tandem_cli.commands").main)


def command(name: str, item: click.Command) -> Items:
    """Yield a command and those below it."""
    yield name, {}
    for position, parameter in enumerate(item.params):
        option = isinstance(parameter, click.Option)
        label = max(parameter.opts, key=len) if option else f"argument {position + 1}"
        several = parameter.nargs == -1 or parameter.multiple
        kind = "flag" if getattr(parameter, "is_flag", False) else parameter.type.name
        yield (
            f"{name}.{label}",
            known(
                types=[kind, f"{kind}, several"] if several else [kind],
                required=parameter.required,
                default=None if callable(parameter.default) else parameter.to_info_dict()["default"] or None,
                all_of=sorted(parameter.opts) if option else [],
            ),
        )
    # Later versions import their commands when they are used.
    lazy = getattr(importlib.import_module("tandem_cli.commands"), "MODULES", ()) if name == "tandem" else ()
    for key in lazy or getattr(item, "commands", {}):
        yield from command(f"{name} {key}", item.get_command(None, key))  # type: ignore[attr-defined]


def breaks(released: Mapping[str, Item], present: Mapping[str, Item]) -> list[str]:
    """Return each item that is missing, has another default, or accepts less than in the released surface."""
    found = [f"{name} is missing" for name in released if name not in present]
    found += [
        f"{name}: {change}"
        for name, before in released.items()
        for change in changes(before, present.get(name, before))
    ]
    found += [
        f"{name} is new and required"
        for name, item in present.items()
        if item.get("required") and name not in released and name.rpartition(".")[0] in released
    ]
    return found


def changes(before: Item, now: Item) -> Iterator[str]:
    """Yield what is stricter or different now."""
    if now.get("required") and not before.get("required"):
        yield "is required now"
    if now.get("default") != before.get("default"):
        yield f"the default was {before.get('default')!r} and is {now.get('default')!r}"
    if gone := set(before.get("types", [])) - set(now.get("types", [])):
        yield f"no longer accepts {sorted(gone)}"
    if now.get("choices") and (not before.get("choices") or set(before["choices"]) - set(now["choices"])):
        yield f"accepts only {now['choices']}, and did {before.get('choices', 'everything')}"
    if gone := set(before.get("all_of", [])) - set(now.get("all_of", [])):
        yield f"no longer has {sorted(gone)}"
    if new := set(now.get("rules", [])) - set(before.get("rules", [])):
        yield f"has new rules {sorted(new)}"
    for key, limit in now.get("limits", {}).items():
        earlier = before.get("limits", {}).get(key)
        if earlier is None or (limit > earlier if "min" in key.lower() else limit < earlier):
            yield f"{key} was {earlier} and is {limit}"
