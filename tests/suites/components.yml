---
# The suites that a change makes due, beyond `make test`. A file belongs to the first entry that has it, and every file of
# the product needs one. A suite that no entry names runs only for releases, and when its own tests change.
#
# Name the suites that run the files on hosts, and as few as possible. Code that only computes on the controller needs
# none: unit tests run it, and check the generated configurations with the real tools.
# In paths, * is any text and {a,b} is either. `P/` is plugins/plugin_utils/, `M/` is plugins/module_utils/, and `A/NAME` is
# the action, the module, the filter or the lookup of that name.

# Postgres
- suites: [faults-rare]
  paths: roles/postgres/{files/stall_guard/lost.py,tasks/promote.yml} M/postgres/promotion.py A/postgres_promote playbooks/postgres_promote.yml
- suites: [faults-removed-wal]
  paths: roles/postgres/files/{fetch_wal,prestart.py}
- suites: [faults-disk-space]
  paths: roles/postgres/{files/end_shutdown.py,templates/shutdown.service.j2} M/postgres/space.py
- suites: [replace-postgres]
  paths: >-
    roles/postgres/tasks/{rejoin,leave_monitor}.yml M/postgres/rejoin.py A/postgres_rejoin
    playbooks/{replace_monitor,rebuild_standby}.yml
- suites: [role-postgres]
  paths: roles/postgres/tasks/databases.yml M/postgres/{databases,scram,limits,init_scripts}.py A/{postgres_databases,postgres_limits,init_script}
- suites: [services-programs]
  paths: M/postgres/extensions.py roles/haproxy/templates/postgres.cfg.j2
- suites: [services-one-host]
  paths: roles/service/files/timer_runner/{one_host,holders,keeper,leases,descendants}.py M/postgres/leases.py P/model/platform/leases.py
- suites: [faults-timers]
  paths: roles/service/{files/timer_runner/*,templates/{timer,scheduled}.unit.j2} M/postgres/timers.py
- suites: [services-copies]
  paths: >-
    M/postgres/{copying,dumps}.py M/previews.py P/model/copies/* P/derivation/previews.py A/{postgres_copy,preview*}
    playbooks/{copy.yml,preview*,plays/preview*,tasks/preview*} src/tandem_cli/commands/{copy,preview}.py
    P/derivation/first_host.py src/tandem_cli/runner/inventory.py
- suites: [faults-postgres]
  paths: >-
    P/components/postgres.py P/model/platform/{timeouts,timeout_profiles,quorum}.py
    playbooks/{postgres_switchover,plays/postgres,plays/primary}.yml
- suites: [role-postgres, faults-postgres]
  paths: roles/postgres/* M/postgres/* A/postgres_*

# Backups
- suites: [operations-deleted-rows]
  paths: roles/pgbackrest/{files/backups/{tables,scratch,copying}.py,tasks/tables*} playbooks/restore_database.yml
- suites: [replace-from-disk]
  paths: roles/pgbackrest/tasks/latest.yml playbooks/restore_latest.yml
- suites: [role-pgbackrest, replace-restore]
  paths: roles/pgbackrest/* P/components/pgbackrest.py playbooks/{restore,restore_plan,plays/pgbackrest}.yml
- suites: [role-restic, operations-new-service]
  paths: roles/restic/* P/components/restic.py playbooks/{restore_volume,backups,plays/restic}.yml
- suites: [role-backup_copy, s3, replace-from-s3]
  paths: >-
    roles/backup_copy/* M/s3_client.py P/components/backup_copy.py P/secrets/bucket.py
    playbooks/{restore_backups,plays/backup_copy}.yml

# Redis, Valkey, RabbitMQ, buckets
- suites: [redis-faults]
  paths: >-
    roles/redis/{files/redis_agent/{rules,actions,agent,rows,local,storage,valkey}.py,templates/{valkey.conf,agent.service}.j2}
    roles/haproxy/templates/redis.*
- suites: [role-redis, redis-operation]
  paths: roles/redis/*
- suites: [redis-operation]
  paths: P/components/redis.py M/redis_status.py A/redis_* playbooks/{,plays/,tasks/}redis* src/tandem_cli/commands/redis.py
- suites: [role-valkey]
  paths: roles/valkey/*
- suites: [faults-broker]
  paths: roles/rabbitmq/{files/rejoin,templates/rejoin.service.j2}
- suites: [role-rabbitmq]
  paths: roles/rabbitmq/* M/rabbitmq/* A/rabbitmq_*
- suites: [shop-dead-letters]
  paths: >-
    P/components/{rabbitmq,valkey}.py A/dead_letter_hosts src/tandem_cli/commands/broker.py
    playbooks/{dead_letters,rabbitmq_restart,plays/{rabbitmq*,valkey}}.yml
- suites: [role-buckets, services-programs]
  paths: roles/buckets/* P/components/buckets.py playbooks/plays/buckets.yml

# The edge
- suites: [acme]
  paths: >-
    roles/nginx/{files/{*_certificates.py,publish_challenge.sh},templates/{acme.*,certificates.json.j2}}
    P/{components,model/platform}/acme.py
- suites: [cdn]
  paths: roles/nginx/templates/cdn.conf.j2 P/model/platform/cdn.py playbooks/cache_purge.yml
- suites: [role-nginx, services-edges]
  paths: roles/nginx/* M/edge/* A/{cache_purge,static_files,upload_folders}
- suites: [role-haproxy, services-edges]
  paths: roles/haproxy/* A/{key_id,public_keys}
- suites: [services-edges]
  paths: P/components/{nginx,haproxy}.py P/builds/static/static_sites.py playbooks/plays/{nginx,haproxy}.yml
- suites: [shop-gateway]
  paths: P/model/platform/gateway.py playbooks/api_clients.yml
- suites: [role-dns, entry-names]
  paths: roles/dns/* P/{components,model/platform}/dns.py playbooks/plays/dns.yml
- suites: [role-vip]
  paths: roles/vip/*
- suites: [entry-eleven-hosts]
  paths: P/components/vip.py playbooks/plays/vip.yml

# Services and their builds
- suites: [services-images, users-compose]
  paths: P/builds/images/image_builds.py
- suites: [services-images]
  paths: >-
    roles/service/{files/{start_image.py,tandem-ports@.service},templates/image.j2} M/{services/layers.py,socket_hooks/*}
    P/builds/images/* P/revisions/images.py A/image_lock playbooks/pull.yml
- suites: [operations-rollbacks]
  paths: >-
    roles/service/tasks/{canary*,rollback.yml} M/services/{canary,rollback_order,history}.py P/builds/rollbacks.py
    A/{rollback,canary_results,service_traffic,release_history} playbooks/{rollback.yml,deploy.yml,tasks/canary*}
- suites: [users-builds]
  paths: >-
    roles/service/tasks/build.yml M/services/{builds,build_sandbox}.py
    P/builds/{python/sdists,runtimes,conda,static/static_files}.py A/{host_builds,service_builds}
- suites: [users-compose]
  paths: >-
    M/services/volume_import.py A/{volume_import,volume_archive} playbooks/{import_volume,add_secrets,tasks/import_volume}.yml
    src/tandem_cli/{commands/volume.py,scaffold/compose/{moving,writing}.py}
- suites: [operations-commands]
  paths: >-
    M/services/{verbs,command,logs,status,deploy_lock}.py M/platform_status.py
    A/{deploy_lock,service_logs,merged_logs,remote_command,service_command,service_status,service_terminal,platform_status}
    playbooks/{service,run,database,unlock,doctor,status,maintenance,plays/lock,tasks/lock,vars/status}.yml playbooks/reads/*
    src/tandem_cli/commands/{services,db,platform,edge}.py
- suites: [role-service]
  paths: >-
    roles/service/* M/services/* P/revisions/*
    A/{instances,install_releases,service_cleanup,service_migrations,service_revisions}
- suites: [operations-dead-host]
  paths: >-
    P/controller/reachability.py A/{reach,service_addresses,service_duties,service_family,service_machines}
    playbooks/{plays/{reach,services,selected_services},tasks/{restart_instances,has_process}}.yml
- suites: [operations-new-service]
  paths: P/components/services.py P/views/{services,releases}.py P/secrets/service_secrets.py A/service_secret
- suites: [services-programs]
  paths: P/builds/{programs.py,node/node_*,node/npm*}
- suites: []
  paths: P/{builds,projects}/* A/build_releases playbooks/plays/build.yml

# Metrics, logs and alerts
- suites: []
  paths: roles/prometheus/files/rules/*
- suites: [observability-shop]
  paths: roles/grafana/files/dashboards/* dashboards/* inventories/shop/* src/tandem_cli/console/{boards,panels,queries,variables}.py
- suites: [role-prometheus]
  paths: roles/prometheus/*
- suites: [role-exporters]
  paths: roles/exporters/*
- suites: [role-platform_exporter]
  paths: roles/platform_exporter/*
- suites: [role-alertmanager]
  paths: roles/alertmanager/* M/alert_silences.py A/alert_silence
- suites: [observability-alerts]
  paths: P/components/alertmanager.py playbooks/{plays/alertmanager.yml,tasks/*silence.yml}
- suites: [role-journal_upload]
  paths: roles/journal_upload/*
- suites: [role-victorialogs]
  paths: roles/victorialogs/* P/upstream/* A/upstream_program
- suites: [observability-logs]
  paths: P/components/{journal_upload,victorialogs,logs}.py P/views/logs.py playbooks/plays/victorialogs.yml
- suites: [console]
  paths: >-
    P/components/{exporters,platform_exporter,prometheus}.py P/views/{metrics,dashboards}.py M/store_queries.py
    A/{console_access,store_queries} playbooks/{console,plays/{exporters,platform_exporter,prometheus}}.yml
    src/tandem_cli/{console/*,commands/console.py}
- suites: [role-grafana]
  paths: roles/grafana/*
- suites: [role-loki]
  paths: roles/loki/*
- suites: [role-promtail]
  paths: roles/promtail/*
- suites: [users-grafana]
  paths: >-
    P/components/{grafana,loki,promtail}.py M/{grafana_checks,host/repository}.py A/{grafana_*,repository_key,try_repository}
    playbooks/plays/{grafana*,loki.yml,promtail.yml}

# Hosts and secrets
- suites: [role-base]
  paths: roles/base/* M/host/dpkg.py A/packages
- suites: [role-certificates, operations-failed-host]
  paths: >-
    roles/certificates/* M/host/accounts.py P/secrets/{authority,certificates}.py A/{certificate*,accounts}
    playbooks/{plays/base,tasks/failed_hosts}.yml
- suites: [role-firewall, services-programs]
  paths: roles/firewall/* M/host/firewall.py P/views/{firewall,network}.py A/firewall playbooks/plays/firewall*
- suites: [replace-hosts]
  paths: M/host/reboot.py A/reboot_reasons playbooks/{updates,tasks/{reboot,ready,drain}}.yml
- suites: [replace-app-host]
  paths: playbooks/remove_host.yml
- suites: [users-growth]
  paths: playbooks/{grow,remove_component}.yml src/tandem_cli/commands/grow.py
- suites: [users-servers]
  paths: M/host/examination.py P/review/servers.py A/examine src/tandem_cli/{scaffold/addressing,runner/sudo}.py
- suites: [users-checkouts]
  paths: >-
    P/review/* M/deployment_record.py A/{review,deployment_record,data_users}
    playbooks/plays/{enter,owner,review,record,users}.yml
- suites: [operations-rotation]
  paths: P/secrets/{rotation,steps,families,rabbitmq_passwords}.py A/secret_rotation playbooks/rotate.yml
- suites: [faults-signing-key]
  paths: P/secrets/{signing_keys,token_keys}.py A/signing_key playbooks/rotate_signing_key.yml
- suites: [upgrade-ed14efa]
  paths: P/secrets/first_format.py
- suites: [users-secrets]
  paths: >-
    P/secrets/* M/secret_copy.py A/secret* playbooks/{secrets,restore_secrets,plays/{compare,secrets}}.yml
    src/tandem_cli/commands/secrets.py

# What every deployment runs. `make test` deploys the small platform with it.
- suites: [operations-drift]
  paths: >-
    P/{sections,actions}/* M/host/* A/{sections,host_state,files,units,find_paths,for_each}
    playbooks/{callback_plugins/tandem_{defaults,sections}.py,plays/{sections,state}.yml,tasks/earlier_files.yml}
- suites: [operations-dead-host]
  paths: P/channel/* A/{module,open_channel} playbooks/plays/ssh.yml
- suites: [newest-core]
  paths: P/controller/* plugins/callback/*
- suites: [shop-orders]
  paths: P/{derivation,views}/* A/derive playbooks/{site,tasks/derive}.yml inventories/lab/* apps/*/src/* sdk/src/*
- suites: [role-prometheus, role-restic]
  paths: P/unit_sandbox.py A/unit_sandbox
- suites: [observability-component]
  paths: P/component.py examples/component/*
- suites: [collection]
  paths: meta/* galaxy.yml pyproject.toml tools/{release,wheel_hook}.py
- suites: [users-tutorial]
  paths: src/tandem_cli/{commands/{new,deploy},scaffold/{inventory,hosts,networks}}.py A/smoke playbooks/{plays,tasks}/smoke.yml
- suites: [users-whole-system]
  paths: inventories/example/shop/*
- suites: [role-redis]
  paths: .config/molecule/* molecule/{default,inventory}/* tests/roles/*
- suites: []
  paths: >-
    P/{model,output}/* P/problems.py M/times.py A/{*_table,*_report,report,config_view} plugins/doc_fragments/* */__init__.py
    playbooks/{config.yml,validate.yml,callback_plugins/tandem_log.py} site.yml src/tandem_cli/*
