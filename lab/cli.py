"""The command line of the lab: one function per verb."""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from lab import console, keys, machine, registry
from lab.core import Lab
from lab.errors import LabError

Arguments = argparse.Namespace


def main(argv: list[str] | None = None) -> int:
    """Run one verb and return the exit code."""
    arguments = _parser().parse_args(argv)
    try:
        result: int | None = arguments.action(Lab(arguments.inventory), arguments)
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return result or 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="lab",
        description="A lab of booted Debian hosts on this machine. See lab/README.md.",
    )
    verbs = parser.add_subparsers(dest="verb", required=True, metavar="VERB")

    def verb(
        name: str, action: Callable[[Lab, Arguments], int | None], *words: str
    ) -> argparse.ArgumentParser:
        sub = verbs.add_parser(name, help=(action.__doc__ or "").strip())
        sub.add_argument("-i", "--inventory", action="append", type=Path, default=[], metavar="INVENTORY")
        for word in words:
            sub.add_argument(word.rstrip("*+"), nargs=word[-1] if word[-1] in "*+" else None)
        sub.set_defaults(action=action)
        return sub

    packages = "install the platform's Debian packages on fresh disks beforehand"
    verb("up", _up, "hosts*").add_argument("--packages", action="store_true", help=packages)
    verb("down", _down)
    verb("reset", _reset, "hosts*").add_argument("--packages", action="store_true", help=packages)
    verb("save", _save, "name")
    verb("load", _load, "name")
    verb("status", _status)
    verb("env", _env).add_argument("--json", action="store_true", help="as JSON (the only format)")
    verb("stop", _stop, "hosts+")
    verb("boot", _boot, "host")
    verb("kill", _kill, "host")
    verb("power-loss", _power_loss, "host")
    verb("cut", _cut, "site")
    verb("blackout", _blackout, "site")
    verb("cut-link", _cut_link, "one", "other")
    verb("isolate", _isolate, "host")
    verb("heal", _heal)
    verb("resolver", _resolver, "zones*")
    verb("ssh", _ssh, "host").add_argument("command", nargs=argparse.REMAINDER)
    verb("run", _run, "host").add_argument("command", nargs=argparse.REMAINDER)
    verb("logs", _logs, "host").add_argument(
        "options", nargs=argparse.REMAINDER, help="options of journalctl"
    )
    verb("forget", _forget, "hosts+")
    extent = verb("clean", _clean).add_mutually_exclusive_group()
    extent.add_argument("--disks", action="store_true", help="keep the snapshots")
    extent.add_argument("--all", action="store_true", help="base image, packages and key, too")
    return parser


def _up(lab: Lab, arguments: Arguments) -> None:
    """Boot the inventory's hosts (or the named ones) and wait until they respond."""
    lab.up(*arguments.hosts, with_packages=arguments.packages)


def _down(lab: Lab, arguments: Arguments) -> None:
    """Stop all hosts and remove the lab, except disks and snapshots."""
    lab.down()


def _clean(lab: Lab, arguments: Arguments) -> None:
    """Remove the lab with its disks and snapshots."""
    if arguments.disks:
        lab.discard()
    else:
        lab.clean(everything=arguments.all)


def _save(lab: Lab, arguments: Arguments) -> None:
    """Save all disks as a snapshot."""
    lab.save(arguments.name)


def _load(lab: Lab, arguments: Arguments) -> None:
    """Restore the disks of that snapshot, and boot."""
    lab.load(arguments.name)


def _status(lab: Lab, arguments: Arguments) -> None:
    """Show hosts, cuts and snapshots."""
    print(console.status_text(lab))


def _env(lab: Lab, arguments: Arguments) -> None:
    """Print hosts, sites, addresses, URLs and SSH options as JSON."""
    print(json.dumps(lab.env(), indent=2))


def _reset(lab: Lab, arguments: Arguments) -> None:
    """Create new disks and boot the hosts."""
    lab.reset(*arguments.hosts, with_packages=arguments.packages)


def _stop(lab: Lab, arguments: Arguments) -> None:
    """Shut down hosts."""
    lab.stop(*arguments.hosts)


def _boot(lab: Lab, arguments: Arguments) -> None:
    """Boot a host with its present disk."""
    lab.boot(arguments.host)


def _kill(lab: Lab, arguments: Arguments) -> None:
    """Power off a host without a shutdown."""
    lab.kill(arguments.host)


def _power_loss(lab: Lab, arguments: Arguments) -> None:
    """Power off a host without a shutdown; unsynced data is lost."""
    lab.power_loss(arguments.host)


def _cut(lab: Lab, arguments: Arguments) -> None:
    """Disconnect a site from the other sites, but not from users."""
    lab.cut(arguments.site)


def _blackout(lab: Lab, arguments: Arguments) -> None:
    """Disconnect a site from other sites and users."""
    lab.blackout(arguments.site)


def _cut_link(lab: Lab, arguments: Arguments) -> None:
    """Cut the link between two sites."""
    lab.cut_link(arguments.one, arguments.other)


def _isolate(lab: Lab, arguments: Arguments) -> None:
    """Disconnect a host from all others."""
    lab.isolate(arguments.host)


def _heal(lab: Lab, arguments: Arguments) -> None:
    """Undo all cuts."""
    lab.heal()


def _resolver(lab: Lab, arguments: Arguments) -> None:
    """Let users ask the edges for these DNS zones; without zones, ask the lab's DNS server again."""
    lab.resolver(*arguments.zones)


def _ssh(lab: Lab, arguments: Arguments) -> int:
    """Log in to a host as the user Ansible uses."""
    host = registry.get(arguments.host).host
    words = [
        "ssh",
        "-i",
        str(keys.user_key()),
        *keys.options(),
        f"ansible@{host.address}",
        *arguments.command,
    ]
    return subprocess.call(words)


def _logs(lab: Lab, arguments: Arguments) -> int:
    """Show a host's journal; options are passed to journalctl."""
    return console.show_logs(registry.get(arguments.host).name, arguments.options)


def _forget(lab: Lab, arguments: Arguments) -> None:
    """Stop hosts and remove their disks."""
    lab.forget(*arguments.hosts)


def _run(lab: Lab, arguments: Arguments) -> int:
    """Run a command on a host as root, without using the network."""
    words = machine.inside(registry.get(arguments.host).name, arguments.command or ["bash"])
    return subprocess.call(["setpriv", "--pdeathsig", "KILL", *words])  # ends with this program
