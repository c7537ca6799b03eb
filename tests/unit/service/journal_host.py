"""Runs on a host: writes into real journals of the services web and jobs, reads them, and prints what was found."""

import json
import socket
import struct
import subprocess
import time
from dataclasses import asdict
from pathlib import Path

from module_utils.services import logs

NAMES = ["web", "jobs", "silent"]


def write(name, message, unit=None):
    """Write an entry about a unit, and wait until it is in the journal."""
    text = message if isinstance(message, bytes) else message.encode()
    fields = (
        f"OBJECT_SYSTEMD_UNIT={unit or f'{name}@1.service'}\nSYSLOG_IDENTIFIER={name}@1\nMESSAGE\n".encode()
    )
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.sendto(
            fields + struct.pack("<Q", len(text)) + text + b"\n", f"/run/systemd/journal.{name}/socket"
        )
    subprocess.run(["journalctl", f"--namespace={name}", "--sync"], check=True)


Path("/etc/machine-id").write_text("1" * 32 + "\n")
for name in NAMES:
    Path(f"/etc/systemd/journald@{name}.conf").write_text("[Journal]\nAudit=\n")
    subprocess.Popen(["/usr/lib/systemd/systemd-journald", name])
for name in NAMES:
    while not Path(f"/run/systemd/journal.{name}/io.systemd.journal").exists():
        time.sleep(0.05)

write("web", "old a.c")
middle = time.time()
write("jobs", "abc")
write("web", "of another unit", "other.service")
write("web", "{{ 6 * 7 }} a.c")
write("jobs", b"\x1b[31mred\x1b[0m \xff\x1b]0;title\nsecond " + b"x" * 5000)
now = time.time()
found = {
    "all": logs.last(NAMES, 50, now),
    "two": logs.last(NAMES, 2, now),
    "none": logs.last(NAMES, 0, now),
    "since": logs.last(NAMES, 50, now, since=middle),
    "later": logs.last(NAMES, 50, now, since=now + 100),
    "grep": logs.last(NAMES, 2, now, text="a.c"),
}
write("silent", "first new")
write("web", "other")
write("web", "second new")
found["followed"] = logs.following(NAMES, found["none"].after, "new")
found["again"] = logs.following(NAMES, found["followed"].after)
print(json.dumps({name: asdict(one) for name, one in found.items()}))
