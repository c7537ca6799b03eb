---
promtail_journals: []
promtail_files: []
promtail_port: 9080
promtail_version: 3.6.*
promtail_first_hours: 12
promtail_batch_kib: 256
promtail_memory_goal: 64MiB
promtail_memory_max: 256M
