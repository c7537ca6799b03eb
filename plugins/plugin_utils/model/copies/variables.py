# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The variables of a copy of a service: it keeps only those that are known to be harmless.

Credentials are replaced by generated secrets: they are good for cookies and signatures, and other systems refuse them.
All others need a value from the user.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any

from ..catalog.service import Secret

# Builds use these three as well, and `is_random`: a change builds services again.
CONSTANT = re.compile(r"[+-]?[\d.]*|true|false|yes|no|on|off|none|null", re.IGNORECASE)
CREDENTIAL = re.compile(
    r"(^|_)(CREDENTIALS?|PASS|PASSPHRASE|PASSWD|PASSWORD|PWD|SALT|SECRET|TOKEN"
    r"|(ACCESS|API|APP|AUTH|ENCRYPTION|LICENSE|PRIVATE|SECRET|SESSION|SIGNING)_?KEY)(_BASE|_ID|_?\d+)?$"
)
KEY = re.compile(r"_KEYS?(_ID|_?\d+)?$")

# What stands for a reference without a default. No variable can contain it.
REFERRED = "\0"
REFERENCE = re.compile(r"\$\{(?:\w+:?[-+]([^{}]*)|[\w:]+(?:\?[^{}]*)?)\}")
MOST_NESTED = 8
PATH = r"(/[\w./\0-]*)?"
# Also a URL whose user and host are references.
OF_REFERENCES = re.compile(rf"([\w+]+://)?\0[\0:@,]*(:\d{{1,5}})?{PATH}(\?[\w=&-]*)?")
TRUTH = re.compile(r"|true|false|yes|no|on|off|none|null", re.IGNORECASE)
NUMBER = re.compile(r"[+-]?\d{1,5}(\.\d{1,3})?")
LOCAL = r"(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|::)"
# Where a program listens, and whose requests it accepts.
INCOMING = re.compile(r"(HTTP_)?HOST(NAME)?|(\w+_)?((BIND|LISTEN)(_\w+)?|ALLOWED_HOSTS|ORIGINS)")
# Settings of the program itself: the ends of their names, and the form of their values.
SETTINGS = (
    (
        re.compile(
            r"(^|_)(CURRENCY|LANG|LANGUAGE(_CODE)?|LC_ALL|LOCALE|LOG_?(FORMAT|LEVEL)|TIME_?ZONE|TZ"
            r"|(FLASK|NODE|RACK|RAILS)_ENV|FLASK_APP|MODULE|PYTHONPATH)$"
        ),
        re.compile(r"[\w.+-]+([:/][A-Za-z_][\w+-]*){0,2}"),
    ),
    (re.compile(r"(^|_)(DIR|DIRECTORY|FOLDER|PREFIX|ROOT|URL)$"), re.compile(r"/(?!/)[\w./-]*")),
)


class Verdict(Enum):
    """What a copy has in the place of a value: a generated secret, or nothing."""

    SECRET = auto()
    UNSET = auto()


@dataclass(frozen=True)
class Own:
    """What a copy has in the place of the original's: `hostname` for `public_names`, and `ports` by its ports."""

    hostname: str
    public_names: Sequence[str] = ()
    ports: Mapping[int, int] = field(default_factory=dict)

    def with_name(self, text: str) -> str:
        """Return a text with the copy's host name."""
        for name in self.public_names:
            text = re.sub(rf"(?<![\w.-]){re.escape(name)}(?![\w-]|\.\w)", self.hostname, text)
        return text

    def with_ports(self, text: str, before: str) -> str:
        """Return a text with the copy's ports. `before`: a pattern for what precedes them."""
        return re.sub(
            rf"({before})([1-9]\d{{3,4}})(?![\w.])",
            lambda found: f"{found[1]}{self.ports.get(int(found[2]), found[2])}",
            text,
        )

    def is_address(self, text: str) -> bool:
        """Return whether a text is an address or URL of the copy itself."""
        ports = "|".join([REFERRED, *map(str, self.ports.values())])
        place = rf"{re.escape(self.hostname or REFERRED)}(:443)?|{LOCAL}?:({ports})"
        return bool(re.fullmatch(rf"((http|ws)s?://|tcp://)?({place}){PATH}", text))


def copied_value(variable: str, value: Any, own: Own) -> Any:
    """Return the value of a variable in a copy, or a `Verdict`. Null stands for a value that is not known."""
    name = variable.upper()
    if not isinstance(value, str | int | float):
        return Verdict.SECRET if is_credential(name) else Verdict.UNSET
    changed = own.with_ports(own.with_name(str(value)), "^|:-?" if "PORT" in name.split("_") else ":")
    text = with_defaults(changed)
    if not (TRUTH.fullmatch(text) or OF_REFERENCES.fullmatch(text)):
        if is_credential(name):
            return Verdict.SECRET
        if not _is_harmless(name, text, own):
            return Verdict.SECRET if is_random(text) else Verdict.UNSET
    return value if changed == str(value) else changed


def copied_variables(
    given: Any, own: Own, decide: Callable[[str, Any, Own], Any] = copied_value
) -> tuple[dict[str, Any], list[str], list[str]]:
    """Return the variables of a copy, the secrets to which some refer, and the names of those that are left out.

    `given`: those of the original.
    """
    variables: dict[str, Any] = {}
    secrets, unset = [], []
    for variable, value in (given if isinstance(given, Mapping) else {}).items():
        found = decide(str(variable), value, own)
        if found is Verdict.SECRET:
            secrets.append(_secret_name(str(variable)))
            variables[variable] = f"${{secret:{secrets[-1]}}}"
        elif found is Verdict.UNSET:
            unset.append(str(variable))
        else:
            variables[variable] = found
    return variables, secrets, unset


def with_defaults(text: str) -> str:
    """Return a text in which each reference is replaced by its default, or else by `REFERRED`."""
    for _ in range(MOST_NESTED):
        text = REFERENCE.sub(lambda found: REFERRED if found[1] is None else found[1], text)
    return text


def is_credential(name: str) -> bool:
    """Return whether a name in capitals is that of a password or key."""
    return bool(CREDENTIAL.search(name) or KEY.search(name))


def is_secret(name: str, text: str) -> bool:
    """Return whether a variable or option has a credential, by its name in capitals or by its value."""
    return is_credential(name) or is_random(text)


def is_random(text: str) -> bool:
    """Return whether a text looks like a generated key."""
    long = re.findall(r"[A-Za-z0-9]{20,}", text) if re.fullmatch(r"[\w+/=.-]+", text) else []
    return any(not word.isalpha() and not word.isdigit() for word in long)


def _is_harmless(name: str, text: str, own: Own) -> bool:
    if NUMBER.fullmatch(text) or any(names.search(name) and form.fullmatch(text) for names, form in SETTINGS):
        return True
    return all(
        own.is_address(item) or (INCOMING.fullmatch(name) and re.fullmatch(rf"\*|{LOCAL}", item))
        for item in re.split(r"[, ]+", text)
    )


def _secret_name(variable: str) -> str:
    """Return the name of the secret that takes the place of a variable's value."""
    name = variable.lower().strip("_")
    try:
        return Secret(name=name).name
    except ValueError:
        return f"own_{name}"
