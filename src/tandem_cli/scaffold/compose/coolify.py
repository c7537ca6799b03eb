"""The variables that Coolify fills in a Compose file (https://coolify.io/docs/knowledge-base/docker/compose)."""

from __future__ import annotations

import base64
import re
import secrets
from collections.abc import Mapping
from typing import NamedTuple

# As the name of a variable, it gives a service a public address; in a value, it stands for that address.
ADDRESS = re.compile(r"SERVICE_(?:URL|FQDN)_(?P<site>[\w-]+?)(?:_(?P<port>\d{2,5}))?")
RANDOM = re.compile(
    r"\b(SERVICE_(PASSWORD(?:WITHSYMBOLS)?|(?:REAL)?BASE64|HEX|(?:LOWERCASE)?USER)(?:_(32|64|128))?_\w+)"
)


class Template(NamedTuple):
    """`generated`: passwords and names of users. `defaults`: each counts for the whole file. `port`: of its header."""

    generated: dict[str, str]
    defaults: dict[str, str]
    port: str


def template(text: str, variables: Mapping[str, str]) -> Template | None:
    """Return the values for a file that leaves variables to Coolify, else None. `variables`: those that are set."""
    wanted = (found for found in RANDOM.findall(text) if found[0] not in variables)
    generated = {name: _random(kind, int(length or 32)) for name, kind, length in wanted}
    addresses = set(re.findall(r"\bSERVICE_(?:URL|FQDN)_\w+", text))
    if not generated and (not addresses or addresses & variables.keys()):
        return None
    defaults = dict(reversed(re.findall(r"\$\{(?!SERVICE_)(\w+):?-([^${}\n]+)\}", text)))
    port = re.search(r"(?m)^# port: (\d+)", text)
    return Template(generated, defaults, port[1] if port else "")


def site(variable: str) -> str:
    """Return the name of the site whose address is in a variable; empty for other variables."""
    return found["site"].lower().replace("_", "-") if (found := ADDRESS.fullmatch(variable)) else ""


def _random(kind: str, length: int) -> str:
    if kind == "REALBASE64":
        return base64.b64encode(secrets.token_bytes(length)).decode()
    if kind.endswith("USER"):
        return f"u{secrets.token_hex(7)}"
    # Some programs demand both cases and a digit.
    start = {"PASSWORD": "Aa1", "PASSWORDWITHSYMBOLS": "Aa1-"}.get(kind, "")
    return (start + secrets.token_hex(length))[:length]
