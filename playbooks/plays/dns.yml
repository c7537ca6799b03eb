---
# On the edges, if the inventory asks for them.
- name: Deploy the name servers
  hosts: edge:!unreachable:!settled_edge
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the name servers
      ansible.builtin.import_role:
        name: tandem.platform.dns
        rolespec_validate: false
      vars:
        dns_site: "{{ platform.views[inventory_hostname].dns }}"
