---
argument_specs:
  main:
    short_description: Grafana of one datacenter, with everything provisioned from files
    description:
      - One instance that stores users and preferences in SQLite. Everything else, data sources and dashboards, is provisioned from files. So it
        does not depend on the components that it shows. See docs/how-to/dashboards.md.
      - TLS 1.3 only, on the host's own address. A login is required; the administrator's first password is generated on the
        controller. Grafana's own alerting is disabled, because Prometheus and Alertmanager do it.
      - Data sources are the Prometheus and Loki of all datacenters, the local ones first. Grafana connects with the certificate C(grafana).
      - Debian has no Grafana. The package comes from a repository that the role base installs, or from a file. Without either, the role prints
        one line and does nothing.
    options:
      grafana_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      grafana_name:
        description: Name of the host in its certificate, for its URL.
        type: str
        required: true
      grafana_site:
        description: Its datacenter, whose data sources come first.
        type: str
        required: true
      grafana_port:
        description: Port on which it listens.
        type: int
        default: 3000
      grafana_version:
        description:
          - Version of the package C(grafana). With C(*) at its end, the newest such version is installed, and then stays.
          - Ignored if C(grafana_package_file) is set.
        type: str
        default: 12.4.*
      grafana_required:
        description: Fail if no repository has the package. Otherwise the role only prints a message then.
        type: bool
        default: false
      grafana_package_file:
        description: A package on the controller, which is installed instead of one from a repository.
        type: path
        default: ""
      grafana_prometheus:
        description: All Prometheus servers. The first one of its own site is the default.
        type: list
        elements: dict
        default: []
        options:
          host:
            description: Its host.
            type: str
            required: true
          site:
            description: Its datacenter.
            type: str
            required: true
          url:
            description: Its URL, C(https) with a name of its certificate.
            type: str
            required: true
      grafana_lokis:
        description: All Loki servers.
        type: list
        elements: dict
        default: []
        options:
          host:
            description: Its host.
            type: str
            required: true
          site:
            description: Its datacenter.
            type: str
            required: true
          url:
            description: Its URL, C(https) with a name of its certificate.
            type: str
            required: true
      grafana_dashboards:
        description: JSON files on the controller with additional dashboards. Their file names must differ.
        type: list
        elements: path
        default: []
      grafana_memory_goal:
        description: Soft memory limit, in Go's notation.
        type: str
        default: 200MiB
      grafana_memory_max:
        description: Memory limit, in systemd's notation.
        type: str
        default: 512M
      grafana_processors:
        description: Maximum number of processors.
        type: int
        default: 1
