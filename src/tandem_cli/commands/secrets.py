"""`tandem secrets`: provide secrets of services."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NoReturn

import click

from tandem_cli.commands.arguments import NEXT
from tandem_cli.commands.common import (
    Group,
    confirm,
    examples,
    has_terminal,
    json_option,
    no_question_option,
    one_service,
    playbook_options,
    reading_options,
    yes_option,
)
from tandem_cli.runner.running import execute, run
from tandem_cli.runner.secret_files import private_file, value_of


@click.group(cls=Group, epilog=examples("secrets set web api_key", "secrets rotate --all"))
def secrets() -> None:
    """Set, show and rotate passwords and keys."""


def store_secret(options: dict[str, Any], service: str, name: str, file: Path) -> NoReturn:
    """Store the content of a file as a secret, and exit."""
    if file.read_bytes()[-1:].isspace():
        click.echo("The value ends with a space or an empty line, which is a part of the secret.", err=True)
    code = execute("secrets", options, plays=False, step="set", service=service, secret=name, file=str(file))
    if not code and not options["check"]:
        # Those of the platform itself are named like their key in the inventory.
        click.echo(
            f"Stored. Next: tandem deploy {'' if service.startswith('platform_') else service}".rstrip()
        )
    sys.exit(code)


@secrets.command("list", epilog=examples("secrets list", "secrets list web"))
@click.argument("service", required=False)
@json_option
@reading_options
def list_secrets(service: str | None, **options: Any) -> None:
    """List the secrets of all services, or of SERVICE, without their values."""
    run("secrets", options, plays=False, service=service)


@secrets.command(
    "set",
    context_settings={"allow_extra_args": True},  # click would repeat them
    epilog=examples("secrets set web api_key", "secrets set web api_key < key.txt"),
)
@one_service
@click.argument("name")
@playbook_options
def set_secret(service: str, name: str, **options: Any) -> None:
    """Ask for the value of the secret NAME of SERVICE, or read it from the standard input."""
    if click.get_current_context().args:
        raise click.UsageError(f"There is a word after NAME. {NEXT}")
    if has_terminal():
        value = click.prompt("Value", hide_input=True, confirmation_prompt=True).encode()
    else:
        value = value_of(sys.stdin.buffer.read())
    with private_file() as file:
        file.write_bytes(value)
        store_secret(options, service, name, file)


@secrets.command("edit", epilog=examples("secrets edit web api_key"))
@one_service
@click.argument("name")
@playbook_options
def edit_secret(service: str, name: str, **options: Any) -> None:
    """Open the secret NAME of SERVICE in the editor ($EDITOR), and store the new value."""
    with private_file() as file:
        if code := execute(
            "secrets", options, plays=False, step="get", service=service, secret=name, file=str(file)
        ):
            sys.exit(code)
        before = file.read_bytes()
        click.edit(filename=str(file))
        if (edited := file.read_bytes()) != before:
            file.write_bytes(value_of(edited))
        store_secret(options, service, name, file)


@secrets.command(epilog=examples("secrets show services/web/api_key"))
@click.argument("name")
@reading_options
def show(name: str, **options: Any) -> None:
    """Print any secret of the platform, such as gateway/clients/partner or victorialogs/HOST."""
    print_value(options, step="show", secret=name)


@secrets.command(epilog=examples("secrets rotate", "secrets rotate databases", "secrets rotate --all"))
@click.argument("name", nargs=-1)
@click.option("--all", "everything", is_flag=True, help="Change all of them.")
@click.option("--revoke", is_flag=True, help="Reject the old keys of API clients, which have their new ones.")
@json_option
@yes_option
@playbook_options
def rotate(name: Sequence[str], everything: bool, revoke: bool, **options: Any) -> None:
    """Change passwords and keys without an outage.

    Without NAME and --all, it lists them. It deploys the platform several times.
    After an interruption, run it again.
    """
    if everything == bool(name):
        if name or revoke:
            raise click.UsageError("Write either NAME or --all.")
        run("secrets", options, plays=False, step="rotation")
    if options["as_json"]:
        raise click.UsageError("--json is for the list, without NAME and --all.")
    begin, state = True, "again"
    with private_file() as file:
        while state == "again":
            file.write_text("")
            code = execute(
                "rotate",
                options,
                rotate=",".join(name) or "all",
                begin=begin,
                revoke=revoke or None,
                file=str(file),
            )
            if code or options["check"]:
                sys.exit(code)
            begin, state = False, file.read_text(encoding="utf-8")


@secrets.command(epilog=examples("secrets rotate-signing-key users/jwt_key"))
@click.argument("key", metavar="SERVICE/SECRET")
@click.option("--retire", is_flag=True, help="Instead, stop accepting the previous key.")
@no_question_option
@playbook_options
def rotate_signing_key(key: str, retire: bool, **options: Any) -> None:
    """Change the key with which a service signs tokens.

    Users stay logged in: the previous key is accepted until the next rotation, or until --retire.
    """
    confirm(f"Reject the tokens of the previous {key}?" if retire else f"Change {key}?", options)
    run("rotate_signing_key", options, signing_key=key, confirm=key, retire=retire or None)


@secrets.command("recovery-key", epilog=examples("secrets recovery-key"))
@reading_options
def recovery_key(**options: Any) -> None:
    """Print the recovery key, which decrypts all secrets.

    Colleagues enter it at `tandem secrets join`.
    """
    print_value(options, step="recovery_key")


@secrets.command(epilog=examples("secrets join"))
@playbook_options
def join(**options: Any) -> None:
    """Fetch the platform's secrets from its hosts to this machine.

    It asks for the recovery key, or reads it from the standard input.
    """
    with private_file() as file:
        file.write_text(ask("Recovery key", input_lines()), encoding="utf-8")
        code = execute("secrets", options, plays=False, step="join", file=str(file))
    if not code:
        click.echo("This computer has the secrets of the platform now. Next: tandem deploy --check")
    sys.exit(code)


@secrets.command(epilog=examples("secrets restore --s3", "secrets restore /mnt"))
@click.argument("path", required=False, type=click.Path(readable=False, resolve_path=True))
@click.option("--s3", is_flag=True, help="Get the copy from the S3 store of platform_backups.s3.")
@click.option(
    "--at", metavar="TIME", help='With --s3: the copy of this moment, "2026-12-31 23:59:59" in UTC.'
)
@playbook_options
def restore(path: str | None, s3: bool, at: str | None, **options: Any) -> None:
    """Restore the secret store when all hosts are lost.

    While a host runs, use `join`.
    PATH is the mounted disk of a host, or its file secrets.vault. It asks for the recovery key, and with --s3 for the
    secret key of the store; or it reads them from the standard input, a line each.
    """
    if s3 == bool(path) or (at and not s3):
        raise click.UsageError("Write either PATH, or --s3 and optionally --at.")
    if path and not Path(path).exists():
        raise click.UsageError(f"{path} does not exist.")
    with private_file() as key, private_file() as s3_key:
        lines = input_lines()
        key.write_text(os.environ.get("TANDEM_RECOVERY_KEY") or ask("Recovery key", lines), encoding="utf-8")
        if s3:
            s3_key.write_text(ask("Secret key of the S3 store", lines), encoding="utf-8")
        source: dict[str, Any] = {"s3_key_file": str(s3_key), "at": at} if s3 else {"path": path}
        sys.exit(execute("restore_secrets", options, plays=False, key_file=str(key), **source))


def input_lines() -> Iterator[str]:
    """Yield the lines of the standard input, which is read when the first one is needed."""
    yield from value_of(sys.stdin.buffer.read()).decode(errors="replace").splitlines()


def ask(what: str, lines: Iterator[str]) -> str:
    """Return a key that the user enters, or without a terminal the next one of `lines`."""
    return str(click.prompt(what, hide_input=True) if has_terminal() else next(lines, "")).strip()


def print_value(options: dict[str, Any], **variables: str) -> NoReturn:
    """Print what the playbook writes into a private file, and exit."""
    with private_file() as file:
        code = execute("secrets", options, plays=False, file=str(file), **variables)
        if not code:
            click.echo(file.read_bytes().removesuffix(b"\n"))
    sys.exit(code)
