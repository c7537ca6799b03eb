# What watches the watchers.
groups:
  - name: monitoring
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels:
          severity: ticket
        annotations:
          summary: Alerts are delivered
          description: Always fires. It only goes to the dead man's switch, which raises the alarm if it stops.
          runbook_url: docs/runbooks/Watchdog.md
      - alert: TargetsMissing
        expr: >-
          absent(up{job="node"}) or absent(up{job="platform"}) or absent(up{job="postgres"})
          or absent(up{job="haproxy"}) or absent(up{job="service"}) or absent(up{job="blackbox"})
          or absent(up{job="prometheus"}) or absent(up{job="alertmanager"})
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: No target of job {{ $labels.job }}
          description: The list of targets lacks this job, so its alerts can't fire.
          runbook_url: docs/runbooks/TargetsMissing.md
      - alert: CollectorFails
        expr: tandem_collector_success == 0 or node_scrape_collector_success == 0 or pg_exporter_last_scrape_error == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ with $labels.collector }}{{ . }}{{ else }}The exporter of Postgres{{ end }} on {{ $labels.host }} fails"
          description: Its metrics are missing, and alerts on them can't fire.
          runbook_url: docs/runbooks/CollectorFails.md
      - alert: RulesFail
        expr: increase(prometheus_rule_evaluation_failures_total[5m]) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: Prometheus on {{ $labels.host }} can't evaluate rules
          description: Rules of {{ $labels.rule_group }} fail; their alerts do not fire.
          runbook_url: docs/runbooks/RulesFail.md
      - alert: AlertsNotDelivered
        expr: >-
          min by (site, host) (
            rate(prometheus_notifications_errors_total[5m]) / (rate(prometheus_notifications_sent_total[5m]) > 0)
          ) > 0.5
        for: 3m
        labels:
          severity: page
        annotations:
          summary: Prometheus on {{ $labels.host }} reaches no Alertmanager
          description: Its alerts are not delivered.
          runbook_url: docs/runbooks/AlertsNotDelivered.md
      - alert: NotificationsFail
        expr: sum by (site, host, integration) (increase(alertmanager_notifications_failed_total[5m])) > 0
        for: 3m
        labels:
          severity: page
        annotations:
          summary: Notifications by {{ $labels.integration }} from {{ $labels.host }} fail
          description: "{{ $value | printf \"%.0f\" }} in five minutes. People may not receive alerts."
          runbook_url: docs/runbooks/NotificationsFail.md
      - alert: AlertmanagersApart
        expr: alertmanager_cluster_members < on () group_left () count(up{job="alertmanager"} == 1)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: The Alertmanager on {{ $labels.host }} is not connected to the others
          description: All run, but the number of its cluster members is {{ $value }}. Notifications are sent twice, and silences apply on one side only.
          runbook_url: docs/runbooks/AlertmanagersApart.md
      - alert: ConfigurationNotLoaded
        expr: prometheus_config_last_reload_successful == 0 or alertmanager_config_last_reload_successful == 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.host }} runs with an old configuration"
          description: It rejected the new configuration.
          runbook_url: docs/runbooks/ConfigurationNotLoaded.md
      - alert: TooManySeries
        expr: prometheus_tsdb_head_series > 500000 or sum by (site, host, job) (loki_ingester_memory_streams) > 5000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.host }} holds {{ $value | humanize }} series"
          description: A label has too many values (an id, a path). Memory and disk usage increase.
          runbook_url: docs/runbooks/TooManySeries.md

  - name: logs
    rules:
      # Each expression covers both stores, VictoriaLogs and Loki; only one of them is deployed. VictoriaLogs may not be available.
      - alert: LogStoreDown
        expr: >-
          (
            up{job="loki"} == 0
            or up{job="victorialogs"} == 0 and on (host) node_systemd_unit_state{name="tandem-victoria-logs.service"}
          ) and on (host) host:up:max == 1
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: The log store on {{ $labels.host }} does not respond
          description: >-
            Logs can't be searched there. Hosts keep their logs and send them when it is available again; the other datacenter's store
            has them.
          runbook_url: docs/runbooks/LogStoreDown.md
      - alert: LogsNotDelivered
        expr: >-
          (
            sum by (store) (label_replace(
              rate(promtail_request_duration_seconds_count{status_code!~"2.."}[5m]), "store", "$1", "exported_host", "([^:.]+).*"
            )) > 0
            and on (store) label_replace(max by (host) (up{job="loki"}) == 1, "store", "$1", "host", "(.+)")
          ) or (
            count by (store) (label_replace(
              avg_over_time(node_systemd_unit_state{name=~"journal-upload-.+",state="active"}[2m]) < 0.5,
              "store", "$1", "name", "journal-upload-([^@.]+).*"
            ))
            and on (store) label_replace(max by (site) (up{job="victorialogs"}) == 1, "store", "$1", "site", "(.+)")
          ) or sum by (store) (label_replace(
            rate(vl_http_errors_total{path="/insert/journald/upload"}[2m]), "store", "$1", "site", "(.+)"
          )) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: Hosts can't deliver logs to the store of {{ $labels.store }}
          description: The store is running, but it refuses logs, or hosts can't connect to it. Logs arrive late.
          runbook_url: docs/runbooks/LogsNotDelivered.md
      - alert: LogLinesLost
        expr: >-
          sum by (site, host) (increase(promtail_dropped_entries_total[10m])) > 0
          or sum by (site, host) (increase(loki_discarded_samples_total[10m])) > 0
          or sum by (site, host) (increase(vl_rows_dropped_total{reason!="too_small_timestamp"}[10m])) > 0
          or sum by (site, host) (increase(vl_too_long_lines_skipped_total[10m])) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: Log entries are lost on {{ $labels.host }}
          description: "{{ $value | printf \"%.0f\" }} entries were dropped or refused within ten minutes."
          runbook_url: docs/runbooks/LogLinesLost.md
