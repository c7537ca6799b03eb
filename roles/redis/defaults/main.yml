---
# An empty list stops all instances, and keeps their data.
redis_instances: []
# Whether the node exporter shows the agent's metrics.
redis_metrics: false
# The password of HAProxy's health checks, in the secret store.
redis_check_secret: redis/tandem_check
