---
# After the services.
- name: Refuse connections that no service needs any more
  hosts: platform:!unreachable:!settled_hosts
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
