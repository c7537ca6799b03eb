---
# The former rules of the services stay until these are restarted; see firewall_cleanup.yml.
- name: Deploy the firewall
  hosts: platform:!unreachable:!settled_hosts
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
