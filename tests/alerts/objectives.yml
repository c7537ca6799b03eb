# The shop's objectives. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/prometheus/files/rules/common.yml
  - ../../roles/prometheus/files/rules/objectives.yml
evaluation_interval: 1m

tests:
  - name: "5 % of the requests fail"
    interval: 1m
    input_series:
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="5xx"}'
        values: 0+50x60
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="2xx"}'
        values: 0+950x60
    alert_rule_test:
      - alertname: AvailabilityBudgetBurnsFast
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: >-
                5% of the requests at the edges fail with 5xx.
                At this rate the errors that the objective allows for 30 days are used up in two to five days.
              runbook_url: docs/runbooks/AvailabilityBudgetBurnsFast.md
              summary: Users get too many errors
      - alertname: AvailabilityBudgetBurnsSlowly
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "5% of the requests at the edges fail with 5xx, for a day or more. If this goes on, the objective of the month is missed."
              runbook_url: docs/runbooks/AvailabilityBudgetBurnsSlowly.md
              summary: Users get more errors than the objective allows
  - name: "0.4 % of the requests fail"
    interval: 1m
    input_series:
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="5xx"}'
        values: 0+4x60
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="2xx"}'
        values: 0+996x60
    alert_rule_test:
      - alertname: AvailabilityBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: AvailabilityBudgetBurnsSlowly
        eval_time: 5m
        exp_alerts: []
      - alertname: AvailabilityBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "0.4% of the requests at the edges fail with 5xx, for a day or more. If this goes on, the objective of the month is missed."
              runbook_url: docs/runbooks/AvailabilityBudgetBurnsSlowly.md
              summary: Users get more errors than the objective allows
  - name: "0.05 % of the requests fail"
    interval: 1m
    input_series:
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="5xx"}'
        values: 0+1x60
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="2xx"}'
        values: 0+1999x60
    alert_rule_test:
      - alertname: AvailabilityBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: AvailabilityBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts: []
  - name: three of thirty requests fail at night
    interval: 1m
    input_series:
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="5xx"}'
        values: 0 3x60
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="2xx"}'
        values: 0 27x60
    alert_rule_test:
      - alertname: AvailabilityBudgetBurnsFast
        eval_time: 5m
        exp_alerts: []
  - name: "5 % of the requests fail, and the inventory allows 1 %"
    interval: 1m
    input_series:
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="5xx"}'
        values: 0+50x60
      - series: 'haproxy_frontend_http_responses_total{site="msk", host="msk-edge1", proxy="router", code="2xx"}'
        values: 0+950x60
      - series: 'tandem_objective{objective="availability"}'
        values: 0.99x60
    alert_rule_test:
      - alertname: AvailabilityBudgetBurnsFast
        eval_time: 10m
        exp_alerts: []
      - alertname: AvailabilityBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "5% of the requests at the edges fail with 5xx, for a day or more. If this goes on, the objective of the month is missed."
              runbook_url: docs/runbooks/AvailabilityBudgetBurnsSlowly.md
              summary: Users get more errors than the objective allows
  - name: probes through one edge take 0.8 s
    interval: 1m
    input_series:
      - series: 'probe_duration_seconds{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 0.8x60
      - series: 'probe_duration_seconds{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 0.1x60
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 1x60
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 1x60
    alert_rule_test:
      - alertname: LatencyBudgetBurnsFast
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: "50% of the probes through the edges take longer than the objective allows."
              runbook_url: docs/runbooks/LatencyBudgetBurnsFast.md
              summary: Responses to users are slow
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 10m
        exp_alerts: []
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "50% of the probes through the edges take longer than the objective allows, for a day or more."
              runbook_url: docs/runbooks/LatencyBudgetBurnsSlowly.md
              summary: Responses to users are slower than the objective allows
  - name: all probes are quick
    interval: 1m
    input_series:
      - series: 'probe_duration_seconds{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 0.2x60
      - series: 'probe_duration_seconds{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 0.1x60
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 1x60
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 1x60
    alert_rule_test:
      - alertname: LatencyBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts: []
  - name: a probe that fails is not slow
    interval: 1m
    input_series:
      - series: 'probe_duration_seconds{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 9.5x60
      - series: 'probe_duration_seconds{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 0.1x60
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 0x60
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 1x60
    alert_rule_test:
      - alertname: LatencyBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts: []
  - name: "probes take 0.8 s, and the inventory allows 1 s"
    interval: 1m
    input_series:
      - series: 'probe_duration_seconds{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 0.8x60
      - series: 'probe_duration_seconds{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 0.1x60
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 1x60
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 1x60
      - series: 'tandem_objective{objective="latency_seconds"}'
        values: 1x60
    alert_rule_test:
      - alertname: LatencyBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts: []
  - name: "half of the probes are slow, and the inventory wants nine of ten quick: too much for a month, no reason to wake anybody"
    interval: 1m
    input_series:
      - series: 'probe_duration_seconds{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 0.8x60
      - series: 'probe_duration_seconds{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 0.1x60
      - series: 'probe_success{site="msk", host="msk-edge1", job="blackbox", probe="edge", instance="msk-edge1"}'
        values: 1x60
      - series: 'probe_success{site="spb", host="spb-edge1", job="blackbox", probe="edge", instance="spb-edge1"}'
        values: 1x60
      - series: 'tandem_objective{objective="latency"}'
        values: 0.9x60
    alert_rule_test:
      - alertname: LatencyBudgetBurnsFast
        eval_time: 1h
        exp_alerts: []
      - alertname: LatencyBudgetBurnsSlowly
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              description: "50% of the probes through the edges take longer than the objective allows, for a day or more."
              runbook_url: docs/runbooks/LatencyBudgetBurnsSlowly.md
              summary: Responses to users are slower than the objective allows
