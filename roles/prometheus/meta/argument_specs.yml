---
argument_specs:
  main:
    short_description: Prometheus of one site
    description:
      - Debian's Prometheus in a separate unit. It scrapes the given targets every 15 seconds (states of units every minute), over TLS and with its own
        certificate, evaluates the rules in the role's folder C(files/rules), and sends alerts to the Alertmanagers.
      - Its own pages and API require TLS 1.3 and a certificate of O(prometheus_scrapers), too. See docs/how-to/dashboards.md for
        queries.
      - promtool validates rules and configuration before they are installed; they are reloaded without a restart. Certificates are loaded
        for every connection. Debian's own unit is masked.
    options:
      prometheus_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      prometheus_port:
        description: Port on which it listens.
        type: int
        default: 9090
      prometheus_site:
        description: Name of the site, its external label C(prometheus). Alerts don't have it, so that both Prometheuses send the same alert.
        type: str
        required: true
      prometheus_host:
        description: Name of the host as in its certificate.
        type: str
        default: "{{ inventory_hostname }}"
      prometheus_scrapers:
        description: DNS names of the client certificates that may connect to its pages and API, at least one.
        type: list
        elements: str
        default: []
      prometheus_targets:
        description: Scrape targets.
        type: list
        elements: dict
        default: []
        options:
          job: {description: The label C(job)., type: str, required: true}
          scrape: {description: Name of the scrape configuration., type: str, required: true}
          host: {description: The label C(host)., type: str, required: true}
          site: {description: The label C(site)., type: str, required: true}
          address: {description: "C(HOST:PORT).", type: str, required: true}
          path: {description: Path of the metrics., type: str, default: /metrics}
          scheme: {description: C(https) or C(http)., type: str, default: https}
          params: {description: Parameters of the query., type: dict, default: {}}
          labels: {description: Additional labels., type: dict, default: {}}
      prometheus_probes:
        description: Pages that the blackbox exporter of this host requests, and name servers that it asks.
        type: list
        elements: dict
        default: []
        options:
          job: {description: The label C(job)., type: str, required: true}
          module: {description: Module of the blackbox exporter., type: str, required: true}
          probe: {description: Kind of the probe., type: str, required: true}
          host: {description: The label C(host)., type: str, required: true}
          site: {description: The label C(site)., type: str, required: true}
          url: {description: URL or address of the host., type: str, required: true}
          name: {description: "Host name of the request, in TLS and HTTP.", type: str, required: true}
          labels: {description: Additional labels., type: dict, default: {}}
      prometheus_blackbox_port:
        description: Port of the host's blackbox exporter on loopback.
        type: int
        default: 9115
      prometheus_alertmanagers:
        description: Alertmanagers, each C(HOST:PORT).
        type: list
        elements: str
        default: []
      prometheus_credentials:
        description: >-
          Passwords for scrapes, by the name of the scrape configuration; each with C(username) and C(secret), the password's
          name in the secret store.
        type: dict
        default: {}
      prometheus_retention_time:
        description: Retention of the samples by time.
        type: str
        default: 30d
      prometheus_retention_size:
        description: Retention of the samples by size; above it, the oldest are deleted earlier.
        type: str
        default: 10GB
      prometheus_flags:
        description: Command-line flags besides the role's own.
        type: list
        elements: str
        default: [--log.level=warn]
      prometheus_scrape_configs:
        description: Additional scrape configurations, as in prometheus.yml.
        type: list
        elements: dict
        default: []
      prometheus_remote_write:
        description: Additional destinations of samples, as in prometheus.yml.
        type: list
        elements: dict
        default: []
      prometheus_rule_files:
        description: Additional rule files on the controller.
        type: list
        elements: path
        default: []
      prometheus_rules:
        description: Additional rules, each file's content as data, by the file's name without C(.yml).
        type: dict
        default: {}
      prometheus_runbooks_url:
        description: Base address of the runbooks; it replaces C(docs/runbooks) in the rules.
        type: str
        default: docs/runbooks
      prometheus_threads:
        description: Maximum number of processors.
        type: int
        default: 1
      prometheus_memory_goal:
        description: Soft memory limit, in Go's notation.
        type: str
        default: 512MiB
      prometheus_tls:
        description: Paths on the host of its certificate (as server and client), its key, and the CA of both sides.
        type: dict
        default:
          ca: /etc/tandem/tls/ca.pem
          certificate: /etc/tandem/tls/metrics/certificate.pem
          key: /etc/tandem/tls/metrics/key.pem
        options:
          ca: {description: The CA certificate., type: path, required: true}
          certificate: {description: The certificate., type: path, required: true}
          key: {description: Its key., type: path, required: true}
