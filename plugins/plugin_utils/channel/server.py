# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The host's end of the channel: runs each module in a fork, so Python starts once and nothing is compiled twice.

The controller sends the text of this file, and calls `serve`. Requests and answers are lines of JSON. An empty line
shows that the host is alive. The process ends with its input.
"""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import atexit
import base64
import importlib
import io
import json
import os
import select
import shutil
import site
import sys
import tempfile
import time
import traceback
import zipfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import IO, Any, NoReturn

HEARTBEAT_SECONDS = 1
# Other versions of the code are removed when no run has started with them for so long.
KEEP_SECONDS = 24 * 3600
AT_ONCE = 4

Call = dict[str, Any]
Started = tuple[int, IO[bytes], IO[bytes]]


def serve(place: str) -> None:
    """Answer requests until the controller closes the connection. `place`: the folder of this version of the code."""
    folder = Path(place)
    present = folder.exists()
    print(json.dumps({"has_code": present}), flush=True)
    if not present:
        unpack(sys.stdin.buffer.readline(), folder)
    os.utime(folder)
    sys.path.insert(0, place)
    run = importlib.import_module("ansible_internals").module_runner(place)
    print(json.dumps({"ready": True}), flush=True)
    while True:
        if not select.select([sys.stdin], [], [], HEARTBEAT_SECONDS)[0]:
            print(flush=True)
        elif line := sys.stdin.buffer.readline():
            print(json.dumps(list(run_all(run, json.loads(line)))), flush=True)
        else:
            return


def unpack(archive: bytes, folder: Path) -> None:
    """Install the code of the modules; the folder exists only when it is complete."""
    folder.parent.mkdir(mode=0o700, exist_ok=True)
    for other in folder.parent.iterdir():
        if other.stat().st_mtime < time.time() - KEEP_SECONDS:
            shutil.rmtree(other, ignore_errors=True)
    new = Path(tempfile.mkdtemp(dir=folder.parent))
    zipfile.ZipFile(io.BytesIO(base64.b64decode(archive))).extractall(new)
    try:
        new.rename(folder)
    except OSError:  # another run was quicker
        shutil.rmtree(new)


def run_all(run: Callable[[str, bytes], None], calls: list[Call]) -> Iterator[dict[str, Any]]:
    """Run modules, some at the same time, and yield their outputs in the same order."""
    running: list[Started] = []
    with ExitStack() as files:
        for call in calls:
            arguments = call["arguments"]
            if "bundle" in call:
                bundle = files.enter_context(tempfile.NamedTemporaryFile(dir="/var/tmp"))
                bundle.write(base64.b64decode(call["bundle"]))
                bundle.flush()
                arguments["bundle"] = bundle.name
            out, err = (os.fdopen(os.memfd_create("output"), "w+b") for _ in range(2))
            running.append((os.fork() or become_module(run, call["module"], arguments, out, err), out, err))
            if len(running) == AT_ONCE:
                yield finish(running.pop(0))
        yield from map(finish, running)


def become_module(
    run: Callable[[str, bytes], None], name: str, arguments: Call, out: IO[bytes], err: IO[bytes]
) -> NoReturn:
    """Run a module in this process, and end with it."""
    code = 1
    try:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(out.fileno(), 1)
        os.dup2(err.fileno(), 2)
        # Earlier tasks can have installed libraries.
        sys.path += [folder for folder in site.getsitepackages() if folder not in sys.path]
        importlib.invalidate_caches()
        run(name, json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode())
    except SystemExit as end:
        code = end.code if isinstance(end.code, int) else int(end.code is not None)
    except BaseException:
        traceback.print_exc()
    finally:
        try:
            atexit._run_exitfuncs()
            sys.stdout.flush()
        finally:
            os._exit(code)


def finish(started: Started) -> dict[str, Any]:
    """Wait for a module, and return what Ansible would have got from `ssh`."""
    pid, *streams = started
    answer: dict[str, Any] = {"rc": os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])}
    for name, stream in zip(("stdout", "stderr"), streams, strict=True):
        with stream:
            stream.seek(0)
            answer[name] = stream.read().decode(errors="replace")
    return answer
