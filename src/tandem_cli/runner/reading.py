"""`ansible-playbook` in this process, for playbooks that only read: each host gets one connection and one module call.

The inventory, the connections and the output are Ansible's own. Only the plays that validate the inventory and find the
hosts that do not answer are replaced: their two actions run here, without processes of their own.

Import this module when Ansible's settings are in the environment.
"""

# Ansible ships no type information.
# mypy: disable-error-code="misc"

from __future__ import annotations

import gc
from contextlib import suppress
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
    """Do what validate.yml and plays/reach.yml do, and begin to connect meanwhile.

    Raises `NoHostAnswers`, and `NeedsPlaybook` if the inventory is invalid.
    """

    def result(action: str, host: str, **keywords: Any) -> Any:
        play = {
            "name": action,
            "hosts": "platform",
            "tasks": [{f"{collection.NAME}.{action}": {}, **keywords}],
        }
        return internals.run_task(play, host, variables)

    def connect() -> None:
        sender.send(reach := result("reach", hosts[0]))
        if reach.get("failed"):
            return
        add_probes(variables, reach)
        for host in set(hosts) - set(reach["reasons"]):
            with suppress(Exception):  # the host's first task shows what is wrong
                result("open_channel", host, become=True)

    # At the same time, because each can take a second or two. `derive` runs here: filters need its modules, too.
    hosts, fork = [host.name for host in inventory.get_hosts("platform")], get_context("fork")
    receiver, sender = fork.Pipe(duplex=False)
    process = fork.Process(target=connect)
    process.start()
    sender.close()
    platform = result("derive", hosts[0])
    reach = receiver.recv()
    process.join()
    if platform.get("failed"):
        raise NeedsPlaybook
    notices += platform["notices"]
    if reach.get("failed"):
        raise NoHostAnswers(reach["msg"])
    for name in hosts:
        variables.set_nonpersistent_facts(name, {"platform": platform, "reach": reach})
    add_probes(variables, reach)
    inventory.add_group("unreachable")
    for name in reach["reasons"]:
        inventory.add_host(name, group="unreachable")
    if reach["reasons"]:
        away = ", ".join(f"{name} ({reason})" for name, reason in reach["reasons"].items())
        wants_json = variables.extra_vars.get("output_format") == "json"
        display.display(f"Excluded from this run: {away}", stderr=wants_json)


def add_probes(variables: Any, reach: dict[str, Any]) -> None:
    """Give the hosts the options of SSH that the action `reach` has found."""
    for name, words in reach["ssh_extra_args"].items():
        variables.set_nonpersistent_facts(name, {"ansible_ssh_extra_args": words})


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
