---
argument_specs:
  main:
    short_description: A persistent Valkey for each service, with a replica and failover
    description:
      - Runs each instance as C(tandem-redis@NAME), and an agent that makes it primary or replica, as a row in Postgres says.
        See docs/how-to/redis.md.
      - Connections need TLS 1.3 with a certificate of the platform, and a password. Services connect through the HAProxy of their host.
      - The agent applies changed parameters, users and certificates. No deployment restarts an instance.
      - Instances that are no longer listed are stopped, and keep their data.
      - Needs the certificates C(redis) and C(redis-agent) for the group C(tandem-redis).
    options:
      redis_hosts:
        description: The IPv4 addresses of the one or two hosts with copies, by name. They also have the nodes of Postgres.
        type: dict
        required: true
      redis_postgres:
        description: Parameters of libpq for the database with the rows, without the host. The role may create a table there.
        type: dict
        required: true
      redis_instances:
        description: The instances.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the service.
            type: str
            required: true
          port:
            description: Port on each host.
            type: int
            required: true
          memory_bytes:
            description: Memory for keys and values.
            type: int
            required: true
          evict:
            description: Whether the least recently used keys are removed when the memory is full; otherwise writes are rejected.
            type: bool
            required: true
          fsync:
            description: Valkey's C(appendfsync).
            type: str
            choices: [always, everysec]
            required: true
          secret:
            description: Name of the service's password in the secret store.
            type: str
            required: true
          replica_secret:
            description: Name of the replica's password in the secret store.
            type: str
            required: true
      redis_metrics:
        description: Whether the node exporter shows the agent's metrics.
        type: bool
        default: false
      redis_check_secret:
        description: Name of the password of the user C(check) in the secret store, who can only run C(INFO).
        type: str
        default: redis/tandem_check
