# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keys of a service in a Compose file that the catalog does not have: what to write instead "
"(docs/how-to/compose.md)."""

from __future__ import annotations

PRIVILEGES = "remove it: a service has no privileges on its host"
PROTECTED = "remove it: each service has a user of its own, no capabilities and a read-only system"
LIMITS = "write limits, as in {memory: 256M, cpu: 50%, tasks: 64}"
NAMES = "remove it: the entry's name is that of the service"
CALLS = "remove it, and list the services that this one calls in calls"
BUILD = "write app, as in app: apps/web: the folder with the project; or, for a Dockerfile, write the context in image"

FIXES = {
    "cap_add": PRIVILEGES,
    "cap_drop": PROTECTED,
    "configs": "write files, as in {config.py: settings/config.py}, or volumes",
    "container_name": NAMES,
    "cpus": LIMITS,
    "deploy": f"write instances, the number on each host; for its resources, {LIMITS}",
    "devices": PRIVILEGES,
    "expose": "write port, as in port: 8000",
    "extra_hosts": "remove it: names are those of the platform's hosts and of DNS",
    "healthcheck": "write health, a path that returns 200, as in health: /health",
    "hostname": NAMES,
    "init": "remove it: systemd starts the processes, and ends them",
    "labels": "remove it; for a proxy, write routes and hostnames",
    "links": CALLS,
    "mem_limit": LIMITS,
    "network_mode": PRIVILEGES,
    "pids_limit": LIMITS,
    "platform": "remove it: releases fit the hosts",
    "ports": "write port, on which the program listens, as in port: 8000, and routes for users, as in routes: [/]",
    "privileged": PRIVILEGES,
    "profiles": "remove it; hosts selects a group of the inventory",
    "read_only": PROTECTED,
    "scale": "write instances, the number on each host",
    "security_opt": PROTECTED,
    "stdin_open": "remove it",
    "stop_grace_period": "remove it: running requests have 30 s, then the process another 30 s",
    "tmpfs": "remove it: each service has a private /tmp; for other folders, write writable",
    "tty": "remove it",
    "user": PROTECTED,
}
