"""`ansible-playbook` in this process, for playbooks that only read: each host gets one connection and one module call.

The inventory, the connections and the output are Ansible's own. Only the plays that validate the inventory and find the
hosts that do not answer are replaced: their two actions run here, without processes of their own.

Import this module when Ansible's settings are in the environment.
"""

# Ansible ships no type information.
# mypy: disable-error-code="misc"

from __future__ import annotations

import gc
from multiprocessing import get_context
from typing import Any

from ansible import context
from ansible.cli.playbook import PlaybookCLI
from ansible.errors import AnsibleError, ExitCode
from ansible.executor.task_executor import TaskExecutor
from ansible.playbook.play import Play
from ansible.playbook.play_context import PlayContext
from ansible.plugins import loader as plugins
from ansible.utils.display import Display
from ansible.vars.hostvars import HostVars

from tandem_cli.versions import COLLECTION, collection_folder

display = Display()
PROMPTS = ("ask_pass", "become_ask_pass", "ask_vault_pass")


class NeedsPlaybook(BaseException):
    """Only the whole playbook can do it, or show what is wrong. Ansible catches every `Exception`."""


class NoHostAnswers(AnsibleError):
    """As in the playbook."""

    _exit_code = ExitCode.HOST_FAILED


class Reader(PlaybookCLI):
    """Runs the plays in `playbooks/reads`, which use the results `platform` and `reach`."""

    @staticmethod
    def ask_passwords() -> Any:
        """Return the passwords in files. Raises `NeedsPlaybook` if Ansible would ask for one."""
        if any(context.CLIARGS[name] for name in PROMPTS):
            raise NeedsPlaybook
        return PlaybookCLI.ask_passwords()

    def _play_prereqs(self) -> Any:
        try:
            loader, inventory, variables = super()._play_prereqs()
            self.get_host_list(inventory, context.CLIARGS["subset"])
            prepare(loader, inventory, variables)
        except NoHostAnswers:
            raise
        except Exception as error:
            raise NeedsPlaybook from error
        gc.freeze()  # the processes for the hosts share this memory
        gc.enable()
        return loader, inventory, variables


def prepare(loader: Any, inventory: Any, variables: Any) -> None:
    """Do what validate.yml and plays/reach.yml do.

    Raises `NoHostAnswers`, and `NeedsPlaybook` if the inventory is invalid.
    """
    HostVars(inventory=inventory, variable_manager=variables, loader=loader)  # adds `hostvars`
    # At the same time, because each can take a second or two. `derive` runs here: filters need its modules, too.
    fork = get_context("fork")
    receiver, sender = fork.Pipe(duplex=False)
    process = fork.Process(target=lambda: sender.send(result("reach", loader, inventory, variables)))
    process.start()
    sender.close()
    platform = result("derive", loader, inventory, variables)
    reach = receiver.recv()
    process.join()
    if platform.get("failed"):
        raise NeedsPlaybook
    for notice in platform["notices"]:
        display.warning(notice)
    if reach.get("failed"):
        raise NoHostAnswers(reach["msg"])
    for host in inventory.get_hosts("platform"):
        variables.set_nonpersistent_facts(host.name, {"platform": platform, "reach": reach})
    inventory.add_group("unreachable")
    for name in reach["reasons"]:
        inventory.add_host(name, group="unreachable")
    if reach["reasons"]:
        away = ", ".join(f"{name} ({reason})" for name, reason in reach["reasons"].items())
        display.display(f"Excluded from this run: {away}")


def result(action: str, loader: Any, inventory: Any, variables: Any) -> Any:
    """Return the result of an action that connects to no host, for the group `platform`."""
    tasks: list[Any] = [{f"{COLLECTION}.{action}": {}}]
    play = Play.load(
        {"name": action, "hosts": "platform", "gather_facts": False, "tasks": tasks},
        variable_manager=variables,
        loader=loader,
    )
    ((task,),) = play.get_tasks()
    host = inventory.get_hosts("platform")[0]
    known = variables.get_vars(play=play, host=host, task=task)
    executor = TaskExecutor(host, task, known, PlayContext(play), loader, plugins, None, variables)
    return executor.run()


def read(playbook: str, arguments: list[str]) -> int:
    """Run the part of a playbook after the validation, and return the exit code. Raises `NeedsPlaybook`.

    `arguments` are those of ansible-playbook.
    """
    folder = collection_folder()
    if folder is None or not (folder / "playbooks" / "reads" / f"{playbook}.yml").exists():
        raise NeedsPlaybook("the collection is missing, or an earlier version")
    # Ansible finds those beside a playbook. The playbooks that only read are one folder deeper.
    plugins.callback_loader.add_directory(str(folder / "playbooks" / "callback_plugins"))
    try:
        Reader.cli_executor(["ansible-playbook", f"{COLLECTION}.reads.{playbook}", *arguments])
    except SystemExit as end:
        return int(end.code or 0)
    return 0
