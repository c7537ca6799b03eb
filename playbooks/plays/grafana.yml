---
# One independent Grafana in each datacenter. If no package is available, the role prints a message and the run continues.
- name: Deploy Grafana
  hosts: obs:!unreachable:!settled_logs
  gather_facts: false
  become: true
  tasks:
    - name: Deploy Grafana
      ansible.builtin.include_role:
        name: tandem.platform.grafana
        rolespec_validate: false
      vars:
        grafana_address: "{{ platform.hosts[inventory_hostname].address }}"
        grafana_name: "{{ inventory_hostname }}"
        grafana_site: "{{ platform.hosts[inventory_hostname].site }}"
        grafana_dashboards: "{{ platform.dashboards }}"
        grafana_lokis: "{{ platform.logs.lokis }}"
        grafana_prometheus: >-
          {{ platform.metrics.scrapers | zip(platform.metrics.scrapers | map('extract', platform.hosts) | map(attribute='site'))
             | tandem.platform.for_each({'host': '{0}', 'site': '{1}', 'url': 'https://{0}:9090'}) }}
      when: platform.observability and inventory_hostname in platform.metrics.scrapers
