---
# Backups of volumes that the catalog marks. After the services, which create the folders.
- name: Deploy the backups of volumes
  hosts: app:data:witness:!unreachable:!settled_backups
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the backups of volumes
      ansible.builtin.import_role:
        name: tandem.platform.restic
        rolespec_validate: false
      vars:
        restic_repositories: "{{ platform.views[inventory_hostname].restic.repositories }}"
        restic_folders: "{{ platform.views[inventory_hostname].restic.folders }}"
        restic_clients: "{{ platform.views[inventory_hostname].restic.clients }}"
        restic_address: "{{ platform.hosts[inventory_hostname].address }}"
        restic_time: "{{ platform.views[inventory_hostname].restic.time }}"
        restic_keep_days: "{{ platform.views[inventory_hostname].restic.keep_days }}"
