---
# On every host, if there is a Prometheus that scrapes them.
- name: Deploy the metrics exporters
  hosts: platform:!unreachable:!settled_metrics
  gather_facts: false
  become: true
  vars:
    exporters_run: "{{ platform.views[inventory_hostname].exporters }}"
    exporters_address: "{{ platform.hosts[inventory_hostname].address }}"
    exporters_scrapers: "{{ platform.allowed_clients.exporters.node }}"
    exporters_ports: "{{ platform.ports.exporters }}"
    exporters_probe_ca: "{{ '' if platform.edge_certificate or platform.acme else '/etc/tandem/tls/ca.pem' }}"
    exporters_probe_zone: "{{ platform.metrics.probe_zone }}"
    exporters_valkey:
      host: "{{ platform.hosts[inventory_hostname].fqdn }}"
      port: "{{ platform.ports.valkey.clients }}"
      user: tandem_exporter
      secret: "{{ platform.valkey.exporter }}"
    exporters_valkey_caller_secret: "{{ (platform.metrics.credentials.valkey | default({})).secret | default('') }}"
  tasks:
    - name: Deploy the metrics exporters
      ansible.builtin.include_role:
        name: tandem.platform.exporters
        rolespec_validate: false
      when: platform.metrics.scrapers | length > 0
