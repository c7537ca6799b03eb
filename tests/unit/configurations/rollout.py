"""What playbooks/site.yml would place on each host: its tasks run on the controller, without a connection.

The plays, roles, variables and conditions are Ansible's own, so a change of a playbook or role needs no change here.
Actions that render files run as they are; what they send to a host is collected. Modules do not run: their results are
those below.
"""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest import mock

import ansible.plugins.loader as plugins
from ansible import context
from ansible._internal._templating._engine import TemplateEngine
from ansible._internal._templating._jinja_bits import (
    _TEMPLATE_OVERRIDE_FIELD_NAMES,
    AnsibleEnvironment,
    _TemplateCompileContext,
)
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.collections import ImmutableDict
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.helpers import load_list_of_blocks
from ansible.playbook.play_context import PlayContext
from ansible.playbook.role_include import IncludeRole
from ansible.plugins.action import ActionBase
from ansible.plugins.connection import ConnectionBase
from ansible.template import Templar
from ansible.utils.display import Display
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from tests.unit.configurations.secrets import issue_certificates, make_releases, provide

ROOT = Path(__file__).resolve().parents[3]

REPOSITORY_KEY = "ansible_collections.tandem.platform.plugins.lookup.repository_key"
INCLUDES = ("ansible.builtin.include_role", "ansible.builtin.include_tasks")
# Results of modules that decide what is placed later.
RESULTS = {
    "host_state": {"last_deployments": {}},
    "secret_copy": {"seen": {}, "new": True, "deployed": {}},
    "reviewed": {"record": {"number": 1}},
    "secret_store": {"fetched": False},
    "previews_seen": {"records": []},
    "victorialogs_program": {"source": "package"},
    "rabbitmq_started": {"member": True},
    "service_found": {"restarts": []},
    "release_history": {"releases": {}},
    "__grafana_missing": {"missing": []},
    "__buckets_tested": {"rc": 0},
    "__promtail_newer": {"rc": 1},
    "__postgres_limits": {"created": True, "max_connections": 100, "problem": ""},
    "reach": {"excluded": [], "first": "", "ssh_extra_args": {}},
    "sections": {"settled": [], "outdated": {}, "messages": {}},
    "postgres_settled": {"pending_restart": []},
    "__redis_found": {"paths": []},
    "__journal_upload_found": {"paths": []},
}
FACTS = {"distribution": "Debian", "distribution_major_version": "13", "virtualization_tech_guest": []}


@dataclass
class Placed:
    """What one task sends to a host, by the name of the module: files, firewall, accounts or units."""

    host: str
    task: str
    kind: str
    payload: Any


@dataclass
class Rollout:
    """The result of a run: everything that is placed, in its order, and the tasks that failed."""

    placed: list[Placed] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    refused: str = ""


def compile_once():
    """Have Jinja compile each template once: Ansible makes an environment for each task, which would do it again."""
    compiled, plain = {}, AnsibleEnvironment.compile

    def compile_template(environment, source, *arguments, **options):
        if not isinstance(source, str):
            return plain(environment, source, *arguments, **options)
        context = _TemplateCompileContext.current(optional=True)
        settings = tuple(getattr(environment, name) for name in _TEMPLATE_OVERRIDE_FIELD_NAMES)
        generator = environment.code_generator_class
        key = (
            str(source),
            arguments,
            *options.items(),
            context and context.escape_backslashes,
            settings,
            generator,
        )
        if key not in compiled:
            compiled[key] = plain(environment, source, *arguments, **options)
        return compiled[key]

    AnsibleEnvironment.compile = compile_template


def validate_arguments():
    """Have all roles validate their arguments: the playbooks leave it to this test."""
    plain = IncludeRole.get_block_list

    def get_block_list(role, *arguments, **options):
        role.rolespec_validate = True
        return plain(role, *arguments, **options)

    IncludeRole.get_block_list = get_block_list


class Nowhere(ConnectionBase):
    """Connects to no host and runs no command, here neither; collects what modules would get."""

    transport = "nowhere"
    has_pipelining = True

    def __init__(self, collect):
        super().__init__(PlayContext())
        self.collect = collect
        self._shell = plugins.get_shell_plugin("sh")

    def refuse(self, *_, **__):
        raise AssertionError("this action needs a host; rollout.py has to know its result")

    _connect = exec_command = put_file = fetch_file = close = refuse


def execute_module(action, module_name=None, module_args=None, **_):
    """Replace the execution of modules by all actions, also by those that other actions call."""
    return action._connection.collect(module_name, module_args)


def tasks_in(blocks):
    """Return the tasks of blocks, also of blocks in blocks."""
    return [
        task for block in blocks for task in (tasks_in(block.block) if isinstance(block, Block) else [block])
    ]


class Controller:
    """The playbook, read once for any number of inventories."""

    def __init__(self, secrets):
        context.CLIARGS = ImmutableDict(tags=["all"], skip_tags=[], check=False, diff=False, verbosity=0)
        compile_once()
        validate_arguments()
        self.secrets = secrets
        self.loader = DataLoader()
        self.loader.set_basedir(str(ROOT / "playbooks"))
        variables = VariableManager(self.loader, InventoryManager(self.loader, ["localhost,"]))
        self.playbook = Playbook.load(str(ROOT / "playbooks/site.yml"), variables, self.loader)
        self.plays = [(play, tasks_in(play.compile())) for play in self.playbook.get_plays()]
        self.included = {}

    def roll_out(self, inventory):
        """Deploy to the hosts of an inventory (a path)."""
        warnings = []
        with (
            mock.patch.object(ActionBase, "_execute_module", execute_module),
            mock.patch.object(Display, "warning", lambda _, text, *__, **___: warnings.append(text)),
            mock.patch(f"{REPOSITORY_KEY}.fetch", return_value=("a key that is not downloaded\n", "")),
        ):
            rollout = Run(self, inventory).result()
        rollout.problems += [text for text in warnings if "because a value is null" in text]
        return rollout


class Run:
    """One run of the playbook."""

    def __init__(self, controller, inventory):
        self.controller, self.loader = controller, controller.loader
        self.inventory = InventoryManager(self.loader, [str(inventory)])
        self.variables = VariableManager(self.loader, self.inventory)
        self.variables._hostvars = HostVars(self.inventory, self.variables, self.loader)
        self.rollout = Rollout()

    def result(self):
        for host in self.inventory.get_hosts():
            self.variables.set_host_facts(host.name, dict(FACTS))  # it is updated later
        for play, tasks in self.controller.plays:
            hosts = self.inventory.get_hosts(play.hosts.partition(":!settled_{{")[0])
            if hosts:
                self.run(tasks, play, hosts, [host.name for host in hosts])
            if self.rollout.refused:
                break
        return self.rollout

    def run(self, tasks, play, hosts, names):
        """Run tasks on hosts; `names` are all hosts of the play."""
        for task in tasks:
            if task.args.get("_raw_params") in ("end_play", "end_host"):
                hosts = [host for host in hosts if not self.holds(task, play, host, names)]
                continue
            handler = getattr(self, "on_" + task.action.rpartition(".")[2], None)
            if handler is None and task.action not in INCLUDES:
                self.register(task, hosts, RESULTS.get(task.register, {"changed": False}))
                continue
            included = defaultdict(list)
            for host in hosts[:1] if task.run_once else hosts:
                variables = self.variables.get_vars(play, host, task, _hosts=names, _hosts_all=names)
                engine = TemplateEngine(self.loader, variables)
                try:
                    if not all(engine.evaluate_conditional(condition) for condition in task.when):
                        continue
                    if task.action in INCLUDES:
                        included[engine.template(task.args.get("_raw_params", ""))].append(host)
                        continue
                    ready = task.copy()
                    ready.post_validate(engine)
                    result = handler(ready, host, variables, engine)
                except AnsibleError as error:
                    self.rollout.problems.append(f"{host.name}: {task}: {error}")
                    result = {"changed": False}
                self.register(task, hosts if task.run_once else [host], result)
                if self.rollout.refused:
                    return
            for name, some in included.items():
                self.run(self.include(task, name, play), play, some, names)

    def holds(self, task, play, host, names):
        variables = self.variables.get_vars(play, host, task, _hosts=names, _hosts_all=names)
        return all(TemplateEngine(self.loader, variables).evaluate_conditional(one) for one in task.when)

    def register(self, task, hosts, result):
        if task.register:
            for host in hosts:
                self.variables.set_nonpersistent_facts(host.name, {task.register: result})

    def include(self, task, name, play):
        """Return the tasks of a role or file; `name` is the file."""
        known = self.controller.included
        if (task._uuid, name) not in known:
            if not name:
                blocks, _ = task.copy().get_block_list(play, self.variables, self.loader)
            else:
                file = Path(task.get_path().rpartition(":")[0]).parent / name
                parent = task.copy(exclude_parent=True)
                parent._parent = task._parent
                blocks = load_list_of_blocks(
                    self.loader.load_from_file(str(file), trusted_as_template=True),
                    play,
                    parent_block=parent.build_parent_block(),
                    role=task._role,
                    variable_manager=self.variables,
                    loader=self.loader,
                )
            known[task._uuid, name] = tasks_in(blocks)
        return known[task._uuid, name]

    def action(self, task, host, variables, engine):
        """Run an action plugin."""

        def collect(_, arguments):
            self.rollout.placed.append(
                Placed(host.name, str(task), "files", json.loads(arguments["rendered"]))
            )
            return {"changed": False, "changed_paths": []}

        action = plugins.action_loader.get(
            task.action,
            task=task,
            connection=Nowhere(collect),
            play_context=PlayContext(),
            loader=self.loader,
            templar=Templar._from_template_engine(engine),
            shared_loader_obj=plugins,
        )
        return action.run(task_vars=variables)

    def on_derive(self, task, host, variables, engine):
        result = self.action(task, host, variables, engine)
        if result.get("failed"):
            self.rollout.refused = result["msg"]
            return result
        for name, view in result["views"].items():
            address = result["hosts"][name]["address"]
            interface = {"device": "eth0", "ipv4": {"address": address}}
            self.variables.set_host_facts(name, {**FACTS, "interfaces": ["eth0"], "eth0": interface})
            issue_certificates(self.controller.secrets, name, view["certificates"])
        provide(self.controller.secrets, result["secrets"])
        # As validate.yml does, for platforms without a host that only votes.
        monitor = result["postgres"]["monitor"]["host"]
        self.inventory._inventory.add_child(self.inventory.add_group("witness"), monitor)
        return result

    def on_build_releases(self, task, host, variables, engine):
        return make_releases(self.controller.secrets, variables["platform"])

    def on_try_repository(self, task, host, variables, engine):
        return {"usable": True, "unavailable": {}}

    def on_group_by(self, task, host, variables, engine):
        group = self.inventory.add_group(task.args["key"])
        self.inventory._inventory.add_child(group, host.name)
        return {"changed": False}

    def on_assert(self, task, host, variables, engine):
        that = task.args["that"]
        for condition in that if isinstance(that, list) else [that]:
            if not engine.evaluate_conditional(condition):
                self.rollout.problems.append(f"{host.name}: {task}: {condition}: {task.args.get('fail_msg')}")
        return {"changed": False}

    def on_set_fact(self, task, host, variables, engine):
        for name in variables["ansible_play_hosts"] if task.run_once else [host.name]:
            self.variables.set_nonpersistent_facts(name, dict(task.args))
        return {"changed": False}

    def on_validate_argument_spec(self, task, host, variables, engine):
        result = self.action(task, host, variables, engine)
        if result.get("failed"):
            self.rollout.problems.append(f"{host.name}: {task}: {result['msg']}")
        return result

    def on_firewall(self, task, host, variables, engine):
        if rules := task.args.get("rules"):
            self.rollout.placed.append(Placed(host.name, str(task), "firewall", rules))
        return {"changed": False, "unconfirmed": False}

    def on_accounts(self, task, host, variables, engine):
        self.rollout.placed.append(Placed(host.name, str(task), "accounts", dict(task.args)))
        return {"changed": False}

    def on_units(self, task, host, variables, engine):
        self.rollout.placed.append(Placed(host.name, str(task), "units", task.args.get("units", [])))
        return {"changed": False}

    def on_files(self, task, host, variables, engine):
        return self.action(task, host, variables, engine)

    on_service_revisions = on_files
