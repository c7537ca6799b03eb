"""A virtual machine with Debian 13. It has its own kernel, which the lab's hosts don't have: they are containers."""

from __future__ import annotations

import shlex
import shutil
import socket
import subprocess
import time
from pathlib import Path

from lab import base, keys, registry, shell
from lab.locks import lab_lock
from lab.model import Host
from lab.paths import disk_image
from lab.progress import Progress

PACKAGES = ["linux-image-cloud-amd64", "initramfs-tools", "zstd"]
DISK = "8G"
BOOT_SECONDS = 3600
"""Software emulation is ten to twenty times slower than the machine below, which may have other work."""
CPU = "Nehalem"
"""Without the wide registers of later processors, which are slow to emulate."""
QUICKER = "mitigations=off norandmaps cryptomgr.notests quiet"
"""Of the kernel. With random addresses, the emulator translates each program again whenever it starts."""
TIMEOUTS = "systemd.default_timeout_start_sec=1800 systemd.default_device_timeout_sec=1800"
"""Of systemd, in seconds: an emulated processor is slow."""
KERNEL = r"""
set -eu
cd "$1"
sed -i /Proxy-Auto-Detect/d etc/apt/apt.conf.d/90tandem-lab
[ ! -e etc/resolv.conf ] || mv etc/resolv.conf etc/resolv.conf.host
cp /etc/resolv.conf etc/resolv.conf
chroot . apt-get update -qq
"$INSTALL" . $PACKAGES
[ ! -e etc/resolv.conf.host ] || mv etc/resolv.conf.host etc/resolv.conf
cp boot/vmlinuz-* "$FILES/vmlinuz"
cp boot/initrd.img-* "$FILES/initrd"
"""
"""What a virtual machine needs in addition to the file system of a lab host, the folder $1."""
IDENTITY = r"""
install -m 0600 -o 1000 -g 1000 "$KEY.pub" home/ansible/.ssh/authorized_keys
chroot . ssh-keygen -A
echo vm > etc/hostname
echo '127.0.1.1 vm' >> etc/hosts
echo 'nameserver 10.0.2.3' > etc/resolv.conf
printf '[Match]\nName=eth0\n[Network]\nDHCP=ipv4\n' > etc/systemd/network/lan.network
"""
"""What the lab's base lacks, and each of its hosts has."""
INTERFACE = r"""
printf '[Match]\nOriginalName=eth0\n[Link]\nName=host0\n' > etc/systemd/network/10-host0.link
"""
"""The name that the network's interface has in the lab."""
MERGE = r"""
set -eu
mkdir host merged
mount -o loop "$1" host
mount -t overlay overlay -o "lowerdir=$2,upperdir=host/upper,workdir=host/work" merged
cp --archive merged root
"""
"""Copy the files of a lab host, whose disk $1 lies over the base $2."""


class Machine:
    """A virtual machine whose files are in a folder; SSH listens on a port of the loopback interface."""

    def __init__(self, files: Path, host: Host | None = None) -> None:
        """Choose a free port. Nothing is built or started.

        `host`: the lab's host whose files, name and address the machine gets; without it, it has Debian only.
        """
        self.files = files
        self.host = host
        self.console = files / "console.log"
        with socket.create_server(("127.0.0.1", 0)) as server:
            self.port: int = server.getsockname()[1]
        self._process: subprocess.Popen[bytes] | None = None
        self._boot = ""

    def build(self) -> None:
        """Create the disk, the kernel and its initial file system (one to two minutes). A lab host must not run."""
        root = self.files / "root"
        if self.host:
            below = base.folder(registry.get(self.host.name).base)
            merge = ["sh", "-c", MERGE, "merge", disk_image(self.host.name), below]
            shell.run(
                *("unshare", "--mount", "--propagation=private", f"--wd={self.files}", *merge),
                timeout=base.BUILD_SECONDS,
            )
        else:
            with lab_lock():
                found = base.folder(base.ensure(Progress(), "DIRECT"))
            shell.run("cp", "--archive", found, root, timeout=base.BUILD_SECONDS)
        variables = {
            "KEY": str(keys.user_key()),
            "FILES": str(self.files),
            "INSTALL": str(base.INSTALL),
            "PACKAGES": " ".join(PACKAGES),
        }
        shell.run(
            *("env", *(f"{name}={value}" for name, value in variables.items())),
            *("sh", "-c", KERNEL + (INTERFACE if self.host else IDENTITY), "setup", root),
            timeout=base.BUILD_SECONDS,
        )
        shell.run(
            "mke2fs", "-q", "-t", "ext4", "-d", root, self.files / "disk", DISK, timeout=base.BUILD_SECONDS
        )
        shutil.rmtree(root)

    def start(self, memory_mib: int = 2048) -> None:
        """Boot the virtual machine. Its console is written to a file."""
        # Each instruction counts as a nanosecond, so the platform's timeouts hold however slow the emulation is.
        clock = ("-icount", "shift=0") if self.host else ()
        self._process = subprocess.Popen(
            [
                "qemu-system-x86_64",
                *("-accel", "tcg", *clock, "-cpu", CPU, "-m", str(memory_mib)),
                *("-kernel", self.files / "vmlinuz", "-initrd", self.files / "initrd"),
                *("-append", f"root=/dev/vda rw console=ttyS0 net.ifnames=0 {QUICKER} {TIMEOUTS}"),
                *("-drive", f"file={self.files / 'disk'},format=raw,if=virtio"),
                *("-nic", f"user,model=virtio,{self._network()}"),
                *("-device", "virtio-rng-pci", "-display", "none", "-monitor", "none"),
                *("-serial", f"file:{self.console}"),
            ]
        )

    def _network(self) -> str:
        """Return QEMU's options for a network in which SSH reaches the machine; a lab host reaches nothing from it."""
        if not self.host:
            return f"hostfwd=tcp:127.0.0.1:{self.port}-:22"
        site = self.host.site
        here = f"net={site.network},host={site.gateway},restrict=on"
        return f"{here},hostfwd=tcp:127.0.0.1:{self.port}-{self.host.address}:22"

    def wait(self) -> float:
        """Wait until SSH answers after the next boot, and return the seconds that it took.

        Raises AssertionError with the end of the console's output.
        """
        started = time.monotonic()
        while time.monotonic() - started < BOOT_SECONDS:
            if self._process is None or self._process.poll() is not None:
                break
            boot = self.run("cat /proc/sys/kernel/random/boot_id").stdout
            if boot not in ("", self._boot):
                self._boot = boot
                return time.monotonic() - started
            time.sleep(2)
        console = self.console.read_text(errors="replace")
        raise AssertionError(f"the virtual machine does not answer:\n{console[-3000:]}")

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        """Run a shell command as root on the virtual machine."""
        remote = f"sudo sh -c {shlex.quote(command)}"
        return subprocess.run(
            ["ssh", *self.options(), "-p", str(self.port), "ansible@127.0.0.1", remote],
            capture_output=True,
            text=True,
            check=False,
        )

    def options(self) -> list[str]:
        """Return the options of SSH."""
        return [
            *(
                "-i",
                str(keys.user_key()),
                "-o",
                "StrictHostKeyChecking=no",
                "-o",
                "UserKnownHostsFile=/dev/null",
            ),
            *("-o", "LogLevel=ERROR", "-o", "ConnectTimeout=30"),
        ]

    def stop(self) -> None:
        """Stop the process of the virtual machine."""
        if self._process is not None:
            self._process.terminate()
            self._process.wait()
