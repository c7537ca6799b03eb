---
# One independent Grafana in each datacenter. Without platform_grafana and a package, the role prints a message and the run continues.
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
        grafana_required: "{{ platform.grafana_repository is not none }}"
        grafana_dashboards: "{{ platform.dashboards }}"
        grafana_lokis: "{{ platform.logs.lokis }}"
        grafana_prometheus: >-
          {{ platform.metrics.scrapers | zip(platform.metrics.scrapers | map('extract', platform.hosts) | map(attribute='site'))
             | tandem.platform.for_each({'host': '{0}', 'site': '{1}', 'url': 'https://{0}:9090'}) }}
      when:
        - platform.observability and inventory_hostname in platform.metrics.scrapers
        - grafana_offer.unavailable.grafana is not defined

    # These checks have never met the real programs, so they only warn.
    - name: Check Grafana and Loki
      when:
        - not ansible_check_mode and inventory_hostname in platform.metrics.scrapers
        - has_grafana or platform.logs.lokis | length > 0
        - not grafana_offer.unavailable | default({})
      vars:
        has_grafana: "{{ __grafana_available | default(false) }}"
      block:
        - name: Check dashboards, data sources and logs
          tandem.platform.grafana_checks:
            url: "{{ 'https://' ~ inventory_hostname ~ ':' ~ grafana_port | default(3000) if has_grafana else '' }}"
            lokis: "{{ platform.logs.lokis | selectattr('host', 'equalto', inventory_hostname) | map(attribute='url') | list }}"
            hosts: "{{ groups['platform'] | difference(groups['unreachable'] | default([])) | sort }}"
          register: grafana_checked

        - name: Report what they lack
          ansible.builtin.debug:
            msg: "WARNING: {{ item }}. Next: docs/how-to/dashboards.md#grafana"
          loop: "{{ grafana_checked.problems | default([]) }}"
