---
- name: Deploy the process exporter
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the process exporter
      ansible.builtin.include_role:
        name: tandem.platform.process_exporter
      vars:
        process_exporter_enabled: "{{ inventory_hostname in groups['process_exporter'] | default([]) }}"
        process_exporter_address: "{{ platform.hosts[inventory_hostname].address }}"
        process_exporter_port: "{{ platform.ports['process-exporter'].metrics }}"
        process_exporter_scrapers: "{{ platform.allowed_clients['process-exporter'].metrics }}"
