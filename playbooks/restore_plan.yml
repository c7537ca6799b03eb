---
# Shows what a restore of all databases to a moment would do. Changes nothing:
#   ansible-playbook tandem.platform.restore_plan -e 'to="2026-12-31 23:59:59"'
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: database

- name: Find the primary of the database
  import_playbook: plays/primary.yml

- name: Plan the restore
  hosts: database_primary
  gather_facts: false
  become: true
  tasks:
    - name: Plan the restore
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: plan
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
        pgbackrest_to: "{{ to | default('') }}"
        pgbackrest_seconds: "{{ hostvars[platform.postgres.monitor.host].monitor.status.backups.verified.seconds | default(0) }}"
