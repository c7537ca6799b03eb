---
# Metrics of the platform that no other exporter has, on every host. It needs the certificates, the databases and HAProxy.
- name: Deploy the platform exporter
  hosts: platform:!unreachable:!settled_metrics
  gather_facts: false
  become: true
  vars:
    exporter: "{{ platform.views[inventory_hostname].exporter }}"
  tasks:
    - name: Deploy the platform exporter
      ansible.builtin.include_role:
        name: tandem.platform.platform_exporter
        rolespec_validate: false
      vars:
        platform_exporter_address: "{{ exporter.address }}"
        platform_exporter_scrapers: "{{ exporter.scrapers }}"
        platform_exporter_balancer_port: "{{ exporter.balancer_port }}"
        platform_exporter_monitor_port: "{{ exporter.monitor_port }}"
        platform_exporter_postgres_node: "{{ exporter.postgres_node }}"
        platform_exporter_rabbitmq_node: "{{ exporter.rabbitmq_node }}"
        platform_exporter_databases: "{{ exporter.databases }}"
        platform_exporter_forwards: "{{ exporter.forwards }}"
      when: exporter is not none
