---
haproxy_router: null
haproxy_balancer: null
haproxy_listeners: []
haproxy_postgres: null
haproxy_postgres_wait_s: 3
haproxy_redis: null
haproxy_metrics: null
haproxy_timeouts:
  check_interval_ms: 1000
  check_timeout_ms: 1000
  fall: 2
  rise: 2
  connect_timeout_ms: 1000
haproxy_tls:
  ca: /etc/tandem/tls/ca.pem
  bundle: /etc/tandem/tls/haproxy/bundle.pem
  ingress: /etc/tandem/tls/edge/bundle.pem
haproxy_max_connections: 4096
haproxy_max_streams: 4096
haproxy_server_timeout_s: 30
haproxy_stream_timeout_s: 3600
haproxy_reload_timeout_s: 3600
haproxy_old_processes: 3
haproxy_queue_timeout_s: 5
haproxy_dead_peer_ms: 3000
haproxy_instance_check_timeout_s: 10
haproxy_instance_connections: 16
haproxy_instance_streams: 1000
haproxy_hsts_max_age_s: 86400
haproxy_limit_entries: 100000
haproxy_secrets_directory: ""
haproxy_metrics_timeout_s: 8
haproxy_statistics_port: 8405
haproxy_parameters: {}
haproxy_acme_account_secret: ""
