# The edges. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/prometheus/files/rules/common.yml
  - ../../roles/prometheus/files/rules/edge.yml
evaluation_interval: 15s

tests:
  - name: all edges are silent
    interval: 15s
    input_series:
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1/products/"}'
        values: 1x7 0x20
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1/products/"}'
        values: 1x7 0x20
      - series: 'up{job="node", site="msk", host="msk-edge1", instance="msk-edge1:1"}'
        values: 1x30
      - series: 'up{job="node", site="spb", host="spb-edge1", instance="spb-edge1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: ShopDown
        eval_time: 2m
        exp_alerts: []
      - alertname: ShopDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: Every probe through every edge fails. Users get no response.
              runbook_url: docs/runbooks/ShopDown.md
              summary: The platform is not available through any edge
      - alertname: EdgeUnreachable
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-edge1}
            exp_annotations:
              description: "The host answers, but every probe through it fails."
              runbook_url: docs/runbooks/EdgeUnreachable.md
              summary: The edge msk-edge1 serves no users
          - exp_labels: {severity: page, site: spb, host: spb-edge1}
            exp_annotations:
              description: "The host answers, but every probe through it fails."
              runbook_url: docs/runbooks/EdgeUnreachable.md
              summary: The edge spb-edge1 serves no users
  - name: "one edge is silent, its host is not"
    interval: 15s
    input_series:
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1/products/"}'
        values: 0x20
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1/health/ready"}'
        values: 0x20
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1/products/"}'
        values: 1x20
      - series: 'up{job="node", site="msk", host="msk-edge1", instance="msk-edge1:1"}'
        values: 1x20
      - series: 'up{job="node", site="spb", host="spb-edge1", instance="spb-edge1:1"}'
        values: 1x20
    alert_rule_test:
      - alertname: ShopDown
        eval_time: 3m
        exp_alerts: []
      - alertname: EdgeUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-edge1}
            exp_annotations:
              description: "The host answers, but every probe through it fails."
              runbook_url: docs/runbooks/EdgeUnreachable.md
              summary: The edge msk-edge1 serves no users
  - name: "an edge is silent with its host, and another fails with one page only"
    interval: 15s
    input_series:
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1/products/"}'
        values: 0x20
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1/products/"}'
        values: 1x20
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1/health/ready"}'
        values: 0x20
      - series: 'up{job="node", site="msk", host="msk-edge1", instance="msk-edge1:1"}'
        values: 0x20
      - series: 'up{job="node", site="spb", host="spb-edge1", instance="spb-edge1:1"}'
        values: 1x20
    alert_rule_test:
      - alertname: EdgeUnreachable
        eval_time: 4m
        exp_alerts: []
  - name: "one name server is silent, another is silent with its host"
    interval: 15s
    input_series:
      - series: 'probe_success{site="msk", host="msk-edge1", job="dns", probe="dns", instance="msk-edge1"}'
        values: 0x20
      - series: 'probe_success{site="spb", host="spb-edge1", job="dns", probe="dns", instance="spb-edge1"}'
        values: 0x20
      - series: 'up{job="node", site="msk", host="msk-edge1", instance="msk-edge1:1"}'
        values: 1x20
      - series: 'up{job="node", site="spb", host="spb-edge1", instance="spb-edge1:1"}'
        values: 0x20
    alert_rule_test:
      - alertname: NameServerDown
        eval_time: 30s
        exp_alerts: []
      - alertname: NameServerDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-edge1}
            exp_annotations:
              description: "Resolvers ask the other name servers. If none is left, users do not find the platform."
              runbook_url: docs/runbooks/NameServerDown.md
              summary: The name server on msk-edge1 does not respond
  - name: no host of a service is usable
    interval: 15s
    input_series:
      - series: 'haproxy_backend_active_servers{site="msk", host="msk-edge1", proxy="route_orders", job="haproxy", instance="msk-edge1:8405"}'
        values: 2 2 0x20
      - series: 'haproxy_backend_backup_servers{site="msk", host="msk-edge1", proxy="route_orders", job="haproxy", instance="msk-edge1:8405"}'
        values: 1 1 0x20
      - series: 'haproxy_backend_active_servers{site="msk", host="msk-edge1", proxy="route_users", job="haproxy", instance="msk-edge1:8405"}'
        values: 0x20
      - series: 'haproxy_backend_backup_servers{site="msk", host="msk-edge1", proxy="route_users", job="haproxy", instance="msk-edge1:8405"}'
        values: 1x20
      - series: 'haproxy_backend_active_servers{site="msk", host="msk-edge1", proxy="route_users_unchecked", job="haproxy", instance="msk-edge1:8405"}'
        values: 0x20
      - series: 'haproxy_backend_backup_servers{site="msk", host="msk-edge1", proxy="route_users_unchecked", job="haproxy", instance="msk-edge1:8405"}'
        values: 0x20
    alert_rule_test:
      - alertname: RouteWithoutServers
        eval_time: 30s
        exp_alerts: []
      - alertname: RouteWithoutServers
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-edge1, proxy: route_orders, job: haproxy, instance: "msk-edge1:8405"}
            exp_annotations:
              description: This edge can't reach a load balancer with a usable instance of the service in any site. Its requests get 503.
              runbook_url: docs/runbooks/RouteWithoutServers.md
              summary: msk-edge1 finds no host for route_orders
  - name: "one edge refuses a fifth of its requests, another a hundredth"
    interval: 15s
    input_series:
      - series: 'haproxy_frontend_requests_denied_total{site="msk", host="msk-edge1", proxy="router", job="haproxy"}'
        values: 0+300x60
      - series: 'haproxy_frontend_http_requests_total{site="msk", host="msk-edge1", proxy="router", job="haproxy"}'
        values: 0+1500x60
      - series: 'haproxy_frontend_requests_denied_total{site="spb", host="spb-edge1", proxy="router", job="haproxy"}'
        values: 0+15x60
      - series: 'haproxy_frontend_http_requests_total{site="spb", host="spb-edge1", proxy="router", job="haproxy"}'
        values: 0+1500x60
    alert_rule_test:
      - alertname: ManyRequestsRefused
        eval_time: 4m
        exp_alerts: []
      - alertname: ManyRequestsRefused
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-edge1}
            exp_annotations:
              description: "Callers exceed their limits (429). Either this is a flood of requests, or a limit is too low."
              runbook_url: docs/runbooks/ManyRequestsRefused.md
              summary: "msk-edge1 refuses 20% of all requests"
  - name: "certificates that end in 2, 10 and 20 days, and what an edge shows"
    interval: 15s
    input_series:
      - series: 'tandem_certificate_not_after_seconds{site="msk", host="msk-app1", name="haproxy"}'
        values: 172800x10
      - series: 'tandem_certificate_not_after_seconds{site="msk", host="msk-data1", name="postgres"}'
        values: 864000x10
      - series: 'tandem_certificate_not_after_seconds{site="spb", host="spb-app1", name="haproxy"}'
        values: 1728000x10
      - series: 'probe_ssl_earliest_cert_expiry{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1/products/"}'
        values: 86400x10
    alert_rule_test:
      - alertname: CertificateEndsIn3Days
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-app1, name: haproxy}
            exp_annotations:
              description: haproxy expires in 1d 23h 59m 0s. Then connections fail.
              runbook_url: docs/runbooks/CertificateEndsIn3Days.md
              summary: A certificate on msk-app1 expires within three days
          - exp_labels: {severity: page, site: msk, host: msk-edge1, job: blackbox, probe: edge, instance: msk-edge1/products/}
            exp_annotations:
              description: The public certificate of the edge expires in 23h 59m 0s. Then connections fail.
              runbook_url: docs/runbooks/CertificateEndsIn3Days.md
              summary: A certificate on msk-edge1 expires within three days
      - alertname: CertificateEndsIn14Days
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, name: haproxy}
            exp_annotations:
              description: "haproxy expires in 1d 23h 59m 0s. site.yml renews it 30 days before its end, so it has not run for long, or could not."
              runbook_url: docs/runbooks/CertificateEndsIn14Days.md
              summary: A certificate on msk-app1 expires within two weeks
          - exp_labels: {severity: ticket, site: msk, host: msk-data1, name: postgres}
            exp_annotations:
              description: "postgres expires in 9d 23h 59m 0s. site.yml renews it 30 days before its end, so it has not run for long, or could not."
              runbook_url: docs/runbooks/CertificateEndsIn14Days.md
              summary: A certificate on msk-data1 expires within two weeks
          - exp_labels: {severity: ticket, site: msk, host: msk-edge1, job: blackbox, probe: edge, instance: msk-edge1/products/}
            exp_annotations:
              description: >-
                The public certificate of the edge expires in 23h 59m 0s.
                site.yml renews it 30 days before its end, so it has not run for long, or could not.
              runbook_url: docs/runbooks/CertificateEndsIn14Days.md
              summary: A certificate on msk-edge1 expires within two weeks
  - name: a name that the CA refuses, and accepts later
    interval: 15s
    input_series:
      - series: 'tandem_certificate_refusals{site="msk", host="msk-edge1", name="customer.org"}'
        values: 1x8 _x30
    alert_rule_test:
      - alertname: CertificateRefused
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-edge1, name: customer.org}
            exp_annotations:
              description: The public CA refuses this name. It keeps its previous certificate until that expires. Other names are not affected.
              runbook_url: docs/runbooks/CertificateRefused.md
              summary: msk-edge1 gets no new certificate for customer.org
      - alertname: CertificateRefused
        eval_time: 9m
        exp_alerts: []
  - name: a certificate that expires in 20 days
    interval: 15s
    input_series:
      - series: 'tandem_certificate_not_after_seconds{site="spb", host="spb-app1", name="haproxy"}'
        values: 1728000x10
    alert_rule_test:
      - alertname: CertificateEndsIn3Days
        eval_time: 2m
        exp_alerts: []
      - alertname: CertificateEndsIn14Days
        eval_time: 2m
        exp_alerts: []
