---
# With `platform_previews`: derives everything again with the previews that the hosts record, so that deployments from every controller keep
# them. `preview_wanted`: also adds or removes one (playbooks/preview.yml).
- name: Read the previews
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    previews_records: "{{ ansible_play_hosts | map('extract', hostvars, ['previews_seen', 'records']) | flatten(1) }}"
  tasks:
    - name: End without previews
      ansible.builtin.meta: end_play
      when: >-
        tandem_access | default('') == 'local' or without_previews | default(false)
        or (platform.previews is none and not preview_wanted | default(false))

    - name: Read the previews
      ansible.builtin.include_tasks: ../tasks/previews.yml
