"""`ansible-playbook` in this process, for playbooks that only read: each host gets one connection and one module call.

The inventory, the connections and the output are Ansible's own. Only the plays that validate the inventory and find the
hosts that do not answer are replaced: their two actions run here, without processes of their own.

Import this module when Ansible's settings are in the environment.
"""

# Ansible ships no type information.
# mypy: disable-error-code="misc"

from __future__ import annotations

import gc
from functools import partial
from importlib.machinery import SourceFileLoader
from multiprocessing import get_context
from types import ModuleType
from typing import Any

from ansible.errors import AnsibleError, ExitCode
from ansible.plugins.loader import callback_loader
from ansible.utils.display import Display

from tandem_cli.runner import collection

display = Display()
INTERNALS = "plugins/plugin_utils/controller/ansible_internals.py"


class NeedsPlaybook(BaseException):
    """Only the whole playbook can do it, or show what is wrong. Ansible catches every `Exception`."""


class NoHostAnswers(AnsibleError):
    """As in the playbook."""

    _exit_code = ExitCode.HOST_FAILED


def prepare(internals: ModuleType, notices: list[str], inventory: Any, variables: Any) -> None:
    """Give the plays in `playbooks/reads` the results `platform` and `reach`, and add to `notices`.

    Raises `NoHostAnswers`, and `NeedsPlaybook` if anything else is wrong.
    """
    try:
        validate(internals, notices, inventory, variables)
    except NoHostAnswers:
        raise
    except Exception as error:
        raise NeedsPlaybook from error
    gc.freeze()  # the processes for the hosts share this memory
    gc.enable()


def validate(internals: ModuleType, notices: list[str], inventory: Any, variables: Any) -> None:
    """Do what validate.yml and plays/reach.yml do.

    Raises `NoHostAnswers`, and `NeedsPlaybook` if the inventory is invalid.
    """

    def result(action: str) -> Any:
        play = {"name": action, "hosts": "platform", "tasks": [{f"{collection.NAME}.{action}": {}}]}
        return internals.run_task(play, inventory.get_hosts("platform")[0].name, variables)

    # At the same time, because each can take a second or two. `derive` runs here: filters need its modules, too.
    fork = get_context("fork")
    receiver, sender = fork.Pipe(duplex=False)
    process = fork.Process(target=lambda: sender.send(result("reach")))
    process.start()
    sender.close()
    platform = result("derive")
    reach = receiver.recv()
    process.join()
    if platform.get("failed"):
        raise NeedsPlaybook
    notices += platform["notices"]
    if reach.get("failed"):
        raise NoHostAnswers(reach["msg"])
    for host in inventory.get_hosts("platform"):
        variables.set_nonpersistent_facts(host.name, {"platform": platform, "reach": reach})
    for name, words in reach["ssh_extra_args"].items():
        variables.set_nonpersistent_facts(name, {"ansible_ssh_extra_args": words})
    inventory.add_group("unreachable")
    for name in reach["reasons"]:
        inventory.add_host(name, group="unreachable")
    if reach["reasons"]:
        away = ", ".join(f"{name} ({reason})" for name, reason in reach["reasons"].items())
        wants_json = variables.extra_vars.get("output_format") == "json"
        display.display(f"Excluded from this run: {away}", stderr=wants_json)


def read(playbook: str, arguments: list[str]) -> int:
    """Run the part of a playbook after the validation, and return the exit code. Raises `NeedsPlaybook`.

    `arguments` are those of ansible-playbook.
    """
    if collection.environment():
        raise NeedsPlaybook("Ansible would find another copy of the collection")
    path = collection.FOLDER / INTERNALS
    # Not imported by its name: Ansible installs its own loader for collections when it starts.
    internals = ModuleType(path.stem)
    try:
        SourceFileLoader(path.stem, str(path)).exec_module(internals)
    except AnsibleError as error:
        raise NeedsPlaybook from error
    internals.use_bytecode()
    # Ansible finds those beside a playbook. The playbooks that only read are one folder deeper.
    callback_loader.add_directory(str(collection.FOLDER / "playbooks" / "callback_plugins"))
    words = [f"{collection.NAME}.reads.{playbook}", *arguments]
    notices: list[str] = []
    code = 0
    try:
        internals.run_playbook(words, partial(prepare, internals, notices), NeedsPlaybook)
    except SystemExit as end:
        code = int(end.code or 0)
    for notice in notices:
        display.warning(notice)
    return code
