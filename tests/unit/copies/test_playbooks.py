"""The hosts record previews: real playbooks, on this machine with files that nobody keeps."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.changes import interface
from ansible_collections.tandem.platform.plugins.plugin_utils.model.rules.reading import read_catalog
from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Report

ROOT = Path(__file__).resolve().parents[3]
BRANCH = "feature/{{x}}-$(id)"
VARIABLES = {
    "ansible_connection": "local",
    "ansible_become": False,
    "ansible_python_interpreter": sys.executable,
    "platform_project_dir": str(ROOT),
    "platform_secrets_dir": "/tmp/secrets",
    "platform_previews": {"wildcard": "*.preview.example.org"},
}


def test_a_preview_is_recorded_read_and_removed(tmp_path):
    inventory = tmp_path / "inventory"
    shutil.copytree(ROOT / "inventories/example/three-hosts", inventory)
    (inventory / "group_vars/all/zz.yml").write_text(yaml.safe_dump(VARIABLES))
    catalog = yaml.safe_load((inventory / "group_vars/all/services.yml").read_text())
    for name, service in read_catalog(catalog["services"], None, Report()).services.items():
        (tmp_path / "services" / name).mkdir(parents=True)
        manifest = json.dumps({"interface": interface(service)})
        (tmp_path / "services" / name / "manifest.json").write_text(manifest)
    given = {"branch": {"__ansible_unsafe": BRANCH}, "service": "users", "app": f"{ROOT}/apps/products"}
    command = [
        *("bwrap", "--overlay-src", "/", "--tmp-overlay", "/", "--dev", "/dev", "--proc", "/proc"),
        *("--ro-bind", ROOT, ROOT, "--tmpfs", "/tmp", "--tmpfs", "/run"),
        *("--ro-bind", inventory, "/tmp/inventory", "--bind", tmp_path / "services", "/etc/tandem/services"),
        *("--unshare-net", "--unshare-pid", "--unshare-ipc", "--die-with-parent", "--chdir", ROOT),
        *(sys.executable, "-m", "ansible", "playbook", "-i", "/tmp/inventory"),
        *("tests/unit/copies/previews.yml", "-e", json.dumps(given)),
    ]
    environment = {
        **os.environ,
        "ANSIBLE_CONFIG": f"{ROOT}/ansible.cfg",
        "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        "ANSIBLE_CALLBACK_FORMAT_PRETTY": "false",
    }
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    seen = [json.loads(json.loads(f'"{text}"')) for text in re.findall(r'"msg": "SEEN (.*)"', done.stdout)]
    added, read, removed = ([one["branch"] for one in found["previews"]["active"]] for found in seen)
    assert (added, read, removed) == ([BRANCH], [BRANCH], [])
    assert [len(found["selected"]) for found in seen] == [1, 1, 0]
    assert [found["app"] for found in seen] == [
        f"{ROOT}/apps/{name}" for name in ("products", "products", "orders")
    ]
