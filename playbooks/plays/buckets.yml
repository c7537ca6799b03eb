---
# Tests the S3 buckets of the services from their hosts, before the services change.
- name: Test the buckets
  hosts: app:!unreachable:!settled_haproxy
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Test the buckets
      ansible.builtin.import_role:
        name: tandem.platform.buckets
        rolespec_validate: false
      vars:
        buckets_list: "{{ platform.views[inventory_hostname].buckets }}"
