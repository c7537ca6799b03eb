# The database. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/prometheus/files/rules/common.yml
  - ../../roles/prometheus/files/rules/postgres.yml
evaluation_interval: 15s

tests:
  - name: a failover within 30 s
    interval: 15s
    input_series:
      - series: 'pg_replication_is_replica{site="msk", host="msk-data1"}'
        values: 0 0 0 stale
      - series: 'pg_replication_is_replica{site="spb", host="spb-data1"}'
        values: 1 1 1 1 1 0x20
    alert_rule_test:
      - alertname: PostgresNoPrimary
        eval_time: 1m
        exp_alerts: []
      - alertname: PostgresNoPrimary
        eval_time: 2m
        exp_alerts: []
      - alertname: PostgresNoPrimary
        eval_time: 4m
        exp_alerts: []
      - alertname: PostgresTwoPrimaries
        eval_time: 4m
        exp_alerts: []
  - name: nobody leads
    interval: 15s
    input_series:
      - series: 'pg_replication_is_replica{site="msk", host="msk-data1"}'
        values: 0 0 1x20
      - series: 'pg_replication_is_replica{site="spb", host="spb-data1"}'
        values: 1x22
    alert_rule_test:
      - alertname: PostgresNoPrimary
        eval_time: 45s
        exp_alerts: []
      - alertname: PostgresNoPrimary
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: No reachable node accepts writes. Requests that write fail.
              runbook_url: docs/runbooks/PostgresNoPrimary.md
              summary: The database has no primary
  - name: nobody tells
    interval: 15s
    input_series:
      - series: 'pg_replication_is_replica{site="msk", host="msk-data1"}'
        values: 0 0 stale
    alert_rule_test:
      - alertname: PostgresNoPrimary
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: No reachable node accepts writes. Requests that write fail.
              runbook_url: docs/runbooks/PostgresNoPrimary.md
              summary: The database has no primary
  - name: two lead
    interval: 15s
    input_series:
      - series: 'pg_replication_is_replica{site="msk", host="msk-data1"}'
        values: 0x20
      - series: 'pg_replication_is_replica{site="spb", host="spb-data1"}'
        values: 1 1 0x20
    alert_rule_test:
      - alertname: PostgresTwoPrimaries
        eval_time: 30s
        exp_alerts: []
      - alertname: PostgresTwoPrimaries
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: 2 nodes report that they are the primary. Writes that one of them accepts now may be lost.
              runbook_url: docs/runbooks/PostgresTwoPrimaries.md
              summary: Two database nodes accept writes
  - name: the standby is away
    interval: 15s
    input_series:
      - series: 'tandem_postgres_node_state{site="wit", host="wit1", node="msk-data1", reported="wait_primary", assigned="wait_primary"}'
        values: 1x30
      - series: 'tandem_postgres_node_state{site="wit", host="wit1", node="spb-data1", reported="secondary", assigned="catchingup"}'
        values: 1x30
      - series: 'tandem_postgres_sync_standbys{site="wit", host="wit1"}'
        values: 0x30
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x30
      - series: 'up{job="node", site="spb", host="spb-data1", instance="spb-data1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: PostgresOneNodeOnly
        eval_time: 1m
        exp_alerts: []
      - alertname: PostgresOneNodeOnly
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page, site: spb, host: spb-data1, node: spb-data1}
            exp_annotations:
              description: "No standby takes part in commits; spb-data1 is missing. If the primary is lost now, acknowledged writes are lost, too."
              runbook_url: docs/runbooks/PostgresOneNodeOnly.md
              summary: The database runs on one copy
  - name: only one node is known
    interval: 15s
    input_series:
      - series: 'tandem_postgres_node_state{site="wit", host="wit1", node="msk-data1", reported="single", assigned="single"}'
        values: 1x30
      - series: 'tandem_postgres_sync_standbys{site="wit", host="wit1"}'
        values: 0x30
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x30
      - series: 'up{job="node", site="spb", host="spb-data1", instance="spb-data1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: PostgresOneNodeOnly
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              description: "No standby takes part in commits. If the primary is lost now, acknowledged writes are lost, too."
              runbook_url: docs/runbooks/PostgresOneNodeOnly.md
              summary: The database runs on one copy
  - name: two nodes in sync
    interval: 15s
    input_series:
      - series: 'tandem_postgres_node_state{site="wit", host="wit1", node="msk-data1", reported="primary", assigned="primary"}'
        values: 1x30
      - series: 'tandem_postgres_node_state{site="wit", host="wit1", node="spb-data1", reported="secondary", assigned="secondary"}'
        values: 1x30
      - series: 'tandem_postgres_sync_standbys{site="wit", host="wit1"}'
        values: 1x30
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x30
      - series: 'up{job="node", site="spb", host="spb-data1", instance="spb-data1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: PostgresOneNodeOnly
        eval_time: 5m
        exp_alerts: []
  - name: "commits hang on one node; on another there is always one that waits, for a moment"
    interval: 15s
    input_series:
      - series: 'pg_stat_activity_max_tx_duration{site="msk", host="msk-data1", wait_event="SyncRep", application_name="orders"}'
        values: 0 0 5+15x20
      - series: 'pg_stat_activity_max_tx_duration{site="msk", host="msk-data1", wait_event="SyncRep", application_name="users"}'
        values: 0.1x22
      - series: 'pg_stat_activity_max_tx_duration{site="spb", host="spb-data1", wait_event="SyncRep", application_name="orders"}'
        values: 0.2 0.1x4 12 0.1x20
      - series: 'pg_stat_activity_max_tx_duration{site="msk", host="msk-data1", wait_event="ClientRead", application_name="orders"}'
        values: 90x22
    alert_rule_test:
      - alertname: PostgresReplicationStalled
        eval_time: 45s
        exp_alerts: []
      - alertname: PostgresReplicationStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-data1}
            exp_annotations:
              description: A commit has waited for 1m 35s for the confirmation of the standby. Writes hang.
              runbook_url: docs/runbooks/PostgresReplicationStalled.md
              summary: Commits on msk-data1 hang
  - name: "a standby that is 60 s behind, and a primary that says so of its past"
    interval: 15s
    input_series:
      - series: 'pg_replication_lag_seconds{site="spb", host="spb-data1"}'
        values: 60x20
      - series: 'pg_replication_is_replica{site="spb", host="spb-data1"}'
        values: 1x20
      - series: 'pg_replication_lag_seconds{site="msk", host="msk-data1"}'
        values: 60x20
      - series: 'pg_replication_is_replica{site="msk", host="msk-data1"}'
        values: 0x20
    alert_rule_test:
      - alertname: PostgresReplicationLags
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: spb, host: spb-data1}
            exp_annotations:
              description: "Reads from it return old data, and a failover to it takes longer."
              runbook_url: docs/runbooks/PostgresReplicationLags.md
              summary: spb-data1 is 1m 0s behind the primary
  - name: "a node would not fence itself, another would"
    interval: 15s
    input_series:
      - series: 'tandem_postgres_self_fence_primed{site="msk", host="msk-data1"}'
        values: 0x30
      - series: 'tandem_postgres_self_fence_primed{site="spb", host="spb-data1"}'
        values: 1x30
    alert_rule_test:
      - alertname: PostgresSelfFenceNotPrimed
        eval_time: 4m
        exp_alerts: []
      - alertname: PostgresSelfFenceNotPrimed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-data1}
            exp_annotations:
              description: As an isolated primary, it would still accept writes beside the new one.
              runbook_url: docs/runbooks/PostgresSelfFenceNotPrimed.md
              summary: msk-data1 would not stop itself if it were isolated
  - name: the monitor stops
    interval: 15s
    input_series:
      - series: 'tandem_postgres_monitor_reachable{site="wit", host="wit1"}'
        values: 1x4 0x20
    alert_rule_test:
      - alertname: PostgresMonitorUnreachable
        eval_time: 1m
        exp_alerts: []
      - alertname: PostgresMonitorUnreachable
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page, site: wit, host: wit1}
            exp_annotations:
              description: "Writes continue, but no failover is possible until the monitor on wit1 is back."
              runbook_url: docs/runbooks/PostgresMonitorUnreachable.md
              summary: The failover monitor does not respond
  - name: "a node does not reach its state, another one does in a minute"
    interval: 15s
    input_series:
      - series: 'tandem_postgres_node_state_mismatch{site="wit", host="wit1", node="spb-data1"}'
        values: 1x30
      - series: 'tandem_postgres_node_state_mismatch{site="wit", host="wit1", node="msk-data1"}'
        values: 1x3 0x30
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x30
      - series: 'up{job="node", site="spb", host="spb-data1", instance="spb-data1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: PostgresStateNotReached
        eval_time: 1m
        exp_alerts: []
      - alertname: PostgresStateNotReached
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: spb, host: spb-data1, node: spb-data1}
            exp_annotations:
              description: The monitor has assigned a state that the node has not reported for two minutes.
              runbook_url: docs/runbooks/PostgresStateNotReached.md
              summary: spb-data1 does not reach its assigned state
  - name: the guard acts
    interval: 15s
    input_series:
      - series: 'tandem_stall_guard_marker{site="wit", host="wit1"}'
        values: 0x4 1x20
      - series: 'tandem_stall_guard_active{site="wit", host="wit1"}'
        values: 1x30
    alert_rule_test:
      - alertname: StallGuardActed
        eval_time: 1m
        exp_alerts: []
      - alertname: StallGuardActed
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: wit, host: wit1}
            exp_annotations:
              description: "The nodes are disconnected from each other. If the primary is lost before the standby is back, acknowledged writes are lost."
              runbook_url: docs/runbooks/StallGuardActed.md
              summary: The stall guard lets the primary commit alone
      - alertname: StallGuardDown
        eval_time: 5m
        exp_alerts: []
  - name: the guard is stopped
    interval: 15s
    input_series:
      - series: 'tandem_stall_guard_active{site="wit", host="wit1"}'
        values: 0x30
      - series: 'tandem_stall_guard_marker{site="wit", host="wit1"}'
        values: 0x30
    alert_rule_test:
      - alertname: StallGuardDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: wit, host: wit1}
            exp_annotations:
              description: A cut between the two nodes would now stop all writes until it is repaired.
              runbook_url: docs/runbooks/StallGuardDown.md
              summary: The stall guard does not run
      - alertname: StallGuardActed
        eval_time: 3m
        exp_alerts: []
  - name: a standby that is a second behind
    interval: 15s
    input_series:
      - series: 'pg_replication_lag_seconds{site="spb", host="spb-data1"}'
        values: 1x40
      - series: 'pg_replication_is_replica{site="spb", host="spb-data1"}'
        values: 1x40
    alert_rule_test:
      - alertname: PostgresReplicationLags
        eval_time: 5m
        exp_alerts: []

  - name: One host has no standby and no stall guard
    interval: 1m
    input_series:
      - series: 'tandem_postgres_node_state{site="msk", host="one", node="one", reported="single", assigned="single"}'
        values: 1x30
      - series: 'tandem_postgres_sync_standbys{site="msk", host="one"}'
        values: 0x30
      - series: 'tandem_stall_guard_active{site="msk", host="one"}'
        values: 0x30
      - series: 'up{job="postgres", site="msk", host="one", instance="one:9187"}'
        values: 1x30
    alert_rule_test:
      - alertname: StallGuardDown
        eval_time: 10m
        exp_alerts: []
      - alertname: PostgresOneNodeOnly
        eval_time: 10m
        exp_alerts: []
