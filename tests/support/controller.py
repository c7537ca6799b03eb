"""A machine from which a user deploys: a home folder with the command and the collection, outside of this checkout."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import tempfile
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

from lab import Lab
from tests.support.code_blocks import code_blocks
from tests.support.hosts import EDGES
from tests.support.playbook import RECAP, ROOT, Run
from tests.support.terminal import converse
from tools import release

CLONE = "/where/you/cloned/tandem"
"""What the documentation writes for the folder of a clone."""
FOREIGN = (
    "ANSIBLE_",
    "GIT_DIR",
    "GIT_WORK",
    "LANG",
    "LC_",
    "MAKE",
    "PIPX_",
    "PYTHON",
    "SSH_",
    "TANDEM_",
    "VIRTUAL_ENV",
    "XDG_",
)
"""Beginnings of the variables that a new user does not have."""
HUNG_SECONDS = 1800
"""A command is stopped after this time, so that the test fails with its output."""
LOG = re.compile(r"^Log: (.+)$", re.MULTILINE)
LOG_PREFIX = re.compile(r"^\S+ \S+ p=\d+ u=\S+ n=\S+ \w+\| ?", re.MULTILINE)
SSH_PROGRAM = """#!/bin/sh
# OpenSSH reads the files of the account's home folder, whatever HOME is.
exec /usr/bin/{program} -F "$HOME/.ssh/config" "$@"
"""
SSH_CONFIG = """IdentityFile none
UserKnownHostsFile {home}/.ssh/known_hosts
"""
READ_SECRETS = """
import json
from pathlib import Path
from ansible.parsing.dataloader import DataLoader
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import identity
store = Path("inventory/.secrets").resolve()
vault = identity.open_vault(DataLoader(), store)
files = {str(path.relative_to(store)): path for path in store.glob("[!.]*/**/[!.]*") if path.is_file()}
contents = {name: path.read_bytes() for name, path in files.items()}
plain = {name: vault.decrypt(text) if vault.is_encrypted(text) else text for name, text in contents.items()}
print(json.dumps({name: text.decode() for name, text in plain.items()}))
"""


def clone(target: Path) -> Path:
    """Clone the commit that is checked out, without uncommitted changes, and return the folder."""
    subprocess.run(["git", "clone", "--quiet", str(ROOT), str(target)], check=True)
    return target


def first_steps(source: Path) -> list[str]:
    """Return the README's commands for a new user: to install Tandem from a clone, deploy an example, and test it."""
    blocks = code_blocks("README.md", "Deploy your first service")
    return [block.replace(CLONE, str(source)) for block in blocks]


@dataclass(frozen=True)
class Command(Run):
    """A command's run. `output` is the log of its playbook, if it has one; `shown` is what the user saw."""

    shown: str


class Controller:
    """A home folder with an installed command and collection. `folder` is where the commands run.

    Use it as a context manager: its SSH agent and SSH connections end with it.
    """

    def __init__(self, home: Path) -> None:
        """Create the home folder and start an SSH agent without keys. `home` must be short: it contains sockets."""
        self.home = self.folder = home
        programs = home / "bin"
        programs.mkdir(parents=True)
        for program in ("ssh", "scp", "sftp"):
            (programs / program).write_text(SSH_PROGRAM.format(program=program))
            (programs / program).chmod(0o755)
        (home / ".ssh").mkdir(mode=0o700)
        (home / ".ssh/config").write_text(SSH_CONFIG.format(home=home))
        self._command = home / ".local/bin/tandem"
        # Programs of this checkout and of the account's own home folder are not there.
        foreign = (str(ROOT), str(Path.home()))
        system = [path for path in os.environ["PATH"].split(":") if not path.startswith(foreign)]
        self.environment = {
            **{name: value for name, value in os.environ.items() if not name.startswith(FOREIGN)},
            "HOME": str(home),
            "LC_ALL": "C",
            "PATH": ":".join([str(programs), str(self._command.parent), *system]),
            "SSH_AUTH_SOCK": str(home / ".ssh/agent"),
        }
        # The agent ends with `cat`, which ends with this process.
        command = ["ssh-agent", "-a", self.environment["SSH_AUTH_SOCK"], "cat"]
        self._agent = subprocess.Popen(command, stdin=subprocess.PIPE)
        while not Path(self.environment["SSH_AUTH_SOCK"]).exists():
            assert self._agent.poll() is None, "ssh-agent has ended"
            time.sleep(0.01)

    def __enter__(self) -> Controller:
        """Return the controller."""
        return self

    def __exit__(self, *_: object) -> None:
        """End the SSH connections that Ansible keeps, and the agent."""
        for socket in (self.home / ".ansible/cp").glob("*"):
            subprocess.run(["ssh", "-O", "exit", "-o", f"ControlPath={socket}", "-"], capture_output=True)
        self._agent.communicate()

    def install(self, source: Path) -> None:
        """Install Tandem from a Git repository, with the README's command."""
        install, *_ = first_steps(source)
        self.run("bash", "-ec", install)

    def install_wheel(self, folder: Path) -> None:
        """Build the wheel of this checkout in a folder, and install it with uv."""
        release.build(ROOT, collection_version(), folder)
        (wheel,) = folder.glob("*.whl")
        self.run(str(ROOT / ".venv/bin/uv"), "tool", "install", "--python=/usr/bin/python3", str(wheel))

    def use_checkout(self) -> None:
        """Use the command of this checkout, for tests that are not about the installation."""
        self._command.parent.mkdir(parents=True)
        self._command.symlink_to(ROOT / ".venv/bin/tandem")

    def program(self, name: str) -> str:
        """Return the path of a program of the installation that is not on the PATH, such as ansible-playbook."""
        return str(self._command.resolve().with_name(name))

    def answer_new(self, commands: str, name: str, address: str, options: str) -> tuple[str, str]:
        """Run `tandem new` of a code block with further options; return what it showed, and the block from `cd` on."""
        create, deploy = re.split(r"(?=^cd )", commands, flags=re.MULTILINE)
        answers = {
            "Public name": name,
            "Addresses of the hosts": address,
            "Networks or addresses": "",  # the address of this machine
        }
        return self.converse(f"{create.partition(' #')[0].strip()} {options}", answers), deploy

    def secrets(self) -> dict[str, str]:
        """Return all secrets as this controller reads them, without certificates."""
        values = json.loads(self.run(self.program("python"), "-c", READ_SECRETS).output)
        return {name: value for name, value in values.items() if not name.startswith("certificates/")}

    def add_key(self, key: Path, user: str, addresses: Iterable[str]) -> None:
        """Add a private key to the agent, and log in to each address once, accepting its host key."""
        self.run("ssh-add", str(key))
        for address in addresses:
            self.run("ssh", "-o", "StrictHostKeyChecking=accept-new", f"{user}@{address}", "true")

    def run(self, *command: str, check: bool = True, input: str | None = None) -> Command:
        """Run a command in `folder`. Raises AssertionError with its output if it fails, unless `check` is false."""
        started = time.monotonic()
        # Connections that Ansible keeps open would hold a pipe.
        with tempfile.TemporaryFile("w+") as output:
            code = subprocess.run(
                ["timeout", "--verbose", str(HUNG_SECONDS), *command],
                cwd=self.folder,
                env=self.environment,
                input=input or "",
                text=True,
                stdout=output,
                stderr=subprocess.STDOUT,
            ).returncode
            output.seek(0)
            shown = output.read()
        assert not (check and code), f"{shlex.join(command)} failed with exit code {code}:\n{shown[-6000:]}"
        logs = LOG.findall(shown)
        text = LOG_PREFIX.sub("", Path(logs[-1]).read_text()) if logs else shown
        changed = {match["host"]: int(match["changed"]) for match in RECAP.finditer(text)}
        return Command(code, time.monotonic() - started, text, changed, shown)

    def follow(self, commands: str, answers: Mapping[str, Mapping[str, str]] | None = None) -> list[Command]:
        """Run the lines of a code block one after another, as somebody types them; `cd` changes `folder`.

        `answers`: the beginning of a command that asks, with the answers to its questions (see `converse`).
        """
        runs = []
        for line in commands.splitlines():
            command = line.partition(" #")[0].strip()
            asked = next(
                (given for start, given in (answers or {}).items() if command.startswith(start)), None
            )
            if command.startswith("cd "):
                self.folder = self.folder / command.removeprefix("cd ")
            elif asked is not None:
                self.converse(command, asked)
            else:
                runs.append(self.run("bash", "-c", command))
        return runs

    def converse(self, command: str, answers: Mapping[str, str], code: int = 0) -> str:
        """Run a command on a terminal, answer its questions, and return what was shown: see `terminal.converse`.

        Raises AssertionError if it ends with another exit code than `code`.
        """
        found, shown = converse(shlex.split(command), answers, self.folder, self.environment)
        assert found == code, f"{command} ended with exit code {found}:\n{shown[-6000:]}"
        return shown

    def tandem(self, *arguments: str, check: bool = True, input: str | None = None) -> Command:
        """Run the command `tandem`, as `run` does."""
        return self.run("tandem", *arguments, check=check, input=input)


@contextmanager
def first_platform(lab: Lab, folder: Path, *further: str) -> Iterator[Controller]:
    """Return a computer with an inventory for a new host, without services. It logs in to `further`, too."""
    lab.reset(EDGES[0], with_packages=True)
    ssh, address = lab.env()["ssh"], lab.env()["hosts"][EDGES[0]]["address"]
    with Controller(folder / "ann") as user:
        user.use_checkout()
        user.add_key(ssh["key"], ssh["user"], [address, *further])
        options = ["--hosts", address, "--user", ssh["user"], "--operators", "", "--no-observability"]
        user.tandem("new", "shop", "--name", "shop.example.org", "--app", "", *options)
        user.folder = user.home / "shop"
        yield user
