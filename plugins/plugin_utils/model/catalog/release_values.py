# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The values of the keys that say how the release of an app is made (docs/how-to/builds.md)."""

from __future__ import annotations

import re
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator, Field

from .. import names
from ..schema import Strict, wrong
from . import compose_keys
from .image_values import BuildArguments, BuildSecrets, Stage
from .values import Command, Environment, Package, ProjectPath, inner_path

OLDEST_PYTHON, OLDEST_NODE = 10, 18
OF_DOCKERFILE = {"dockerfile", "target", "args", "secrets"}  # keys of `Build`


def _python(value: Any) -> Any:
    if isinstance(value, float):
        raise wrong("is a number, and YAML reads 3.10 as 3.1", 'put it in quotes, as in "3.14"')
    found = re.fullmatch(r"3\.(\d\d?)", value) if isinstance(value, str) else None
    if not found or int(found[1]) < OLDEST_PYTHON:
        raise wrong(
            f"{value!r} is not a version of Python", f'write "3.{OLDEST_PYTHON}" or newer, as in "3.14"'
        )
    return value


def _node(value: Any) -> Any:
    text = str(value)
    if not re.fullmatch(r"[1-9][0-9]", text) or int(text) < OLDEST_NODE:
        raise wrong(
            f"{value!r} is not a version of Node.js",
            f"write the major version, {OLDEST_NODE} or newer, as in 24",
        )
    return text


def _public_folder(value: str) -> str:
    parts = value.split("/")
    if value == "/" or not value.endswith("/") or not names.ROUTE.fullmatch(value) or {".", ".."} & {*parts}:
        raise wrong(f"{value!r} is not a path for files", "write it with a slash at both ends, as in /media/")
    if value.startswith("/.well-known/"):
        raise wrong(f"{value!r} is reserved for the platform", "choose another path")
    return value


def _served_folder(value: str) -> str:
    return "/" + inner_path(value[1:]) if value.startswith("/") else inner_path(value)


def not_of_compose(value: Any) -> Any:
    """Refuse the forms that `build` has in a Compose file."""
    if isinstance(value, str) or (isinstance(value, dict) and "context" in value):
        raise wrong("is that of a Compose file", compose_keys.BUILD)
    return value


PythonVersion = Annotated[str, BeforeValidator(_python)]
NodeVersion = Annotated[str, BeforeValidator(_node)]
InnerPath = Annotated[str, AfterValidator(inner_path)]
PublicFolder = Annotated[str, AfterValidator(_public_folder)]
ServedFolder = Annotated[str, AfterValidator(_served_folder)]


class Build(Strict):
    """How a release is made: what runs in a sandbox on a host, or the options of an image's Dockerfile."""

    commands: Annotated[
        list[Command] | None,
        Field(
            description="They run one after another, as in `[[manage.py, collectstatic, --noinput]]`. The files that "
            "they write belong to the release.",
            json_schema_extra={"x-default": "for Node.js the script `build`, otherwise none"},
        ),
    ] = None
    check: Annotated[
        Command | None,
        Field(
            description="A command that runs last, as in `[manage.py, check, --deploy]`. The deployment shows its "
            "output the first time and after it has changed, and continues also if it fails."
        ),
    ] = None
    network: Annotated[
        bool,
        Field(description="`true`: the commands may connect to the internet, and to all in `connects`."),
    ] = False
    packages: Annotated[
        list[Package],
        Field(
            default_factory=list,
            description="Debian packages that only builds need, also those of dependencies: `[gettext, libldap-dev]`.",
        ),
    ]
    environment: Annotated[
        Environment,
        Field(
            default_factory=dict,
            description="Variables that only the commands get. They take precedence over those of the service.",
        ),
    ]
    dockerfile: Annotated[
        ProjectPath | None,
        Field(
            description="For an [image that is built](../how-to/images.md#builds), like the next three keys: the path "
            "of its Dockerfile, from the folder in `image`.",
            json_schema_extra={"x-default": "`Dockerfile`"},
        ),
    ] = None
    target: Annotated[
        Stage | None,
        Field(
            description="The stage that becomes the image.", json_schema_extra={"x-default": "the last one"}
        ),
    ] = None
    args: Annotated[
        BuildArguments,
        Field(
            default_factory=dict,
            description="The values for `ARG`. They are not secret: the image can show them.",
        ),
    ]
    secrets: Annotated[
        BuildSecrets,
        Field(
            default_factory=dict,
            description="For `RUN --mount=type=secret,id=ID`: by id a file or a variable of the controller, as in "
            "`{npmrc: {file: ~/.npmrc}, token: {environment: GITHUB_TOKEN}}`.",
        ),
    ]
