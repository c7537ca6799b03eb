# The platform's objectives, as its users see them: what the edges answer, and how soon.
# Errors are counted where every request to a service passes: HAProxy on the edges. Its clock has no histogram, so latency is
# measured by the probes, which go through each edge like a user.
groups:
  - name: objectives
    rules:
      # An inventory that wants others records tandem_objective (docs/reference/alert-rules.md).
      - record: objective:availability:ratio
        expr: max(tandem_objective{objective="availability"}) or vector(0.999)
      - record: objective:latency:ratio
        expr: max(tandem_objective{objective="latency"}) or vector(0.99)
      - record: objective:latency:seconds
        expr: max(tandem_objective{objective="latency_seconds"}) or vector(0.5)
      - record: edge:probe_slow:bool
        expr: >-
          (probe_duration_seconds{job="blackbox"} > bool on () group_left () objective:latency:seconds)
          and probe_success{job="blackbox"} == 1

  # Shares of requests that failed and of probes that were slow. Minutes are often enough for windows of minutes to days.
  - name: budgets
    interval: 1m
    rules:
      - record: edge:errors:increase1h
        expr: sum(increase(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[1h]))
      - record: edge:errors:ratio_rate5m
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[5m]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[5m]))
      - record: edge:errors:ratio_rate30m
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[30m]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[30m]))
      - record: edge:errors:ratio_rate1h
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[1h]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[1h]))
      - record: edge:errors:ratio_rate2h
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[2h]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[2h]))
      - record: edge:errors:ratio_rate6h
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[6h]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[6h]))
      - record: edge:errors:ratio_rate1d
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[1d]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[1d]))
      - record: edge:errors:ratio_rate3d
        expr: >-
          sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress", code="5xx"}[3d]))
          / sum(rate(haproxy_frontend_http_responses_total{proxy=~"router|ingress"}[3d]))
      - record: edge:slow:ratio_avg5m
        expr: avg(avg_over_time(edge:probe_slow:bool[5m]))
      - record: edge:slow:ratio_avg30m
        expr: avg(avg_over_time(edge:probe_slow:bool[30m]))
      - record: edge:slow:ratio_avg1h
        expr: avg(avg_over_time(edge:probe_slow:bool[1h]))
      - record: edge:slow:ratio_avg2h
        expr: avg(avg_over_time(edge:probe_slow:bool[2h]))
      - record: edge:slow:ratio_avg6h
        expr: avg(avg_over_time(edge:probe_slow:bool[6h]))
      - record: edge:slow:ratio_avg1d
        expr: avg(avg_over_time(edge:probe_slow:bool[1d]))
      - record: edge:slow:ratio_avg3d
        expr: avg(avg_over_time(edge:probe_slow:bool[3d]))

  - name: budget alerts
    rules:
      - alert: AvailabilityBudgetBurnsFast
        expr: >-
          (
          (
            edge:errors:ratio_rate1h > on () 14.4 * (1 - objective:availability:ratio)
            and edge:errors:ratio_rate5m > on () 14.4 * (1 - objective:availability:ratio)
          )
          or (
            edge:errors:ratio_rate6h > on () 6 * (1 - objective:availability:ratio)
            and edge:errors:ratio_rate30m > on () 6 * (1 - objective:availability:ratio)
          )
          )
          and on () edge:errors:increase1h > 10
        for: 1m
        labels:
          severity: page
        annotations:
          summary: Users get too many errors
          description: >-
            {{ $value | humanizePercentage }} of the requests at the edges fail with 5xx. At this rate the errors that the objective
            allows for 30 days are used up in two to five days.
          runbook_url: docs/runbooks/AvailabilityBudgetBurnsFast.md
      - alert: AvailabilityBudgetBurnsSlowly
        expr: >-
          (
            edge:errors:ratio_rate1d > on () 3 * (1 - objective:availability:ratio)
            and edge:errors:ratio_rate2h > on () 3 * (1 - objective:availability:ratio)
          )
          or (
            edge:errors:ratio_rate3d > on () 1 * (1 - objective:availability:ratio)
            and edge:errors:ratio_rate6h > on () 1 * (1 - objective:availability:ratio)
          )
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: Users get more errors than the objective allows
          description: >-
            {{ $value | humanizePercentage }} of the requests at the edges fail with 5xx, for a day or more. If this goes on, the
            objective of the month is missed.
          runbook_url: docs/runbooks/AvailabilityBudgetBurnsSlowly.md
      - alert: LatencyBudgetBurnsFast
        expr: >-
          (
            edge:slow:ratio_avg1h > on () 14.4 * (1 - objective:latency:ratio)
            and edge:slow:ratio_avg5m > on () 14.4 * (1 - objective:latency:ratio)
          )
          or (
            edge:slow:ratio_avg6h > on () 6 * (1 - objective:latency:ratio)
            and edge:slow:ratio_avg30m > on () 6 * (1 - objective:latency:ratio)
          )
        for: 1m
        labels:
          severity: page
        annotations:
          summary: Responses to users are slow
          description: >-
            {{ $value | humanizePercentage }} of the probes through the edges take longer than the objective allows.
          runbook_url: docs/runbooks/LatencyBudgetBurnsFast.md
      - alert: LatencyBudgetBurnsSlowly
        expr: >-
          (
            edge:slow:ratio_avg1d > on () 3 * (1 - objective:latency:ratio)
            and edge:slow:ratio_avg2h > on () 3 * (1 - objective:latency:ratio)
          )
          or (
            edge:slow:ratio_avg3d > on () 1 * (1 - objective:latency:ratio)
            and edge:slow:ratio_avg6h > on () 1 * (1 - objective:latency:ratio)
          )
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: Responses to users are slower than the objective allows
          description: >-
            {{ $value | humanizePercentage }} of the probes through the edges take longer than the objective allows, for a day or more.
          runbook_url: docs/runbooks/LatencyBudgetBurnsSlowly.md
