"""Write the tables in docs/reference from the typed models. Usage: `python -m tools.keys [--check]`

With --check nothing is written and the exit code says whether the pages are up to date. A table stands between two
comments, and shows all keys of a model, or the named ones, with those of the models inside:

    <!-- keys: cdn.Cdn -->
    <!-- keys: service.Service app hosts -->
    <!-- end of keys -->

The text of a key is the `description` of its field, in Markdown with links that start there. `x-default` in
`json_schema_extra` replaces the field's default, where it depends on other keys. A model with a table of its own is
not repeated in others. `<!-- keys: timeout_profiles -->` compares the profiles, `properties` shows what the `Key`
of each key of the catalog declares, and `alerts` lists the alerts with their runbooks.
"""

from __future__ import annotations

import importlib
import re
import sys
from collections import defaultdict
from pathlib import Path

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.component import load_components
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service import keys_with
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform import timeout_profiles
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.settings import PREFIX, Platform
from ansible_collections.tandem.platform.plugins.plugin_utils.model.reference import Model, described

ROOT = Path(__file__).resolve().parents[1]
DOCS = ROOT / "docs/reference"
FOLDER = ROOT / "plugins/plugin_utils/model"
MODELS = "ansible_collections.tandem.platform.plugins.plugin_utils.model"
TABLE = re.compile(r"(<!-- keys: (?P<model>\S+)(?P<keys>[^>]*) -->\n).*?(<!-- end of keys -->)", re.DOTALL)
HEAD = "| key | default | meaning |\n|---|---|---|\n"


def pages() -> dict[Path, str]:
    """Return the pages with tables, as they should be."""
    texts = {path: path.read_text() for path in sorted(DOCS.glob("*.md"))}
    found = {path: text for path, text in texts.items() if TABLE.search(text)}
    others = {"timeout_profiles": profiles, "properties": properties, "alerts": alerts}
    named = [one for text in found.values() for one in TABLE.finditer(text) if one["model"] not in others]
    shown: dict[Model, list[str]] = defaultdict(list)
    for match in named:
        shown[model_of(match["model"])] += match["keys"].split()
    for model, keys in shown.items():
        if keys and (missing := [key for key in model.model_fields if key not in keys]):
            raise ValueError(f"{model.__name__}: no table in docs/reference shows {', '.join(missing)}")

    def table(match: re.Match[str]) -> str:
        if match["model"] in others:
            return match[1] + others[match["model"]]() + match[4]
        model = model_of(match["model"])
        prefix = PREFIX if model is Platform else ""
        keys = described(model, match["keys"].split() or model.model_fields, prefix, set(shown))
        lines = (f"| `{name}` | {key.default} | {key.description} |\n" for name, key in keys)
        return match[1] + HEAD + "".join(lines) + match[4]

    return {path: TABLE.sub(table, text) for path, text in found.items()}


def model_of(name: str) -> Model:
    """Return the model that a page names as MODULE.CLASS."""
    module, _, model = name.partition(".")
    (file,) = FOLDER.glob(f"*/{module}.py")
    found: Model = getattr(importlib.import_module(f"{MODELS}.{file.parent.name}.{module}"), model)
    return found


def profiles() -> str:
    """Return the table of all timeouts with their values in each profile."""
    lines = [f"| key | {' | '.join(f'`{name}`' for name in timeout_profiles.PROFILES)} | meaning |\n"]
    lines.append("|---" * (len(timeout_profiles.PROFILES) + 2) + "|\n")
    for part in ("postgres", "client", "haproxy", "rabbitmq"):
        sections = [getattr(profile, part) for profile in timeout_profiles.PROFILES.values()]
        for key, field in type(sections[0]).model_fields.items():
            if not field.description:
                raise ValueError(f"{type(sections[0]).__name__}.{key} has no description")
            values = " | ".join(str(getattr(section, key)) for section in sections)
            lines.append(f"| `{part}.{key}` | {values} | {field.description} |\n")
    return "".join(lines)


def properties() -> str:
    """Return the table of how parts, copies and deployments treat the keys of the catalog."""
    of_release = keys_with(needs="release")
    rows = {
        "a part inherits it, unless it sets it": [
            key for key in keys_with(parts="inherited") if key not in of_release
        ],
        "a part's value is merged with that of its service": keys_with(parts="merged"),
        "belongs to the release, which a part shares": of_release,
        "needs a port, which a part can't have": keys_with(needs="port"),
        "[copies and previews](../how-to/staging.md) change it": keys_with(copies="changed"),
        "they leave it out; they keep all others": keys_with(copies="left out"),
        "`tandem deploy SERVICE` deploys a change; all others need `tandem deploy`": keys_with(
            affects="process"
        ),
    }
    lines = (f"| {rule} | {', '.join(f'`{key}`' for key in sorted(keys))} |\n" for rule, keys in rows.items())
    return "| rule | keys |\n|---|---|\n" + "".join(lines)


def alerts() -> str:
    """Return the table of all alerts, by their file of rules and their severity, with links to their runbooks."""
    own = (ROOT / "roles" / component.alerts for component in load_components() if component.alerts)
    lines = ["| subject | page | ticket |\n|---|---|---|\n"]
    for file in sorted({*ROOT.glob("roles/prometheus/files/rules/*.yml"), *own}, key=lambda path: path.stem):
        links: dict[str, list[str]] = {"page": [], "ticket": []}
        for group in yaml.safe_load(file.read_text())["groups"]:
            for rule in group["rules"]:
                if name := rule.get("alert"):
                    links[rule["labels"]["severity"]].append(f"[{name}](../runbooks/{name}.md)")
        if any(links.values()):
            lines.append(f"| {file.stem} | {' | '.join(', '.join(names) for names in links.values())} |\n")
    return "".join(lines)


def main() -> int:
    """Write the pages, or check them; return the exit code."""
    stale = {path: text for path, text in pages().items() if path.read_text() != text}
    if "--check" in sys.argv[1:]:
        for path in stale:
            sys.stderr.write(f"{path.name} is out of date. Next: python -m tools.keys\n")
        return 1 if stale else 0
    for path, text in stale.items():
        path.write_text(text)
    return 0


if __name__ == "__main__":
    sys.exit(main())
