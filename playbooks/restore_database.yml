---
# Restores tables of a database beside the present ones, while all services continue (docs/how-to/restore.md). First it only shows what that
# means:
#   ansible-playbook tandem.platform.restore_database -e database=orders -e 'to="2026-12-31 23:59:59"' -e '{"tables": ["items"]}'
# With `-e confirm=orders` in addition, it restores what was shown. Without `to` it copies the present state, without `tables` all tables.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: Check the arguments
  hosts: platform
  gather_facts: false
  tasks:
    - name: Check the arguments
      ansible.builtin.assert:
        that:
          - database | default('') in platform.postgres.databases | map(attribute='name')
          - confirm | default(database) == database
        fail_msg: >-
          Name a database (for the playbook: -e database=NAME, and to restore it, -e confirm=NAME).
          Databases of services: {{
          platform.postgres.databases | map(attribute='name') | sort | join(', ') | default('none', true) }}.
        quiet: true
      run_once: true

- name: Find the primary of the database
  import_playbook: plays/primary.yml

- name: Check that the primary is known
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Check that the primary is known
      ansible.builtin.assert:
        that: groups.database_primary | default([]) | difference(reach.excluded) | length == 1
        fail_msg: >-
          Nothing was restored: the primary or the failover monitor on {{ platform.postgres.monitor.host }} does not respond. See
          docs/runbooks/PostgresMonitorUnreachable.md.
        quiet: true
      run_once: true

- name: Restore the tables
  hosts: database_primary
  gather_facts: false
  become: true
  tasks:
    - name: Restore the tables
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: "{{ 'tables' if confirm is defined else 'tables_plan' }}"
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
        pgbackrest_database: "{{ database }}"
        pgbackrest_owner: "{{ (platform.postgres.databases | selectattr('name', 'equalto', database) | first).owner }}"
        pgbackrest_tables: "{{ tables | default([]) }}"
        pgbackrest_to: "{{ to | default('') }}"
        pgbackrest_seconds: "{{ hostvars[platform.postgres.monitor.host].monitor.status.backups.verified.seconds | default(0) }}"
