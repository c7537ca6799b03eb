---
argument_specs:
  main:
    short_description: Promtail sends a host's logs to the Loki of each datacenter
    description:
      - One instance per Loki, C(promtail@SITE), because a single one with two targets stops for both while one is unavailable.
        Each stores its positions in its own file and retries without a limit; see docs/how-to/logs.md for what can be lost.
      - It reads the system's journal, the journals of services, and files. Lines get the labels C(site), C(host), C(service) and
        C(level); C(request_id), C(user_id) and C(order_id) of a line in JSON become structured metadata.
      - It sends with TLS and the host's own certificate. Its metrics require a certificate of the platform
        CA.
      - Promtail validates its configurations before they are installed. The package's own unit is masked.
      - Run the role after M(tandem.platform.certificates), which creates the certificate C(promtail) and its group.
    options:
      promtail_targets:
        description: The Loki servers.
        type: list
        elements: dict
        required: true
        options:
          site:
            description: Site of the Loki, after which the instance is named; a DNS label.
            type: str
            required: true
          host:
            description: Host of the Loki, for messages.
            type: str
            required: true
          url:
            description: URL of the Loki, as V(https://msk-obs1:3100).
            type: str
            required: true
      promtail_site:
        description: Label C(site) of all lines.
        type: str
        required: true
      promtail_host:
        description: Label C(host) of all lines.
        type: str
        required: true
      promtail_journals:
        description: Services with their own journal on this host (namespaces of journald), by name.
        type: list
        elements: str
        default: []
      promtail_files:
        description: Additional files in folders below C(/var/log), which must exist and be readable for the group C(adm).
        type: list
        elements: dict
        default: []
        options:
          path:
            description: The file.
            type: path
            required: true
          service:
            description: Label C(service) of its lines.
            type: str
            required: true
      promtail_address:
        description: Address of the metrics.
        type: str
        required: true
      promtail_port:
        description: Port of the first instance; others follow.
        type: int
        default: 9080
      promtail_version:
        description: Version of the package, which may end in C(*). 3.6 is the last one, and gets no more updates. A newer build that is installed stays.
        type: str
        default: 3.6.*
      promtail_first_hours:
        description:
          - Hours of the journals that an instance without a position sends first. If a position is older than this,
            the journal is read from this time on.
        type: int
        default: 12
      promtail_batch_kib:
        description: Maximum size of a batch in KiB. If an instance is killed while its Loki is unavailable, one batch is lost.
        type: int
        default: 256
      promtail_memory_goal:
        description: Soft memory limit, in the notation of GOMEMLIMIT.
        type: str
        default: 64MiB
      promtail_memory_max:
        description: Memory limit, in systemd's notation.
        type: str
        default: 256M
