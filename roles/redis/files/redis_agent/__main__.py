"""The agent of this host (`run`), the steps of units (`prepare`, `dump`), and what `tandem redis` does."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Callable
from pathlib import Path

from . import agent, commands, storage, valkey
from .rows import NoDatabase
from .settings import Instance, Settings


def check(kind: str, file: str) -> None:
    """Let Valkey read a configuration or a list of users. Raises OSError."""
    with valkey.trial(*([file] if kind == "configuration" else ["--aclfile", file])):
        return


def dump_all() -> int:
    """Save each instance for the backup, and return the exit code."""
    return max(
        (attempt(name, commands.dump) for name in Settings.read().ports),
        default=0,
    )


def attempt(name: str, command: Callable[[Instance], str | None]) -> int:
    """Run a command for an instance, print its result, and return the exit code."""
    try:
        if result := command(Instance.named(name)):
            print(result)
    except (OSError, NoDatabase) as error:
        print(f"{name}: {error}", file=sys.stderr)
        return 1
    return 0


COMMANDS: dict[str, Callable[[Instance, list[str]], str | None]] = {
    "prepare": lambda instance, _: storage.prepare(instance),
    "load": lambda instance, words: commands.load(instance, Path(words[0]), Settings.read()),
    "promote": lambda instance, _: commands.promote(instance, Settings.read()),
    "delete": lambda instance, _: commands.delete(instance, Settings.read()),
    "check": lambda instance, words: check(instance.name, words[0]),
}


def main() -> int:
    """Run a command, and return the exit code."""
    parser = argparse.ArgumentParser(prog="redis_agent", description=__doc__)
    parser.add_argument("command", choices=["run", "dump", *COMMANDS])
    parser.add_argument("name", nargs="?", help="of the instance; for check: configuration or users")
    parser.add_argument("words", nargs="*", help="for load and check: a file")
    chosen = parser.parse_args()
    os.umask(0o077)
    if chosen.command == "run":
        agent.run()
    if chosen.command == "dump":
        return dump_all()
    if not chosen.name:
        parser.error("name an instance")
    return attempt(chosen.name, lambda instance: COMMANDS[chosen.command](instance, chosen.words))


if __name__ == "__main__":
    sys.exit(main())
