---
# The part of console.yml after the validation. `tandem console` runs it alone (src/tandem_cli/runner/reading.py).
# Also for hosts that do not answer: they can return while the console runs.
- name: Check whose hosts they are
  import_playbook: ../plays/owner.yml

- name: Describe the platform for the console
  hosts: platform
  gather_facts: false
  become: true
  vars_files: [../vars/status.yml]
  vars:
    console_keys: [name, guarantee, hosts, sites, services, network, idle_components, host_components, dashboards]
    console_platform: >-
      {{ dict(console_keys | zip(console_keys | map('extract', platform))) | combine({
           'always_firing': status_always_firing,
           'repositories': platform.backups.repositories,
           'monitor': platform.postgres.monitor.host,
           'rabbitmq': {'nodes': platform.rabbitmq.nodes},
           'stores': {
             'prometheus': platform.metrics.scrapers | tandem.platform.for_each({'host': '{0}', 'url': 'https://{0}:9090'}),
             'victorialogs': platform.logs.victorialogs,
             'loki': platform.logs.lokis}}) }}
  tasks:
    - name: Write how to reach the host
      tandem.platform.console_access:
        file: "{{ file }}"
        about:
          wanted: "{{ status_wanted }}"
          services: "{{ platform.views[inventory_hostname].services | map(attribute='name') }}"
          reason: "{{ reach.reasons[inventory_hostname] | default('') }}"
          platform: "{{ console_platform if inventory_hostname == ansible_play_hosts_all[0] else none }}"
