# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Everything that Tandem needs of Ansible, and for which Ansible has no public interface.

Any version can change these. So importing this module raises `AnsibleError` with a version that is not tested.
What the base classes of plugins offer to their subclasses is not here, although its names start with an underscore.

The command `tandem` and the hosts load this file by its path, so it imports nothing of the collection. Large parts of
Ansible are imported by the functions that need them.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import copy
import json
import os
from collections.abc import Callable, Mapping, Sequence
from functools import cache, partial
from importlib.machinery import SourceFileLoader
from pathlib import Path
from typing import Any

from ansible import release

# Of ansible-core; meta/runtime.yml has the same.
OLDEST, NEWEST = (2, 19), (2, 22)
VERSION = tuple(int(number) for number in release.__version__.split(".")[:2])

if not OLDEST <= VERSION <= NEWEST:
    from ansible.errors import AnsibleError

    raise AnsibleError(
        "This version of Tandem needs ansible-core {}.{} to {}.{}, not {}. ".format(
            *OLDEST, *NEWEST, release.__version__
        )
        + "Next: update Tandem, or use the Ansible that pip installs with the command tandem."
    )


# -- values and files ------------------------------------------------------------------------------


def origin(value: Any) -> tuple[str, int, int] | None:
    """Return the file, line and column (from 1) of a value or key from YAML, or None if it is in no file."""
    from ansible._internal._datatag._tags import Origin

    found = Origin.get_tag(value)
    if found is None or not found.path or not found.line_num:
        return None
    return str(found.path), found.line_num, found.col_num or 1


def vault(loader: Any) -> Any:
    """Return the vault of a data loader. It has the passwords of --vault-id and ANSIBLE_VAULT_PASSWORD_FILE."""
    return loader._vault


def decrypt(data: bytes) -> bytes:
    """Decrypt with the vault passwords of this run. Raises `AnsibleError`, and `ReferenceError` outside a run."""
    from ansible.parsing.vault import VaultLib, VaultSecretsContext

    return bytes(VaultLib(VaultSecretsContext.current().secrets).decrypt(data))


def read_decrypted(loader: Any, path: str) -> bytes:
    """Return the content of a file, which may be encrypted, without a temporary file. Raises `AnsibleError`."""
    return bytes(loader._get_file_contents(path)[0])


def is_ignored_in_inventory(name: str) -> bool:
    """Return whether Ansible skips a file or folder with this name in the folder of an inventory."""
    from ansible.inventory.manager import IGNORED

    return IGNORED.search(name.encode()) is not None


def load_inventory(arguments: Sequence[str], playbooks: str) -> tuple[Any, Any, Any]:
    """Return the data loader, the inventory and `hostvars` as a playbook in the folder `playbooks` has them.

    `arguments`: options of ansible-inventory. A process can call this once. Raises `AnsibleError`.
    """
    from ansible.cli.inventory import InventoryCLI
    from ansible.vars.hostvars import HostVars

    command = InventoryCLI(["ansible-inventory", "--list", *arguments])
    command.parse()
    loader, inventory, variables = command._play_prereqs()
    loader.set_basedir(playbooks)
    return loader, inventory, HostVars(inventory=inventory, variable_manager=variables, loader=loader)


# -- templates -------------------------------------------------------------------------------------


def jinja_environment(templar: Any) -> Any:
    """Return the environment of Jinja in which a templar renders."""
    return templar._engine.environment


def managed_text() -> str:
    """Return the default of the variable `ansible_managed`."""
    from ansible import constants

    return str(constants.config.get_config_value("DEFAULT_MANAGED_STR"))


# -- SSH -------------------------------------------------------------------------------------------


def ssh_connection(variables: Mapping[str, Any]) -> Any:
    """Return the plugin `ssh` with the options of a host; it does not connect. `variables` are evaluated."""
    from ansible import constants
    from ansible.playbook.play_context import PlayContext
    from ansible.plugins.loader import connection_loader

    connection = connection_loader.get("ansible.builtin.ssh", PlayContext(), None)
    known = constants.config.get_plugin_vars("connection", connection._load_name)
    connection.set_options(
        var_options={key: variables[key] for key in ("inventory_hostname", *known) if key in variables}
    )
    return connection


def ssh_words(connection: Any, *arguments: str) -> list[str]:
    """Return the program `ssh` with the options of a connection, followed by `arguments`."""
    words = connection._build_command(connection.get_option("ssh_executable"), "ssh", *arguments)
    return [bytes(word).decode() for word in words]


# -- modules ---------------------------------------------------------------------------------------


def module_libraries() -> dict[str, str]:
    """Return the paths of Ansible's files that modules can import, by their paths in a folder of Python."""
    folder = Path(release.__file__).parent
    files = [folder / "release.py", *(folder / "module_utils").rglob("*.py")]
    return {"ansible/__init__.py": os.devnull} | {
        f"ansible/{path.relative_to(folder)}": str(path)
        for path in files
        if "facts" not in path.parent.parts[-2:]
    }


def module_arguments(action: Any, name: str, given: Mapping[str, Any], variables: Mapping[str, Any]) -> Any:
    """Return the arguments that an action would send to a module, with Ansible's own, as plain data."""
    from ansible.module_utils.common.json import Direction, get_module_encoder

    arguments = dict(given)
    action._update_module_args(name, arguments, variables)
    return json.loads(json.dumps(arguments, cls=get_module_encoder("legacy", Direction.CONTROLLER_TO_MODULE)))


def module_runner(folder: str) -> Callable[[str, bytes], None]:
    """On a host: return a function that runs a module of this folder, with arguments in JSON, until it exits."""
    from ansible.module_utils._internal._ansiballz import _loader

    more: dict[str, Any] = {"secrets": frozenset()} if VERSION >= (2, 22) else {}
    return lambda name, arguments: _loader.run_module(
        json_params=arguments, profile="legacy", module_fqn=name, modlib_path=folder, extensions={}, **more
    )


def module_result(action: Any, answer: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result of a module as an action gets it, from its `rc`, `stdout` and `stderr`."""
    result = action._parse_returned_data(answer, "legacy")
    if VERSION >= (2, 21):
        result.remove_internal_keys()
        return dict(result.as_result_dict(for_round_trip=True))
    from ansible.vars.clean import remove_internal_keys

    remove_internal_keys(result)
    streams = [name for name in ("stdout", "stderr") if name in result]
    return {f"{name}_lines": (result[name] or "").splitlines() for name in streams} | dict(result)


# -- tasks and playbooks ---------------------------------------------------------------------------


def use_bytecode() -> None:
    """Let Python's `__pycache__` serve the imports from this collection. Ansible compiles them anew in each process."""
    from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionLoader as Loader

    def get_code(loader: Any, name: str) -> Any:
        path = loader.get_filename(name) or ""
        if name.startswith("ansible_collections.tandem.platform.") and path.endswith(".py"):
            return SourceFileLoader(name, path).get_code(name)
        return super(Loader, loader).get_code(name)

    Loader.get_code = get_code


def set_default(name: str, value: Any) -> None:
    """Replace the default of one of Ansible's own settings, in this process and in those of its tasks."""
    from ansible import constants

    constants.config.get_configuration_definition(name)["default"] = value
    setattr(constants, name, constants.config.get_config_value(name))


def notify(task: Any, handlers: Sequence[str]) -> None:
    """Let the task of a running action notify these handlers, too; only for its host, and if it reports a change."""
    # Each host has its own copy of the task, whose `notify` is read when the action has ended.
    if handlers:
        task.notify = [*(task.notify or []), *handlers]


@cache
def needs_connection(action: str) -> bool:
    """Return whether an action connects to its host. Modules without an action plugin do."""
    from ansible.plugins.loader import action_loader

    plugin = action_loader.get(action, class_only=True)
    return plugin is None or bool(plugin._requires_connection)


def playbook_file(playbook: Any) -> str:
    """Return the path of the playbook that a callback gets."""
    return str(playbook._file_name)


def run_task(
    play: Mapping[str, Any],
    host: str,
    variable_manager: Any,
    passwords: Mapping[str, Any] | None = None,
    overrides: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Run a task for one host in this process, without callbacks, and return its result.

    `play` is written as in a playbook, and has one task without a loop. `overrides` take precedence over all variables.
    """
    from ansible._internal._task import TaskContext
    from ansible.executor.task_executor import TaskExecutor
    from ansible.playbook.play import Play
    from ansible.playbook.play_context import PlayContext
    from ansible.plugins import loader as plugins

    loader, found = variable_manager._loader, variable_manager._inventory.get_host(host)
    loaded = Play.load({**play, "gather_facts": False}, variable_manager=variable_manager, loader=loader)
    ((task,),) = loaded.get_tasks()
    variables = variable_manager.get_vars(play=loaded, host=found, task=task) | dict(overrides or {})
    rest = (PlayContext(loaded, passwords), loader, plugins, None, variable_manager)
    if VERSION < (2, 21):
        with TaskContext(task):
            return dict(TaskExecutor(found, task, variables, *rest).run())
    with TaskContext.create(task=task, task_vars=variables, host_name=host):
        task.squash()
        return dict(TaskExecutor(found, *rest).run().as_result_dict())


def run_playbook(
    arguments: Sequence[str], prepare: Callable[[Any, Any], None], give_up: type[BaseException]
) -> None:
    """Run `ansible-playbook` in this process. Raises `SystemExit`.

    `prepare` gets the inventory and the variable manager before the first play. `give_up` is raised if Ansible would
    ask for a password, or finds no hosts in the inventory.
    """
    from ansible import context
    from ansible.cli.playbook import PlaybookCLI
    from ansible.vars.hostvars import HostVars

    class Command(PlaybookCLI):
        @staticmethod
        def ask_passwords() -> Any:
            if any(context.CLIARGS[name] for name in ("ask_pass", "become_ask_pass", "ask_vault_pass")):
                raise give_up
            return PlaybookCLI.ask_passwords()

        def _play_prereqs(self) -> Any:
            try:
                loader, inventory, variables = super()._play_prereqs()
                self.get_host_list(inventory, context.CLIARGS["subset"])
            except Exception as error:
                raise give_up from error
            HostVars(inventory=inventory, variable_manager=variables, loader=loader)  # adds `hostvars`
            prepare(inventory, variables)
            return loader, inventory, variables

    Command.cli_executor(["ansible-playbook", *arguments])


# -- output ----------------------------------------------------------------------------------------


def redirected(display: Any, write: Callable[..., None]) -> Any:
    """Return a copy of a display that gives all its output to `write`, with the arguments of `Display.display`."""
    # The methods for warnings, errors and banners end in `display`, too.
    other = copy.copy(display)
    other.display = write
    return other


def is_warning(options: Mapping[str, Any]) -> bool:
    """Return whether the options of a call of `Display.display` are those of a warning."""
    return options.get("caplevel") == -2


def wrap_output(display: Any, write: Callable[..., None]) -> None:
    """Give all output of this process to `write`, which gets the former `display.display` and its arguments."""
    display.display = partial(write, display.display)
