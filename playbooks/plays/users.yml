---
# Before data is deleted or replaced: asks the hosts which of their services use it, and shows that. The catalog may be outdated.
# `data_kind` and `data_name` are as for the module. With `data_host`, only that host is asked.
- name: Find what uses the data
  hosts: "{{ data_host | default('platform') }}:!unreachable"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Find the services that use the data
      tandem.platform.data_users:
        kind: "{{ data_kind }}"
        name: "{{ data_name | default('') }}"
      register: data_users

    - name: Show what uses the data
      ansible.builtin.debug:
        msg: "{{ found | tandem.platform.report('data_users') }}"
      vars:
        found:
          kind: "{{ data_kind }}"
          hosts: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['data_users', 'users']))) }}"
          unreachable: "{{ [] if data_host is defined else groups.platform | difference(ansible_play_hosts) }}"
      run_once: true
