"""`tandem new`: write an inventory and a service catalog."""

from __future__ import annotations

import contextlib
import re
import shutil
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click
import yaml

from tandem_cli.commands.common import (
    examples,
    has_terminal,
)
from tandem_cli.runner import collection
from tandem_cli.runner.inventory import first_host
from tandem_cli.runner.running import execute, folder_problem
from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.addressing import address_variables, private_network
from tandem_cli.scaffold.apps import writing
from tandem_cli.scaffold.apps.application import SERVICE, Application
from tandem_cli.scaffold.apps.project import NotLocked, NotReady
from tandem_cli.scaffold.apps.reading import read_application
from tandem_cli.scaffold.compose.writing import Import
from tandem_cli.scaffold.hosts import Server, addresses, choose_observability, hosts_text, servers_of
from tandem_cli.scaffold.inventory import (
    HOSTS,
    NO_OBSERVABILITY,
    PLATFORM,
    Answers,
    create_files,
    firewall,
    ssh_user,
    write_files,
)
from tandem_cli.scaffold.locks import import_lock, lock_packages
from tandem_cli.scaffold.networks import networks, outside, own_addresses
from tandem_cli.scaffold.signs import MARK, count_todos

EXAMPLES = collection.FOLDER / "examples"
CATALOG = "inventory/group_vars/all/services.yml"
SECRETS = "inventory/.secrets"
EMPTY_CATALOG = """\
---
# One entry per service; docs/reference/catalog.md describes all keys.
services: {}
"""


def domain_name(value: str) -> str:
    """Accept a name such as shop.example.org, also with umlauts, and return it in lower case."""
    name = value.strip().lower()
    letter = r"[^\W_]"
    if not re.fullmatch(rf"({letter}([\w-]*{letter})?\.)+[^\W\d_]([\w-]*{letter})?", name) or "_" in name:
        raise click.BadParameter("enter a full name without https://, such as shop.example.org")
    return name


def networks_text(value: str) -> str:
    """Accept networks and addresses, and return the networks with spaces between them."""
    try:
        return " ".join(networks(value))
    except ValueError as error:
        raise click.BadParameter(f"{error}. Enter networks such as 192.0.2.0/24, or addresses") from None


def optional(
    check: Callable[[str], str],
) -> Callable[[click.Context, click.Parameter, str | None], str | None]:
    """Return the callback of an option that need not be there."""
    return lambda _, __, value: None if value is None else check(value)


def application(value: str, folder: Path, groups: Sequence[str] | None = None) -> Application | None:
    """Read an application for the inventory in a folder; an empty value is none. With `groups`, it is locked again."""
    try:
        try:
            return read_application(Path(value), groups, folder) if value else None
        except NotLocked as error:
            error.folder.mkdir(parents=True, exist_ok=True)
            if error.command:
                lock_packages(error.command, error.folder, folder / SECRETS)
            else:
                import_lock(error.folder, folder / SECRETS)
        return read_application(Path(value), None, folder)
    except OSError as error:
        raise click.UsageError(f"{error.filename}: {error.strerror}") from None
    except NotReady as error:
        steps = [f"  {number}. {step}" for number, step in enumerate(error.args, start=1)]
        raise click.UsageError("\n".join([f"{value} can't be deployed yet. Next:", *steps])) from None


def read_all(
    apps: Sequence[str], folder: Path, groups: Sequence[str] | None, hostname: str | None
) -> list[Application]:
    """Read the applications that options name."""
    if hostname and len(apps) != 1:
        raise click.UsageError("--hostname needs exactly one --app. Next: add one application in each run")
    try:
        return [found for app in apps if (found := application(app, folder, groups))]
    except click.UsageError as error:
        raise click.ClickException(f"{error.message}\nThen run the same command again.") from None


def read_compose(
    files: Sequence[Path], profiles: Sequence[str], folder: Path, hostname: str | None, has_apps: bool
) -> Import | None:
    """Read the Compose project that options name, before any file is written."""
    if (files and has_apps) or (profiles and not files):
        raise click.UsageError("--profile needs --compose, which can't be combined with --app.")
    found = Import(files, profiles, folder, hostname or "") if files else None
    if found:
        found.read({})
    return found


def ask_operators(hosts: str) -> str:
    """Ask which networks may operate the platform; an empty answer is everyone."""
    own = " ".join(own_addresses(addresses(hosts)))

    def accept(value: str) -> str:
        answer = networks_text(value)
        if warn_if_outside(answer, hosts) and not click.confirm("Use them anyway?"):
            raise click.BadParameter("enter networks that contain it")
        return answer

    return str(
        click.prompt(
            "Networks or addresses that may use SSH, Grafana and the log pages",
            default=own,
            show_default=bool(own),
            value_proc=accept,
        )
    )


def warn_if_outside(operators: str, hosts: str) -> bool:
    """Print a warning if the firewall would lock this machine out, and return whether it would."""
    locked_out = outside(own_addresses(addresses(hosts)), operators.split()) if operators else []
    if locked_out:
        click.echo(
            f"Warning: {operators} does not contain {', '.join(locked_out)}, the address of this machine. "
            "It could not deploy to the hosts.",
            err=True,
        )
    return bool(locked_out)


def compare_operators(file: Path, operators: str) -> None:
    """Say what to write if an existing platform has other operators."""
    text = file.read_text(encoding="utf-8")
    wanted = firewall(operators, isolation="isolation: true" in text)
    if wanted not in text:
        click.echo(f"Kept {file}. To change the operators, write there:\n{wanted}")


def read_yaml(file: Path) -> str:
    """Return the text of a file of the inventory."""
    try:
        return file.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        raise click.ClickException(f"{file} is not in UTF-8. Next: save it as UTF-8") from None


def public_name(files: Iterable[Path]) -> str:
    """Return the first public name in the files of an inventory, or an expression for it."""
    found = (
        re.search(r"(?m)^platform_public_names:\s*[-\[]\s*[\"']?([\w.-]+)", read_yaml(file)) for file in files
    )
    return next((one[1] for one in found if one), catalog.ANY_NAME)


def host_groups(folder: Path) -> dict[str, list[str]]:
    """Return the hosts in each group of an inventory."""
    with in_project(folder) as inventory:
        host = first_host({"inventory": [str(inventory)], "extra_vars": []}, ["groups"])
    return dict(host.values["groups"]) if host else {}


def application_entries(
    applications: list[Application], folder: Path, public: str, hostname: str, known: catalog.Services
) -> Iterator[str]:
    """Return the entries of the applications that a catalog lacks, and write their files. `public`: the host name."""
    # Ansible needs a second to tell the groups, and only the rule for `uploads` needs them.
    groups = host_groups(folder) if any(one.get("uploads") for one in applications) else {}
    for one in applications:
        platform = catalog.Platform(folder, public, known, groups)
        if writing.is_known(one, platform):
            continue
        name = catalog.new_name(one.name, known)
        files = {path.replace(SERVICE, name): text.replace(SERVICE, name) for path, text in one.files.items()}
        for file in create_files(folder, files):
            click.echo(f"Created {file}")
        for remark in (remark for remark in one.remarks if not remark.is_todo):
            click.echo(f"Note on {name}: {catalog.one_line(remark.text.replace(SERVICE, name))}")
        yield (entry := writing.new_entry(one, platform, hostname))
        known = {**known, **catalog.read(catalog.add(EMPTY_CATALOG, entry))}


def catalog_file(folder: Path) -> Path:
    """Return the file with `services`, which need not exist."""
    files = sorted((folder / "inventory").rglob("*.y*ml"))
    with_services = [file for file in files if re.search(r"(?m)^\ufeff?services:", read_yaml(file))]
    return (with_services or [folder / CATALOG])[-1]  # Ansible uses the last one


def add_to_catalog(
    folder: Path, applications: list[Application], hostname: str = "", compose: Import | None = None
) -> None:
    """Add applications or a Compose project to the file with `services`, which is created if there is none."""
    files = sorted((folder / "inventory").rglob("*.y*ml"))
    file = catalog_file(folder)
    text = before = read_yaml(file) if file.exists() else ""
    text = text or EMPTY_CATALOG
    entries = (
        partial(compose.entries, public_name(files))
        if compose
        else partial(application_entries, applications, folder, public_name(files), hostname)
    )
    try:
        added = list(entries(catalog.read(text))) if compose or applications else []
        for entry in added:
            text = catalog.add(text, entry)
    except yaml.YAMLError as error:
        raise click.ClickException(f"Correct {file}: {error}") from None
    except ValueError as error:
        raise click.ClickException(
            f"Add this entry to {file} yourself, because {error}:\n\n{''.join(added)}"
        ) from None
    if text != before:
        line_end = "\r\n" if file.exists() and b"\r\n" in file.read_bytes() else "\n"
        file.write_text(text, encoding="utf-8", newline=line_end)
    if added:
        click.echo(f"Added to {file}:\n\n{''.join(added)}")


def count_datacenters(hosts: str, wanted: int | None) -> int:
    """Return in how many datacenters the hosts are. Raises `UsageError` if they are too few for this number."""
    count = len(hosts.split())
    if wanted == 2 and count < 3:
        raise click.UsageError(
            "Two datacenters need three hosts: one in each of them, and a small one on a third site"
        )
    return wanted or (2 if count == 3 else 1)


def with_observability(file: Path, servers: Mapping[str, Server | None]) -> bool:
    """Return whether a platform has metrics, logs and alerts: what its file says, or what its hosts have memory for."""
    if file.exists():
        return NO_OBSERVABILITY not in file.read_text(encoding="utf-8")
    return choose_observability(dict(list(servers.items())[:2]), file)


def observability_with(grafana: bool, observability: bool | None) -> bool | None:
    """Return what the options say about metrics, logs and alerts. Raises `UsageError` if they contradict."""
    if grafana and observability is False:
        raise click.UsageError("--grafana needs the metrics that --no-observability leaves out.")
    return grafana or observability


@contextlib.contextmanager
def in_project(folder: Path) -> Iterator[Path]:
    """Return the inventory for playbooks that connect. Without an ansible.cfg here, that of `folder` counts."""
    inventory = folder.resolve() / "inventory"
    with contextlib.chdir("." if Path("ansible.cfg").exists() else folder):
        yield inventory


def examine(folder: Path, options: dict[str, Any]) -> int:
    """Run `tandem doctor`, and return its exit code."""
    with in_project(folder) as inventory:
        return execute("doctor", {**options, "inventory": [str(inventory)]}, plays=False)


def check(folder: Path, servers: Mapping[str, Server | None], compose: Import | None = None) -> None:
    """Validate the inventory, and examine the servers that were named, if they answer. Exits if it is invalid.

    Between the two, it stores the secrets of a Compose project, and says what is left out of it. It writes nothing
    to hosts.
    """
    if problem := folder_problem(folder):
        click.echo(problem, err=True)
    options = {
        "inventory": [str(folder / "inventory")],
        "check": False,
        "diff": False,
        "verbose": 0,
        "extra_vars": [],
    }
    code = execute("validate", options, plays=False)
    if compose:
        with in_project(folder) as inventory:
            code = code or compose.store_secrets({**options, "inventory": [str(inventory)]})
        click.echo(compose.report())
    if code:
        click.echo("Next: correct this, then run the same command again", err=True)
        sys.exit(code)
    enter = "" if folder.resolve() == Path.cwd() else f"cd {folder}, and "
    file = catalog_file(folder)
    todos = count_todos(read_yaml(file))
    state = f"{file} has {todos} open {MARK}{'s' * (todos > 1)}" if todos else "The inventory is valid"
    first = f"do what each {MARK} says, and remove its line; then " if todos else ""
    if silent := [host for host, server in servers.items() if not server]:
        click.echo(
            f"The servers were not examined: `ssh {silent[0]}` does not log in without a question. When it does, run "
            "tandem doctor"
        )
    elif servers and examine(folder, options):
        but = "and" if todos else "but"
        click.echo(
            f"{state}, {but} the servers are not ready. Next: {first}correct this; {enter}tandem doctor"
        )
        return
    command = compose and compose.move_command
    click.echo(f"{state}. Next: {first}{command or f'{enter}tandem deploy --check'}")


def copy_example(name: str, folder: Path) -> str:
    """Copy an example application into the platform's folder, unless it is there, and return its path."""
    target = folder / name
    if not target.exists():
        try:
            shutil.copytree(EXAMPLES / name, target, ignore=shutil.ignore_patterns("__pycache__"))
        except OSError as error:
            raise click.ClickException(f"{target}: {error.strerror}") from None
        click.echo(f"Copied the example to {target}")
    return str(target)


@click.command(
    epilog=examples(
        "new shop --example flask", "new shop --app ~/code/shop", "new shop --compose compose.yml"
    )
)
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option(
    "--name", callback=optional(domain_name), help="Public name of your services, such as shop.example.org."
)
@click.option(
    "--hosts",
    callback=optional(hosts_text),
    help="One to three IPv4 addresses, or aliases in ~/.ssh/config; the third host only votes.",
)
@click.option(
    "--datacenters",
    type=click.IntRange(1, 2),
    help="Datacenters of the hosts; default: 2 for three hosts, which are then on three sites, else 1.",
)
@click.option(
    "--observability/--no-observability",
    default=None,
    help="Metrics, logs and alerts; default: if the hosts have 2 GiB of memory.",
)
@click.option(
    "--grafana", is_flag=True, help="Also install Grafana, with Loki and Promtail; includes --observability."
)
@click.option(
    "--app",
    "apps",
    multiple=True,
    type=click.Path(),
    help="Folder of an application, a program, or name==version of PyPI; can be repeated. Empty: none yet.",
)
@click.option(
    "--example",
    type=click.Choice(["channels", "django", "fastapi", "flask", "go", "node"]),
    help="Copy an example application into FOLDER, and add it as with --app.",
)
@click.option(
    "--compose",
    "compose_files",
    multiple=True,
    type=click.Path(path_type=Path),
    help="Instead of --app: a Compose file, or its folder. Repeat it for files that override the first one.",
)
@click.option("--profile", "profiles", multiple=True, help="A profile of the Compose file; can be repeated.")
@click.option(
    "--hostname",
    callback=optional(domain_name),
    help="A name of its own for the application, such as wiki.example.org; default: a path at the public name.",
)
@click.option(
    "--group",
    "groups",
    multiple=True,
    help="A group of dependencies or an extra of a Python project to lock; can be repeated. Default: those named "
    "deploy, postgres, postgresql, prod or production.",
)
@click.option(
    "--operators",
    callback=optional(networks_text),
    help="Networks or addresses that may use SSH, Grafana and the log pages. Empty: everyone.",
)
@click.option(
    "--user",
    default="root",
    show_default=True,
    help="User for SSH: root, or one with sudo. With aliases, the default is that of ~/.ssh/config.",
)
def new(
    folder: Path,
    name: str | None,
    hosts: str | None,
    datacenters: int | None,
    observability: bool | None,
    grafana: bool,
    apps: tuple[str, ...],
    example: str | None,
    compose_files: tuple[Path, ...],
    profiles: tuple[str, ...],
    hostname: str | None,
    groups: tuple[str, ...],
    operators: str | None,
    user: str | None,
) -> None:
    """Create a platform's inventory, or add an application to it.

    It reads the application's project, writes the service catalog into FOLDER, validates it, and examines the servers.
    """
    observability = observability_with(grafana, observability)
    apps += (copy_example(example, folder),) if example else ()
    compose = read_compose(compose_files, profiles, folder, hostname, bool(apps))
    applications = [] if compose else read_all(apps, folder, groups or None, hostname)
    if not (folder / HOSTS).exists() or not (folder / PLATFORM).exists():
        name = name or click.prompt("Public name of your services", value_proc=domain_name)
        hosts = hosts or click.prompt(
            "Addresses of the hosts: one; two in one datacenter; or three, one in each of two datacenters and a small "
            "one on a third site",
            value_proc=hosts_text,
        )
        datacenters = count_datacenters(hosts, datacenters)
        if operators is None and has_terminal():
            operators = ask_operators(hosts)
        elif operators:
            warn_if_outside(operators, hosts)
        if not apps and not compose:
            question = "Folder of your first application (empty: none yet)"
            read = partial(application, folder=folder, groups=groups or None)
            found = click.prompt(question, default="", show_default=False, value_proc=read)
            applications = [found] if found else []
    elif operators:
        compare_operators(folder / PLATFORM, operators)
    source = click.get_current_context().get_parameter_source("user")
    chosen = user if source is not click.core.ParameterSource.DEFAULT else None
    servers: dict[str, Server | None] = {}
    try:
        if name and hosts:
            datacenters = count_datacenters(hosts, datacenters)
            login = ssh_user(hosts.split(), chosen)
            servers = servers_of(hosts.split(), login)
            if observability is None:
                observability = with_observability(folder / PLATFORM, servers)
            places = address_variables(servers, private_network(servers, login))
            answers = Answers(
                name, hosts.split(), datacenters, operators or "", chosen, observability, places, grafana
            )
            write_files(folder, answers)
        else:
            write_files(folder)
        add_to_catalog(folder, applications, hostname or "", compose)
        if compose:
            compose.write_script()
    except OSError as error:
        raise click.ClickException(f"{error.filename}: {error.strerror}") from None
    check(folder, servers, compose)
