# What watches the watchers. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/prometheus/files/rules/common.yml
  - ../../roles/prometheus/files/rules/monitoring.yml
evaluation_interval: 15s

tests:
  - name: always
    interval: 15s
    input_series: []
    alert_rule_test:
      - alertname: Watchdog
        eval_time: 0s
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "Always fires. It only goes to the dead man's switch, which raises the alarm if it stops."
              runbook_url: docs/runbooks/Watchdog.md
              summary: Alerts are delivered
  - name: no target of a kind
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="platform", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="rabbitmq", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="haproxy", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="service", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="blackbox", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="prometheus", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="alertmanager", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
    alert_rule_test:
      - alertname: TargetsMissing
        eval_time: 4m
        exp_alerts: []
      - alertname: TargetsMissing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, job: postgres}
            exp_annotations:
              description: "The list of targets lacks this job, so its alerts can't fire."
              runbook_url: docs/runbooks/TargetsMissing.md
              summary: No target of job postgres
  - name: "all kinds, one of them down"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="platform", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="postgres", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 0x40
      - series: 'up{job="rabbitmq", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="haproxy", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="service", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="blackbox", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="prometheus", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
      - series: 'up{job="alertmanager", site="msk", host="msk-x1", instance="msk-x1:1"}'
        values: 1x40
    alert_rule_test:
      - alertname: TargetsMissing
        eval_time: 9m
        exp_alerts: []
  - name: collectors
    interval: 15s
    input_series:
      - series: 'tandem_collector_success{site="msk", host="msk-app1", collector="services"}'
        values: 0x30
      - series: 'tandem_collector_success{site="msk", host="msk-app1", collector="timers"}'
        values: 1x30
      - series: 'node_scrape_collector_success{site="msk", host="msk-app1", collector="systemd"}'
        values: 0x30
      - series: 'pg_exporter_last_scrape_error{site="msk", host="msk-data1"}'
        values: 1x30
      - series: 'pg_exporter_last_scrape_error{site="spb", host="spb-data1"}'
        values: 0x30
    alert_rule_test:
      - alertname: CollectorFails
        eval_time: 4m
        exp_alerts: []
      - alertname: CollectorFails
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, collector: services}
            exp_annotations:
              description: "Its metrics are missing, and alerts on them can't fire."
              runbook_url: docs/runbooks/CollectorFails.md
              summary: services on msk-app1 fails
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, collector: systemd}
            exp_annotations:
              description: "Its metrics are missing, and alerts on them can't fire."
              runbook_url: docs/runbooks/CollectorFails.md
              summary: systemd on msk-app1 fails
          - exp_labels: {severity: ticket, site: msk, host: msk-data1}
            exp_annotations:
              description: "Its metrics are missing, and alerts on them can't fire."
              runbook_url: docs/runbooks/CollectorFails.md
              summary: The exporter of Postgres on msk-data1 fails
  - name: rules fail on one Prometheus
    interval: 15s
    input_series:
      - series: 'prometheus_rule_evaluation_failures_total{site="msk", host="msk-obs1", rule_group="edge"}'
        values: 0 0 0+1x40
      - series: 'prometheus_rule_evaluation_failures_total{site="spb", host="spb-obs1", rule_group="edge"}'
        values: 3x40
    alert_rule_test:
      - alertname: RulesFail
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1, rule_group: edge}
            exp_annotations:
              description: Rules of edge fail; their alerts do not fire.
              runbook_url: docs/runbooks/RulesFail.md
              summary: "Prometheus on msk-obs1 can't evaluate rules"
  - name: "one Prometheus reaches no Alertmanager, another one of two"
    interval: 15s
    input_series:
      - series: 'prometheus_notifications_errors_total{site="msk", host="msk-obs1", alertmanager="a"}'
        values: 0+1x40
      - series: 'prometheus_notifications_sent_total{site="msk", host="msk-obs1", alertmanager="a"}'
        values: 0+1x40
      - series: 'prometheus_notifications_errors_total{site="msk", host="msk-obs1", alertmanager="b"}'
        values: 0+1x40
      - series: 'prometheus_notifications_sent_total{site="msk", host="msk-obs1", alertmanager="b"}'
        values: 0+1x40
      - series: 'prometheus_notifications_errors_total{site="spb", host="spb-obs1", alertmanager="a"}'
        values: 0+1x40
      - series: 'prometheus_notifications_sent_total{site="spb", host="spb-obs1", alertmanager="a"}'
        values: 0+1x40
      - series: 'prometheus_notifications_errors_total{site="spb", host="spb-obs1", alertmanager="b"}'
        values: 0x40
      - series: 'prometheus_notifications_sent_total{site="spb", host="spb-obs1", alertmanager="b"}'
        values: 0+1x40
    alert_rule_test:
      - alertname: AlertsNotDelivered
        eval_time: 2m
        exp_alerts: []
      - alertname: AlertsNotDelivered
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-obs1}
            exp_annotations:
              description: "Its alerts are not delivered."
              runbook_url: docs/runbooks/AlertsNotDelivered.md
              summary: Prometheus on msk-obs1 reaches no Alertmanager
  - name: "mail fails, the webhook does not"
    interval: 15s
    input_series:
      - series: 'alertmanager_notifications_failed_total{site="msk", host="msk-obs1", integration="email", reason="other"}'
        values: 0+1x40
      - series: 'alertmanager_notifications_failed_total{site="msk", host="msk-obs1", integration="webhook", reason="other"}'
        values: 0x40
    alert_rule_test:
      - alertname: NotificationsFail
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-obs1, integration: email}
            exp_annotations:
              description: 20 in five minutes. People may not receive alerts.
              runbook_url: docs/runbooks/NotificationsFail.md
              summary: Notifications by email from msk-obs1 fail
  - name: an Alertmanager sees only itself
    interval: 15s
    input_series:
      - series: 'up{job="alertmanager", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x40
      - series: 'up{job="alertmanager", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 1x40
      - series: 'alertmanager_cluster_members{site="msk", host="msk-obs1"}'
        values: 1x40
      - series: 'alertmanager_cluster_members{site="spb", host="spb-obs1"}'
        values: 2x40
    alert_rule_test:
      - alertname: AlertmanagersApart
        eval_time: 4m
        exp_alerts: []
      - alertname: AlertmanagersApart
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1}
            exp_annotations:
              description: "All run, but the number of its cluster members is 1. Notifications are sent twice, and silences apply on one side only."
              runbook_url: docs/runbooks/AlertmanagersApart.md
              summary: The Alertmanager on msk-obs1 is not connected to the others
  - name: "an Alertmanager sees only itself, because the other is down"
    interval: 15s
    input_series:
      - series: 'up{job="alertmanager", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x40
      - series: 'up{job="alertmanager", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 0x40
      - series: 'alertmanager_cluster_members{site="msk", host="msk-obs1"}'
        values: 1x40
    alert_rule_test:
      - alertname: AlertmanagersApart
        eval_time: 9m
        exp_alerts: []
  - name: a configuration that was not loaded
    interval: 15s
    input_series:
      - series: 'prometheus_config_last_reload_successful{site="msk", host="msk-obs1", job="prometheus"}'
        values: 0x20
      - series: 'alertmanager_config_last_reload_successful{site="msk", host="msk-obs1", job="alertmanager"}'
        values: 1x20
      - series: 'alertmanager_config_last_reload_successful{site="spb", host="spb-obs1", job="alertmanager"}'
        values: 0x20
    alert_rule_test:
      - alertname: ConfigurationNotLoaded
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1, job: prometheus}
            exp_annotations:
              description: It rejected the new configuration.
              runbook_url: docs/runbooks/ConfigurationNotLoaded.md
              summary: prometheus on msk-obs1 runs with an old configuration
          - exp_labels: {severity: ticket, site: spb, host: spb-obs1, job: alertmanager}
            exp_annotations:
              description: It rejected the new configuration.
              runbook_url: docs/runbooks/ConfigurationNotLoaded.md
              summary: alertmanager on spb-obs1 runs with an old configuration
  - name: series
    interval: 15s
    input_series:
      - series: 'prometheus_tsdb_head_series{site="msk", host="msk-obs1", job="prometheus"}'
        values: 600000x60
      - series: 'prometheus_tsdb_head_series{site="spb", host="spb-obs1", job="prometheus"}'
        values: 60000x60
      - series: 'loki_ingester_memory_streams{site="spb", host="spb-obs1", job="loki", tenant="fake"}'
        values: 6000x60
      - series: 'loki_ingester_memory_streams{site="msk", host="msk-obs1", job="loki", tenant="fake"}'
        values: 300x60
    alert_rule_test:
      - alertname: TooManySeries
        eval_time: 9m
        exp_alerts: []
      - alertname: TooManySeries
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1, job: prometheus}
            exp_annotations:
              description: "A label has too many values (an id, a path). Memory and disk usage increase."
              runbook_url: docs/runbooks/TooManySeries.md
              summary: prometheus on msk-obs1 holds 600k series
          - exp_labels: {severity: ticket, site: spb, host: spb-obs1, job: loki}
            exp_annotations:
              description: "A label has too many values (an id, a path). Memory and disk usage increase."
              runbook_url: docs/runbooks/TooManySeries.md
              summary: loki on spb-obs1 holds 6k series
  - name: "a log store is down, another one with its host"
    interval: 15s
    input_series:
      - series: 'up{job="loki", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 0x20
      - series: 'up{job="node", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x20
      - series: 'up{job="loki", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 0x20
      - series: 'up{job="node", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 0x20
    alert_rule_test:
      - alertname: LogStoreDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1, job: loki, instance: "msk-obs1:1"}
            exp_annotations:
              description: >-
                Logs can't be searched there. Hosts keep their logs and send them when it is available again; the other datacenter's store
                has them.
              runbook_url: docs/runbooks/LogStoreDown.md
              summary: The log store on msk-obs1 does not respond
  - name: "VictoriaLogs is down on one host, and was never installed on the other"
    interval: 15s
    input_series:
      - series: 'up{job="victorialogs", site="msk", host="msk-obs1", instance="msk-obs1:1", on_demand="true"}'
        values: 0x20
      - series: 'up{job="node", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x20
      - series: 'node_systemd_unit_state{site="msk", host="msk-obs1", name="tandem-victoria-logs.service", state="active"}'
        values: 0x20
      - series: 'up{job="victorialogs", site="spb", host="spb-obs1", instance="spb-obs1:1", on_demand="true"}'
        values: 0x20
      - series: 'up{job="node", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 1x20
    alert_rule_test:
      - alertname: LogStoreDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1, job: victorialogs, instance: "msk-obs1:1", on_demand: "true"}
            exp_annotations:
              description: >-
                Logs can't be searched there. Hosts keep their logs and send them when it is available again; the other datacenter's store
                has them.
              runbook_url: docs/runbooks/LogStoreDown.md
              summary: The log store on msk-obs1 does not respond
  - name: "deliveries fail to a Loki that runs, and to one that does not"
    interval: 15s
    input_series:
      - series: 'promtail_request_duration_seconds_count{site="msk", host="msk-app1", exported_host="msk-obs1:3100", status_code="429"}'
        values: 0+1x60
      - series: 'promtail_request_duration_seconds_count{site="msk", host="msk-app1", exported_host="msk-obs1:3100", status_code="204"}'
        values: 0+9x60
      - series: 'promtail_request_duration_seconds_count{site="msk", host="msk-app1", exported_host="spb-obs1:3100", status_code="-1"}'
        values: 0+1x60
      - series: 'up{job="loki", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x60
      - series: 'up{job="loki", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 0x60
    alert_rule_test:
      - alertname: LogsNotDelivered
        eval_time: 4m
        exp_alerts: []
      - alertname: LogsNotDelivered
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: ticket, store: msk-obs1}
            exp_annotations:
              description: The store is running, but it refuses logs, or hosts can't connect to it. Logs arrive late.
              runbook_url: docs/runbooks/LogsNotDelivered.md
              summary: Hosts can't deliver logs to the store of msk-obs1
  - name: "journal uploaders fail for a store that runs, and for one that does not"
    interval: 15s
    input_series:
      - series: 'node_systemd_unit_state{site="msk", host="msk-app1", name="journal-upload-msk.service", state="active"}'
        values: 1x20 0x60
      - series: 'node_systemd_unit_state{site="spb", host="spb-app1", name="journal-upload-msk.service", state="active"}'
        values: 1x80
      - series: 'node_systemd_unit_state{site="msk", host="msk-app1", name="journal-upload-spb.service", state="active"}'
        values: 0x80
      - series: 'up{job="victorialogs", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x80
      - series: 'up{job="victorialogs", site="spb", host="spb-obs1", instance="spb-obs1:1"}'
        values: 0x80
    alert_rule_test:
      - alertname: LogsNotDelivered
        eval_time: 10m
        exp_alerts: []
      - alertname: LogsNotDelivered
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: ticket, store: msk}
            exp_annotations:
              description: The store is running, but it refuses logs, or hosts can't connect to it. Logs arrive late.
              runbook_url: docs/runbooks/LogsNotDelivered.md
              summary: Hosts can't deliver logs to the store of msk
  - name: a store refuses entries for less than three minutes, soon after it was unreachable
    interval: 15s
    input_series:
      - series: 'node_systemd_unit_state{site="spb", host="spb-app1", name="journal-upload-msk.service", state="active"}'
        values: 1x19 0x11 1x7 0x9 1x40
      - series: 'up{job="victorialogs", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x19 0x10 1x60
      - series: 'vl_http_errors_total{site="msk", host="msk-obs1", path="/insert/journald/upload"}'
        values: 0x39 1+1x9 10x40
    alert_rule_test:
      - alertname: LogsNotDelivered
        eval_time: 13m30s
        exp_alerts: []
      - alertname: LogsNotDelivered
        eval_time: 14m30s
        exp_alerts: []
  - name: a store refuses the entries of one journal
    interval: 15s
    input_series:
      - series: 'vl_http_errors_total{site="msk", host="msk-obs1", path="/insert/journald/upload"}'
        values: 0+0.5x60
      - series: 'vl_http_errors_total{site="spb", host="spb-obs1", path="/insert/journald/upload"}'
        values: 0 1x60
    alert_rule_test:
      - alertname: LogsNotDelivered
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, store: msk}
            exp_annotations:
              description: The store is running, but it refuses logs, or hosts can't connect to it. Logs arrive late.
              runbook_url: docs/runbooks/LogsNotDelivered.md
              summary: Hosts can't deliver logs to the store of msk
  - name: lines are dropped
    interval: 15s
    input_series:
      - series: 'promtail_dropped_entries_total{site="msk", host="msk-app1", reason="ingester_error", exported_host="msk-obs1:3100"}'
        values: 0 0 7x60
      - series: 'promtail_dropped_entries_total{site="spb", host="spb-app1", reason="ingester_error", exported_host="msk-obs1:3100"}'
        values: 0x60
      - series: 'loki_discarded_samples_total{site="msk", host="msk-obs1", reason="line_too_long"}'
        values: 0 0 3x60
      # Entries that are older than the retention would be deleted anyway.
      - series: 'vl_rows_dropped_total{site="msk", host="msk-obs2", reason="too_small_timestamp"}'
        values: 0 0 9x60
      - series: 'vl_too_long_lines_skipped_total{site="spb", host="spb-obs1"}'
        values: 0 0 5x60
    alert_rule_test:
      - alertname: LogLinesLost
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1}
            exp_annotations:
              description: 7 entries were dropped or refused within ten minutes.
              runbook_url: docs/runbooks/LogLinesLost.md
              summary: Log entries are lost on msk-app1
          - exp_labels: {severity: ticket, site: msk, host: msk-obs1}
            exp_annotations:
              description: 3 entries were dropped or refused within ten minutes.
              runbook_url: docs/runbooks/LogLinesLost.md
              summary: Log entries are lost on msk-obs1
          - exp_labels: {severity: ticket, site: spb, host: spb-obs1}
            exp_annotations:
              description: 5 entries were dropped or refused within ten minutes.
              runbook_url: docs/runbooks/LogLinesLost.md
              summary: Log entries are lost on spb-obs1
      - alertname: LogLinesLost
        eval_time: 14m
        exp_alerts: []
  - name: all is well
    interval: 15s
    input_series:
      - series: 'prometheus_config_last_reload_successful{site="msk", host="msk-obs1"}'
        values: 1x40
      - series: 'alertmanager_config_last_reload_successful{site="msk", host="msk-obs1"}'
        values: 1x40
      - series: 'up{job="loki", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x40
      - series: 'up{job="node", site="msk", host="msk-obs1", instance="msk-obs1:1"}'
        values: 1x40
      - series: 'alertmanager_notifications_failed_total{site="msk", host="msk-obs1", integration="email", reason="other"}'
        values: 2x40
      - series: 'prometheus_rule_evaluation_failures_total{site="msk", host="msk-obs1", rule_group="edge"}'
        values: 2x40
    alert_rule_test:
      - alertname: ConfigurationNotLoaded
        eval_time: 8m
        exp_alerts: []
      - alertname: LogStoreDown
        eval_time: 8m
        exp_alerts: []
      - alertname: NotificationsFail
        eval_time: 8m
        exp_alerts: []
      - alertname: RulesFail
        eval_time: 8m
        exp_alerts: []
