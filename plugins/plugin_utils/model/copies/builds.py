# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Values for builds, with a placeholder for each credential: the variables of a service, and `build` of its copies."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .variables import is_secret

# Long enough for Django's checks.
PLACEHOLDER = "PlaceholderForASecretInTheBuildOfARelease0123456789"
# Bundlers put these into the pages.
PUBLIC = re.compile(
    r"^((NEXT|NUXT|EXPO|PLASMO|WXT)_)?PUBLIC_|^(VITE|REACT_APP|VUE_APP|GATSBY)_"
    r"|(?<!NOT_|NON_)(PUBLIC|PUBLISHABLE|SITE)_KEY$"
)
LOGIN_IN_URL = re.compile(r"(://[^:/@\s]*:)[^@\s]+(?=@)")
# In a command, which can be a script of a shell: a word with the option or variable to which it belongs.
ARGUMENT = re.compile(r"""(--[\w.-]+[ \0]+(?!-|\w+=)|[\w.-]+=)?("[^"\0]*"|'[^'\0]*'|[^\s\0"';|]+)""")


def for_build(name: str, value: str, is_encrypted: bool = False) -> str:
    """Return the value of a variable or option without credentials. `is_encrypted`: the user has kept it secret."""
    if value and (is_encrypted or is_secret(name.upper(), value)) and not PUBLIC.search(name):
        return PLACEHOLDER
    return value if "${" in value else LOGIN_IN_URL.sub(rf"\g<1>{PLACEHOLDER}", value)


def copied_build(build: Mapping[str, Any]) -> dict[str, Any]:
    """Return the key `build` of a copy, from that of the original as it was written."""
    found = dict(build)
    for key in ("environment", "args"):
        if isinstance(build.get(key), Mapping):
            found[key] = {name: _variable(str(name), value) for name, value in build[key].items()}
    if isinstance(build.get("commands"), list):
        found["commands"] = [_command(command) for command in build["commands"]]
    if "check" in build:
        found["check"] = _command(build["check"])
    return found


def _variable(name: str, value: Any) -> Any:
    """Return a value of the copy. Null stands for one that is not known, such as an encrypted one."""
    if not isinstance(value, str | int | float):
        return PLACEHOLDER
    changed = for_build(name, str(value))
    return value if changed == str(value) else changed


def _command(command: Any) -> Any:
    if not isinstance(command, list):
        return command

    def argument(found: re.Match[str]) -> str:
        before, value = found[1] or "", found[2].strip("\"'")
        name = re.sub(r"\W", "_", before.strip("-= \0")).upper()
        return found[0] if value.startswith("$") else before + found[2].replace(value, for_build(name, value))

    words = ARGUMENT.sub(argument, "\0".join(PLACEHOLDER if word is None else str(word) for word in command))
    return [old if str(old) == new else new for old, new in zip(command, words.split("\0"), strict=False)]
