---
# The copy of all backups in an S3 store, if the inventory has one.
- name: Deploy the copy of the backups
  hosts: data:witness:!unreachable:!settled_backups
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the copy of the backups
      ansible.builtin.import_role:
        name: tandem.platform.backup_copy
        rolespec_validate: false
      vars:
        backup_copy_store: "{{ platform.views[inventory_hostname].backup_copy }}"
