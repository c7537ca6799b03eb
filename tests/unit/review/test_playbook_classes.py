"""Every playbook enters the hosts through plays/enter.yml, with the class that fits what it does."""

import re
from pathlib import Path

import jinja2
import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
FOLDER = ROOT / "playbooks"
# A playbook and the variables with which it runs. `local` connects to no host; plays/enter.yml describes the others.
CLASSES = {
    "local": "add_secrets, api_clients, config, pull, restore_secrets, secrets, validate",
    "read": "backups, console, doctor, previews, restore_database, restore_plan, restore_volume, status, unlock, "
    "service verb=ps, service verb=releases, service verb=logs",
    "operate": "cache_purge, database, dead_letters verb=requeue, maintenance, postgres_promote, postgres_switchover, "
    "rabbitmq_restart, redis, redis verb=delete, run, secrets step=join, service verb=stop, service action=restart",
    "lock": "redis verb=promote confirm=a, secrets step=set, updates",
    "change": "copy, dead_letters verb=drop, deploy, grow, import_volume, preview, rebuild_standby, "
    "redis verb=delete confirm=a, redis verb=import confirm=a, redis verb=restore confirm=a, remove_component, "
    "remove_host, replace_monitor, restore, restore_backups, restore_latest, restore_volume confirm=a, rollback, "
    "rotate, rotate_signing_key, service verb=down, service action=down, site",
}
RUNS = [(run, name) for name, runs in CLASSES.items() for run in runs.split(", ")]
DELETING = ("copy", "redis", "remove_component", "remove_host", "restore", "restore_plan", "restore_volume")
ON_THE_CONTROLLER = {
    *(
        "assert",
        "debug",
        "add_host",
        "derive",
        "image_lock",
        "secret_restore",
        "secret_rotation",
        "service_secret",
    ),
}


def steps(file):
    """Yield the imports (with their file) and the plays (with None) of a playbook, also those that it imports."""
    for step in yaml.safe_load(file.read_text()):
        imported = (file.parent / step["import_playbook"]).resolve() if "import_playbook" in step else None
        yield imported, step
        if imported:
            yield from steps(imported)


def actions(tasks, folder=FOLDER):
    for task in tasks:
        name = next(key for key in task if "." in key or key == "block").rpartition(".")[2]
        if name == "import_tasks":
            yield from actions(yaml.safe_load((folder / task["ansible.builtin.import_tasks"]).read_text()))
        elif name == "block":
            yield from actions([*task["block"], *task.get("rescue", ()), *task.get("always", ())])
        else:
            yield name


def imports(playbook):
    return {file for file, _ in steps(FOLDER / f"{playbook}.yml") if file}


def class_of(playbook, variables):
    for file, step in steps(FOLDER / f"{playbook}.yml"):
        if file == FOLDER / "plays/enter.yml":
            return jinja2.Template(step["vars"]["tandem_access"]).render(variables)
        if file is None:
            assert set(actions(step["tasks"])) <= ON_THE_CONTROLLER, (
                f"{step['name']} is before plays/enter.yml"
            )
    return "local"


def test_every_playbook_has_a_class():
    assert {path.stem for path in FOLDER.glob("*.yml")} == {run.split()[0] for run, _ in RUNS}


@pytest.mark.parametrize(("run", "wanted"), RUNS)
def test_it_enters_the_hosts_with_its_class(run, wanted):
    playbook, *variables = run.split()
    assert class_of(playbook, dict(word.split("=") for word in variables)) == wanted


def test_what_imports_a_part_of_a_deployment_compares_the_checkout():
    harmless = {
        *imports("plays/enter"),
        *(FOLDER / f"{name}.yml" for name in ("validate", "plays/enter", "plays/secrets")),
    }
    deploying = imports("site") - harmless
    assert FOLDER / "plays/postgres.yml" in deploying
    assert [run for run, name in RUNS if name != "change" and imports(run.split()[0]) & deploying] == []


@pytest.mark.parametrize("playbook", DELETING)
def test_what_deletes_data_asks_the_hosts_what_uses_it(playbook):
    assert FOLDER / "plays/users.yml" in imports(playbook)


def test_the_parts_that_the_command_runs_alone_check_the_hosts_first():
    for file in FOLDER.glob("reads/*.yml"):
        assert next(steps(file))[0] == FOLDER / "plays/owner.yml", file
    sources = "".join(file.read_text() for file in ROOT.glob("src/**/*.py"))
    parts = set(re.findall(r'"plays\.(\w+)"', sources))
    assert parts
    for name in parts:
        (_, play), *_ = steps(FOLDER / f"plays/{name}.yml")
        assert play["tasks"][0]["tandem.platform.secret_copy"] == {"step": "identify"}, name
