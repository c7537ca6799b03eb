"""Controllers and hosts as folders, and what a run does with their secrets."""

from ansible.parsing.dataloader import DataLoader
from ansible_collections.tandem.platform.plugins.module_utils import secret_copy
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import (
    identity,
    private_files,
    published,
    shared,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.shared import SharedStore
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import Store

WANTED = [{"name": name, "kind": "random"} for name in ("postgres/shop", "rabbitmq/erlang_cookie")]


class Host:
    """A host with its folders."""

    def __init__(self, folder):
        self.folder, self.authority = folder / "tandem-secrets", folder / "ca.pem"
        folder.mkdir()

    def read(self, known=""):
        return secret_copy.read(known, self.folder, self.authority)

    def save(self, directory):
        record, copy = shared.pending(directory)
        if secret_copy.outdated(record, self.folder):
            secret_copy.write(record, copy, self.folder)


class Controller:
    """A user with a home folder and a project folder."""

    def __init__(self, home, monkeypatch, hosts):
        self.home, self.directory = home, home / "shop" / ".secrets"
        self.hosts, self.monkeypatch = hosts, monkeypatch

    @property
    def shared(self):
        self.monkeypatch.setenv("XDG_CONFIG_HOME", str(self.home / "config"))
        loader = DataLoader()

        def decrypt(path):
            vault = identity.open_vault(loader, self.directory)
            content = path.read_bytes()
            return vault.decrypt(content) if vault.is_encrypted(content) else content

        store = Store(self.directory, lambda plain: identity.encrypt(loader, self.directory, plain), decrypt)
        return SharedStore(store, f"{self.home.name}@laptop", str(self.directory.parent))

    def compare(self, key=None):
        found = self.shared
        known = published.known(self.directory)
        found.compare({str(number): host.read(known) for number, host in enumerate(self.hosts)}, key)
        return found

    def deploy(self, *secrets, fails=False):
        """Do what a run does with the secrets; return their values."""
        found = self.compare()
        wanted = [*WANTED, *({"name": name, "kind": "random"} for name in secrets)]
        seen = {str(number): host.read() for number, host in enumerate(self.hosts)}
        if found.prepare(wanted, seen):
            for host in self.hosts:
                host.save(self.directory)
            if not fails:
                found.confirm()
        return {secret["name"]: found.store.get(secret["name"]) for secret in wanted}

    @property
    def key(self):
        self.monkeypatch.setenv("XDG_CONFIG_HOME", str(self.home / "config"))
        return identity.key_of(self.directory)

    def values(self):
        """Return all secrets."""
        store = self.shared.store
        return {name: store.read(name) for name in private_files.files_of(self.directory)}


def files_of(host):
    return {path: path.read_bytes() for path in host.folder.rglob("*") if path.is_file()}
