---
# Backups of the database. The first ones are taken in the background as soon as the database runs.
- name: Deploy pgBackRest
  hosts: data:witness:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Deploy pgBackRest
      ansible.builtin.import_role:
        name: tandem.platform.pgbackrest
        rolespec_validate: false
      vars:
        pgbackrest_address: "{{ platform.hosts[inventory_hostname].address }}"
        pgbackrest_nodes: "{{ platform.backups.nodes }}"
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
        pgbackrest_clients: "{{ platform.allowed_clients.pgbackrest.server }}"
        pgbackrest_time: "{{ platform.backups.time }}"
        pgbackrest_keep_full: "{{ platform.backups.keep_full }}"

    # Only in restore_latest.yml. Hosts that have backups keep them.
    - name: Get lost backups from the S3 store
      ansible.builtin.include_role:
        name: tandem.platform.backup_copy
        tasks_from: fetch
        rolespec_validate: false
      vars:
        backup_copy_store: "{{ platform.views[inventory_hostname].backup_copy }}"
        backup_copy_at: "{{ backups_at | default('') }}"
      when: postgres_restore_latest | default(false) and platform.views[inventory_hostname].backup_copy is not none

    - name: Restore the newest state of the databases
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: latest
        rolespec_validate: false
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
      when: postgres_restore_latest | default(false) and inventory_hostname == platform.postgres.nodes[0].host
