---
requires_ansible: ">=2.19.0,<2.23"
plugin_routing:
  modules:
    # Modules without an action plugin of their own.
    alert_silence: &usual {action_plugin: tandem.platform.module}
    cache_purge: *usual
    data_users: *usual
    deployment_record: *usual
    find_paths: *usual
    firewall: *usual
    grafana_checks: *usual
    instances: *usual
    platform_status: *usual
    postgres_copy: *usual
    postgres_databases: *usual
    postgres_instance: *usual
    postgres_limits: *usual
    postgres_monitor: *usual
    postgres_promote: *usual
    postgres_rejoin: *usual
    postgres_reload: *usual
    postgres_restart: *usual
    postgres_settled: *usual
    postgres_switchover: *usual
    preview_databases: *usual
    previews: *usual
    rabbitmq_node: *usual
    rabbitmq_objects: *usual
    rabbitmq_restart: *usual
    reboot_reasons: *usual
    redis_status: *usual
    release_history: *usual
    service_cleanup: *usual
    service_command: *usual
    service_migrations: *usual
    service_status: *usual
    service_traffic: *usual
    store_queries: *usual
    try_repository: *usual
    upload_folders: *usual
    volume_import: *usual
    # Former names, also of the action plugins that modules have.
    release:
      redirect: tandem.platform.build_releases
    releases:
      redirect: tandem.platform.install_releases
  action:
    release:
      redirect: tandem.platform.build_releases
    releases:
      redirect: tandem.platform.install_releases
