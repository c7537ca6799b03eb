---
# Deploys the whole platform, in the order of the dependencies. Playbooks choose the hosts, roles configure
# them. Update one component of a deployed platform with its tag: --tags prometheus
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml
  tags: [always]

- name: Exclude hosts that do not answer
  import_playbook: plays/reach.yml
  tags: [always]
  vars:
    previews_later: true

- name: Lock the platform for other deployments
  import_playbook: plays/lock.yml
  tags: [always]

- name: Review the deployment
  import_playbook: plays/review.yml
  tags: [always]

- name: Read the previews
  import_playbook: plays/previews.yml
  tags: [always]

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

- name: Prepare every host
  hosts: platform:!unreachable
  tags: [base, certificates]
  gather_facts: true
  gather_subset: ["!all", virtual]
  become: true
  tasks:
    - name: Configure the system
      ansible.builtin.import_role:
        name: tandem.platform.base
        rolespec_validate: false
      vars:
        base_etc_hosts: "{{ platform.views[inventory_hostname].etc_hosts }}"
        base_domain: "{{ platform_domain }}"
        base_apt_repositories: "{{ platform.apt_repositories }}"

    # In one transaction, which takes much less time than one for each role. None of their services starts.
    - name: Install the packages of the components
      tandem.platform.packages:
        names: "{{ platform.views[inventory_hostname].packages }}"
        policy_rc_d: 101
      register: installed_packages

    - name: Read the state again after the installation
      tandem.platform.host_state:
      when: installed_packages is changed and not ansible_check_mode

    - name: Deploy the certificates
      ansible.builtin.import_role:
        name: tandem.platform.certificates
        rolespec_validate: false
      vars:
        certificates_items: "{{ platform.views[inventory_hostname].certificates }}"
        certificates_reload_units: "{{ platform.certificate_units }}"

- name: Deploy the firewall
  hosts: platform:!unreachable
  tags: [firewall]
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the firewall
      ansible.builtin.import_role:
        name: tandem.platform.firewall
        rolespec_validate: false
      vars:
        firewall_enabled: "{{ platform.firewall }}"
        firewall_rules: "{{ platform.views[inventory_hostname].firewall }}"
        firewall_isolation: "{{ platform.views[inventory_hostname].isolation }}"
        firewall_former: true

- name: Deploy Postgres
  import_playbook: plays/postgres.yml
  tags: [postgres]

- name: Deploy RabbitMQ
  import_playbook: plays/rabbitmq.yml
  tags: [rabbitmq]

- name: Deploy Valkey
  import_playbook: plays/valkey.yml
  tags: [valkey]

- name: Deploy HAProxy
  import_playbook: plays/haproxy.yml
  tags: [haproxy]

- name: Test the buckets
  import_playbook: plays/buckets.yml
  tags: [buckets]

- name: Deploy the services
  import_playbook: plays/services.yml
  tags: [services]

- name: Refuse connections that no service needs any more
  hosts: platform:!unreachable
  tags: [firewall]
  gather_facts: false
  become: true
  tasks:
    - name: Load the rules
      ansible.builtin.include_role:
        name: tandem.platform.firewall
        tasks_from: load
      vars:
        firewall_enabled: "{{ platform.firewall }}"
        firewall_rules: "{{ platform.views[inventory_hostname].firewall }}"
        firewall_isolation: "{{ platform.views[inventory_hostname].isolation }}"
      when: (firewall_load | default({})).former | default(false)

- name: Deploy the backups of volumes
  import_playbook: plays/restic.yml
  tags: [restic]

- name: Deploy the copy of the backups
  import_playbook: plays/backup_copy.yml
  tags: [backup_copy]

- name: Remove unused RabbitMQ objects
  import_playbook: plays/rabbitmq_cleanup.yml
  tags: [rabbitmq, services]

# Before NGINX, which listens on them.
- name: Deploy the virtual IPs
  hosts: edge:!unreachable
  tags: [vip]
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the virtual IPs
      ansible.builtin.import_role:
        name: tandem.platform.vip
        rolespec_validate: false
      vars:
        vip_site: "{{ platform.views[inventory_hostname].vip }}"

- name: Deploy NGINX
  hosts: edge:!unreachable
  tags: [nginx]
  gather_facts: false
  become: true
  tasks:
    - name: Deploy NGINX
      ansible.builtin.import_role:
        name: tandem.platform.nginx
        rolespec_validate: false
      vars:
        nginx_site: "{{ platform.views[inventory_hostname].nginx }}"
        nginx_status_group: "{{ 'prometheus' if platform.metrics.scrapers else '' }}"
        nginx_journal: "{{ platform.logs.victorialogs | length > 0 }}"
        nginx_acme: "{{ platform.acme }}"
        nginx_acme_reload: "{{ platform.certificate_units.edge }}"

- name: Deploy the name servers
  hosts: edge:!unreachable
  tags: [dns]
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the name servers
      ansible.builtin.import_role:
        name: tandem.platform.dns
        rolespec_validate: false
      vars:
        dns_site: "{{ platform.views[inventory_hostname].dns }}"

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
