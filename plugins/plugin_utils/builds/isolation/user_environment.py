# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What builds see of the user's environment and files: those of a branch, and all with `platform_build_reads`."""

from __future__ import annotations

import os
import re
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

# A build has no repository. These variables tell build backends the version that its tags would give.
VERSION_VARIABLES = ("SETUPTOOLS_SCM_PRETEND_VERSION", "PDM_BUILD_SCM_VERSION", "PBR_VERSION")
# And those that begin with LC_.
BASIC = {
    *("PATH", "HOME", "USER", "LOGNAME", "SHELL", "TERM", "TZ", "LANG", "LANGUAGE", "CI"),
    *("CC", "CXX", "CPPFLAGS", "CFLAGS", "CXXFLAGS", "LDFLAGS", "MAKEFLAGS", "PKG_CONFIG_PATH"),
    *("LD_LIBRARY_PATH", "PYTHONPATH", "NODE_PATH", "NODE_ENV", "NODE_OPTIONS", *VERSION_VARIABLES),
}
PROXIES = {"HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY"}  # also in small letters
AUTHORITIES = {
    *("SSL_CERT_FILE", "SSL_CERT_DIR", "NODE_EXTRA_CA_CERTS"),
    *("REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "GIT_SSL_CAINFO"),
}
# The settings that say where packages come from, and how they are installed.
PIP_SETTINGS = re.compile(
    r"(extra-)?index-url|find-links|no-index|trusted-host|cert|proxy|(default-)?timeout"
)
NPM_SETTINGS = re.compile(
    r"(@[\w.-]+:)?registry|(https-)?proxy|noproxy|cafile|strict-ssl|legacy-peer-deps|install-(links|strategy)"
)
LOGIN = re.compile(r"(?<=//)[^/\s]*@")
# What programs need of the system. Other files in /etc can have keys.
SYSTEM = (
    *("usr", "bin", "sbin", "lib*", "nix/store"),
    *(f"etc/{name}" for name in ("alternatives", "ld.so.*", "passwd", "group", "localtime", "os-release")),
    *(f"etc/{name}" for name in ("hosts", "resolv.conf", "nsswitch.conf", "services", "mime.types")),
    *(
        f"etc/{name}"
        for name in ("ssl/certs", "ssl/cert.pem", "ssl/openssl.cnf", "pki/ca-trust", "pki/tls/certs")
    ),
    *(f"etc/{name}" for name in ("ca-certificates", "python3*", "perl", "fonts")),
)


def variables(environment: Mapping[str, str], reads: Sequence[str]) -> dict[str, str]:
    """Return the basic variables of an environment, and those that `reads` names."""
    names = {*BASIC, *reads}
    return {name: value for name, value in environment.items() if name in names or name.startswith("LC_")}


def for_downloads(environment: Mapping[str, str], reads: Sequence[str]) -> dict[str, str]:
    """Return the variables of a download without logins. A lock or an `.npmrc` can use them all."""
    proxies = [name for name, value in environment.items() if name.upper() in PROXIES and "@" not in value]
    return variables(environment, [*reads, *proxies, *AUTHORITIES])


def public_settings(settings: Mapping[str, object], names: re.Pattern[str]) -> dict[str, str]:
    """Return those of the user's settings of a tool that have one of these names, without the logins in addresses."""
    texts = {
        name: str(value).lower() if isinstance(value, bool) else value for name, value in settings.items()
    }
    return {
        name: LOGIN.sub("", value)
        for name, value in texts.items()
        if names.fullmatch(name) and isinstance(value, str) and value
    }


def authorities() -> list[Path]:
    """Return the certificates of CAs that variables name."""
    return [Path(os.environ[name]) for name in sorted(AUTHORITIES) if os.environ.get(name)]


def system() -> list[Path]:
    """Return the files of the system that builds see, and programs behind links such as /opt/node."""
    found = [path for pattern in SYSTEM for path in sorted(Path("/").glob(pattern))]
    linked = {path for path in _programs() if path.is_absolute() and _real(path) != path}
    others = (path for path in sorted(linked) if {*found, Path.home()}.isdisjoint([path, *path.parents]))
    return [path for path in (*found, *others) if path.exists()]


def paths(home: Path, reads: Sequence[str], everywhere: bool = False) -> list[Path]:
    """Return the programs that builds see, in a home folder or everywhere, and the paths in `reads`.

    `home`: without links.
    """
    programs = {_real(path) for path in _programs() if path.is_absolute()}
    needed = {
        path
        for path in programs - {home / "lib"}
        if home in path.parents or (everywhere and not home.is_relative_to(path))
    }
    found = needed | {_real(Path(name).expanduser()) for name in reads if "/" in name}
    # One mount is enough for a folder and all below it.
    return sorted(path for path in found if os.access(path, os.R_OK) and found.isdisjoint(path.parents))


def advice(output: str, home: Path, reads: Sequence[str], readable: Sequence[Path] = ()) -> str:
    """Return how to allow what the output of a failed build mentions and the build could not read, or nothing.

    `readable`: further folders that it could read.
    """
    words = set(re.findall(r"\w\w+|/[^\s'\":;,()]+", output))
    own = map(Path, ("/dev", "/proc", "/run", tempfile.gettempdir()))
    seen = {*system(), *paths(home, reads, everywhere=True), *readable, *own}
    files = {_real(Path(word)) for word in words if word[0] == "/" and os.access(word, os.R_OK)}
    hidden = {
        path for path in files if not home.is_relative_to(path) and seen.isdisjoint([path, *path.parents])
    }
    names = words & (os.environ.keys() - variables(os.environ, reads).keys())
    missing = sorted(names) + sorted(
        f"~/{path.relative_to(home)}" if home in path.parents else str(path) for path in hidden
    )
    if not missing:
        return ""
    allowed = f"platform_build_reads: [{', '.join([*reads, *missing])}]"
    return (
        f"\nBuilds can't read {', '.join(missing)}. If this one needs it, write in the inventory:  {allowed}"
    )


def _programs() -> Iterator[Path]:
    """Yield the folders of Python and those on PATH, with their libraries."""
    yield from (Path(sys.prefix), Path(sys.base_prefix))
    yield from (Path(place) for place in sys.path if place.endswith("-packages"))
    python = Path(sys.executable)
    folders = [python.parent, *map(Path, os.environ.get("PATH", "").split(os.pathsep))]
    while python.is_symlink():
        python = python.parent / python.readlink()
        folders.append(python.parent)
    for folder in folders:
        yield from (folder, folder.parent / "lib")


def _real(path: Path) -> Path:
    """Return a path without links, except those in the home folder, through which programs find their files."""
    path, home = Path(os.path.normpath(path)), Path.home()
    if path.is_relative_to(home):
        return home.resolve() / path.relative_to(home)
    return path if path.is_relative_to(home.resolve()) else path.resolve()
