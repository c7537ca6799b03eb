# What users meet first. Alerts on one host say nothing while the whole host or site is away: HostDown and SiteDown do.
groups:
  - name: edge
    rules:
      - alert: ShopDown
        expr: max(probe_success{job="blackbox"}) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: The platform is not available through any edge
          description: Every probe through every edge fails. Users get no response.
          runbook_url: docs/runbooks/ShopDown.md
      - alert: EdgeUnreachable
        expr: >-
          max by (site, host) (probe_success{job="blackbox"}) == 0
          and on (host) host:up:max == 1
        for: 45s
        labels:
          severity: page
        annotations:
          summary: The edge {{ $labels.host }} serves no users
          description: The host answers, but every probe through it fails.
          runbook_url: docs/runbooks/EdgeUnreachable.md
      - alert: NameServerDown
        expr: >-
          max by (site, host) (probe_success{job="dns"}) == 0
          and on (host) host:up:max == 1
        for: 45s
        labels:
          severity: page
        annotations:
          summary: The name server on {{ $labels.host }} does not respond
          description: Resolvers ask the other name servers. If none is left, users do not find the platform.
          runbook_url: docs/runbooks/NameServerDown.md
      - alert: RouteWithoutServers
        expr: >-
          haproxy_backend_active_servers{proxy=~"route_.+", proxy!~".+_(unchecked|writes)"}
          + haproxy_backend_backup_servers{proxy=~"route_.+", proxy!~".+_(unchecked|writes)"} == 0
        for: 45s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.host }} finds no host for {{ $labels.proxy }}"
          description: This edge can't reach a load balancer with a usable instance of the service in any site. Its requests get 503.
          runbook_url: docs/runbooks/RouteWithoutServers.md
      - alert: ManyRequestsRefused
        expr: >-
          sum by (site, host) (rate(haproxy_frontend_requests_denied_total{proxy=~"router|ingress"}[5m]))
          / sum by (site, host) (rate(haproxy_frontend_http_requests_total{proxy=~"router|ingress"}[5m])) > 0.1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.host }} refuses {{ $value | humanizePercentage }} of all requests"
          description: Callers exceed their limits (429). Either this is a flood of requests, or a limit is too low.
          runbook_url: docs/runbooks/ManyRequestsRefused.md
      - alert: CertificateRefused
        expr: tandem_certificate_refusals > 0
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.host }} gets no new certificate for {{ $labels.name }}"
          description: The public CA refuses this name. It keeps its previous certificate until that expires. Other names are not affected.
          runbook_url: docs/runbooks/CertificateRefused.md
      - alert: CertificateEndsIn3Days
        expr: >-
          (tandem_certificate_not_after_seconds - time() < 3 * 86400)
          or (probe_ssl_earliest_cert_expiry{job="blackbox"} - time() < 3 * 86400)
        for: 30s
        labels:
          severity: page
        annotations:
          summary: A certificate on {{ $labels.host }} expires within three days
          description: >-
            {{ with $labels.name }}{{ . }}{{ else }}The public certificate of the edge{{ end }} expires in {{ $value | humanizeDuration }}.
            Then connections fail.
          runbook_url: docs/runbooks/CertificateEndsIn3Days.md
      - alert: CertificateEndsIn14Days
        expr: >-
          (tandem_certificate_not_after_seconds - time() < 14 * 86400)
          or (probe_ssl_earliest_cert_expiry{job="blackbox"} - time() < 14 * 86400)
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: A certificate on {{ $labels.host }} expires within two weeks
          description: >-
            {{ with $labels.name }}{{ . }}{{ else }}The public certificate of the edge{{ end }} expires in {{ $value | humanizeDuration }}.
            site.yml renews it 30 days before its end, so it has not run for long, or could not.
          runbook_url: docs/runbooks/CertificateEndsIn14Days.md
