---
argument_specs:
  main:
    short_description: Loki, a store for the logs of all hosts
    description:
      - One process with all components of Loki, and a store in C(/var/lib/loki). Each datacenter has an independent Loki, and
        every host sends its logs to each of them. See docs/how-to/packages.md for the package, and docs/how-to/logs.md for
        the format of the logs.
      - Clients need a certificate of the platform CA; Loki can't distinguish them.
        Its internal port is on loopback and requires the same, so that other users of the host can't read logs there.
      - A changed configuration and renewed certificates restart it, which takes about 20 seconds; agents retry
        meanwhile.
      - The compactor deletes lines older than O(loki_retention_days); there must be one per store. Rate limits prevent
        that one host or one stream uses all capacity; logs above them are rejected, and agents retry.
      - After an outage, an agent can send lines of the last week, oldest first; they can be searched within a minute. For each
        combination of labels, lines that are more than an hour older than the newest one are rejected.
      - Labels and structured metadata are those that the agent sends; Loki adds none.
    options:
      loki_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      loki_port:
        description: Port on which it listens.
        type: int
        default: 3100
      loki_version:
        description: Version of the package. With C(*) at its end, the newest such version is installed, and then stays. 3.6 is the last version with Promtail.
        type: str
        default: 3.6.*
      loki_retention_days:
        description: Retention of the logs in days. There is no limit for the disk usage.
        type: int
        default: 31
      loki_line_rate_mb:
        description: Maximum rate for all hosts together, in MB per second; twice that in a burst.
        type: int
        default: 8
      loki_stream_rate_mb:
        description: Maximum rate for one combination of labels, in MB per second; twice that in a burst.
        type: int
        default: 4
      loki_streams:
        description: Maximum number of combinations of labels. If there are more, a label has too many values.
        type: int
        default: 5000
      loki_memory_goal:
        description: Soft memory limit, in Go's notation.
        type: str
        default: 256MiB
      loki_memory_max:
        description: Memory limit, in systemd's notation; Loki then restarts and replays its write-ahead log.
        type: str
        default: 768M
      loki_processors:
        description: Maximum number of processors.
        type: int
        default: 1
