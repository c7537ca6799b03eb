---
# Installs Postgres and pgBackRest on all hosts in parallel. Then deploys the monitor and, one at a time, the nodes: the first one
# creates the database, the second one copies it. The last plays need the complete cluster.
- name: Install Postgres
  hosts: data:witness:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  vars: &inputs
    postgres_role: "{{ instance | default('monitor' if inventory_hostname == platform.postgres.monitor.host else 'node') }}"
    postgres_name: "{{ inventory_hostname }}"
    postgres_address: "{{ platform.hosts[inventory_hostname].address }}"
    postgres_monitor: "{{ platform.postgres.monitor }}"
    postgres_nodes: "{{ platform.postgres.nodes }}"
    postgres_observers: "{{ platform.postgres.observers }}"
    postgres_balancers: "{{ platform.postgres.balancers }}"
    postgres_databases: "{{ platform.postgres.databases }}"
    postgres_parameters: "{{ platform.postgres.parameters }}"
    postgres_connections: "{{ platform.postgres.connections.needed }}"
    postgres_pools: "{{ platform.postgres.connections.pools }}"
    postgres_timeouts: "{{ platform.timeouts.postgres }}"
    postgres_exporter_user: "{{ 'prometheus' if platform.metrics.scrapers else '' }}"
    postgres_absent: >-
      {{ platform.postgres.nodes | selectattr('host', 'in', (reach | default({})).excluded | default([]))
         | map(attribute='name') | list }}
    database_hosts: "{{ platform.postgres.nodes | map(attribute='host') | list + [platform.postgres.monitor.host] }}"
  tasks:
    - name: Install Postgres
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: prepare
        rolespec_validate: false
      when: inventory_hostname in database_hosts

# Without the primary's host, the others would get passwords that the database does not know.
- name: Check that no host has failed
  hosts: platform:!unreachable:!settled_postgres
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: ../tasks/failed_hosts.yml

- name: Deploy pgBackRest
  import_playbook: pgbackrest.yml
  tags: [pgbackrest]

- name: Deploy the failover monitor
  hosts: witness:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: *inputs
  tasks:
    - name: Deploy Postgres
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: run
        rolespec_validate: false
      when: inventory_hostname == platform.postgres.monitor.host

    # Only in replace_monitor.yml.
    - name: Register the running nodes
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: rejoin
        rolespec_validate: false
      when: postgres_replace_monitor | default(false) and inventory_hostname == platform.postgres.monitor.host

- name: Deploy the Postgres nodes, one at a time
  hosts: data:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars: &node
    <<: *inputs
    instance: node  # the monitor can be on the same host
  tasks:
    - name: Install a node beside the monitor
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: prepare
        rolespec_validate: false
      when: inventory_hostname == platform.postgres.monitor.host

    - name: Deploy Postgres
      ansible.builtin.import_role:
        name: tandem.platform.postgres
        tasks_from: run
        rolespec_validate: false

- name: Configure replication and create the databases
  hosts: data:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: *node
  tasks:
    - name: Configure replication
      ansible.builtin.import_role:
        name: tandem.platform.postgres
        tasks_from: settle
        rolespec_validate: false

    - name: Silence the host's alerts
      ansible.builtin.include_tasks: ../tasks/silence.yml
      vars:
        silence_seconds: 300
      when: postgres_settled.pending_restart | length > 0

    - name: Restart outdated nodes, one at a time
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: restart
        rolespec_validate: false
      when: postgres_settled.pending_restart | length > 0

    - name: Expire the silence
      ansible.builtin.include_tasks: ../tasks/unsilence.yml
      when: postgres_settled.pending_restart | length > 0

    - name: Create the databases
      ansible.builtin.import_role:
        name: tandem.platform.postgres
        tasks_from: databases
        rolespec_validate: false

- name: Deploy the stall guard
  hosts: witness:!unreachable:!settled_postgres
  gather_facts: false
  become: true
  vars: *inputs
  tasks:
    - name: Deploy the stall guard
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: guard
        rolespec_validate: false
      when: inventory_hostname == platform.postgres.monitor.host and platform.postgres.nodes | length > 1
