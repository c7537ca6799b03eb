---
# The part of status.yml after the validation. `tandem status` runs it alone (src/tandem_cli/runner/reading.py).
- name: Get the state of the hosts
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  vars:
    # The dead man's switch always fires.
    status_always_firing: [DeadMansSwitch, Watchdog]
    databases: "{{ platform.postgres.databases | map(attribute='name') }}"
    broker: "{{ platform.rabbitmq.nodes | selectattr('host', 'equalto', inventory_hostname) | map(attribute='name') }}"
    address: "{{ platform.hosts[inventory_hostname].address }}"
  tasks:
    - name: Get the state of the host
      tandem.platform.platform_status:
        monitor_port: "{{ platform.postgres.monitor.port if platform.postgres.monitor.host == inventory_hostname else 0 }}"
        databases: "{{ dict(databases | zip(databases)) if 'data' in group_names else {} }}"
        broker_node: "{{ broker | first | default('') }}"
        redis: "{{ inventory_hostname in platform.redis.hosts }}"
        repository: "{{ (platform.backups.repositories.index(inventory_hostname) + 1) if inventory_hostname in platform.backups.repositories else 0 }}"
        fingerprint: "{{ lookup('tandem.platform.secret_archive') if inventory_hostname in platform.backups.repositories else '' }}"
        backup_copy: "{{ platform.views[inventory_hostname].backup_copy is not none }}"
        alertmanager: "{{ 'https://' ~ address ~ ':9093' if 'obs' in group_names else '' }}"
        log_store: "{{ inventory_hostname in platform.logs.victorialogs | map(attribute='host') }}"
      register: status_seen
      # A host that fails during this play is listed as one that does not answer.
      ignore_unreachable: true

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ status_report.document if output_format | default('text') == 'json' else status_report.lines | join('\n') }}"
      run_once: true
      vars: &report
        answers: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('status_seen.status', 'defined') }}"
        names: "{{ answers | map(attribute='inventory_hostname') }}"
        lost: "{{ ansible_play_hosts | difference(names) }}"
        away: "{{ reach.reasons | combine(dict(lost | product(['it went away']))) }}"
        status_report: >-
          {{ dict(names | zip(answers | map(attribute='status_seen.status')))
             | tandem.platform.status_report(platform, away, status_always_firing) }}

    - name: Fail if there are problems
      ansible.builtin.assert:
        that: status_report.problems | length == 0
        fail_msg: "Problems: {{ status_report.problems | length }}; they are listed above."
        quiet: true
      run_once: true
      vars: *report
