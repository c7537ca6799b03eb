"""Each use of Ansible's internals works with the installed version, and no other module has one."""

import ast
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.template import Templar, trust_as_template
from ansible.utils.display import Display
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals as internals
from packaging.specifiers import SpecifierSet

ROOT = Path(__file__).resolve().parents[3]
PASSWORDS = [("default", VaultSecret(b"dummy"))]
ACTION = """\
from ansible.plugins.action import ActionBase
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals as internals

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {{"changed": True, "value": {}}}
"""
CALLBACK = """\
import json
from ansible.plugins.callback import CallbackBase
from ansible.template import trust_as_template
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals as internals

class CallbackModule(CallbackBase):
    def {}(self, given):
        with open("value", "w") as file:
            json.dump({}, file)
"""
COMMAND = """\
import runpy, sys
class GiveUp(BaseException): pass
def prepare(inventory, variables):
    variables.set_nonpersistent_facts(inventory.get_hosts()[0].name, {"word": "prepared"})
runpy.run_path(sys.argv[1])["run_playbook"](["book.yml", *sys.argv[2:]], prepare, GiveUp)
"""


@pytest.fixture
def in_action(player):
    """Return the play of an action that evaluates an expression."""

    def play(expression, *options, **more):
        (player.directory / "action_plugins").mkdir()
        (player.directory / "action_plugins/probe.py").write_text(ACTION.format(expression))
        played = player.play([{"name": "probe", "probe": {}}], *options, **more)
        assert played.rc == 0, played.output
        return played

    return play


@pytest.fixture
def in_callback(player):
    """Return the value of an expression in a method of a callback."""

    def value(method, expression):
        (player.directory / "callback_plugins").mkdir()
        (player.directory / "callback_plugins/probe.py").write_text(CALLBACK.format(method, expression))
        played = player.play([], vars={"ansible_connection": "local"})
        assert played.rc == 0 and "WARNING" not in played.output, played.output
        return json.loads((player.directory / "value").read_text())

    return value


def test_origin(tmp_path):
    (tmp_path / "a.yml").write_text("a:\n  python: 3.10\n")
    found = DataLoader().load_from_file(str(tmp_path / "a.yml"))
    assert internals.origin(found["a"]["python"]) == (f"{tmp_path}/a.yml", 2, 11)
    assert internals.origin(3.1) is None


def test_vault():
    loader = DataLoader()
    loader.set_vault_secrets(PASSWORDS)
    assert internals.vault(loader).secrets == PASSWORDS


def test_decrypt(in_action, tmp_path):
    (tmp_path / "password").write_text("dummy")
    expression = f"internals.decrypt({VaultLib(PASSWORDS).encrypt(b'plain')!r}).decode()"
    assert in_action(expression, f"--vault-password-file={tmp_path}/password")["probe"]["value"] == "plain"


def test_read_decrypted(tmp_path):
    (tmp_path / "file").write_bytes(VaultLib(PASSWORDS).encrypt(b"\xff\x00"))
    loader = DataLoader()
    loader.set_vault_secrets(PASSWORDS)
    assert internals.read_decrypted(loader, str(tmp_path / "file")) == b"\xff\x00"


def test_load_inventory(tmp_path):
    (tmp_path / "plays/group_vars").mkdir(parents=True)
    (tmp_path / "plays/group_vars/all.yml").write_text("word: '{{ given }} beside the playbook'")
    program = (
        "import runpy, sys; load = runpy.run_path(sys.argv[1])['load_inventory']\n"
        "from ansible.plugins.loader import init_plugin_loader; init_plugin_loader()\n"
        "_, inventory, hosts = load(sys.argv[2:], 'plays')\n"
        "print(inventory.get_hosts(), hosts['one']['word'])"
    )
    command = [sys.executable, "-c", program, internals.__file__, "-ione,", "-egiven=found"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.stdout == "[one] found beside the playbook\n", done.stderr


def test_is_ignored_in_inventory():
    names = [".secrets", "secrets", "group_vars", "hosts.yml"]
    assert list(filter(internals.is_ignored_in_inventory, names)) == [".secrets", "group_vars"]


def test_jinja_environment():
    templar = Templar(DataLoader())
    internals.jinja_environment(templar).concat = lambda parts: "|".join(parts)
    assert templar.template(trust_as_template("a{{ 'b' }}")) == "a|b"


def test_managed_text(in_action, player):
    settings = player.directory / "ansible.cfg"
    settings.write_text(settings.read_text().replace("[defaults]", "[defaults]\nansible_managed = Ours"))
    assert in_action("internals.managed_text()")["probe"]["value"] == "Ours"


def test_set_default(in_action):
    constants = "__import__('ansible.constants').constants"
    both = f"[getattr({constants}, name), {constants}.config.get_config_value(name)]"
    value = f"internals.set_default(name, 'error') or {both}"
    expression = f"[{value} for name in ('HOST_PATTERN_MISMATCH', 'DUPLICATE_YAML_DICT_KEY')]"
    # The settings of the player have the first.
    assert in_action(expression)["probe"]["value"] == [["ignore", "ignore"], ["error", "error"]]


def test_use_bytecode(in_action, player, tmp_path):
    source = tmp_path / "ansible_collections/tandem/platform/plugins/plugin_utils"
    (source / "controller").mkdir(parents=True)
    shutil.copy(internals.__file__, source / "controller")
    (source / "answer.py").write_text("VALUE = 42")
    player.environment |= {"ANSIBLE_COLLECTIONS_PATH": f"{tmp_path}:{ROOT}/collections"}
    player.environment |= {"PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": ""}
    module = (
        "__import__('ansible_collections.tandem.platform.plugins.plugin_utils.answer', fromlist=['VALUE'])"
    )
    assert in_action(f"internals.use_bytecode() or {module}.VALUE")["probe"]["value"] == 42
    assert list(source.glob("__pycache__/answer.*.pyc"))


def test_ssh_connection(in_action):
    expression = "internals.ssh_connection({'ansible_port': 2201}).get_option('port')"
    assert in_action(expression)["probe"]["value"] == 2201


def test_ssh_words(in_action):
    connection = "internals.ssh_connection({'ansible_user': 'ann'})"
    words = in_action(f"internals.ssh_words({connection}, 'host', 'true')")["probe"]["value"]
    assert (words[0], words[-2:]) == ("ssh", ["host", "true"])
    assert 'User="ann"' in words


def test_module_libraries():
    found = internals.module_libraries()
    assert Path(found["ansible/module_utils/basic.py"]).is_file()
    assert not [name for name in found if "/facts/" in name]


def test_module_arguments(in_action):
    found = in_action("internals.module_arguments(self, 'a', {'b': (1,)}, task_vars)", "--check")["probe"][
        "value"
    ]
    assert found["b"] == [1]


def test_module_runner(tmp_path):
    code = "import runpy, sys; run = runpy.run_path(sys.argv[1])['module_runner']('.')\n"
    code += "run('ansible.modules.ping', sys.argv[2].encode())"
    arguments = json.dumps({"ANSIBLE_MODULE_ARGS": {"data": "here"}})
    done = subprocess.run(
        [sys.executable, "-c", code, internals.__file__, arguments], capture_output=True, check=True
    )
    assert json.loads(done.stdout)["ping"] == "here"


def test_module_result(in_action):
    answer = {"rc": 0, "stdout": json.dumps({"stdout": "a\nb"}), "stderr": ""}
    assert in_action(f"internals.module_result(self, {answer!r})['stdout_lines']")["probe"]["value"] == [
        "a",
        "b",
    ]


def test_notify(in_action):
    handlers = [{"name": name, "ansible.builtin.debug": {}} for name in ("a", "b")]
    expression = "internals.notify(self._task, [task_vars['inventory_hostname']])"
    results = in_action(expression, hosts="a,b", handlers=handlers).results
    assert {host: list(ran) for host, ran in results.items()} == {"a": ["probe", "a"], "b": ["probe", "b"]}


def test_needs_connection(in_callback):
    names = [f"ansible.builtin.{name}" for name in ("debug", "copy", "ping")]
    found = in_callback("v2_playbook_on_start", f"list(map(internals.needs_connection, {names}))")
    assert found == [False, True, True]


def test_playbook_file(in_callback, player):
    assert (
        in_callback("v2_playbook_on_start", "internals.playbook_file(given)")
        == f"{player.directory}/play.yml"
    )


@pytest.mark.parametrize(
    ("command", "code", "output"), [("echo {{ word }}", 0, "given\n"), ("exit 3", 3, "")]
)
def test_run_task(in_callback, command, code, output):
    play = {"hosts": "here", "connection": "local", "tasks": [{"ansible.builtin.raw": command}]}
    trusted = f"given.get_loader().load(trust_as_template({json.dumps(play)!r}))"
    run = f"internals.run_task({trusted}, 'here', given.get_variable_manager(), None, {{'word': 'given'}})"
    pick = f"list(map({run}.get, ['rc', 'stdout', 'failed']))"
    assert in_callback("v2_playbook_on_play_start", pick) == [code, output, bool(code)]


@pytest.mark.parametrize(
    ("options", "expected"),
    [((), '"msg": "prepared"'), (("--ask-become-pass",), "GiveUp"), (("--limit=nobody",), "GiveUp")],
)
def test_run_playbook(player, options, expected):
    task = {"ansible.builtin.debug": {"msg": "{{ word }}"}}
    (player.directory / "book.yml").write_text(
        yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": [task]}])
    )
    done = subprocess.run(
        [sys.executable, "-c", COMMAND, internals.__file__, "--inventory=here,", *options],
        cwd=player.directory,
        env={**os.environ, "ANSIBLE_CONFIG": str(player.directory / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert expected in done.stdout + done.stderr


def test_redirected(capsys):
    lines = []
    internals.redirected(Display(), lambda text, **_: lines.append(text)).banner("TASK", cows=False)
    assert "TASK" in lines[0] and not capsys.readouterr().out


def test_is_warning():
    found = []
    display = internals.redirected(
        Display(), lambda _, **options: found.append(internals.is_warning(options))
    )
    display.warning("only this test has this warning")
    display.banner("TASK", cows=False)
    assert found == [True, False]


def test_wrap_output(capsys, monkeypatch):
    monkeypatch.setattr(Display(), "display", Display().display)
    internals.wrap_output(Display(), lambda write, text, **options: write(text.lower(), **options))
    Display().banner("TASK", cows=False)
    assert "task" in capsys.readouterr().out


def test_each_function_has_a_test():
    tree = ast.parse(Path(internals.__file__).read_text())
    names = [node.name for node in tree.body if isinstance(node, ast.FunctionDef)]
    assert [name for name in names if f"test_{name}" not in globals()] == []


# -- versions --------------------------------------------------------------------------------------


def test_the_collection_states_these_versions():
    stated = SpecifierSet(yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"])
    accepted = [(2, minor) for minor in range(100) if f"2.{minor}.0" in stated]
    assert (accepted[0], accepted[-1]) == (internals.OLDEST, internals.NEWEST)


def test_an_unknown_version_ends_a_deployment_at_the_first_task(player, tmp_path):
    later = f"2.{internals.NEWEST[1] + 1}.0"
    (tmp_path / "sitecustomize.py").write_text(
        f"import ansible.release\nansible.release.__version__ = {later!r}"
    )
    player.environment["PYTHONPATH"] = str(tmp_path)
    played = player.playbook("site.yml", {"platform": {"hosts": {"here": {"ansible_connection": "local"}}}})
    assert played.rc != 0
    assert f"not {later}. Next: update Tandem" in played.output
    assert len(played.results.get("here", {})) <= 1


# -- nowhere else ----------------------------------------------------------------------------------

# What `ActionBase`, `LookupBase`, `CallbackBase`, `AnsibleModule` and named tuples offer to their users.
OFFERED = {
    *("_task", "_loader", "_templar", "_connection", "_play_context", "_shared_loader_obj", "_shell"),
    *("_execute_module", "_make_tmp_path", "_remove_tmp_path", "_transfer_file", "_fixup_perms2"),
    *("_diff", "_replace", "_asdict", "_exit", "_run_exitfuncs"),
}
PRIVATE_PARTS = ("ansible._internal", "ansible.executor", "ansible.playbook", "ansible.cli", "ansible.vars")


def private_uses(text):
    for node in ast.walk(tree := ast.parse(text)):
        if isinstance(node, ast.ImportFrom) and (node.module or "").startswith(PRIVATE_PARTS):
            yield node.module
        if isinstance(node, ast.Attribute) and node.attr[0] == "_" and node.attr[1] != "_":
            own = any(isinstance(one, ast.FunctionDef) and one.name == node.attr for one in ast.walk(tree))
            if not (own or ast.unparse(node.value) in {"self", "cls"} or node.attr in OFFERED):
                yield ast.unparse(node)


def test_no_other_module_uses_internals():
    paths = [path for folder in ("plugins", "playbooks", "src") for path in (ROOT / folder).rglob("*.py")]
    found = {path.name: uses for path in paths if (uses := set(private_uses(path.read_text())))}
    assert {"ansible.executor.task_executor", "loader._vault"} <= found.pop("ansible_internals.py")
    assert found == {"playbook.py": {"ansible.cli.playbook"}}  # the entry point of `ansible-playbook`
