# The Redis of each service. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/redis/files/redis.yml
evaluation_interval: 1m

tests:
  - name: the agent of the primary stops after ten minutes
    interval: 1m
    input_series:
      - series: 'tandem_redis_checked_timestamp_seconds{host="msk1"}'
        values: 0+60x10 600x20
      - series: 'tandem_redis_primary{host="msk1", service="shop"}'
        values: 1x30
      - series: 'tandem_redis_synced{host="msk1", service="shop"}'
        values: 1x30
      - series: 'tandem_redis_checked_timestamp_seconds{host="spb1"}'
        values: 0+60x30
      - series: 'tandem_redis_primary{host="spb1", service="shop"}'
        values: 0x30
      - series: 'tandem_redis_synced{host="spb1", service="shop"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RedisNoPrimary, eval_time: 12m, exp_alerts: []}
      - alertname: RedisNoPrimary
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: page, service: shop}
            exp_annotations:
              summary: The Redis of shop has no primary
              description: No agent reports a copy that takes writes.
              runbook_url: docs/runbooks/RedisNoPrimary.md
      - {alertname: RedisOneCopy, eval_time: 20m, exp_alerts: []}
      - alertname: RedisOneCopy
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: ticket, service: shop}
            exp_annotations:
              summary: The Redis of shop runs on one copy
              description: If the host of its primary is lost, no other one takes over.
              runbook_url: docs/runbooks/RedisOneCopy.md

  - name: one burst of writes, and later one in every other minute
    interval: 1m
    input_series:
      - series: 'tandem_redis_checked_timestamp_seconds{host="msk1"}'
        values: 0+60x45
      - series: 'tandem_redis_replica_behind_seconds{host="msk1", service="shop"}'
        values: 0x9 40 1x19 9 0 9 0 9 0 9 0 9 0 9 0 9 0 9 0
    alert_rule_test:
      - {alertname: RedisReplicaBehind, eval_time: 18m, exp_alerts: []}
      - alertname: RedisReplicaBehind
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, service: shop}
            exp_annotations:
              summary: The replica of the Redis of shop is often behind
              description: While it lacks the writes of more than 3 s, it does not take over.
              runbook_url: docs/runbooks/RedisReplicaBehind.md

  - name: one host, whose memory fills up
    interval: 1m
    input_series:
      - series: 'tandem_redis_checked_timestamp_seconds{host="msk1"}'
        values: 0+60x30
      - series: 'tandem_redis_primary{host="msk1", service="shop"}'
        values: 1x30
      - series: 'tandem_redis_used_bytes{host="msk1", service="shop"}'
        values: 50x10 90x20
      - series: 'tandem_redis_max_bytes{host="msk1", service="shop"}'
        values: 100x30
      - series: 'tandem_redis_evicts{host="msk1", service="shop"}'
        values: 0x30
    alert_rule_test:
      - {alertname: RedisOneCopy, eval_time: 25m, exp_alerts: []}
      - {alertname: RedisMemoryAlmostFull, eval_time: 12m, exp_alerts: []}
      - alertname: RedisMemoryAlmostFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, service: shop}
            exp_annotations:
              summary: The Redis of shop uses 90% of its memory
              description: When it is full, writes are rejected.
              runbook_url: docs/runbooks/RedisMemoryAlmostFull.md

  - name: a cache may be full
    interval: 1m
    input_series:
      - series: 'tandem_redis_checked_timestamp_seconds{host="msk1"}'
        values: 0+60x30
      - series: 'tandem_redis_used_bytes{host="msk1", service="shop"}'
        values: 100x30
      - series: 'tandem_redis_max_bytes{host="msk1", service="shop"}'
        values: 100x30
      - series: 'tandem_redis_evicts{host="msk1", service="shop"}'
        values: 1x30
    alert_rule_test:
      - {alertname: RedisMemoryAlmostFull, eval_time: 20m, exp_alerts: []}
