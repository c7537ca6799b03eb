---
argument_specs:
  main:
    short_description: Debian's Prometheus exporters on one host
    description:
      - Node, Postgres, NGINX, Valkey and blackbox exporters, each in its own sandboxed unit. Debian's own units, which
        listen on every address without TLS, are masked.
      - All require a certificate of the platform. All except Valkey's use TLS 1.3 only and accept
        only O(exporters_scrapers). Valkey's exporter supports neither (it also accepts TLS 1.2), and requires a password in addition.
      - The exporters have minimal permissions; docs/reference/metrics.md lists them. Certificates are
        loaded for every connection.
    options:
      exporters_run:
        description: Exporters that run on this host.
        type: list
        elements: str
        choices: [node, postgres, nginx, valkey, blackbox]
        default: [node]
      exporters_address:
        description: IPv4 address of the host, on which they listen; the blackbox exporter listens on 127.0.0.1.
        type: str
        required: true
      exporters_scrapers:
        description: DNS names of the client certificates that may scrape, at least one.
        type: list
        elements: str
        default: []
      exporters_tls:
        description: Paths on the host of their certificate, its key, and the CA of their clients.
        type: dict
        default:
          ca: /etc/tandem/tls/ca.pem
          certificate: /etc/tandem/tls/metrics/certificate.pem
          key: /etc/tandem/tls/metrics/key.pem
        options:
          ca: {description: The CA certificate., type: path, required: true}
          certificate: {description: The certificate., type: path, required: true}
          key: {description: Its key., type: path, required: true}
      exporters_ports:
        description: Port of each exporter, by name; at least of those that run.
        type: dict
        default: {node: 9100, postgres: 9187, nginx: 9113, valkey: 9121, blackbox: 9115}
      exporters_postgres:
        description: The socket of Postgres; the exporter logs in as C(tandem_exporter), identified by its Unix user.
        type: dict
        default: {socket_directory: /run/postgresql, port: 5432}
        options:
          socket_directory: {description: Folder of the socket., type: path, required: true}
          port: {description: Port in the socket's name., type: int, required: true}
      exporters_nginx_socket:
        description: Unix socket of NGINX's counters, with the path C(/status).
        type: path
        default: /run/tandem-nginx/status.sock
      exporters_valkey:
        description: The Valkey of this host; required for its exporter.
        type: dict
        default: {}
        options:
          host: {description: "Name or address, as in its certificate.", type: str, required: true}
          port: {description: Port of TLS., type: int, required: true}
          user: {description: User., type: str, required: true}
          secret: {description: Name of the user's password in the secret store., type: str, required: true}
      exporters_valkey_caller_secret:
        description: Name of the password in the secret store with which C(prometheus) scrapes Valkey's exporter.
        type: str
        default: ""
      exporters_probe_ca:
        description: CA file on the host for the edges' certificate; empty for Debian's own list.
        type: str
        default: /etc/tandem/tls/ca.pem
      exporters_probe_zone:
        description: Zone for which the blackbox exporter asks name servers; empty if there are none.
        type: str
        default: ""
      exporters_node_collectors:
        description: Enabled collectors of the node exporter.
        type: list
        elements: str
        default:
          - conntrack
          - cpu
          - diskstats
          - filesystem
          - loadavg
          - meminfo
          - netdev
          - stat
          - systemd
          - textfile
          - time
          - timex
          - uname
          - vmstat
