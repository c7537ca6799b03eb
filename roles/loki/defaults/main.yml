---
loki_port: 3100
loki_version: 3.6.*
loki_retention_days: 31
loki_line_rate_mb: 8
loki_stream_rate_mb: 4
loki_streams: 5000
loki_memory_goal: 256MiB
loki_memory_max: 768M
loki_processors: 1
