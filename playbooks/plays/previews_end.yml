---
# Removes what is left of previews that were removed or have expired: services, databases, folders, logs, users and secrets.
- name: Remove ended previews
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    previews_records: "{{ ansible_play_hosts | map('extract', hostvars, ['previews_seen', 'records']) | flatten(1) }}"
  tasks:
    - name: End without previews
      ansible.builtin.meta: end_play
      when: platform.previews is none or not previews_changed.records | default(previews_records)

    - name: Remove ended previews
      ansible.builtin.include_tasks: ../tasks/previews_end.yml
