"""Which runs ask, stop or continue, as Ansible runs the action."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.terminal import converse

ROOT = Path(__file__).resolve().parents[3]
PLAYBOOK = [
    {"import_playbook": "tandem.platform.validate"},
    {
        "hosts": "platform",
        "gather_facts": False,
        "tasks": [
            {
                "tandem.platform.review": {
                    "step": "{{ step | default('deploy') }}",
                    "assume_yes": "{{ assume_yes | default(false) }}",
                },
                "run_once": True,
            }
        ],
    },
]
ENVIRONMENT = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
REMOVED = {"services": {"blog": {"port": 1, "database": "blog", "user": "svc-blog", "volumes": []}}}


@pytest.fixture
def command(tmp_path):
    """Return the command that reviews the example for hosts with this record."""
    inventory = shutil.copytree(ROOT / "inventories/example/three-hosts", tmp_path / "inventory")
    (tmp_path / "review.yml").write_text(yaml.safe_dump(PLAYBOOK))

    def made(deployed, new=False, **variables):
        given = {
            "platform_project_dir": str(ROOT),
            "secret_copy": {"new": new, "deployed": deployed},
            **variables,
        }
        ansible = [sys.executable, "-m", "ansible", "playbook"]
        return [*ansible, f"-i{inventory}", f"-e{json.dumps(given)}", str(tmp_path / "review.yml")]

    return made


def run(words):
    done = subprocess.run(words, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return done.returncode == 0, " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize(
    ("deployed", "variables", "continues", "said"),
    [
        (REMOVED, {}, True, "The catalog lacks blog"),
        (REMOVED, {"platform_confirm_changes": True}, False, "To continue anyway: --yes"),
        (REMOVED, {"step": "change"}, False, "the service blog. Next: git pull"),
        (
            {},
            {"assume_yes": True, "secret_copy": {"new": False, "node": True}},
            False,
            "- wit1 runs a Postgres node, which may be the primary, but is not in the group data",
        ),
        # An older checkout does not have the setting.
        ({**REMOVED, "number": 1, "confirm_changes": True}, {}, False, "The catalog lacks blog"),
        ({"hosts": ["gone"]}, {}, False, "The inventory lacks gone"),
        ({"hosts": ["gone"]}, {"assume_yes": True}, True, "The inventory lacks gone"),
        ({"hosts": ["db"]}, {"base_etc_hosts_extra": ["192.0.2.9 db.example.org db"]}, True, "ok="),
        (
            {},
            {"assume_yes": True, "examined": {"findings": [{"level": "error", "text": "Ubuntu"}]}},
            False,
            "Ubuntu",
        ),
    ],
)
def test_without_a_terminal(command, deployed, variables, continues, said):
    done, output = run(command(deployed, **variables))
    assert done == continues and said in output, output


def test_check_mode_says_that_a_deployment_asks(command):
    done, output = run([*command({"hosts": ["gone"]}), "--check"])
    assert done and "A deployment asks" in output, output


@pytest.mark.parametrize(
    ("fingerprint", "continues"), [("abc", False), ("", True)], ids=["copied", "restored"]
)
def test_a_store_that_no_host_knows(command, tmp_path, fingerprint, continues):
    (tmp_path / ".secrets").mkdir()
    (tmp_path / ".secrets/.published.json").write_text(json.dumps({"version": 3, "fingerprint": fingerprint}))
    variables = {"platform_secrets_dir": str(tmp_path / ".secrets"), "platform_confirm_changes": True}
    done, output = run(command({}, new=True, **variables))
    assert done == continues and ("none of these hosts knows it" in output) != continues, output


@pytest.mark.parametrize(("answer", "code"), [("y", 0), ("", 2)])
def test_a_terminal_is_asked(command, tmp_path, answer, code):
    environment = {**ENVIRONMENT, "ANSIBLE_STDOUT_CALLBACK": "tandem.platform.progress"}
    words = ["setsid", "--ctty", "--wait", *command(REMOVED)]
    found, shown = converse(words, {"Continue? [y/N]": answer}, tmp_path, environment)
    assert found == code and "- The catalog lacks blog" in shown, shown
