# The database. What the failover monitor says of a node carries that node's host and site, so that a lost host inhibits it.
groups:
  - name: postgres
    rules:
      - record: postgres:leads:bool
        expr: pg_replication_is_replica == bool 0
      - alert: PostgresNoPrimary
        expr: sum(postgres:leads:bool) == 0 or on () absent(postgres:leads:bool)
        for: 45s
        labels:
          severity: page
        annotations:
          summary: The database has no primary
          description: No reachable node accepts writes. Requests that write fail.
          runbook_url: docs/runbooks/PostgresNoPrimary.md
      - alert: PostgresTwoPrimaries
        expr: sum(postgres:leads:bool) > 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: Two database nodes accept writes
          description: "{{ $value }} nodes report that they are the primary. Writes that one of them accepts now may be lost."
          runbook_url: docs/runbooks/PostgresTwoPrimaries.md
      # Longer than HostDown takes, which explains it.
      - alert: PostgresOneNodeOnly
        expr: >-
          (
            label_replace(
              max by (node) (
                tandem_postgres_node_state{
                  assigned!~"primary|wait_primary|join_primary|single|apply_settings|prepare_maintenance|wait_maintenance"
                }
              ),
              "host", "$1", "node", "(.+)"
            ) * on (host) group_left (site) host:site:info
            and on () max(tandem_postgres_sync_standbys) == 0
          )
          or on () (max(tandem_postgres_sync_standbys) == 0)
          unless on () (count(up{job="postgres"}) == 1)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: The database runs on one copy
          description: >-
            No standby takes part in commits{{ with $labels.node }}; {{ . }} is missing{{ end }}.
            If the primary is lost now, acknowledged writes are lost, too.
          runbook_url: docs/runbooks/PostgresOneNodeOnly.md
      - alert: PostgresReplicationStalled
        # The age of what waits, not how many wait: under load some commit waits at any moment, each for milliseconds.
        expr: max by (site, host) (pg_stat_activity_max_tx_duration{wait_event="SyncRep"}) > 10
        for: 15s
        labels:
          severity: page
        annotations:
          summary: Commits on {{ $labels.host }} hang
          description: "A commit has waited for {{ $value | humanizeDuration }} for the confirmation of the standby. Writes hang."
          runbook_url: docs/runbooks/PostgresReplicationStalled.md
      - alert: PostgresReplicationLags
        expr: pg_replication_lag_seconds > 30 and pg_replication_is_replica == 1
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.host }} is {{ $value | humanizeDuration }} behind the primary"
          description: Reads from it return old data, and a failover to it takes longer.
          runbook_url: docs/runbooks/PostgresReplicationLags.md
      - alert: PostgresSelfFenceNotPrimed
        expr: tandem_postgres_self_fence_primed == 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.host }} would not stop itself if it were isolated"
          description: As an isolated primary, it would still accept writes beside the new one.
          runbook_url: docs/runbooks/PostgresSelfFenceNotPrimed.md
      - alert: PostgresMonitorUnreachable
        expr: tandem_postgres_monitor_reachable == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: The failover monitor does not respond
          description: Writes continue, but no failover is possible until the monitor on {{ $labels.host }} is back.
          runbook_url: docs/runbooks/PostgresMonitorUnreachable.md
      - alert: PostgresStateNotReached
        expr: >-
          label_replace(max by (node) (tandem_postgres_node_state_mismatch == 1), "host", "$1", "node", "(.+)")
          * on (host) group_left (site) host:site:info
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.node }} does not reach its assigned state"
          description: The monitor has assigned a state that the node has not reported for two minutes.
          runbook_url: docs/runbooks/PostgresStateNotReached.md
      - alert: StallGuardActed
        expr: tandem_stall_guard_marker == 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: The stall guard lets the primary commit alone
          description: The nodes are disconnected from each other. If the primary is lost before the standby is back, acknowledged writes are lost.
          runbook_url: docs/runbooks/StallGuardActed.md
      - alert: StallGuardDown
        expr: tandem_stall_guard_active == 0 unless on () (count(up{job="postgres"}) == 1)
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: The stall guard does not run
          description: A cut between the two nodes would now stop all writes until it is repaired.
          runbook_url: docs/runbooks/StallGuardDown.md
