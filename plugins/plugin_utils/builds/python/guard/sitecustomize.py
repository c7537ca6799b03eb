# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keep pip from running code of packages while it downloads. Python loads this file from PYTHONPATH.

To read the dependencies of source code, pip starts its build backend, whatever its options say about wheels.
"""

import inspect
import sys
import traceback

# The parts of pip that ask a key ring, or find out what system this is.
ALLOWED = ("pip._internal.network.", "pip._vendor.packaging.", "pip._vendor.distro")
REFUSED = (
    "a requirement leads to source code, and downloads run no code of packages. Next: name it by its version, "
    "without an address and without --no-binary"
)


def _check(event: str, _: object) -> None:
    if event == "subprocess.Popen":
        frames = traceback.walk_stack(inspect.currentframe())
        callers = (str(frame.f_globals.get("__name__")) for frame, _ in frames)
        caller = next((name for name in callers if name.startswith("pip.")), "")
        if caller and not caller.startswith(ALLOWED):
            raise PermissionError(REFUSED)


sys.addaudithook(_check)
