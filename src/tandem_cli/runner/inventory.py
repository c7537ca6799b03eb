"""Read the inventory as a deployment does: Ansible finds the files, decrypts them, and applies its precedence.

It runs as `python -m tandem_cli.runner.inventory NAMES OPTIONS`, because Ansible can't start in a process that has
imported the collection. The result is JSON.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import redirect_stdout
from dataclasses import dataclass
from typing import Any

import click

from tandem_cli.runner import collection, yaml_limits
from tandem_cli.runner.locales import utf8
from tandem_cli.runner.syntax import errors, sources


@dataclass(frozen=True)
class FirstHost:
    """The first host of the group `platform`.

    `file` lists it, with the variables `own`. `values`: the variables that were asked for; None stands for what is not
    set or can't be evaluated. `catalog`: `services` and `services_override` as they are written in `catalog_files`,
    with expressions, and with None for encrypted values. It lacks those of which the whole file is encrypted.
    """

    name: str
    file: str
    own: dict[str, Any]
    values: dict[str, Any]
    catalog: dict[str, Any]
    catalog_files: dict[str, str]


def first_host(options: Mapping[str, Any], names: Sequence[str]) -> FirstHost | None:
    """Return the first host, if there is one. `names`: the variables to evaluate. Raises `ClickException`."""
    if too_large := list(yaml_limits.errors(yaml_limits.sources(options["inventory"]))):
        raise click.ClickException("\n".join(too_large))
    words = [f"--inventory={path}" for path in options["inventory"]]
    words += [f"--extra-vars={text}" for text in options["extra_vars"]]
    done = subprocess.run(
        [sys.executable, "-P", "-m", __name__, ",".join(names), *words],
        env=os.environ | utf8() | collection.environment(),
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
    )
    if done.returncode:
        raise click.ClickException("\n".join(errors(sources(options["inventory"]))) or done.stderr.strip())
    found = json.loads(done.stdout)
    return FirstHost(**found) if found else None


def load(names: Sequence[str], words: Sequence[str]) -> dict[str, Any] | None:
    """Start Ansible with options of ansible-inventory, and return the fields of `FirstHost`. Exits with its errors."""
    from ansible.errors import AnsibleError
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()  # before the first import from the collection
    from ansible_collections.tandem.platform.plugins.plugin_utils.derivation import first_host as reader
    from ansible_collections.tandem.platform.plugins.plugin_utils.model.plain import TooLarge

    try:
        return reader.first_host(words, names)
    except (AnsibleError, TooLarge) as error:
        sys.exit(f"The inventory can't be read: {str(error) or 'it is too large'}")


if __name__ == "__main__":
    with redirect_stdout(sys.stderr):
        result = load(sys.argv[1].split(","), sys.argv[2:])
    print(json.dumps(result, default=lambda _unevaluated: None))
