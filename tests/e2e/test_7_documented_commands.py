"""Every command of docs/reference/playbooks.md works as it is written, alone and in check mode."""

import re
import shlex

import pytest

from tests.support.commands import documented
from tests.support.hosts import APP_HOSTS, DATA_HOSTS
from tests.support.playbook import playbook

# What people write in place of the capitals.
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


def arguments(command):
    """The command's words with real values; what is in square brackets is optional and included."""
    for name, value in VALUES.items():
        command = re.sub(rf"\b{name}\b", value, command)
    return [word.strip("[]") for word in shlex.split(command)]


COMMANDS: dict[str, set[str]] = {}
for documented_command, files in sorted(documented().items()):
    words = [word for word in arguments(documented_command) if word not in ("--check", "--diff")]
    COMMANDS.setdefault(shlex.join(words), set()).update(files)


@pytest.mark.full
@pytest.mark.parametrize("command", COMMANDS)
def test_documented_command(command, logs):
    name, *options = shlex.split(command)
    run = playbook(name, "--check", *options)
    (logs / "documented-command.log").write_text(run.output)
    refusal = next(
        (text for start, text in REFUSED.items() if command.startswith(f"tandem.platform.{start}")), None
    )
    where = f"ansible-playbook {command} --check, documented in {', '.join(sorted(COMMANDS[command]))}"
    if refusal is None:
        assert run.rc == 0, f"{where}\n{run.output[-3000:]}"
    else:
        assert run.rc != 0 and refusal in run.output, f"{where}\n{run.output[-3000:]}"
