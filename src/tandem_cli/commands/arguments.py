"""Keep arguments that may be secrets out of messages and logs: other tools take secrets as NAME=VALUE."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

import click

HIDDEN = "NAME=VALUE"
# The parameters in which "=" is usual, besides files. All others name something, and messages repeat them.
TEXTS = {"branch", "command", "extra_vars", "grep", "inventory", "reason"}
NEXT = (
    "It is not repeated here, because it may be a secret. Next: write it without the value; "
    "`tandem secrets set SERVICE NAME` asks for the value of a secret, or reads it from the standard input"
)


def is_assignment(word: Any) -> bool:
    """Return whether a word has the form NAME=VALUE. Paths and URLs have not."""
    name, sign, _ = str(word).partition("=")
    return bool(sign) and not name.startswith(("/", "./", "../")) and ":/" not in name


def check(context: click.Context) -> None:
    """Raise `UsageError` if a command has got NAME=VALUE for a name, or nothing for what it needs."""
    for parameter in context.command.params:
        value = context.params.get(parameter.name or "")
        name = parameter.get_error_hint(context)
        if parameter.required and value == "":
            # A playbook would take its default, such as all hosts.
            raise click.UsageError(f"{name} is empty.", context)
        if parameter.name in TEXTS or isinstance(parameter.type, click.Path):
            continue
        if any(map(is_assignment, value if isinstance(value, tuple) else [value])):
            raise click.UsageError(f"{name} has the form {HIDDEN}. {NEXT}", context)


@contextmanager
def hidden_in_errors(words: Iterable[str]) -> Iterator[None]:
    """Replace the words of the form NAME=VALUE in the message of a `ClickException`."""
    values = [word.partition("=")[2] if word.startswith("--") else word for word in words]
    # Also without a short option before it, as in -nNAME=VALUE.
    values += [value[2:] for value in values if value.startswith("-")]
    forms = {form for value in values if is_assignment(value) for form in (value, repr(value)[1:-1])}
    try:
        yield
    except click.ClickException as error:
        message = error.format_message()
        for form in sorted(forms, key=len, reverse=True):
            message = message.replace(form, HIDDEN)
        if message == error.format_message():
            raise
        if isinstance(error, click.UsageError):
            raise click.UsageError(message, error.ctx) from None
        raise click.ClickException(message) from None
