---
# What `tandem status` and `tandem console` ask a host.
# The dead man's switch always fires.
status_always_firing: [DeadMansSwitch, Watchdog]
status_databases: "{{ platform.postgres.databases | map(attribute='name') }}"
status_has_backups: "{{ inventory_hostname in platform.backups.repositories }}"
# The options of the module platform_status.
status_wanted:
  monitor_port: "{{ platform.postgres.monitor.port if platform.postgres.monitor.host == inventory_hostname else 0 }}"
  databases: "{{ dict(status_databases | zip(status_databases)) if 'data' in group_names else {} }}"
  broker_node: "{{ platform.rabbitmq.nodes | selectattr('host', 'equalto', inventory_hostname) | map(attribute='name') | first | default('') }}"
  redis: "{{ inventory_hostname in platform.redis.hosts }}"
  repository: "{{ (platform.backups.repositories.index(inventory_hostname) + 1) if status_has_backups else 0 }}"
  fingerprint: "{{ lookup('tandem.platform.secret_archive') if status_has_backups else '' }}"
  backup_copy: "{{ platform.views[inventory_hostname].backup_copy is not none }}"
  alertmanager: "{{ 'https://' ~ platform.hosts[inventory_hostname].address ~ ':9093' if 'obs' in group_names else '' }}"
  log_store: "{{ inventory_hostname in platform.logs.victorialogs | map(attribute='host') }}"
