# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Attach the hooks to the slice of an instance before it starts. Argument: SERVICE-NUMBER, as in the slice's name.

The unit `tandem-ports@.service` runs this as root in that slice. It can't be a command of the instance's own unit,
whose variables and mounts would then apply to root.
"""

from __future__ import annotations

import re
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

from . import kernel
from .rules import Ports

ADDRESSES6 = Path("/proc/net/if_inet6")


def ports_of(settings: str, instance: str) -> Ports:
    """Return the ports of an instance, from the variables of its unit and the text of its file `instance-N`."""
    variables = dict(re.findall(r"\b(TANDEM_CONTAINER_PORT|TANDEM_KEPT_PORTS)=([\d,]+)", settings))
    kept = tuple(map(int, variables["TANDEM_KEPT_PORTS"].split(",")))
    return Ports(int(variables["TANDEM_CONTAINER_PORT"]), int(re.findall(r"\d+", instance)[0]), kept, _ipv6())


def _ipv6() -> str:
    """Return the loopback address of IPv6. A host on which that is turned off can still bind to all addresses."""
    with suppress(FileNotFoundError):
        if f"{1:032x}" in ADDRESSES6.read_text(encoding="ascii"):
            return "::1"
    return "::"


def main(name: str) -> None:
    """Attach the hooks of the instance SERVICE-NUMBER."""
    service, _, number = name.replace(r"\x2d", "-").rpartition("-")
    show = ["systemctl", "show", "--value", "--property=Environment", f"{service}@{number}.service"]
    settings = subprocess.run(show, capture_output=True, text=True, check=True).stdout
    (revision,) = re.findall(r"\bTANDEM_REVISION=(\w+)", settings)
    instance = Path("/etc/tandem/services", service, "revisions", revision, f"instance-{number}")
    own = Path("/proc/self/cgroup").read_text(encoding="utf-8").rpartition("::")[2].strip()
    kernel.attach(
        Path(f"/sys/fs/cgroup{own}").parent, ports_of(settings, instance.read_text(encoding="utf-8"))
    )


if __name__ == "__main__":
    main(sys.argv[1])
