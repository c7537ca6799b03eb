---
argument_specs:
  main:
    short_description: Metrics of the platform that no other exporter has
    description:
      - One small service per host that serves C(/metrics) over HTTPS to clients with a certificate of the platform
        CA and one of the given names. It runs as its own user in a sandbox and can't change anything.
      - Each collector runs in its own thread at its own interval, independent of the scrapes. If one fails, it shows
        C(tandem_collector_success) 0; the others continue. docs/reference/metrics.md lists the metrics.
      - Facts that need more permissions come from two helper units, which write a number to a file every minute or two.
    options:
      platform_exporter_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      platform_exporter_port:
        description: Port on which it listens.
        type: int
        default: 9170
      platform_exporter_scrapers:
        description: DNS names of the client certificates that may read the metrics.
        type: list
        elements: str
        default: []
      platform_exporter_tls:
        description: Files of the certificates role.
        type: dict
        default:
          ca: /etc/tandem/tls/ca.pem
          certificate: /etc/tandem/tls/platform-exporter/certificate.pem
          key: /etc/tandem/tls/platform-exporter/key.pem
        options:
          ca:
            description: Certificate of the platform CA.
            type: path
            required: true
          certificate:
            description: This host's certificate; also its client certificate for databases.
            type: path
            required: true
          key:
            description: Its key.
            type: path
            required: true
      platform_exporter_balancer_port:
        description: Port of HAProxy's statistics on 127.0.0.1; 0 without HAProxy.
        type: int
        default: 0
      platform_exporter_monitor_port:
        description: Port of the Postgres failover monitor on this host; 0 without one.
        type: int
        default: 0
      platform_exporter_postgres_node:
        description: Whether this host has a Postgres node, whose self-fencing is monitored.
        type: bool
        default: false
      platform_exporter_rabbitmq_node:
        description: Whether this host has a RabbitMQ node, whose queues are monitored.
        type: bool
        default: false
      platform_exporter_forwards:
        description: >-
          Programs that serve metrics without TLS on a loopback port, by name. The exporter serves them to the scrapers
          at `/NAME/metrics`.
        type: dict
        default: {}
      platform_exporter_databases:
        description: >-
          Databases whose outboxes and leases this host monitors, by service; connection strings of libpq, without TLS
          files and password. The exporter logs in with its certificate.
        type: dict
        default: {}
