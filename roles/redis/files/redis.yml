# The Redis of each service. Only reports of agents that work count; a silent one leaves its last values.
groups:
  - name: redis
    rules:
      - record: redis_agent:works
        expr: time() - tandem_redis_checked_timestamp_seconds < 90

      - alert: RedisNoPrimary
        expr: >-
          group by (service) (tandem_redis_primary)
          unless on (service) (tandem_redis_primary == 1 and on (host) redis_agent:works)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: The Redis of {{ $labels.service }} has no primary
          description: No agent reports a copy that takes writes.
          runbook_url: docs/runbooks/RedisNoPrimary.md

      - alert: RedisOneCopy
        expr: >-
          group by (service) (tandem_redis_synced)
          unless on (service) count by (service) (tandem_redis_synced == 1 and on (host) redis_agent:works) == 2
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: The Redis of {{ $labels.service }} runs on one copy
          description: If the host of its primary is lost, no other one takes over.
          runbook_url: docs/runbooks/RedisOneCopy.md

      # RedisOneCopy misses a replica that catches up between bursts. The limit is MOST_BEHIND of the agent.
      - alert: RedisReplicaBehind
        expr: >-
          max by (service) (quantile_over_time(0.8, tandem_redis_replica_behind_seconds[15m])
          and on (host) redis_agent:works) >= 3
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: The replica of the Redis of {{ $labels.service }} is often behind
          description: While it lacks the writes of more than 3 s, it does not take over.
          runbook_url: docs/runbooks/RedisReplicaBehind.md

      - alert: RedisMemoryAlmostFull
        expr: >-
          max by (service) (tandem_redis_used_bytes / tandem_redis_max_bytes and tandem_redis_evicts == 0) > 0.8
        for: 5m
        labels:
          severity: page
        annotations:
          summary: The Redis of {{ $labels.service }} uses {{ $value | humanizePercentage }} of its memory
          description: When it is full, writes are rejected.
          runbook_url: docs/runbooks/RedisMemoryAlmostFull.md
