# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The sandbox of the platform's own systemd units. A change of a setting here restarts all units that have it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

BASIC = {
    "CapabilityBoundingSet": "",
    "LockPersonality": "yes",
    "MemoryDenyWriteExecute": "yes",
    "NoNewPrivileges": "yes",
    "PrivateDevices": "yes",
    "PrivateTmp": "yes",
    "ProtectClock": "yes",
    "ProtectControlGroups": "yes",
    "ProtectHome": "yes",
    "ProtectHostname": "yes",
    "ProtectKernelLogs": "yes",
    "ProtectKernelModules": "yes",
    "ProtectKernelTunables": "yes",
    "ProtectSystem": "strict",
    "RestrictAddressFamilies": "AF_UNIX AF_INET AF_INET6",
    "RestrictNamespaces": "yes",
    "RestrictRealtime": "yes",
    "RestrictSUIDSGID": "yes",
    "SystemCallArchitectures": "native",
}
STRICT = {
    **BASIC,
    "PrivateUsers": "yes",
    "ProtectProc": "invisible",
    "RemoveIPC": "yes",
    "SystemCallFilter": ["@system-service", "~@privileged @resources"],
}
LEVELS: Mapping[str, Mapping[str, Sequence[str]]] = {"basic": BASIC, "strict": STRICT}


def unit_sandbox(
    level: str,
    *,
    without: Sequence[str] = (),
    first: str = "",
    comments: Mapping[str, str] | None = None,
    **changed: str | Sequence[str],
) -> str:
    """Return the settings of a level as lines of a unit, in the order of their names, without a final line break.

    `changed` replaces or adds settings; a list gives a line for each item. `without`: settings that are left out.
    `first`: a setting that comes before the others. `comments`: by setting, the line above it.
    Raises `ValueError` for an unknown level, and if these name a setting that the unit would not have.
    """
    if level not in LEVELS:
        raise ValueError(f"the sandbox has no level {level}; write one of {', '.join(LEVELS)}")
    settings, comments = {**LEVELS[level], **changed}, comments or {}
    if unknown := {*without, *comments, *filter(None, [first])} - settings.keys():
        raise ValueError(f"the sandbox {level} has no {', '.join(sorted(unknown))}")
    lines = []
    for name in sorted(settings.keys() - set(without), key=lambda name: (name != first, name)):
        value = settings[name]
        lines += [f"# {comments[name]}"] if name in comments else []
        lines += [f"{name}={item}" for item in ([value] if isinstance(value, str) else value)]
    return "\n".join(lines)
