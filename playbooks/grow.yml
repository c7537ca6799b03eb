---
# Deploys the hosts that were added to the inventory of a smaller platform, without an interruption (docs/how-to/replace-hosts.md):
#   ansible-playbook tandem.platform.grow
# If it fails or is interrupted, run it again: it continues.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml
  tags: [always]

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  tags: [always]
  vars:
    tandem_access: change
    review_step: deploy

# On all hosts: if one does not answer, this must fail, too.
- name: Check the state
  hosts: platform
  tags: [always]
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    results: "{{ ansible_play_hosts | map('extract', hostvars, ['grow_found', 'results']) }}"
    databases: "{{ results | map('first') | selectattr('stat.exists') }}"
  tasks:
    - name: Check that all hosts answer
      ansible.builtin.assert:
        that: reach.excluded | length == 0
        fail_msg: "All hosts must answer; these don't: {{ reach.excluded | join(', ') }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Look for databases, backups and failover monitors
      ansible.builtin.stat:
        path: "{{ item }}"
      loop:
        - /var/lib/postgresql/17/node/PG_VERSION
        - /var/lib/pgbackrest/backup/tandem
        - /var/lib/postgresql/17/monitor/PG_VERSION
      register: grow_found

    - name: Check that there is a database, and that its backups stay available
      ansible.builtin.assert:
        that:
          - databases | length > 0
          - left | length == 0
        fail_msg: >-
          {{ 'There is no database yet. Next: tandem deploy' if not databases else
             left | join(', ') ~ ' has the backups of this platform. Next: add platform_backups: {data_host: '
             ~ (left | first | default('')) ~ '} to the inventory, so that they stay available, and run this again' }}. Nothing was changed.
        quiet: true
      run_once: true
      vars:
        having: "{{ ansible_play_hosts | zip(results | map(attribute=1)) | selectattr('1.stat.exists') | map('first') }}"
        left: "{{ having | difference(platform.backups.repositories) }}"

    # It would promote the standby when the primary leaves it. A single node needs it to start after a reboot.
    - name: Stop the former failover monitor of two nodes
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: stop_monitor
      when:
        - &former_monitor grow_found.results[2].stat.exists and inventory_hostname != platform.postgres.monitor.host
        - databases | length > 1

- name: Deploy the platform
  import_playbook: site.yml
  vars:
    postgres_replace_monitor: true

- name: Remove the former failover monitor
  hosts: data:witness
  gather_facts: false
  become: true
  tasks:
    - name: Remove the former failover monitor
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: leave_monitor
      when: *former_monitor
