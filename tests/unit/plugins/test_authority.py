"""Programs accept the certificates of both authorities while the platform CA is changed. Both have the same name."""

import subprocess
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.secret_copy import replaced_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import authority, guarded
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import Store

ISSUE = """
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -subj /CN=a/OU=postgres -out $1.csr
openssl x509 -req -in $1.csr -CA ca.pem -CAkey ca.key -days 9 -out $1.pem -extfile /dev/stdin <<END
authorityKeyIdentifier=keyid
subjectAltName=DNS:a
END
"""
FIRST = """
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem -days 3650 \
  -subj "/CN=Tandem internal authority" -addext basicConstraints=critical,CA:TRUE,pathlen:0 \
  -addext keyUsage=critical,keyCertSign,cRLSign
"""


@pytest.fixture
def store(tmp_path):
    run(tmp_path, FIRST)
    run(tmp_path, ISSUE, "old")
    store = Store(tmp_path / "store", bytes, Path.read_bytes)
    for name in ("ca.pem", "ca.key"):
        store.write(f"ca/{name}", (tmp_path / name).read_bytes())
    return store


def run(folder, script, *arguments):
    done = subprocess.run(
        ["bash", "-ec", script, "sh", *arguments], cwd=folder, capture_output=True, text=True, check=False
    )
    return done.returncode == 0


def accepted(store, folder, name):
    """Whether a host with the present CA file accepts a certificate."""
    both = store.place(authority.TRUSTED)
    trusted = both if both.exists() else store.place(authority.CERTIFICATE)
    return run(folder, f"openssl verify -x509_strict -CAfile {trusted} {name}.pem")


def test_both_are_trusted_until_the_end(store, tmp_path):
    authority.start(store)
    assert accepted(store, tmp_path, "old")
    authority.switch(store)
    for name in ("ca.pem", "ca.key"):
        (tmp_path / name).write_bytes(store.read(f"ca/{name}"))
    assert run(tmp_path, ISSUE, "new")
    assert accepted(store, tmp_path, "old")
    assert accepted(store, tmp_path, "new")
    authority.retire(store)
    assert accepted(store, tmp_path, "new")
    assert not accepted(store, tmp_path, "old")


def test_hosts_accept_only_the_authority_of_a_rotation(store):
    """Also those that have missed one."""

    def keys():
        return guarded.histories({name: store.read(name) for name in files_of(store.directory)})

    first = keys()
    for step in (authority.start, authority.switch, authority.retire) * 2:
        step(store)
        assert replaced_keys(first, keys()) == []
    rotated = keys()
    assert len(set(rotated[authority.KEY])) == 3
    assert replaced_keys(rotated, first) == [authority.KEY]
    store.put(authority.KEY, "another")
    assert replaced_keys(rotated, keys()) == [authority.KEY]
