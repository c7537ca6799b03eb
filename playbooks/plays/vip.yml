---
# Before NGINX, which listens on them.
- name: Deploy the virtual IPs
  hosts: edge:!unreachable:!settled_edge
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the virtual IPs
      ansible.builtin.import_role:
        name: tandem.platform.vip
        rolespec_validate: false
      vars:
        vip_site: "{{ platform.views[inventory_hostname].vip }}"
