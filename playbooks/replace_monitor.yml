---
# Creates the failover monitor again after its data was lost, also on a new, empty host with the same name, and deploys everything else
# to this host. Postgres continues to run:
#   ansible-playbook tandem.platform.replace_monitor -e confirm=HOST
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
    lock_what: replacing the failover monitor

# On all hosts: if the host of the monitor does not answer, this must fail, too.
- name: Check the state
  hosts: platform
  tags: [always]
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    monitor: "{{ platform.postgres.monitor.host }}"
    missing: "{{ reach.excluded | intersect(platform.postgres.nodes | map(attribute='host') | list + [monitor]) }}"
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that: confirm | default('') == monitor and missing | length == 0
        fail_msg: >-
          Name {{ monitor }}, the host of the failover monitor (for the playbook: -e confirm=HOST). This host and all database nodes must answer; these don't:
          {{ missing | join(', ') | default('none', true) }}. Nothing was changed.
        quiet: true
      run_once: true

    - name: Look for the data of the monitor
      ansible.builtin.stat:
        path: /var/lib/postgresql/17/monitor/PG_VERSION
      register: monitor_data
      when: inventory_hostname == monitor

    # A run that was interrupted has already created it. postgres_rejoin checks what it knows.
    - name: Check that the monitor responds if it has data
      ansible.builtin.wait_for:
        host: "{{ platform.postgres.monitor.address }}"
        port: "{{ platform.postgres.monitor.port }}"
        timeout: 5
        msg: >-
          The monitor has data, but does not respond. Try to start it (journalctl -u tandem-postgres-monitor). If the data is damaged, move
          it away: mv /var/lib/postgresql/17/monitor /var/lib/postgresql/17/monitor.damaged. Nothing was changed.
      when: inventory_hostname == monitor and monitor_data.stat.exists

- name: Deploy the platform
  import_playbook: site.yml
  vars:
    postgres_replace_monitor: true
