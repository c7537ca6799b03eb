#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Start, drain, restart, stop and reload instances of services."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import history, host, verbs
from ansible_collections.tandem.platform.plugins.module_utils.services.haproxy import Haproxy, HaproxyError
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import Systemd, SystemdError
from ansible_collections.tandem.platform.plugins.module_utils.services.managers import Managers
from ansible_collections.tandem.platform.plugins.module_utils.services.plan import Expected
from ansible_collections.tandem.platform.plugins.module_utils.services.roll import Roller, RollError, Times

DOCUMENTATION = r"""
module: instances
short_description: Start, drain, restart, stop and reload instances of services
description:
  - An instance is out of date if its process runs another revision (release, environment, secrets
    and unit) than the deployed one; files on disk are not compared.
  - Before an instance is restarted, the host's load balancer drains it.
    While the last usable instance of a service on a host restarts, a spare instance with the number 0 gets the
    requests, if the load balancer has a server for it. Otherwise, edges and other hosts send the service's
    requests to other hosts. On hosts without a load balancer, instances are restarted directly.
  - systemd or a separate supervisord runs the instances of a service. After a change of the manager,
    instances move in the
    same way as to a new revision.
  - If an instance is not healthy with a new revision, it is restarted with its previous one, and the task
    fails; all others continue to run their revision, also after a reboot.
options:
  state:
    description:
      - C(present) does everything that affects no requests, and may run on all hosts in parallel. It
        installs units, starts
        missing instances, stops surplus ones, and returns the outdated ones.
      - C(current) restarts outdated instances, one release after another. The parts of a release restart at the same
        time, the instances of each part one after another. See O(step).
      - C(replaced) does what C(present) and C(current) do, but restarts all services at the same time. For a quick
        return to an earlier release.
      - C(canary) restarts only the first outdated instance of each service.
      - C(restarted) and C(reloaded) apply to every running instance, C(started) and C(stopped) to all.
      - For a reboot of the host, C(drained) lets edges and other hosts send the requests of all services to other
        hosts, and C(ready) waits until all started instances are healthy, and ends that.
    type: str
    choices: [present, current, replaced, canary, started, stopped, restarted, reloaded, drained, ready]
    required: true
  services:
    description:
      - For C(present), C(current), C(replaced) and C(canary), the expected services, as C(revisions) of the result of
        M(tandem.platform.service_revisions), in start order.
    type: list
    elements: dict
    default: []
  names:
    description: For the other states, the names of the deployed services. C(drained) and C(ready) apply to all.
    type: list
    elements: str
    default: []
  alone:
    description: Services that run only on this host, so that their requests can't go to another host.
    type: list
    elements: str
    default: []
  step:
    description:
      - For C(current). With C(all), run it on one host at a time.
      - C(together) may run on all hosts at once. It leaves out and returns the restarts during which other hosts would
        have to take the requests. C(rest) then does these, on one host at a time.
    type: str
    choices: [all, together, rest]
    default: all
  changed_logs:
    description: Services whose limits of logs have changed.
    type: list
    elements: str
    default: []
  deployment:
    description:
      - With C(present) and C(replaced), who deploys what, C(deployment) of the result of
        M(tandem.platform.build_releases). It is recorded on the host for each service with another release than before.
    type: dict
    default: {}
  start_seconds:
    description: Timeout until an instance is healthy.
    type: float
    default: 120
  drain_seconds:
    description: Timeout for running requests, after which the instance is stopped.
    type: float
    default: 30
  notice_seconds:
    description: Time until the health checks of all callers have detected that a service is drained on this host.
    type: float
    default: 5
  back_seconds:
    description: Time until they have detected that it is available again.
    type: float
    default: 4
  haproxy_socket:
    description: HAProxy's runtime socket.
    type: path
    default: /run/haproxy/admin.sock
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Install units and start what is missing
  tandem.platform.instances:
    state: present
    services: "{{ placed.revisions }}"
  register: found

- name: Restart the instances of users, one after another
  tandem.platform.instances:
    state: restarted
    names: [users]
"""

RETURN = r"""
actions:
  description: What was done, or would be in check mode.
  type: list
  elements: str
  returned: always
  sample: ["restart users@1"]
restarts:
  description: Instances that are out of date, with state C(present).
  type: list
  elements: str
  returned: always
earlier:
  description: C(name), C(instance), C(revision), C(manager) and C(release) of the restarted instances before.
  type: list
  elements: dict
  returned: with state C(canary)
"""

ARGUMENTS: dict[str, Any] = {
    "state": {
        "type": "str",
        "required": True,
        "choices": [*verbs.VERBS],
    },
    "services": {"type": "list", "elements": "dict", "default": []},
    "names": {"type": "list", "elements": "str", "default": []},
    "alone": {"type": "list", "elements": "str", "default": []},
    "step": {"type": "str", "choices": ["all", "together", "rest"], "default": "all"},
    "changed_logs": {"type": "list", "elements": "str", "default": []},
    "deployment": {"type": "dict", "default": {}},
    "start_seconds": {"type": "float", "default": 120},
    "drain_seconds": {"type": "float", "default": 30},
    "notice_seconds": {"type": "float", "default": 5},
    "back_seconds": {"type": "float", "default": 4},
    "haproxy_socket": {"type": "path", "default": "/run/haproxy/admin.sock"},
}


def roller(parameters: dict[str, Any], check_mode: bool) -> Roller:
    """Return what acts on this host."""
    times = Times(
        start=parameters["start_seconds"],
        drain=parameters["drain_seconds"],
        notice=parameters["notice_seconds"],
        back=parameters["back_seconds"],
    )
    # A run that is only predicted has not started it.
    haproxy = Haproxy(Path(parameters["haproxy_socket"]), may_be_stopped=check_mode)
    return Roller(
        Managers(Systemd()), haproxy, times, alone=frozenset(parameters["alone"]), step=parameters["step"]
    )


def run(acting: Roller, parameters: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Apply the state and return the result."""
    services = [Expected.read(values) for values in parameters["services"]]
    if parameters["state"] not in ("present", "current", "replaced", "canary"):
        all_of_them = parameters["state"] in ("drained", "ready")
        names = host.deployed() if all_of_them else parameters["names"]
        services = [Expected.read(host.manifest(name)) for name in names]
    verb = verbs.VERBS[parameters["state"]]
    if check_mode:
        return verb(acting, services, True)
    with host.exclusive():
        if parameters["deployment"]:
            history.record_all(parameters["services"], parameters["deployment"])
        try:
            result = verb(acting, services, False)
        except RollError as error:
            # A part runs the release of its service.
            failed = [item for item in parameters["services"] if item["name"] in error.services]
            for owner in {item.get("release_of") or item["name"] for item in failed}:
                history.mark_failed(owner)
            raise
        for name in parameters["changed_logs"]:
            acting.managers.systemd.call("try-restart", "--", f"systemd-journald@{name}.service")
    return result


def main() -> None:
    """Run the requested action and report the result."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    acting = roller(module.params, module.check_mode)
    try:
        result = run(acting, module.params, module.check_mode)
    except (RollError, SystemdError, HaproxyError, host.HostError) as error:
        module.fail_json(msg=str(error))
    for warning in acting.without_spare.values():
        module.warn(warning)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
