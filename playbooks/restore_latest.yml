---
# Restores the newest state of all databases after all database nodes were lost, and deploys the platform. First install empty hosts
# with the same names (docs/how-to/restore.md):
#   ansible-playbook tandem.platform.restore_latest -e confirm=HOST
# Hosts without backups get them from the S3 store, if the inventory has one; with -e 'backups_at="2026-12-31 23:59:59"' as they were then.
# If it fails or is interrupted, run it again: it continues.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml
  tags: [always]

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  tags: [always]
  vars:
    tandem_access: change
    review_step: restore
    lock_what: restoring the databases

# Without data on a node, its host is new. An interrupted run leaves the data that it has restored, and its state.
- name: Check the state
  hosts: data:witness
  tags: [always]
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    first: "{{ platform.postgres.nodes[0].host }}"
    missing: "{{ reach.excluded | intersect(groups.data + groups.witness) }}"
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that: confirm | default('') == first and missing | length == 0
        fail_msg: >-
          Name {{ first }}, the host on which the databases are restored (for the playbook: -e confirm=HOST).
          All hosts of the groups data and witness must answer;
          these don't: {{ missing | join(', ') | default('none', true) }}. Nothing was changed.
        quiet: true
      run_once: true

    - name: Look for data
      ansible.builtin.stat:
        path: "{{ item }}"
      loop:
        - /var/lib/postgresql/17/node/PG_VERSION
        - /var/lib/tandem-backups/restore.json
        - /var/lib/postgresql/17/monitor/PG_VERSION
        - /var/lib/rabbitmq/mnesia/.tandem-member
      register: data

    - name: Check that all database nodes are lost
      ansible.builtin.assert:
        that: not data.results[0].stat.exists or data.results[1].stat.exists
        fail_msg: >-
          {{ inventory_hostname }} has data of a database in /var/lib/postgresql/17/node. If one node still has its data, start it, and
          replace only the other one (docs/how-to/replace-hosts.md). Nothing was changed.
        quiet: true

# The other members of both clusters don't exist any more.
- name: Remove the lost nodes from the clusters
  hosts: data:witness
  tags: [always]
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    restored: "{{ hostvars[platform.postgres.nodes[0].host].data.results[1].stat.exists }}"
    members: "{{ platform.rabbitmq.nodes | map(attribute='host') | map('extract', hostvars) | map(attribute='data')
                 | map(attribute='results.3.stat.exists') | select | list }}"
  tasks:
    - name: Remove the Postgres nodes from the failover monitor
      ansible.builtin.command:
        argv: [runuser, -u, postgres, --, psql, -X, -p, "{{ platform.postgres.monitor.port }}", -d, pg_auto_failover, -c,
               "select pgautofailover.remove_node(nodehost, nodeport, true) from pgautofailover.node"]
        chdir: /
      changed_when: true
      when: data.results[2].stat.exists and not restored

    - name: Stop a RabbitMQ node without a majority
      tandem.platform.units:
        units:
          - {name: tandem-rabbitmq.service, state: stopped}
      when: &without_majority data.results[3].stat.exists and members | length * 2 <= platform.rabbitmq.nodes | length

    - name: Move its data away
      ansible.builtin.command:
        argv: [mv, --backup=numbered, --no-target-directory, /var/lib/rabbitmq/mnesia, /var/lib/rabbitmq/mnesia.lost]
      changed_when: true
      when: *without_majority

- name: Deploy the platform
  import_playbook: site.yml
  vars:
    postgres_restore_latest: true

- name: Finish the restore
  hosts: data:witness
  tags: [always]
  gather_facts: false
  become: true
  tasks:
    - name: Finish the restore
      ansible.builtin.include_role:
        name: tandem.platform.pgbackrest
        tasks_from: finish
      vars:
        pgbackrest_repositories: "{{ platform.backups.repositories }}"
