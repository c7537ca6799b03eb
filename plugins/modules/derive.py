#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: derive
short_description: Validate the inventory and derive what every host needs
description:
  - Reads the C(platform_*) variables, C(services), C(services_override), the groups and the hosts' addresses.
    Fails with the list of all problems, each with its key, value and fix, or returns the variables
    for the roles.
  - Runs on the controller only. It needs no facts and connects to no host.
  - Every key is described in C(docs/reference/inventory.md) and C(docs/reference/catalog.md).
options:
  previews:
    description: What the hosts record of previews, from M(tandem.platform.previews). They are added to the catalog.
    type: list
    elements: dict
    default: []
  preview_apps:
    description: By name, the folders with the code of previews that this run deploys.
    type: dict
    default: {}
notes:
  - Needs pydantic 2 where ansible-playbook runs.
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Validate the inventory and derive what every host needs
  hosts: platform
  gather_facts: false
  tasks:
    - name: Derive
      tandem.platform.derive:
      run_once: true
      register: platform
"""

RETURN = r"""
hosts:
  description: Site, addresses, full name and classes by host.
  type: dict
  returned: success
views:
  description: >-
    By host, the inputs of its roles: C(etc_hosts), C(certificates), C(services), C(haproxy) and C(nginx).
  type: dict
  returned: success
postgres:
  description: Monitor, nodes, networks, databases and settings.
  type: dict
  returned: success
rabbitmq:
  description: Nodes, exchanges, queues, bindings and users of the catalog's events.
  type: dict
  returned: success
valkey:
  description: Where Valkey runs, one instance per site, and the services that may use it.
  type: dict
  returned: success
timeouts:
  description: The chosen profile, its promise and its values.
  type: dict
  returned: success
services:
  description: The merged catalog with its defaults, parts and derived relays.
  type: dict
  returned: success
catalog_services:
  description: Names of the services without previews.
  type: list
  elements: str
  returned: success
previews:
  description: The previews in C(active), each with C(name), C(branch), C(url), C(expires) and C(entries).
  type: dict
  returned: success, null without C(platform_previews)
apps:
  description: What the controller builds for each service; parts run their parent's.
  type: list
  elements: dict
  returned: success
smoke_requests:
  description: Requests that the edges must answer, each with C(host), C(address), C(name) and C(path).
  type: list
  elements: dict
  returned: success
notices:
  description: Notices for the user, one sentence each; Ansible also prints them as warnings.
  type: list
  elements: str
  returned: success
"""
