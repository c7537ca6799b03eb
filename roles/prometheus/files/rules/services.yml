# Services, their caches and their timers.
groups:
  - name: services
    rules:
      - record: service:requests:rate5m
        expr: sum by (service) (rate(http_requests_total{job="service"}[5m]))
      - record: service:errors:ratio_rate5m
        expr: >-
          sum by (service) (rate(http_requests_total{job="service", status=~"5.."}[5m]))
          / (service:requests:rate5m > 0)
      - record: service:request_duration_seconds:p95_5m
        expr: histogram_quantile(0.95, sum by (service, le) (rate(http_request_duration_seconds_bucket{job="service"}[5m])))
      # HAProxy checks the health of instances with a port; of the others it is known whether they run.
      - record: service:healthy_instances:sum
        expr: >-
          sum by (service) (label_replace(haproxy_backend_active_servers{proxy=~"svc_.+"}, "service", "$1", "proxy", "svc_(.+)"))
          or sum by (service) (tandem_service_instances{state="running"})
      # A service needs no metrics page, so `up` only tells which services there are, also while their hosts are down.
      - alert: ServiceDown
        expr: group by (service) (up{job="service", on_demand!="true"}) unless on (service) service:healthy_instances:sum > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: No instance of {{ $labels.service }} is healthy
          description: On every host, its instances do not run or fail their health check.
          runbook_url: docs/runbooks/ServiceDown.md
      - alert: InstancesMissing
        expr: >-
          sum by (site, host, service) (tandem_service_instances{state="running"})
          < sum by (site, host, service) (tandem_service_instances{state="wanted"})
        for: 45s
        labels:
          severity: ticket
        annotations:
          summary: Instances of {{ $labels.service }} are missing on {{ $labels.host }}
          description: Only {{ $value }} run there, fewer than in the catalog.
          runbook_url: docs/runbooks/InstancesMissing.md
      # With `run_on: one_host`, an instance that waits runs, too; the lease tells who runs the process.
      - alert: NoHostRuns
        expr: >-
          group by (service) (up{job="service", one_host="true"})
          unless on (service) label_replace(tandem_lease_holder_info, "service", "$1", "timer", "(.+)")
          and on () max(tandem_collector_success{collector="databases"}) == 1
        for: 2m
        labels:
          severity: page
        annotations:
          summary: No host runs {{ $labels.service }}
          description: One host of the platform should run it, and none has its lease.
          runbook_url: docs/runbooks/NoHostRuns.md
      - alert: ServiceFails
        expr: service:errors:ratio_rate5m > 0.05 and service:requests:rate5m > 0.1
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.service }} fails {{ $value | humanizePercentage }} of its requests"
          description: They are answered with 5xx.
          runbook_url: docs/runbooks/ServiceFails.md
      - alert: ServiceSlow
        expr: service:request_duration_seconds:p95_5m > 1 and service:requests:rate5m > 0.1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.service }} is slow"
          description: One request of twenty takes longer than {{ $value | humanizeDuration }}.
          runbook_url: docs/runbooks/ServiceSlow.md
      - alert: DatabasePoolExhausted
        expr: database_pool_checked_out >= database_pool_size and database_pool_size > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.host }} has no free connection to its database"
          description: All {{ $value }} connections of the pool {{ $labels.pool }} have been in use for a minute; requests wait for one.
          runbook_url: docs/runbooks/DatabasePoolExhausted.md
      # For services that count `logins_total`. People mistype passwords, but more often they log in.
      - alert: PasswordGuessing
        expr: >-
          sum by (service) (rate(logins_total{outcome!="succeeded"}[10m]))
          > 0.2 + sum by (service) (rate(logins_total{outcome="succeeded"}[10m]))
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: Somebody tries to guess passwords at {{ $labels.service }}
          description: More logins fail or are rejected ({{ $value | humanize }} per second) than succeed.
          runbook_url: docs/runbooks/PasswordGuessing.md
      # `tandem updates` does not patch what is in an image.
      - alert: ImageOld
        expr: time() - max by (service) (tandem_image_created_timestamp_seconds) > 90 * 86400
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: The container image of {{ $labels.service }} is old
          description: It was built {{ $value | humanizeDuration }} ago. Its libraries have no security updates since then.
          runbook_url: docs/runbooks/ImageOld.md

  - name: valkey
    rules:
      - alert: ValkeyDown
        expr: (redis_up == 0 or up{job="valkey"} == 0) and on (host) host:up:max == 1
        for: 45s
        labels:
          severity: ticket
        annotations:
          summary: The cache on {{ $labels.host }} does not respond
          description: Services of {{ $labels.site }} read from the database. No data is lost.
          runbook_url: docs/runbooks/ValkeyDown.md
      - alert: CacheHitsRare
        expr: >-
          sum by (service) (rate(cache_reads_total{outcome=~"hit|shared"}[15m]))
          / (sum by (service) (rate(cache_reads_total[15m])) > 1) < 0.4
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: The cache of {{ $labels.service }} has few hits
          description: Only {{ $value | humanizePercentage }} of its reads are cache hits; all others use the database.
          runbook_url: docs/runbooks/CacheHitsRare.md

  - name: timers
    rules:
      - alert: TimerFailed
        expr: max by (timer) (tandem_timer_last_exit_code) != 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: The last run of {{ $labels.timer }} failed
          description: It ended with {{ $value }}. The next run is at the next scheduled time.
          runbook_url: docs/runbooks/TimerFailed.md
      # The schedule's moment came on some host, and no run has ended since.
      - alert: TimerMissed
        expr: >-
          max by (timer) (label_replace(node_systemd_timer_last_trigger_seconds, "timer", "$1", "name", "(.+)\\.timer"))
          - on (timer) max by (timer) (tandem_timer_last_run_timestamp_seconds) > 2 * 3600
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.timer }} has missed its scheduled time"
          description: Its scheduled time was {{ $value | humanizeDuration }} after its last run ended, and no run has ended since.
          runbook_url: docs/runbooks/TimerMissed.md
      # A lease that is given back leaves a finished run behind; one that ran out does not.
      - alert: LeaseExpired
        expr: >-
          max by (timer) (max_over_time(tandem_lease_holder_info[10m]))
          unless on (timer) max by (timer) (tandem_lease_holder_info)
          unless on (timer) time() - max by (timer) (tandem_timer_last_run_timestamp_seconds) < 600
          unless on (timer) label_replace(up{job="service", one_host="true"}, "timer", "$1", "service", "(.+)")
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: A run of {{ $labels.timer }} lost its lease
          description: A host ran it within the last ten minutes. Now no host runs it, but the run has not ended.
          runbook_url: docs/runbooks/LeaseExpired.md
