---
# One site at a time: while one Prometheus restarts, the other continues.
- name: Deploy Prometheus, one site at a time
  hosts: obs:!unreachable:!settled_metrics
  gather_facts: false
  become: true
  serial: 1
  vars:
    prometheus_address: "{{ platform.hosts[inventory_hostname].address }}"
    prometheus_port: "{{ platform.ports.prometheus.web }}"
    prometheus_site: "{{ platform.hosts[inventory_hostname].site }}"
    prometheus_scrapers: "{{ platform.allowed_clients.prometheus.web }}"
    prometheus_targets: "{{ platform.metrics.targets }}"
    prometheus_probes: "{{ platform.metrics.probes }}"
    prometheus_blackbox_port: "{{ platform.ports.exporters.blackbox }}"
    prometheus_alertmanagers: "{{ platform.metrics.alertmanagers }}"
    prometheus_credentials: "{{ platform.metrics.credentials }}"
    prometheus_retention_time: "{{ platform.prometheus.retention_time }}"
    prometheus_retention_size: "{{ platform.prometheus.retention_size }}"
    prometheus_flags: "{{ platform.prometheus.flags }}"
    prometheus_scrape_configs: "{{ platform.prometheus.scrape_configs }}"
    prometheus_remote_write: "{{ platform.prometheus.remote_write }}"
    prometheus_rules: {promises: "{{ platform.alerts.rules }}"}
    prometheus_rule_files: "{{ platform.prometheus.rule_files }}"
    prometheus_runbooks_url: "{{ platform.prometheus.runbooks_url }}"
  tasks:
    - name: Deploy Prometheus
      ansible.builtin.include_role:
        name: tandem.platform.prometheus
        rolespec_validate: false
      when: platform.metrics.scrapers | length > 0
