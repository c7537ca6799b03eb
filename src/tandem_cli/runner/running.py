"""Run playbooks of the collection, with a log each, and the hooks around a deployment."""

from __future__ import annotations

import gc
import json
import os
import select
import shlex
import signal
import stat
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, NoReturn

import click

from tandem_cli.runner import collection, sudo, yaml_limits
from tandem_cli.runner.locales import utf8
from tandem_cli.runner.syntax import PARSER_ERROR, errors, sources

LOGS_KEPT = 50
UNLOCK_SECONDS = 10
NO_INVENTORY = "There is no inventory here. Next: cd into the folder that `tandem new` has created, or use -i"
# Playbooks and their verbs, which are also tags, with a part in `playbooks/reads`.
READING = {
    ("status", None),
    ("console", None),
    ("service", "ps"),
    ("service", "releases"),
    ("service", "logs"),
}


def arguments(options: dict[str, Any], variables: dict[str, Any]) -> list[str]:
    """Return the options and variables as arguments of ansible-playbook. Only the user's `-e` can have templates."""
    found = [f"--inventory={path}" for path in options["inventory"]]
    found += [f"--{name}={options[name]}" for name in ("limit", "tags") if options.get(name)]
    found += [f"--{flag}" for flag in ("check", "diff") if options[flag]]
    found += ["-" + "v" * options["verbose"]] if options["verbose"] else []
    variables = {**variables, "assume_yes": options.get("assume_yes") or None}
    variables["output_format"] = "json" if options.get("as_json") else None
    given = {name: value for name, value in variables.items() if value not in (None, "")}
    found += [f"--extra-vars={json.dumps(marked(given))}"] if given else []
    return found + [f"--extra-vars={text}" for text in options["extra_vars"]]


def marked(value: Any) -> Any:
    """Return a value with all its strings marked as text, so that Ansible takes none for a template."""
    if isinstance(value, dict):
        return {key: marked(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [marked(item) for item in value]
    return {"__ansible_unsafe": value} if isinstance(value, str) else value


def new_log(playbook: str) -> Path:
    """Create an empty log file that only its user can read, and remove the oldest ones."""
    base = os.environ.get("XDG_STATE_HOME", "")
    folder = (Path(base) if base.startswith("/") else Path.home() / ".local" / "state") / "tandem" / "logs"
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    for old in sorted(folder.glob("*.log"))[: 1 - LOGS_KEPT]:
        old.unlink(missing_ok=True)
    path = folder / f"{time.strftime('%Y%m%d-%H%M%S')}-{playbook}-{os.getpid()}.log"
    path.touch(mode=0o600)
    return path


def folder_problem(folder: Path) -> str:
    """Return why Ansible would ignore the file ansible.cfg in a folder, with the fix; else an empty text."""
    if os.environ.get("ANSIBLE_CONFIG") or not folder.stat().st_mode & stat.S_IWOTH:
        return ""
    path = folder.absolute()
    return (
        f"All users can write to {path}, so Ansible ignores the file ansible.cfg there. Next: chmod o-w "
        f"{shlex.quote(str(path))}; on a Windows drive in WSL, move the project into the Linux home folder"
    )


def inventory_is_found(options: dict[str, Any]) -> bool:
    """Return whether an inventory is named, or a file that can name one. Prints what is wrong."""
    here = Path("ansible.cfg").exists()
    problem = folder_problem(Path()) if here else ""
    named = options["inventory"] or os.environ.get("ANSIBLE_INVENTORY") or os.environ.get("ANSIBLE_CONFIG")
    places = (Path.home() / ".ansible.cfg", Path("/etc/ansible"))
    found = bool(named) or (here and not problem) or any(place.exists() for place in places)
    if problem or not found:
        click.echo(problem or NO_INVENTORY, err=True)
    return found


def fork_safety() -> dict[str, str]:
    """Return the variable that Ansible's processes need on macOS from their start, unless it is set."""
    name = "OBJC_DISABLE_INITIALIZE_FORK_SAFETY"
    return {name: "YES"} if sys.platform == "darwin" and name not in os.environ else {}


def run(playbook: str, options: dict[str, Any], plays: bool = True, **variables: Any) -> NoReturn:
    """Run a playbook and exit with its exit code; `plays`: show a line per play and where the log is."""
    sys.exit(execute(playbook, options, plays, **variables))


def execute(playbook: str, options: dict[str, Any], plays: bool = True, **variables: Any) -> int:
    """Run a playbook and return its exit code."""
    if not inventory_is_found(options):
        return 1
    if too_large := list(yaml_limits.errors(yaml_limits.sources(options["inventory"]))):
        click.echo("\n".join(too_large), err=True)
        return 1
    log = os.environ.get("ANSIBLE_LOG_PATH") or str(new_log(playbook))
    environment = {
        "ANSIBLE_STDOUT_CALLBACK": "default"
        if options["verbose"] and not options.get("as_json")
        else f"{collection.NAME}.progress",
        "TANDEM_SHOW_PLAYS": str(plays),
        **({"ANSIBLE_VERBOSE_TO_STDERR": "True"} if options.get("as_json") else {}),
        **os.environ,
        **utf8(),
        **fork_safety(),
        "ANSIBLE_LOG_PATH": log,
        "ANSIBLE_INVENTORY_UNPARSED_FAILED": "True",
        "PYTHONUNBUFFERED": "1",  # pipes get each line at once
        "PYDANTIC_DISABLE_PLUGINS": "1",  # the search for them takes a tenth of a second
    }
    logged = Path(log).stat().st_size if Path(log).is_file() else 0
    code = attempt(playbook, options, variables, environment)
    # The first task on a host needs sudo, so nothing was changed.
    if code and sudo.should_ask(Path(log), logged):
        code = attempt(playbook, {**options, "ask_become_pass": True}, variables, environment)
    if code == PARSER_ERROR:
        for error in errors(sources(options["inventory"])):
            click.echo(error, err=True)
    if plays and (notice := collection.notice()):
        click.echo(notice, err=True)
    if code or plays:
        click.echo(f"Log: {log}", err=True)
    return code


def attempt(
    playbook: str, options: dict[str, Any], variables: dict[str, Any], environment: dict[str, str]
) -> int:
    """Run a playbook once, and return its exit code."""
    with sudo.arguments(bool(options.get("ask_become_pass"))) as password:
        code = None if password else read(playbook, options, variables, environment)
        if code is None:
            code = start(playbook, [*arguments(options, variables), *password], environment)
    return code


def read(
    playbook: str, options: dict[str, Any], variables: dict[str, Any], environment: dict[str, str]
) -> int | None:
    """Run a playbook that only reads in this process, which is quicker, and return its exit code.

    Returns None if it has to be run as the others: it makes changes, something is wrong that only the whole playbook
    explains, Ansible has to ask for a password, or users want to see everything.
    """
    verb = variables.get("verb")
    # These variables have no effect on a process that has started.
    if (playbook, verb) not in READING or options["verbose"] or utf8() or fork_safety():
        return None
    os.environ.update(environment)
    gc.disable()  # most objects stay until the end; the search for others takes a sixth of the time
    from tandem_cli.runner import reading  # only here: it takes half a second

    try:
        return reading.read(playbook, arguments({**options, "tags": verb}, variables))
    except reading.NeedsPlaybook:
        return None


def start(playbook: str, words: list[str], environment: dict[str, str]) -> int:
    """Run ansible-playbook with these arguments, and return its exit code."""
    command = [sys.executable, "-P", "-m", "tandem_cli.runner.playbook", f"{collection.NAME}.{playbook}"]
    # All processes of the playbook have the other end. The last one removes the lock of a deployment after the playbook
    # has ended; a pipeline's container would stop before.
    ended, held = os.pipe()
    process = subprocess.Popen([*command, *words], env=environment, pass_fds=[held])
    os.close(held)
    # Ctrl-C reaches the playbook as well, which ends its tasks; its exit code is awaited.
    before = {signal.SIGINT: signal.signal(signal.SIGINT, signal.SIG_IGN)}
    before[signal.SIGTERM] = signal.signal(signal.SIGTERM, lambda *_: process.terminate())
    collection.search_path()  # loads meanwhile what the notice about other copies needs afterwards
    code = process.wait()
    select.select([ended], [], [], UNLOCK_SECONDS)
    os.close(ended)
    for number, handler in before.items():
        signal.signal(number, handler)
    return code if code >= 0 else 128 - code


def run_hook(name: str, **variables: Any) -> int:
    """Run the program hooks/NAME if there is one, with these variables in its environment; return its exit code."""
    hook = Path("hooks", name).absolute()
    if not os.access(hook, os.X_OK):
        return 0
    given = {f"TANDEM_{key.upper()}": str(value) for key, value in variables.items()}
    code = subprocess.run([hook], env={**os.environ, **given}, check=False).returncode
    if code:
        click.echo(f"{hook} failed with exit code {code}.", err=True)
    return code


def change(command: str, playbook: str, options: dict[str, Any], **variables: Any) -> NoReturn:
    """Run a playbook that deploys, between the hooks before-deploy and after-deploy, and exit."""
    if options["check"]:
        run(playbook, options, **variables)
    os.environ.setdefault("ANSIBLE_LOG_PATH", str(new_log(playbook)))
    about = {
        "command": command,
        "services": variables.get("service", ""),
        "log": os.environ["ANSIBLE_LOG_PATH"],
    }
    if code := run_hook("before-deploy", **about):
        sys.exit(code)
    started = time.monotonic()
    code = execute(playbook, options, **variables)
    run_hook("after-deploy", **about, exit_code=code, seconds=int(time.monotonic() - started))
    sys.exit(code)
