"""`ansible-playbook` with this command's collection: `python -m tandem_cli.runner.playbook ARGUMENTS`."""

from __future__ import annotations

import gc
import os
import sys

from tandem_cli.runner import collection

# Most objects stay until the end. With Python's default, the search for others takes a sixth of the time.
OBJECTS_BETWEEN_COLLECTIONS = 100_000


def main() -> None:
    """Run the playbook. Raises `SystemExit`."""
    gc.set_threshold(OBJECTS_BETWEEN_COLLECTIONS)
    if variables := collection.environment():  # Ansible has read its settings already
        command = [sys.executable, "-P", "-m", "ansible", "playbook", *sys.argv[1:]]
        os.execve(sys.executable, command, os.environ | variables)  # noqa: S606  # it has to keep its process id
    from ansible.cli.playbook import main as run

    run(["ansible-playbook", *sys.argv[1:]])


if __name__ == "__main__":
    main()
