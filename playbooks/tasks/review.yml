---
- name: Examine new servers
  tandem.platform.examine:
  register: examined
  when: ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'new']) is any

- name: Ask before anything is removed or reverted
  tandem.platform.review:
    step: "{{ review_step | default('deploy') }}"
    services: "{{ deploy_services | default([]) }}"
    assume_yes: "{{ assume_yes | default(false) }}"
  run_once: true
  register: reviewed

- name: Keep a copy of the configuration of a new server
  ansible.builtin.include_role:
    name: tandem.platform.base
    tasks_from: keep
    rolespec_validate: false
  when: secret_copy.new
