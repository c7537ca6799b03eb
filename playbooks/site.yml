---
# Deploys the whole platform, in the order of the dependencies. Playbooks choose the hosts, roles configure
# them. Update one component of a deployed platform with its tag: --tags prometheus
# Sections that would change nothing are skipped (plays/sections.yml).
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml
  tags: [always]

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  tags: [always]
  vars:
    tandem_access: change
    review_step: deploy

- name: Save new secrets on the hosts
  import_playbook: plays/secrets.yml
  tags: [always]
  vars:
    secrets_compared: true

- name: Record the deployment
  import_playbook: plays/record.yml
  tags: [always]

- name: Read the state of the hosts
  import_playbook: plays/state.yml
  tags: [always]

- name: Build the releases
  import_playbook: plays/build.yml
  tags: [services]

- name: Begin the section hosts
  import_playbook: plays/sections.yml
  vars: {section: hosts}

- name: Prepare every host
  import_playbook: plays/base.yml
  tags: [base, certificates]

- name: Deploy the firewall
  import_playbook: plays/firewall.yml
  tags: [firewall]

- name: Begin the section postgres
  import_playbook: plays/sections.yml
  vars: {section: postgres}

- name: Deploy Postgres
  import_playbook: plays/postgres.yml
  tags: [postgres]

- name: Begin the section brokers
  import_playbook: plays/sections.yml
  vars: {section: brokers}

- name: Deploy RabbitMQ
  import_playbook: plays/rabbitmq.yml
  tags: [rabbitmq]

- name: Deploy Valkey
  import_playbook: plays/valkey.yml
  tags: [valkey]

- name: Deploy Redis
  import_playbook: plays/redis.yml
  tags: [redis]

- name: Begin the section haproxy
  import_playbook: plays/sections.yml
  vars: {section: haproxy}

- name: Deploy HAProxy
  import_playbook: plays/haproxy.yml
  tags: [haproxy]

- name: Test the buckets
  import_playbook: plays/buckets.yml
  tags: [buckets]

- name: Begin the section services
  import_playbook: plays/sections.yml
  vars: {section: services}

- name: Deploy the services
  import_playbook: plays/services.yml
  tags: [services]

- name: Remove unused RabbitMQ objects
  import_playbook: plays/rabbitmq_cleanup.yml
  tags: [rabbitmq, services]

- name: Refuse connections that no service needs any more
  import_playbook: plays/firewall_cleanup.yml
  tags: [firewall]

- name: Begin the section backups
  import_playbook: plays/sections.yml
  vars: {section: backups}

- name: Deploy the backups of volumes
  import_playbook: plays/restic.yml
  tags: [restic]

- name: Deploy the copy of the backups
  import_playbook: plays/backup_copy.yml
  tags: [backup_copy]

- name: Begin the section edge
  import_playbook: plays/sections.yml
  vars: {section: edge}

- name: Deploy the virtual IPs
  import_playbook: plays/vip.yml
  tags: [vip]

- name: Deploy NGINX
  import_playbook: plays/nginx.yml
  tags: [nginx]

- name: Deploy the name servers
  import_playbook: plays/dns.yml
  tags: [dns]

- name: Begin the section metrics
  import_playbook: plays/sections.yml
  vars: {section: metrics}

- name: Deploy the metrics exporters
  import_playbook: plays/exporters.yml
  tags: [exporters]

- name: Deploy the platform exporter
  import_playbook: plays/platform_exporter.yml
  tags: [platform_exporter]

- name: Deploy Prometheus
  import_playbook: plays/prometheus.yml
  tags: [prometheus]

- name: Deploy Alertmanager
  import_playbook: plays/alertmanager.yml
  tags: [alertmanager]

- name: Begin the section logs
  import_playbook: plays/sections.yml
  vars: {section: logs}

- name: Deploy VictoriaLogs and the journal uploaders
  import_playbook: plays/victorialogs.yml
  tags: [victorialogs]

- name: Deploy Loki
  import_playbook: plays/loki.yml
  tags: [loki]

- name: Deploy Promtail
  import_playbook: plays/promtail.yml
  tags: [promtail]

- name: Deploy Grafana
  import_playbook: plays/grafana.yml
  tags: [grafana]

- name: Remove ended previews
  import_playbook: plays/previews_end.yml
  tags: [services]

- name: Save the issued certificates on the hosts
  import_playbook: plays/secrets.yml
  tags: [always]

- name: Check the platform from the users' side
  import_playbook: plays/smoke.yml
  tags: [always]

- name: Check that Grafana's packages were available
  import_playbook: plays/grafana_missing.yml
  tags: [always]
