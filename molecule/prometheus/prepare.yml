---
- name: Prepare
  hosts: prometheus
  gather_facts: false
  tasks:
    - name: Remove Prometheus, so that the role installs it
      ansible.builtin.command: dpkg --purge prometheus promtool
      changed_when: true
