---
# Restores all databases to a moment, after restore_plan.yml has shown what that means (docs/how-to/restore.md):
#   ansible-playbook tandem.platform.restore -e 'to="2026-12-31 23:59:59"' -e 'confirm="2026-12-31 23:59:59"'
# When it fails, run it again: it continues.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: restoring the databases

- name: Check the confirmation
  hosts: platform
  gather_facts: false
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that:
          - to | default('') | length > 0 and confirm | default('') == to
          - reach.excluded | intersect(groups.data + [platform.postgres.monitor.host]) | length == 0
        fail_msg: >-
          All databases are restored to an earlier moment, and later writes are lost. Run restore_plan.yml with -e to=TIME first, then
          this playbook with the same time as `to` and `confirm`. All database nodes and the failover monitor must answer;
          these hosts don't: {{ reach.excluded | join(', ') | default('none', true) }}.
        quiet: true
      run_once: true

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: database

# An earlier run may have stopped here.
- name: Start the failover monitor
  hosts: witness
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks: &start_monitor
    - name: Start the failover monitor
      tandem.platform.units:
        units:
          - {name: tandem-postgres-monitor.service, state: started}
      when: inventory_hostname == platform.postgres.monitor.host

- name: Find the primary of the database
  import_playbook: plays/primary.yml

- name: Plan the restore
  hosts: database_primary
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Plan the restore
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: plan
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
        pgbackrest_to: "{{ to }}"

- name: Turn maintenance on
  hosts: edge:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Turn maintenance on
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: maintenance
      vars:
        nginx_maintenance: true

# The primary stops while its standby still confirms commits. Without the monitor, nothing fails over.
- name: Stop the failover monitor
  hosts: witness
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Stop the stall guard and the failover monitor
      tandem.platform.units:
        units:
          - {name: tandem-stall-guard.service, state: stopped}
          - {name: tandem-postgres-monitor.service, state: stopped}
      when: inventory_hostname == platform.postgres.monitor.host

- name: Stop the primary
  hosts: database_primary
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks: &stop
    - name: Stop Postgres
      tandem.platform.units:
        units:
          - {name: tandem-postgres.service, state: stopped}

- name: Stop the standby
  hosts: database_standby
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks: *stop

- name: Start the failover monitor
  hosts: witness
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks: *start_monitor

- name: Restore the primary
  hosts: database_primary
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restore the primary
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: restore
      vars:
        pgbackrest_to: "{{ to }}"

- name: Turn maintenance off
  hosts: edge:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Turn maintenance off
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: maintenance
      vars:
        nginx_maintenance: false

- name: Synchronize the standby
  hosts: database_standby
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Synchronize the standby
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: rewind
      vars:
        pgbackrest_primary: "{{ platform.hosts[groups.database_primary | first].address }}"

# A standby has not always kept the WAL that this needs.
- name: Copy the database to the standby
  import_playbook: plays/postgres.yml
  when:
    - not ansible_check_mode and 'database_standby' in groups
    - hostvars[groups.database_standby | first].pgbackrest_rewind.stdout != 'rewound'
  vars:
    postgres_recreate: "{{ groups.database_standby | first }}"
    postgres_complete: true

- name: Wait until the cluster is stable
  hosts: data
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    postgres_role: node
    postgres_monitor: "{{ platform.postgres.monitor }}"
    postgres_nodes: "{{ platform.postgres.nodes }}"
  tasks:
    - name: Wait until the cluster is stable
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: settle

- name: Start the stall guard
  hosts: witness
  gather_facts: false
  become: true
  tasks:
    - name: Start the stall guard
      tandem.platform.units:
        units:
          - {name: tandem-stall-guard.service, state: started}
      when: inventory_hostname == platform.postgres.monitor.host and platform.postgres.nodes | length > 1

- name: Finish the restore
  hosts: data:witness
  gather_facts: false
  become: true
  tasks:
    - name: Finish the restore
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: finish
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
