"""Commands are killed at random tasks. They complete when they run again, and no acknowledged write is lost.

A round with an odd seed stays on one host. One with an even seed also grows to three, and takes twice as long.
"""

import random

import pytest

from tests.support import notes_platform
from tests.support.hosts import of
from tests.support.interruption import kill_at_task
from tests.support.notes_load import NotesLoad
from tests.support.notes_platform import NAME

pytestmark = pytest.mark.lab("bare")

HOSTS = of("edge", "app", "data", "witness")
KILLS = 2
KEYS = ("ca/ca.key", "pgbackrest/cipher_pass")


def survive(user, chance, log, tasks, *words):
    """Kill a command among its first `tasks` tasks, some times; then let it complete."""
    environment = {**user.environment, "ANSIBLE_LOG_PATH": str(log)}
    killed = []
    while len(killed) < KILLS:
        task = kill_at_task(
            ["tandem", *words], log, chance.randint(1, tasks), cwd=user.folder, env=environment
        )
        if task is None:
            break
        killed.append(task)
        print(f"tandem {' '.join(words)}: killed at {task}", flush=True)
    assert killed, f"tandem {' '.join(words)} has fewer tasks than {tasks}"
    user.tandem(*words)


def test_killed_commands_complete(lab, logs, tmp_path_factory, seed):
    chance, log, grows = random.Random(seed), logs / f"{seed}.log", seed % 2 == 0
    with notes_platform.created(lab, tmp_path_factory.mktemp("k"), HOSTS) as user:
        survive(user, chance, log, 200, "deploy")
        with NotesLoad(lab, NAME, user.hosts[:1], pause=0.5) as load:
            notes_platform.change(user, lambda services: services["notes"].update(environment={"RELEASE": 2}))
            survive(user, chance, log, 70, "deploy")
            if grows:
                survive(user, chance, log, 200, "grow", f"--hosts={' '.join(user.hosts[1:])}")
            load.wait_for(2)
        assert load.lost_or_doubled() == []
        edges = user.hosts[: 2 if grows else 1]
        moment = notes_platform.moment(lab, HOSTS[0])
        stored, before = notes_platform.notes(lab, edges[-1]), user.secrets()

        with NotesLoad(lab, NAME, edges, pause=0.5) as load:
            survive(user, chance, log, 400, "secrets", "rotate", "--all")
            load.wait_for(2)
        assert load.lost_or_doubled() == []
        after = user.secrets()
        assert [name for name in KEYS if after[name] == before[name]] == []
        assert [name for name in after if name.endswith((".next", ".previous"))] == []

        # The backups from before the rotation open.
        survive(user, chance, log, 50, "restore", f"--to={moment}", "--yes")
        assert notes_platform.notes(lab, edges[-1]) == stored
        assert not user.tandem("deploy").hosts_changed
