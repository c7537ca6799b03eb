---
# Reboots this host without a failed request, if the services also run on other hosts. The play sets the variables of the roles, see
# updates.yml.
- name: Silence the host's alerts
  ansible.builtin.include_tasks: silence.yml
  vars:
    silence_seconds: 1800

- name: Drain and reboot the host
  block:
    # Also with --limit, where the other edges were not checked before.
    - name: Send requests through the other edges
      ansible.builtin.include_tasks: smoke.yml
      vars:
        smoke_edges: "{{ groups['edge'] | difference([inventory_hostname]) }}"
      when: "'edge' in group_names"

    - name: Make the other Postgres node the primary
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: switchover
        rolespec_validate: false
        apply:
          delegate_to: "{{ platform.postgres.monitor.host }}"
      vars:
        postgres_role: monitor
        postgres_switchover_to: "{{ platform.postgres.nodes | rejectattr('host', 'equalto', inventory_hostname) | map(attribute='name') | first }}"
      when: &redundant_database inventory_hostname in database_hosts and database_hosts | length > 1

    - name: Wait until the primaries of Redis have followed
      tandem.platform.redis_status:
        goal: replica
      when: inventory_hostname in platform.redis.hosts and platform.redis.hosts | length > 1

    - name: Drain the host
      ansible.builtin.include_tasks: drain.yml

    - name: Drain RabbitMQ
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: restart
        rolespec_validate: false
      vars:
        rabbitmq_restart_step: drain
      when: inventory_hostname in broker_hosts

    - name: Let the primary continue without its standby
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: leave
        rolespec_validate: false
        apply:
          delegate_to: "{{ platform.postgres.monitor.host }}"
      vars:
        postgres_leave: "{{ platform.postgres.nodes | selectattr('host', 'equalto', inventory_hostname) | map(attribute='name') | first }}"
      when: *redundant_database

    - name: Reboot
      ansible.builtin.reboot:
        reboot_command: /usr/bin/systemctl reboot
        connect_timeout: 5
        reboot_timeout: 1800
        # All enabled units have started or failed. `is-system-running` would also wait for the first backup.
        test_command: systemctl is-active multi-user.target

    # The reboot has removed it.
    - name: Lock the platform for other deployments
      ansible.builtin.include_tasks: lock.yml

    - name: Wait until the host is ready
      ansible.builtin.include_tasks: ready.yml
      vars:
        rabbitmq_rebalance: true

  rescue:
    - name: Use the host again
      ansible.builtin.include_tasks: ready.yml

    - name: Stop after the failure
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default(ansible_failed_result) }}"

  always:
    - name: Expire the silence
      ansible.builtin.include_tasks: unsilence.yml
