"""The key of docs/contributing/extending.md reaches the processes after edits of three source files."""

import json

import pytest

from tests.support.code_blocks import code_blocks
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import playbook
from tests.support.versions import unpack

pytestmark = pytest.mark.full

# By the language of a code block: its file, the line before which it goes, and its indentation.
PLACES = {
    "python": ("plugins/plugin_utils/model/catalog/service.py", "    jit: Annotated[\n", 4),
    "text": ("plugins/plugin_utils/components/services.py", '        "jit": service.jit,\n', 8),
    "jinja": ("roles/service/templates/process.j2", "{% if service.limits.memory %}\n", 0),
}


def test_the_example(lab, tmp_path):
    project = tmp_path / "tandem"
    unpack("HEAD", project)
    for language, (name, line, indentation) in PLACES.items():
        (block,) = code_blocks("docs/contributing/extending.md", "Add a key to the catalog", language)
        added = "".join(" " * indentation + one for one in block.splitlines(keepends=True))
        (project / name).write_text((project / name).read_text().replace(line, added + line, 1))

    def priorities():
        return set(lab.run(APP_HOSTS[0], ["ps", "-o", "ni=", "-u", "svc-audit"], check=True).stdout.split())

    variables = {"service": "audit", "services_override": {"audit": {"nice": 7}}}
    run = playbook("playbooks/deploy.yml", "-e", json.dumps(variables), project=project)
    changed = priorities()
    undone = playbook("playbooks/deploy.yml", "-e", "service=audit assume_yes=true")
    assert (run.rc, undone.rc) == (0, 0), run.output[-3000:] + undone.output[-3000:]
    assert "7" in changed - priorities()
