#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Load nftables rules that are rolled back unless they are confirmed."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host import firewall

DOCUMENTATION = r"""
module: firewall
short_description: Load nftables rules that are rolled back unless they are confirmed
description:
  - C(loaded) checks the rules, loads them in one transaction, and starts a timer that restores the previous ones after
    30 seconds. Use C(confirmed) over a new SSH connection before that.
  - The first load takes 15 seconds longer, because open connections have to be tracked before others are dropped.
  - Only the table C(inet tandem) is changed.
  - In verdict maps, names of services' users (C("svc-web" : jump web)) are replaced by their numbers.
options:
  rules:
    description: The table, as nft reads it. Required for C(loaded).
    type: str
  former:
    description:
      - Whether services may also connect to what the present rules allow them, because they still run their former
        release.
    type: bool
    default: false
  state:
    description: C(absent) removes the table, so that all connections are accepted.
    type: str
    choices: [loaded, confirmed, absent]
    default: loaded
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Load the firewall rules
  tandem.platform.firewall:
    rules: "{{ lookup('ansible.builtin.template', 'firewall.nft.j2') }}"
"""

RETURN = r"""
unconfirmed:
  description: Whether the previous rules come back unless the new ones are confirmed.
  type: bool
  returned: always
former:
  description: Whether the rules allow more than C(rules), because of the option C(former).
  type: bool
  returned: always
"""


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "rules": {"type": "str"},
            "former": {"type": "bool", "default": False},
            "state": {"type": "str", "choices": ["loaded", "confirmed", "absent"], "default": "loaded"},
        },
        required_if=[("state", "loaded", ["rules"])],
        supports_check_mode=True,
    )
    state = module.params["state"]
    wanted = firewall.with_resolvers(firewall.numbered(module.params["rules"] or ""))
    unconfirmed, rules = False, wanted
    try:
        if module.params["former"]:
            rules = firewall.with_former(wanted)
        if state == "loaded":
            changed = unconfirmed = not firewall.is_confirmed(rules)
            if changed and not module.check_mode:
                firewall.load(rules)
        elif state == "absent":
            changed = firewall.current() is not None or firewall.RULES.exists()
            if changed and not module.check_mode:
                firewall.remove()
        else:
            changed = True
            if not module.check_mode:
                firewall.confirm()
    except (firewall.FirewallError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=changed, unconfirmed=unconfirmed and not module.check_mode, former=rules != wanted
    )


if __name__ == "__main__":
    main()
