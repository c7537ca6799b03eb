"""What users wrote for a released version is still accepted, and means the same.

If one of these tests fails, keep the former name, option or default, and make a stricter rule a notice.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.unit.promises.commands import accepts
from tests.unit.promises.platforms import derived, received, whole
from tests.unit.promises.record import manual, released_names
from tests.unit.promises.surface import breaks, promised, surface

ROOT = Path(__file__).resolve().parents[3]
RELEASED = sorted((Path(__file__).parent / "released").iterdir())

# Items whose former behaviour was wrong, and why. Everything else in the released surface stays.
CORRECTIONS = {
    "role exporters.exporters_node_collectors: the default": "an alert needs a further collector",
    "role grafana.grafana_version: the default": "the repository can lack a version; the installed one stays",
    "role loki.loki_version: the default": "the repository can lack a version; the installed one stays",
    "role promtail.promtail_version: the default": "3.6.15 was never published",
}


def read(release, name):
    return json.loads((release / name).read_text())


@pytest.fixture(scope="module")
def present():
    return surface(ROOT)


@pytest.mark.parametrize("release", RELEASED, ids=lambda path: path.name)
def test_nothing_is_missing_or_stricter(release, present):
    found = breaks(read(release, "surface.json"), present)
    assert [line for line in found if not line.startswith(tuple(CORRECTIONS))] == []


def test_the_next_release_keeps_all_promises_and_none_for_what_is_internal(present):
    recorded = promised(present, released_names(), manual(ROOT))
    assert released_names() <= recorded.keys()
    assert breaks(recorded, present) == []
    assert "filter unit_sandbox" in present.keys() - recorded.keys()


MANUAL = """
Use `tandem.platform.listed`, the role `web`, and `web_size: 2`. `ansible-playbook tandem.platform.new` deploys.
```yaml
web_limits: {files: 1}
```
"""
ITEMS = {
    "module old": True,
    "module old.released": True,
    "module old.added": False,
    "module new": False,
    "module new.required": False,
    "filter listed": True,
    "filter listed.option": True,
    "lookup web": False,
    "role web": True,
    "role web.web_size": True,
    "role web.web_siz": False,
    "role web.web_limits": True,
    "role web.web_limits.files": True,
    "role web.required": True,
    "role web remove": False,
    "role other": False,
    "playbook new": True,
    "service.key": True,
    "tandem deploy.--flag": True,
}


def test_new_plugins_and_variables_of_roles_are_promised_only_if_the_manual_lists_them():
    items = {name: {"required": name.endswith("required")} for name in ITEMS}
    found = promised(items, {"module old", "module old.released"}, MANUAL)
    assert {name: name in found for name in ITEMS} == ITEMS


PLATFORMS = [
    pytest.param(release, name, id=f"{release.name} {name}")
    for release in RELEASED
    for name in read(release, "platforms.json")
]


@pytest.mark.parametrize(("release", "name"), PLATFORMS)
def test_an_inventory_is_accepted_and_its_services_receive_what_they_did(release, name):
    platforms = read(release, "platforms.json")
    platform = whole(platforms[name], platforms)
    assert derived(platform).problems == []
    now = received(platform)
    missing = {
        service: [variable for variable in variables if variable not in now.get(service, [])]
        for service, variables in platforms[name]["received"].items()
    }
    assert not any(missing.values()), missing


COMMANDS = sorted(
    {line for release in RELEASED for line in (release / "commands.txt").read_text().splitlines()}
)


@pytest.mark.parametrize("line", COMMANDS)
def test_a_documented_command_is_accepted(line):
    assert accepts(line, ROOT)


def test_hooks_receive_the_former_variables(tmp_path):
    """Also after a deployment that fails, here because the inventory is invalid."""
    (tmp_path / "inventory.yml").write_text("platform: {hosts: {one: {}}}\n")
    (tmp_path / "hooks").mkdir()
    for name in ("before-deploy", "after-deploy"):
        (tmp_path / "hooks" / name).write_text(f"#!/bin/sh\nenv > {name}.txt\n")
        (tmp_path / "hooks" / name).chmod(0o755)
    subprocess.run(
        [sys.executable, "-m", "tandem_cli", "deploy", "-i", "inventory.yml", "orders", "products"],
        cwd=tmp_path,
        env={
            "PATH": os.environ["PATH"],
            "HOME": str(tmp_path),
            "LANG": "C.UTF-8",
            "PYTHONPATH": f"{ROOT}/src",
        },
        check=False,
    )
    before, after = (
        dict(
            line.split("=", 1) for line in (tmp_path / f"{name}.txt").read_text().splitlines() if "=" in line
        )
        for name in ("before-deploy", "after-deploy")
    )
    assert (before["TANDEM_COMMAND"], before["TANDEM_SERVICES"]) == ("deploy", "orders,products")
    assert Path(before["TANDEM_LOG"]).exists()
    assert after["TANDEM_EXIT_CODE"] not in ("", "0")
    assert int(after["TANDEM_SECONDS"]) >= 0
    assert before.items() <= after.items()
