"""The command `tandem copy`: add an entry for staging beside a service, optionally with its data."""

from __future__ import annotations

import ipaddress
import os
import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies import entries as copies
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.env_files import read_env_file
from ansible_collections.tandem.platform.plugins.plugin_utils.model.merge import merged

from tandem_cli.commands.common import (
    examples,
    has_terminal,
    no_question_option,
    one_service,
    playbook_options,
)
from tandem_cli.runner.inventory import first_host
from tandem_cli.runner.running import execute
from tandem_cli.scaffold import catalog

HOOKS = ("hooks/after-copy", "hooks/after-copy.sql")
UNSET = "  # may lead to another system, or open it: write the value for the copy, or remove it"
SETTINGS = ("platform_public_names", "platform_firewall", "platform_project_dir")
SUFFIX = re.compile(r"[a-z0-9]([a-z0-9-]{0,10}[a-z0-9])?")


@dataclass(frozen=True)
class Inventory:
    """The catalog as it is written, the file that has it, and evaluated settings of the platform."""

    variables: Mapping[str, Any]
    file: Path

    @classmethod
    def read(cls, options: Mapping[str, Any]) -> Inventory:
        """Read the inventory that the options name. Raises `ClickException`."""
        host = first_host(options, SETTINGS)
        if host is None or "services" not in host.catalog_files:
            raise click.ClickException(
                "The inventory has no host in the group `platform` with `services`. Next: use -i, or tandem new"
            )
        files = {name: Path(os.path.relpath(path)) for name, path in host.catalog_files.items()}
        if "services" not in host.catalog:
            raise click.ClickException(f"{files['services']} is encrypted. Next: write the copy yourself")
        if "services_override" not in host.catalog:
            click.echo(
                f"The copy lacks the overrides of {files['services_override']}, which is encrypted.", err=True
            )
        return cls(host.values | host.catalog, files["services"])

    def entries(self) -> dict[str, Any]:
        """Return the catalog as it is written, with its override."""
        first, second = (self.variables.get(key) for key in ("services", "services_override"))
        if not isinstance(first, dict) or not isinstance(second, dict | None):
            raise click.ClickException(
                f"{self.file}: `services` is an expression. Next: write the copy yourself"
            )
        return dict(merged(first, second or {}))

    def public_names(self) -> list[str]:
        """Return the platform's public names; none if they can't be evaluated."""
        names = self.variables.get("platform_public_names")
        return [name for name in names if isinstance(name, str)] if isinstance(names, list) else []

    def operators(self) -> list[str]:
        """Return the networks of the operators; none if they can't be evaluated, or are everyone."""
        firewall = self.variables.get("platform_firewall")
        given = firewall.get("operators") if isinstance(firewall, dict) else None
        try:
            networks = [ipaddress.ip_network(str(text)) for text in given] if isinstance(given, list) else []
        except ValueError:
            return []
        return [str(network) for network in networks if network.prefixlen]

    def env_variables(self, files: Any) -> dict[str, None]:
        """Return the names of the variables in env files. Their values can be secret: they come into no other file."""
        base = str(self.variables.get("platform_project_dir") or "")
        found: dict[str, None] = {}
        for name in [files] if isinstance(files, str) else files or ():
            path = Path(base, str(name))
            try:
                text = path.read_text(encoding="utf-8", errors="surrogateescape")
            except OSError:
                text = "$ANSIBLE_VAULT"
            if text.startswith("$ANSIBLE_VAULT"):
                click.echo(f"The copy lacks the variables of {path}, which can't be read here.", err=True)
            else:
                found |= dict.fromkeys(read_env_file(text).values)
        return found


def entry_text(name: str, entry: Mapping[str, Any], unset: Iterable[str]) -> str:
    """Return an entry as YAML: a line per key and per variable."""
    lines = [f"{name}:"]
    for key, value in entry.items():
        if key != "environment":
            lines.append(f"{catalog.INDENT}{key}: {catalog.flow(value)}")
    variables = {**entry.get("environment", {}), **dict.fromkeys(unset)}
    lines += [f"{catalog.INDENT}environment:"] if variables else []
    for variable, value in variables.items():
        text = UNSET if value is None else f" {catalog.flow(value)}"
        lines.append(f"{catalog.INDENT * 2}{variable}:{text}")
    return "\n".join([*lines, ""])


def write(file: Path, text: str) -> None:
    """Add entries to the catalog. All other lines stay as they are."""
    content = file.read_bytes().decode("utf-8")
    try:
        changed = catalog.add(content, text)
    except ValueError as error:
        raise click.ClickException(f"Add this entry to {file} yourself, because {error}:\n\n{text}") from None
    file.write_bytes(changed.encode())


def next_port(entries: Mapping[str, Any]) -> int:
    """Return a port above those of all services."""
    found = [entry.get("port") for entry in entries.values() if isinstance(entry, dict)]
    highest = max((port for port in found if isinstance(port, int)), default=catalog.FIRST_PORT - 1)
    return highest // catalog.PORT_STEP * catalog.PORT_STEP + catalog.PORT_STEP


def restrict(entries: Mapping[str, dict[str, Any]], given: Sequence[str], operators: Sequence[str]) -> None:
    """Let only the given networks reach a copy. Default, if it has a database for real data: the operators."""
    routed = [entry for entry in entries.values() if entry.get("routes")]
    if not routed or not (given or any(entry.get("database") is not None for entry in entries.values())):
        return
    kept = next((entry["allow_from"] for entry in routed if entry.get("allow_from") is not None), operators)
    for entry in routed:
        entry["allow_from"] = list(given or kept)
        entry.pop("ingress", None)  # only NGINX applies it
    who = ", ".join(given or kept)
    click.echo(
        f"{f'Only {who} can' if who else 'Nobody can'} open it. Write the networks of its users into allow_from."
    )


def make_copy(
    inventory: Inventory, service: str, suffix: str, hostname: str | None, allow_from: Sequence[str]
) -> tuple[str, list[str]]:
    """Return the new entries as YAML, and the variables and commands that need a value."""
    entries = inventory.entries()
    members = [
        entry for name in copies.family(service, entries) if isinstance(entry := entries.get(name), dict)
    ]
    for entry in members:
        own = entry.get("environment")
        if entry.get("env_file"):
            entry["environment"] = {
                **inventory.env_variables(entry["env_file"]),
                **(own if isinstance(own, dict) else {}),
            }
    own_names = [name for entry in members for name in entry.get("hostnames") or () if isinstance(name, str)]
    public = [name for name in (*own_names, *inventory.public_names()) if not name.startswith("*.")]
    if hostname is None and not public and any(entry.get("routes") for entry in members):
        raise click.UsageError(
            "Missing option: --hostname, because the inventory does not name that of the original."
        )
    called = {name for entry in members for name in entry.get("calls") or ()}
    calls = {
        name: (copy, port)
        for name in called
        if isinstance(entry := entries.get(copy := copies.short_name(name, suffix)), dict)
        and isinstance(port := entry.get("port"), int)
    }
    target = copies.Target(
        name=copies.short_name(service, suffix),
        hostname=hostname or f"{suffix}.{public[0].removeprefix('www.')}" if public or hostname else "",
        port=next_port(entries),
        folder=lambda path: f"{path.rstrip('/')}-{suffix}",
        calls=calls,
        public_names=public,
    )
    try:
        found = copies.copied(service, entries, target)
    except copies.NotPossible as error:
        raise click.ClickException(f"{error}.") from None
    for name, why in found.without.items():
        click.echo(f"The copy has no {name}, which {why}.")
    for name in sorted(called - calls.keys() - set(copies.family(service, entries))):
        click.echo(f"It does not reach {name}. To copy it, too: tandem copy {name} {suffix}")
    restrict(found.entries, allow_from, inventory.operators())
    texts = [entry_text(name, entry, found.unset.get(name, ())) for name, entry in found.entries.items()]
    variables = sorted({variable for names in found.unset.values() for variable in names})
    return "".join(texts), variables + [
        f"{name}.{key}" for name, keys in found.commands.items() for key in keys
    ]


def check_present(
    name: str, entry: Mapping[str, Any], service: str, data: bool, allow_from: Sequence[str]
) -> None:
    """Refuse all for an entry that the catalog has already, except new data for a copy of the service."""
    if not data:
        raise click.ClickException(f"{name} is in the catalog already. To replace its data, use --data.")
    if entry.get("copy_of") != service:
        raise click.ClickException(f"{name} is no copy of {service}: its entry lacks `copy_of: {service}`.")
    if allow_from:
        raise click.ClickException(f"{name} is in the catalog already. Next: write allow_from there")


def confirm_replacement(name: str, entry: Mapping[str, Any], yes: bool) -> None:
    """Ask before the database of a copy is replaced. Pipelines are asked only if it looks like the real service."""
    if entry.get("routes") and entry.get("allow_from") is None:
        click.echo(
            f"{name} is public. To keep strangers from its data, add allow_from, and deploy it.", err=True
        )
    has_public_names = entry.get("routes") and not entry.get("hostnames")
    if not yes and (has_public_names or has_terminal()):
        which = ", which has the platform's public names" if has_public_names else ""
        click.confirm(f"Replace all data of {name}{which}?", abort=True)


def networks(_context: click.Context, _option: click.Parameter, given: Sequence[str]) -> list[str]:
    """Return the values of an option as networks."""
    try:
        return [str(ipaddress.ip_network(text)) for text in given]
    except ValueError as error:
        raise click.BadParameter(f"no address or network, such as 192.0.2.0/24: {error}") from None


def hook_of(given: str | None, yes: bool) -> str | None:
    """Return the hook that replaces personal values; ask if there is none."""
    found = given or next((path for path in HOOKS if Path(path).is_file()), None)
    if found is None and not yes:
        click.confirm(f"There is no {' or '.join(HOOKS)}, so personal values stay. Copy them?", abort=True)
    if found and not found.endswith(".sql") and not os.access(found, os.X_OK):
        raise click.ClickException(f"{found} is not executable. Next: chmod +x {found}, or name it .sql")
    return str(Path(found).resolve()) if found else None


@click.command(epilog=examples("copy web staging", "copy web staging --data"))
@one_service
@click.argument("suffix")
@click.option("--hostname", metavar="NAME", help="Its host name.  [default: SUFFIX before that of SERVICE]")
@click.option(
    "--allow-from",
    metavar="NETWORK",
    multiple=True,
    callback=networks,
    help="Who can open a new copy.  [default: with a database, the operators]",
)
@click.option("--data", is_flag=True, help="Copy the database, too; again, if the copy exists.")
@click.option(
    "--hook",
    metavar="FILE",
    type=click.Path(exists=True, dir_okay=False),
    help=f"Program or SQL file that replaces personal values.  [default: {' or '.join(HOOKS)}]",
)
@no_question_option
@playbook_options
def copy(
    service: str,
    suffix: str,
    hostname: str | None,
    allow_from: list[str],
    data: bool,
    hook: str | None,
    yes: bool,
    **options: Any,
) -> None:
    """Add a copy of a service to the catalog, for staging.

    SERVICE-SUFFIX has its own release, database, secrets and host name. It sends no mails of SERVICE, consumes none of
    its events, and does not write into its files.
    """
    if not SUFFIX.fullmatch(suffix):
        raise click.UsageError(
            "SUFFIX consists of up to 12 letters a-z, digits and hyphens, such as staging."
        )
    if hook and not data:
        raise click.UsageError("--hook is for --data.")
    inventory = Inventory.read(options)
    name = copies.short_name(service, suffix)
    present, unset = inventory.entries().get(name), list[str]()
    if present:
        check_present(name, present, service, data, allow_from)
    else:
        text, unset = make_copy(inventory, service, suffix, hostname, allow_from)
        if options["check"]:
            click.echo(text)
            return
        write(inventory.file, text)
        click.echo(f"Added to {inventory.file}:\n\n{text}")
    if unset:
        again = (
            ", then run the same command again" if data else f", then: tandem deploy{' --check' * (not yes)}"
        )
        click.echo(f"Next: write the values of {', '.join(unset)} there{again}")
        sys.exit(1 if data else 0)
    if not data:
        code = execute("validate", options, plays=False)
        click.echo(
            "Next: correct this" if code else "The inventory is valid. Next: tandem deploy", err=bool(code)
        )
        sys.exit(code)
    path = hook_of(hook, yes)
    if present:
        confirm_replacement(name, present, yes or options["check"])
    code = execute("copy", options, service=service, copy=name, hook=path)
    if not code:
        click.echo(f"{name} has the data of {service}. Next: tandem deploy")
    sys.exit(code)
