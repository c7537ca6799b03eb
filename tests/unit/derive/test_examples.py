"""The example applications are valid, and the documentation shows their entries as they are."""

import json
import os
import re
import subprocess
import sys

import pytest
import yaml

PAGES = {
    "flask": "flask",
    "django": "django",
    "fastapi": "celery",
    "channels": "django",
    "node": "nodejs",
    "go": "programs",
    "events": "events",
}


def entries(root, name):
    # A reader's project contains the example, this one the folder `examples`.
    text = (root / "examples" / name / "services.yml").read_text().replace(" app: ", " app: examples/")
    return yaml.safe_load(text)["services"]


@pytest.mark.parametrize("name", PAGES)
def test_the_page_shows_the_entry(root, name):
    text = (root / "examples" / name / "services.yml").read_text().removeprefix("---\n")
    assert f"```yaml\n{text}```" in (root / f"docs/how-to/{PAGES[name]}.md").read_text()


def test_the_page_shows_the_channel_layer(root):
    page = (root / "docs/how-to/django.md").read_text()
    (shown,) = re.findall(r"```python\n(CHANNEL_LAYERS.*?)```", page, re.DOTALL)
    assert shown in (root / "examples/channels/src/rooms/settings.py").read_text()


def test_the_entries_are_valid(root):
    """Together, on the inventory that has no other services."""
    services = {name: None for name in ("users", "products", "orders")}
    for name in PAGES:
        services |= entries(root, name)
    services["checksum"]["app"] = "examples/go/main.go"  # the program is not built here
    done = subprocess.run(
        [
            *(sys.executable, "-m", "ansible", "playbook", "playbooks/validate.yml"),
            *("-iinventories/example/three-hosts", "-e", json.dumps({"services_override": services})),
        ],
        cwd=root,
        env=os.environ | {"ANSIBLE_CONFIG": str(root / "ansible.cfg")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_programs_without_the_library_find_the_names_that_are_derived(root, shop):
    """The page about messages uses the example."""
    shop.services = entries(root, "events")
    shop.files = {}
    for entry in shop.services.values():
        entry["app"] = "users==1"
    shop.files["/project/users==1.lock"] = "pika==1.4\n"
    derived = shop.platform_views["rabbitmq"]
    names = [item["name"] for kind in ("exchanges", "queues") for item in derived[kind]]
    expected = {name for name in names if not re.fullmatch(r"retry:\w+:.*", name)}
    text = (root / "docs/reference/event-messages.md").read_text()
    table = text.partition("| name | kind | purpose |")[2].partition("\n\n")[0]
    cells = [line.split("|")[1] for line in table.splitlines()[2:]]
    assert set(re.findall("`(.+?)`", "".join(cells))) == expected
    assert {binding["routing_key"] for binding in derived["bindings"]} == {"", "welcome:member.joined"}
