---
argument_specs:
  main:
    short_description: Valkey as a cache of one site
    description:
      - One instance for cached copies only. It writes nothing to disk and is not replicated; when its memory is full, the least
        recently used keys are evicted. See docs/how-to/valkey.md for the effects on services.
      - Every connection uses TLS 1.3, on the host's own address. A service logs in with a password, of which the host has only the hash,
        and can only access keys that begin with its name and a colon, with commands that can't access other keys. There is no default
        user.
      - Changed users and certificates are reloaded without a restart. A changed configuration restarts it, which empties it.
      - Debian's own unit is masked. Configuration and users are tested in a separate process before they are installed.
    options:
      valkey_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      valkey_port:
        description: Port on which it listens.
        type: int
        default: 6379
      valkey_users:
        description: The services that use it.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the service and prefix of its keys.
            type: str
            required: true
          secret:
            description: Name of its password in the secret store.
            type: str
            required: true
      valkey_exporter_secret:
        description:
          - Name of the password of the user C(tandem_exporter) in the secret store, who can read statistics but no keys;
            empty for no such user.
        type: str
        default: ""
      valkey_max_memory:
        description: Memory for keys and values, in Valkey's notation; above it, the least recently used keys are evicted.
        type: str
        default: 128mb
      valkey_max_clients:
        description: Maximum number of connections.
        type: int
        default: 4000
      valkey_parameters:
        description: Further parameters for valkey.conf, by name. They replace the role's own.
        type: dict
        default: {}
