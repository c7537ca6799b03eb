---
# The part of status.yml after the validation. `tandem status` runs it alone (src/tandem_cli/runner/reading.py).
- name: Check whose hosts they are
  import_playbook: ../plays/owner.yml

- name: Get the state of the hosts
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  vars_files: [../vars/status.yml]
  tasks:
    - name: Get the state of the host
      tandem.platform.platform_status:
        monitor_port: "{{ status_wanted.monitor_port }}"
        databases: "{{ status_wanted.databases }}"
        broker_node: "{{ status_wanted.broker_node }}"
        redis: "{{ status_wanted.redis }}"
        repository: "{{ status_wanted.repository }}"
        fingerprint: "{{ status_wanted.fingerprint }}"
        backup_copy: "{{ status_wanted.backup_copy }}"
        alertmanager: "{{ status_wanted.alertmanager }}"
        log_store: "{{ status_wanted.log_store }}"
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
