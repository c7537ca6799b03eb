---
# Installs Debian's updates, one host at a time, and reboots the hosts that need it (docs/how-to/system-updates.md):
#   ansible-playbook tandem.platform.updates
# Options: -e reboot=true reboots every host; --limit. If it fails or is interrupted, run it again: it continues.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: lock
    lock_what: installing system updates

- name: Check that all hosts are ready
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: &inputs
    database_hosts: "{{ platform.postgres.nodes | map(attribute='host') | list }}"
    broker_hosts: "{{ platform.rabbitmq.nodes | map(attribute='host') | list }}"
    postgres_role: node
    postgres_monitor: "{{ platform.postgres.monitor }}"
    postgres_nodes: "{{ platform.postgres.nodes }}"
    rabbitmq_nodes: "{{ platform.rabbitmq.nodes }}"
    rabbitmq_timeouts: "{{ platform.rabbitmq.timeouts }}"
    postgres_settle_timeout: 600
    service_alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, platform.views | list)).alone }}"
    service_timeouts: "{{ platform.timeouts.haproxy }}"
  tasks:
    - name: Check that all hosts answer
      ansible.builtin.assert:
        that: reach.excluded | length == 0
        fail_msg: >-
          {{ reach.excluded | join(', ') }} must answer first: a reboot of another host could interrupt what the two have in common.
          Nothing was changed.
        quiet: true
      run_once: true

    - name: Lock the platform for other deployments
      ansible.builtin.include_tasks: tasks/lock.yml

    - name: Check that the host is ready
      ansible.builtin.include_tasks: tasks/ready.yml

    # Hosts with different versions of pgBackRest refuse each other's connections.
    - name: Update pgBackRest on all its hosts together
      ansible.builtin.apt:
        name: pgbackrest
        state: latest
        only_upgrade: true
        lock_timeout: 600
        update_cache: true
      loop: "{{ groups['data'] + groups['witness'] }}"
      delegate_to: "{{ item }}"
      run_once: true

- name: Update the hosts, one at a time
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars: *inputs
  tasks:
    # No package restarts its service: the running programs continue with their old files until the reboot. In the background of the host,
    # so that a lost connection does not interrupt it.
    - name: Install the updates
      ansible.builtin.apt:
        upgrade: safe
        force_apt_get: true
        update_cache: true
        policy_rc_d: 101
        lock_timeout: 600
      async: 7200
      poll: 5

    - name: Find out whether a reboot is necessary
      tandem.platform.reboot_reasons:
      register: updates_reboot

    - name: Reboot the host
      ansible.builtin.include_tasks: tasks/reboot.yml
      when: updates_reboot.reasons | length > 0 or reboot | default(false) | bool

    # Erlang's programs are no files that the kernel knows as running.
    - name: Restart RabbitMQ if it is still out of date
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: restart
      when: inventory_hostname in broker_hosts
