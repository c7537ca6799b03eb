---
service_list: []
service_others: []
# Remove former services that are in the way of new ones.
service_replaces: false
service_deployed_revisions: {}
service_releases: {}
service_deployment: {}
service_migrate: "{{ service_list | map(attribute='name') | list }}"
service_alone: []
# all: one host at a time. together: all hosts at once, and then rest: one host at a time.
service_restart_step: all
service_timeouts:
  check_interval_ms: 1000
  check_timeout_ms: 1000
  fall: 2
  rise: 2
service_start_seconds: 120
service_drain_seconds: 30
service_keep_releases: 3
service_other_hosts: []
service_secrets_directory: ""
service_lease_seconds: 60
service_grace_seconds: 300
