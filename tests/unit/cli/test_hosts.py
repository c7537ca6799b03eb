"""What a host says about itself."""

import os

from tandem_cli.scaffold import hosts


def test_the_memory_of_a_host_comes_by_ssh(tmp_path, monkeypatch):
    program = tmp_path / "ssh"
    program.write_text('#!/bin/sh\nfor last; do :; done\necho "$@" > $0.log\nsh -c "$last"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    total = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") // 1024**2
    assert hosts.server_of("web1", "deploy").memory_mib == total
    assert "BatchMode=yes" in (tmp_path / "ssh.log").read_text()
    program.write_text("#!/bin/sh\nexit 255\n")
    assert hosts.server_of("web1", None) is None
