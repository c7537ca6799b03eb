"""How the documented commands of playbooks run on a lab."""

from __future__ import annotations

import re
import shlex

from tests.support.hosts import APP_HOSTS, DATA_HOSTS

# What people write in place of the capitals, on the lab with the shop.
VALUES = {
    "SERVICE": "orders",
    "CONSUMER": "orders-events",
    "RELAY": "orders-relay",
    "TIMER": "digest",
    "HOST": APP_HOSTS[0],
    "NODE": DATA_HOSTS[0],
    "STANDBY": DATA_HOSTS[-1],
    "ID": "11111111-1111-4111-8111-111111111111",
}
# On a healthy platform these refuse to work, and say why.
REFUSED = {
    "replace_monitor": "the host of the failover monitor",
    "remove_host": "can only be replaced",
    "restore_latest": "has data of a database",
    "remove_component": "one that the catalog does not use",
    "restore_backups": "to a host with backups",
    "preview -e branch=feature/cart": "feature/cart: ",  # it needs a wildcard, and the name of a service
    "restore_volume": "Volumes with backups",
    "rollback -e service=orders": "orders: there is no earlier release",
    "postgres_promote": "No promotion: no standby is disabled",
    "dead_letters -e service=orders -e verb=show": f"There is no dead letter {VALUES['ID']}",
}


def arguments(command: str) -> list[str]:
    """Return the command's words with real values; what is in square brackets is optional and included."""
    for name, value in VALUES.items():
        command = re.sub(rf"\b{name}\b", value, command)
    return [word.strip("[]") for word in shlex.split(command)]
